package evidence

import (
	"cmp"
	"slices"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Follow-up of advice and decisions: answers to advice, and the implementation of adopted decisions.

// AnswerWithin is the time limit for an answer to advice.
const AnswerWithin = role.AnsweredWithin

// Responsiveness counts the answers to users' advice and proposals.
type Responsiveness struct {
	// Answered is the share that another person answered within AnswerWithin. Unanswered advice within that time is
	// Pending and not counted.
	Answered Share
	Pending  int
	// Adopted, Partly and Refused count the answered ones by reply. Other answers do not say what became of it.
	Adopted, Partly, Refused int
	// MedianDays is the median time to the answer, 0 without answers.
	MedianDays float64
	Unanswered []Advice
}

// Advice is one piece of advice or one proposal.
type Advice struct {
	Item, Session string // full ids
	Number        uint32
	By            string // pseudonym
	At            time.Time
	Seq           uint64
}

// Responsiveness counts the advice and proposals that users gave in a period, and their answers up to an instant.
func (r *Reading) Responsiveness(view string, from, to, asOf time.Time) Responsiveness {
	var result Responsiveness
	var days []float64
	for _, advice := range r.advice {
		if !advice.byUser.forView(view) || !inPeriod(advice.At, from, to) {
			continue
		}

		switch {
		case advice.answered:
			result.Answered.addCase(true)
			days = append(days, advice.answerDelay.Hours()/24)
			switch advice.reply {
			case eventv1.Reply_REPLY_ACCEPTED:
				result.Adopted++
			case eventv1.Reply_REPLY_PARTLY:
				result.Partly++
			case eventv1.Reply_REPLY_REFUSED:
				result.Refused++
			}
		case asOf.Sub(advice.At) <= AnswerWithin:
			result.Pending++
		default:
			result.Answered.addCase(false)
			result.Unanswered = append(result.Unanswered, advice.Advice)
		}
	}

	result.MedianDays = median(days)
	return result
}

func expectsAnswer(c item.Contribution) bool {
	return c.Kind == eventv1.ContributionKind_CONTRIBUTION_KIND_ADVICE ||
		c.Kind == eventv1.ContributionKind_CONTRIBUTION_KIND_PROPOSAL
}

// timelyAnswer returns the delay of the first timely answer by another person, and the last reply of such answers.
func timelyAnswer(i *item.State, advice item.Contribution) (reply eventv1.Reply, delay time.Duration, answered bool) {
	for _, c := range i.Contributions {
		isAnswer := c.Session == advice.Session && c.Answers == advice.Number && c.By != advice.By
		if !isAnswer || c.At.Sub(advice.At) > AnswerWithin {
			continue
		}
		if !answered {
			delay, answered = c.At.Sub(advice.At), true
		}
		reply = cmp.Or(c.Reply, reply)
	}

	return reply, delay, answered
}

func isUser(view string, s *session.State, participant string) bool {
	if s == nil {
		return false
	}

	for _, seat := range s.Seats {
		if seat.Participant == participant {
			return InView(view, seat.Capacity)
		}
	}

	return false
}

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

// Changes counts the adopted decisions whose text users changed.
type Changes struct {
	// Traced is the share of adopted decisions whose text was changed because of a user's contribution or objection.
	Traced Share
	// Amended counts the adopted decisions whose text was changed at all.
	Amended   int
	Decisions []string // the traced ones, full ids
}

// Changes traces changes of texts adopted in a period to users' contributions and objections, by recorded links only.
func (r *Reading) Changes(view string, from, to time.Time) Changes {
	var changes Changes
	for _, d := range r.decisions {
		if !d.adopted || !inPeriod(d.closedAt, from, to) {
			continue
		}

		traced := d.users.forView(view).traced
		changes.Traced.addCase(traced)

		if traced {
			changes.Decisions = append(changes.Decisions, d.id)
		}
		if d.amended {
			changes.Amended++
		}
	}

	return changes
}

// amendedForUser reports whether an amendment takes up a user's contribution in the session or a user's objection.
func amendedForUser(
	view string, agendaItem *item.State, s *session.State, sessionID string, amendment decision.Amendment,
) bool {
	if amendment.Objector != "" && isUser(view, s, amendment.Objector) {
		return true
	}
	if amendment.TakesUp == 0 || agendaItem == nil {
		return false
	}

	return slices.ContainsFunc(agendaItem.In(sessionID), func(c item.Contribution) bool {
		return c.Number == amendment.TakesUp && isUser(view, s, c.By)
	})
}

// Implementation counts adopted decisions by the state of their implementation.
type Implementation struct {
	// Done is the share implemented of the decisions that are due, implemented or refused. Pending are due later.
	Done    Share
	Pending int
	// Refused were formally refused, Explained are late with an explanation, Overdue late without one (full ids).
	Refused, Explained, Overdue []string
	// MedianDelay is the median delay in days of the implemented decisions with a due date, whose number is
	// WithDate. Early ones count as 0.
	MedianDelay float64
	WithDate    int
}

// Implementation evaluates the decisions adopted in a period that have a due date or a result, up to an instant.
func (r *Reading) Implementation(from, to, asOf time.Time) Implementation {
	var result Implementation
	var delays []float64
	for _, facts := range r.decisions {
		if !facts.adopted || !inPeriod(facts.closedAt, from, to) {
			continue
		}

		progress := facts.implementation
		switch {
		case progress.done:
			result.Done.addCase(true)
			if !progress.due.IsZero() {
				delays = append(delays, max(progress.doneAt.Sub(progress.due).Hours()/24, 0))
			}
		case progress.refused:
			result.Done.addCase(false)
			result.Refused = append(result.Refused, facts.id)
		case progress.due.IsZero(): // without a due date, it is not counted
		case asOf.Before(progress.due):
			result.Pending++
		case progress.explained:
			result.Done.addCase(false)
			result.Explained = append(result.Explained, facts.id)
		default:
			result.Done.addCase(false)
			result.Overdue = append(result.Overdue, facts.id)
		}
	}

	result.MedianDelay, result.WithDate = median(delays), len(delays)
	return result
}

type implementationFacts struct {
	due, doneAt              time.Time
	done, refused, explained bool
}

func implementationState(d *decision.State) (progress implementationFacts) {
	for _, a := range d.Acts {
		switch a.Kind {
		case eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE:
			if end, err := decision.DueEnd(a.Due); err == nil {
				progress.due, progress.explained = end, false // an explanation refers only to the earlier date
			}
		case eventv1.ActKind_ACT_KIND_IMPLEMENTED:
			progress.done, progress.doneAt = true, a.At
		case eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED:
			progress.refused = true
		case eventv1.ActKind_ACT_KIND_IMPLEMENTATION_EXPLAINED:
			progress.explained = true
		}
	}

	return progress
}
