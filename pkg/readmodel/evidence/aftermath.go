package evidence

import (
	"cmp"
	"slices"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// AnswerWithin is the time limit (30 days) for answering advice or a proposal. It repeats package role's limit.
const AnswerWithin = role.AnsweredWithin

// Advice is a reference to a suggestion (advice or a proposal) that someone made in a discussion and that needs an
// answer.
type Advice struct {
	Item, Session string // full ids of the agenda item and the session
	Number        uint32 // the contribution's number on that item in that session
	By            string // participant id of the author
	At            time.Time
	// Seq is the log sequence of the commit that recorded the contribution.
	Seq uint64
}

func expectsAnswer(c item.Contribution) bool {
	return c.Kind == eventv1.ContributionKind_CONTRIBUTION_KIND_ADVICE ||
		c.Kind == eventv1.ContributionKind_CONTRIBUTION_KIND_PROPOSAL
}

// isAnsweredInTime reports whether another person answered the advice within 30 days.
func isAnsweredInTime(agendaItem *item.State, advice item.Contribution) bool {
	return slices.ContainsFunc(agendaItem.Contributions, func(c item.Contribution) bool {
		refersToAdvice := c.Session == advice.Session && c.Answers == advice.Number
		return refersToAdvice && c.By != advice.By && c.At.Sub(advice.At) <= AnswerWithin
	})
}

// isNotCarriedOut reports whether the implementation of a decision in force was refused, or is late at asOf without an
// explanation. A decision without a due date is never late.
func (d *decisionFacts) isNotCarriedOut(asOf time.Time) bool {
	progress := d.implementation
	if !d.adopted || d.fate.leavesNothingToDo() || progress.done || progress.calledOff {
		return false
	}

	isLate := progress.isToBeDone && !progress.due.IsZero() && !asOf.Before(progress.due)
	return progress.refused || (isLate && !progress.explained)
}

// implementationFacts is the progress of a decision's implementation.
type implementationFacts struct {
	// due is the deadline, or zero if none was set. doneAt is when the decision was implemented.
	due, doneAt time.Time
	// firstDue is the deadline by which the path judges, so that postponing it hides no delay.
	firstDue time.Time
	// witnesses reported the decision as done, or have seen it.
	witnesses []string
	// done, refused and calledOff say how the implementation ended. explained is true if a delay was explained.
	done, refused, calledOff, explained bool
	// isToBeDone is true while the outcome remains to be carried out. Only then can a decision be late.
	isToBeDone bool
}

func implementationState(d *decision.State) (progress implementationFacts) {
	var firstDueSetAt time.Time
	var wasPromised bool
	h := decision.HistoryOf(d)
	for _, act := range decision.StandingActs(d) {
		switch act.Kind {
		case eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE:
			if deadline, err := decision.DueEnd(act.Due); err == nil {
				progress.due, progress.explained = deadline, false // a new due date makes an earlier explanation obsolete
				if progress.firstDue.IsZero() || !wasPromised && setsFirstDue(d, act, firstDueSetAt) {
					progress.firstDue, firstDueSetAt = deadline, cmp.Or(firstDueSetAt, act.At)
				}
				wasPromised = wasPromised || decision.CameWithAnswer(d, act) && h.Answer != nil && h.Answer.WrittenAt != nil
			}
		case eventv1.ActKind_ACT_KIND_IMPLEMENTED:
			progress.done, progress.doneAt = true, act.At
			fallthrough
		case eventv1.ActKind_ACT_KIND_IMPLEMENTATION_SEEN:
			if act.By != "" {
				progress.witnesses = append(progress.witnesses, act.By)
			}
		case eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED:
			progress.refused = true
		case eventv1.ActKind_ACT_KIND_IMPLEMENTATION_EXPLAINED:
			progress.explained = true
		}
	}

	progress.isToBeDone = h.Stage.IsToBeDone()
	if h.Stage == followup.CalledOff {
		progress.calledOff, progress.done, progress.doneAt = true, false, time.Time{}
	}
	return progress
}

// setsFirstDue reports whether a later due date is no postponement: it is the day that came with the answer to a
// request, or that of another task which the same meeting added.
func setsFirstDue(d *decision.State, due decision.Act, firstDueSetAt time.Time) bool {
	if request := d.Request(); request != nil && request.Answer != nil && request.Answer.Seq == due.Seq {
		return true
	}
	return due.FromTasks && due.At.Sub(firstDueSetAt) <= sameMeetingWithin
}

const sameMeetingWithin = 24 * time.Hour
