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

// AnswerWithin is the time within which a piece of advice or a proposal should get an answer.
const AnswerWithin = role.AnsweredWithin

// Responsiveness measures how often and how quickly service users' advice and proposals were answered.
type Responsiveness struct {
	// Answered is the share of the advice that another person answered in time (AnswerWithin). Advice whose time limit
	// has not passed counts only once it is answered.
	Answered Share
	// Pending counts the unanswered advice for which the time limit has not passed yet.
	Pending int
	// Adopted, Partly and Refused count the advice by the verdict in its answer, if the answer had one.
	Adopted, Partly, Refused int
	// MedianDays is the median number of days until the answer. It is 0 if there are no answers.
	MedianDays float64
	// Unanswered lists the advice that got no answer within the time limit.
	Unanswered []Advice
}

// Advice identifies a contribution to a discussion that expects an answer: a piece of advice or a proposal.
type Advice struct {
	Item, Session string // full ids of the agenda item and the session
	Number        uint32 // the contribution's number on that item in that session
	By            string // participant id of the author
	At            time.Time
	// Seq is the log sequence of the commit that recorded the contribution.
	Seq uint64
}

// Responsiveness evaluates the advice and proposals that service users gave between from and to, with the answers known
// at asOf. definition says who counts as a service user: Strict or Broad.
func (r *Reading) Responsiveness(definition string, from, to, asOf time.Time) Responsiveness {
	var result Responsiveness
	var daysToAnswer []float64
	for _, advice := range r.advice {
		if !advice.byUser.under(definition) || !inPeriod(advice.At, from, to) {
			continue
		}

		switch {
		case advice.answered:
			result.Answered.addCase(true)
			daysToAnswer = append(daysToAnswer, inDays(advice.answerDelay))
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

	result.MedianDays = median(daysToAnswer)
	return result
}

// inDays converts a duration to days.
func inDays(d time.Duration) float64 { return d.Hours() / 24 }

// expectsAnswer reports whether a contribution is a piece of advice or a proposal, to which the group owes an answer.
func expectsAnswer(c item.Contribution) bool {
	return c.Kind == eventv1.ContributionKind_CONTRIBUTION_KIND_ADVICE ||
		c.Kind == eventv1.ContributionKind_CONTRIBUTION_KIND_PROPOSAL
}

// timelyAnswer reports whether another person answered a piece of advice within AnswerWithin. delay is the time until
// the first such answer. reply is the latest verdict in these answers: accepted, partly accepted or refused.
func timelyAnswer(
	agendaItem *item.State, advice item.Contribution,
) (reply eventv1.Reply, delay time.Duration, answered bool) {
	for _, contribution := range agendaItem.Contributions {
		refersToAdvice := contribution.Session == advice.Session && contribution.Answers == advice.Number
		elapsed := contribution.At.Sub(advice.At)
		if !refersToAdvice || contribution.By == advice.By || elapsed > AnswerWithin {
			continue
		}
		if !answered {
			delay, answered = elapsed, true
		}
		reply = cmp.Or(contribution.Reply, reply) // an answer without a verdict keeps the earlier one
	}

	return reply, delay, answered
}

// isUser reports whether the participant is on the attendance list of s as a service user. s may be nil.
func isUser(definition string, s *session.State, participant string) bool {
	if s == nil {
		return false
	}

	for _, seat := range s.Seats {
		if seat.Participant == participant {
			return InView(definition, seat.Capacity)
		}
	}

	return false
}

// median returns the median of values, or 0 if there are none. It sorts values in place.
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

// Changes measures how often service users changed the text of an adopted decision.
type Changes struct {
	// Traced is the share of adopted decisions amended in response to a service user's contribution or objection.
	Traced Share
	// Amended counts the adopted decisions whose text was changed at all.
	Amended int
	// Decisions lists the full ids of the decisions that are counted in Traced.Part.
	Decisions []string
}

// Changes counts the decisions adopted between from and to whose text was amended in response to a service user. An
// amendment counts only if it explicitly refers to the user's contribution or objection.
func (r *Reading) Changes(definition string, from, to time.Time) Changes {
	var changes Changes
	for _, d := range r.decisions {
		if !d.adopted || !inPeriod(d.closedAt, from, to) {
			continue
		}

		amendedForUsers := d.users.under(definition).amendedForUsers
		changes.Traced.addCase(amendedForUsers)

		if amendedForUsers {
			changes.Decisions = append(changes.Decisions, d.id)
		}
		if d.amended {
			changes.Amended++
		}
	}

	return changes
}

// amendedForUser reports whether an amendment responds to a service user. It must either address the user's objection,
// or adopt what the user said about the agenda item in this session.
func amendedForUser(
	definition string, agendaItem *item.State, meeting *session.State, sessionID string, amendment decision.Amendment,
) bool {
	if amendment.Objector != "" && isUser(definition, meeting, amendment.Objector) {
		return true
	}

	adoptedNumber := amendment.TakesUp // the number of the contribution that the amendment adopts, or 0
	if adoptedNumber == 0 || agendaItem == nil {
		return false
	}

	return slices.ContainsFunc(agendaItem.ContributionsIn(sessionID), func(c item.Contribution) bool {
		return c.Number == adoptedNumber && isUser(definition, meeting, c.By)
	})
}

// Implementation counts adopted decisions by the state of their implementation.
type Implementation struct {
	// Done is the share of implemented decisions among those that are implemented, refused or past their due date.
	Done Share
	// Pending counts the decisions whose due date is still in the future.
	Pending   int
	Refused   []string // full ids of the decisions whose implementation was formally refused
	Explained []string // full ids of the decisions that are late with an explanation
	Overdue   []string // full ids of the decisions that are late without an explanation
	// MedianDelay is the median number of days by which implemented decisions were late. Early ones count as 0.
	MedianDelay float64
	// WithDate is the number of implemented decisions that had a due date, on which MedianDelay is based.
	WithDate int
}

// Implementation counts the decisions adopted between from and to by the state of their implementation at asOf. It
// skips decisions that have neither a due date nor a reported result.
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
				daysLate := inDays(progress.doneAt.Sub(progress.due))
				delays = append(delays, max(daysLate, 0))
			}
		case progress.refused:
			result.Done.addCase(false)
			result.Refused = append(result.Refused, facts.id)
		case progress.due.IsZero(): // without a due date, it is not counted
		case asOf.Before(progress.due):
			result.Pending++
		case progress.explained: // late, but with an explanation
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

// implementationFacts is the progress of a decision's implementation.
type implementationFacts struct {
	// due is the deadline, or zero if none was set. doneAt is when the decision was implemented.
	due, doneAt time.Time
	// done and refused say how the implementation ended. explained is true if a delay was explained.
	done, refused, explained bool
}

// implementationState derives how far a decision has been implemented from the follow-up steps (acts) on it.
func implementationState(d *decision.State) (progress implementationFacts) {
	for _, act := range d.Acts {
		switch act.Kind {
		case eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE:
			if deadline, err := decision.DueEnd(act.Due); err == nil {
				progress.due, progress.explained = deadline, false // a new due date makes an earlier explanation obsolete
			}
		case eventv1.ActKind_ACT_KIND_IMPLEMENTED:
			progress.done, progress.doneAt = true, act.At
		case eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED:
			progress.refused = true
		case eventv1.ActKind_ACT_KIND_IMPLEMENTATION_EXPLAINED:
			progress.explained = true
		}
	}

	return progress
}
