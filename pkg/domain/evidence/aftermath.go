package evidence

import (
	"cmp"
	"slices"
	"time"

	"tavolo/internal/outcomes/followup"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// AnswerWithin is the time limit (30 days) for answering advice or a proposal. It repeats package role's limit.
const AnswerWithin = role.AnsweredWithin

// Responsiveness measures how often and how quickly service users' advice and proposals were answered.
type Responsiveness struct {
	// Answered is the share of advice that another person answered in time. It leaves out the Pending advice.
	Answered Share
	// Pending counts the unanswered advice for which the time limit has not passed yet.
	Pending int
	// Adopted, Partly and Refused count the answers that accepted, partly accepted and refused the advice.
	Adopted, Partly, Refused int
	// MedianDays is the median number of days until the answer. It is 0 if there are no answers.
	MedianDays float64
	// Unanswered lists the advice that got no answer within the time limit.
	Unanswered []Advice
}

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

// Responsiveness measures how often and how quickly the service users' advice and proposals were answered. It covers
// the advice given between from and to, and the answers known at asOf.
func (facts *Reading) Responsiveness(whoCountsAsUser string, from, to, asOf time.Time) Responsiveness {
	var answerStats Responsiveness
	var daysToAnswer []float64
	for _, advice := range facts.advice {
		if !advice.authorIsUser.get(whoCountsAsUser) || !inPeriod(advice.At, from, to) {
			continue
		}

		switch {
		case advice.answered:
			answerStats.Answered.addCase(true)
			daysToAnswer = append(daysToAnswer, inDays(advice.answerDelay))
			switch advice.reply {
			case eventv1.Reply_REPLY_ACCEPTED:
				answerStats.Adopted++
			case eventv1.Reply_REPLY_PARTLY:
				answerStats.Partly++
			case eventv1.Reply_REPLY_REFUSED:
				answerStats.Refused++
			}
		case asOf.Sub(advice.At) <= AnswerWithin:
			answerStats.Pending++
		default:
			answerStats.Answered.addCase(false)
			answerStats.Unanswered = append(answerStats.Unanswered, advice.Advice)
		}
	}

	answerStats.MedianDays = median(daysToAnswer)
	return answerStats
}

func inDays(d time.Duration) float64 { return d.Hours() / 24 }

func expectsAnswer(c item.Contribution) bool {
	return c.Kind == eventv1.ContributionKind_CONTRIBUTION_KIND_ADVICE ||
		c.Kind == eventv1.ContributionKind_CONTRIBUTION_KIND_PROPOSAL
}

// timelyAnswer reports whether another person answered the advice within 30 days. delay is the time until the first
// answer. verdict is what the latest answer with a verdict said: accepted, partly accepted or refused.
func timelyAnswer(
	agendaItem *item.State, advice item.Contribution,
) (verdict eventv1.Reply, delay time.Duration, answered bool) {
	for _, contribution := range agendaItem.Contributions {
		refersToAdvice := contribution.Session == advice.Session && contribution.Answers == advice.Number
		elapsed := contribution.At.Sub(advice.At)
		if !refersToAdvice || contribution.By == advice.By || elapsed > AnswerWithin {
			continue
		}
		if !answered {
			delay, answered = elapsed, true
		}
		verdict = cmp.Or(contribution.Reply, verdict)
	}

	return verdict, delay, answered
}

func isUser(whoCountsAsUser string, s *session.State, participant string) bool {
	if s == nil {
		return false
	}

	for _, seat := range s.Seats {
		if seat.Participant == participant {
			return IsServiceUser(whoCountsAsUser, seat.Capacity)
		}
	}

	return false
}

// median sorts values in place.
func median(values []float64) float64 {
	if len(values) == 0 {
		return 0
	}

	slices.Sort(values)
	middle := len(values) / 2
	if len(values)%2 == 1 {
		return values[middle]
	}

	return (values[middle-1] + values[middle]) / 2
}

// Changes holds statistics on amendments: how often service users got the text of an adopted decision changed.
type Changes struct {
	// Traced is the share of adopted decisions with an amendment that can be traced to a service user.
	Traced Share
	// Amended counts the adopted decisions whose text was changed at all.
	Amended int
	// Decisions lists the full ids of the decisions that were amended in response to a service user.
	Decisions []string
}

// Changes counts the decisions adopted between from and to whose text was amended in response to a service user. An
// amendment counts only if it explicitly refers to the user's contribution or objection.
func (facts *Reading) Changes(whoCountsAsUser string, from, to time.Time) Changes {
	var amendmentStats Changes
	for _, d := range facts.decisions {
		if !d.adopted || !inPeriod(d.closedAt, from, to) {
			continue
		}

		usersPromptedAmendment := d.userInfluence.get(whoCountsAsUser).promptedAmendment
		amendmentStats.Traced.addCase(usersPromptedAmendment)

		if usersPromptedAmendment {
			amendmentStats.Decisions = append(amendmentStats.Decisions, d.id)
		}
		if d.amended {
			amendmentStats.Amended++
		}
	}

	return amendmentStats
}

// amendedForUser reports whether an amendment responds to a service user. It must either address the user's objection,
// or adopt what the user said about the agenda item in this session.
func amendedForUser(
	whoCountsAsUser string, agendaItem *item.State, meeting *session.State,
	sessionID string, amendment decision.Amendment,
) bool {
	if amendment.Objector != "" && isUser(whoCountsAsUser, meeting, amendment.Objector) {
		return true
	}

	adoptedContributionNumber := amendment.TakesUp
	if adoptedContributionNumber == 0 || agendaItem == nil {
		return false
	}

	return slices.ContainsFunc(agendaItem.ContributionsIn(sessionID), func(c item.Contribution) bool {
		return c.Number == adoptedContributionNumber && isUser(whoCountsAsUser, meeting, c.By)
	})
}

// Implementation holds statistics on how many adopted decisions were carried out, refused or delayed.
type Implementation struct {
	// Done is the completion rate: implemented decisions out of all that are implemented, refused, called off or overdue.
	Done Share
	// Pending counts the decisions whose due date is still in the future.
	Pending   int
	Refused   []string // full ids of the decisions whose implementation was formally refused
	Explained []string // full ids of the overdue decisions whose delay someone has explained
	Overdue   []string // full ids of the overdue decisions whose delay no one has explained
	// MedianDelay is the median number of days by which implemented decisions were late. Early ones count as 0.
	MedianDelay float64
	// WithDate is the sample size of MedianDelay: the number of implemented decisions that had a due date.
	WithDate int
}

// Implementation counts how many decisions had been carried out, refused or delayed at asOf. It covers the decisions
// adopted between from and to, but skips a request that was not granted, a decision that was replaced or reversed
// before it was done, and one that has neither a due date nor a reported result.
func (facts *Reading) Implementation(from, to, asOf time.Time) Implementation {
	var implementationStats Implementation
	var delays []float64
	for _, d := range facts.decisions {
		if !d.adopted || d.fate.leavesNothingToDo() || !inPeriod(d.closedAt, from, to) {
			continue
		}

		implementation := d.implementation
		switch {
		case implementation.done:
			implementationStats.Done.addCase(true)
			if !implementation.due.IsZero() {
				delays = append(delays, max(inDays(implementation.doneAt.Sub(implementation.due)), 0))
			}
		case implementation.calledOff:
			implementationStats.Done.addCase(false)
		case implementation.refused:
			implementationStats.Done.addCase(false)
			implementationStats.Refused = append(implementationStats.Refused, d.id)
		case implementation.due.IsZero(), !implementation.isToBeDone: // no day binds anyone, so it is not counted
		case asOf.Before(implementation.due):
			implementationStats.Pending++
		case implementation.explained:
			implementationStats.Done.addCase(false)
			implementationStats.Explained = append(implementationStats.Explained, d.id)
		default:
			implementationStats.Done.addCase(false)
			implementationStats.Overdue = append(implementationStats.Overdue, d.id)
		}
	}

	implementationStats.MedianDelay, implementationStats.WithDate = median(delays), len(delays)
	return implementationStats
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
