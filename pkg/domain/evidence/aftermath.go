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
	// Adopted, Partly and Refused count the answered ones by reply. Other answers do not say what happened to the
	// advice.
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
	var out Responsiveness
	var days []float64
	for _, a := range r.advice {
		if !a.users.of(view) || !inPeriod(a.At, from, to) {
			continue
		}

		switch {
		case a.answered:
			out.Answered.count(true)
			days = append(days, a.after.Hours()/24)
			switch a.reply {
			case eventv1.Reply_REPLY_ACCEPTED:
				out.Adopted++
			case eventv1.Reply_REPLY_PARTLY:
				out.Partly++
			case eventv1.Reply_REPLY_REFUSED:
				out.Refused++
			}
		case asOf.Sub(a.At) <= AnswerWithin:
			out.Pending++
		default:
			out.Answered.count(false)
			out.Unanswered = append(out.Unanswered, a.Advice)
		}
	}

	out.MedianDays = median(days)
	return out
}

func expectsAnswer(c item.Contribution) bool {
	return c.Kind == eventv1.ContributionKind_CONTRIBUTION_KIND_ADVICE || c.Kind == eventv1.ContributionKind_CONTRIBUTION_KIND_PROPOSAL
}

// timelyAnswer returns the delay of the first timely answer by another person, and the last reply that such answers
// give.
func timelyAnswer(i *item.State, said item.Contribution) (reply eventv1.Reply, after time.Duration, answered bool) {
	for _, c := range i.Contributions {
		if c.Session != said.Session || c.Answers != said.Number || c.By == said.By || c.At.Sub(said.At) > AnswerWithin {
			continue
		}
		if !answered {
			after, answered = c.At.Sub(said.At), true
		}
		reply = cmp.Or(c.Reply, reply)
	}

	return reply, after, answered
}

// isUser reports whether a participant belonged to a view of users in a session.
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
	m := len(values) / 2
	if len(values)%2 == 1 {
		return values[m]
	}

	return (values[m-1] + values[m]) / 2
}

// Changes counts what users changed in adopted decisions.
type Changes struct {
	// Traced is the share of adopted decisions whose text was changed because of a user's contribution or objection.
	Traced Share
	// Amended counts the adopted decisions whose text was changed at all.
	Amended   int
	Decisions []string // the traced ones, full ids
}

// Changes traces changes of texts adopted in a period to users' contributions and objections. It only finds recorded
// links.
func (r *Reading) Changes(view string, from, to time.Time) Changes {
	var out Changes
	for _, d := range r.decisions {
		if !d.adopted || !inPeriod(d.at, from, to) {
			continue
		}

		traced := d.users.of(view).traced
		out.Traced.count(traced)

		if traced {
			out.Decisions = append(out.Decisions, d.id)
		}
		if d.amended {
			out.Amended++
		}
	}

	return out
}

// byUser reports whether an amendment takes up a user's contribution in the session or answers a user's objection.
func byUser(view string, i *item.State, s *session.State, in string, a decision.Amendment) bool {
	if a.Objector != "" && isUser(view, s, a.Objector) {
		return true
	}
	return a.TakesUp != 0 && i != nil && slices.ContainsFunc(i.In(in), func(c item.Contribution) bool {
		return c.Number == a.TakesUp && isUser(view, s, c.By)
	})
}

// Implementation counts what happened to adopted decisions.
type Implementation struct {
	// Done is the share implemented among the decisions that are due, implemented or refused. Pending ones are due
	// later.
	Done    Share
	Pending int
	// Refused were formally refused, Explained are late with an explanation, and Overdue are late without one (full
	// ids).
	Refused, Explained, Overdue []string
	// MedianDelay is the median delay in days of the implemented decisions with a due date, whose number is
	// WithDate. Early ones count as 0.
	MedianDelay float64
	WithDate    int
}

// Implementation evaluates the decisions adopted in a period that have a due date or a result, up to an instant.
func (r *Reading) Implementation(from, to, asOf time.Time) Implementation {
	var out Implementation
	var delays []float64
	for _, d := range r.decisions {
		if !d.adopted || !inPeriod(d.at, from, to) {
			continue
		}

		fate := d.implementation
		switch {
		case fate.done:
			out.Done.count(true)
			if !fate.due.IsZero() {
				delays = append(delays, max(fate.at.Sub(fate.due).Hours()/24, 0))
			}
		case fate.refused:
			out.Done.count(false)
			out.Refused = append(out.Refused, d.id)
		case fate.due.IsZero():
		case asOf.Before(fate.due):
			out.Pending++
		case fate.explained:
			out.Done.count(false)
			out.Explained = append(out.Explained, d.id)
		default:
			out.Done.count(false)
			out.Overdue = append(out.Overdue, d.id)
		}
	}

	out.MedianDelay, out.WithDate = median(delays), len(delays)
	return out
}

// fate is the implementation state of an adopted decision.
type fate struct {
	due, at                  time.Time
	done, refused, explained bool
}

func implementationState(d *decision.State) fate {
	var f fate
	for _, a := range d.Acts {
		switch a.Kind {
		case eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE:
			if end, err := decision.DueEnd(a.Due); err == nil {
				f.due, f.explained = end, false // an explanation refers only to the earlier date
			}
		case eventv1.ActKind_ACT_KIND_IMPLEMENTED:
			f.done, f.at = true, a.At
		case eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED:
			f.refused = true
		case eventv1.ActKind_ACT_KIND_IMPLEMENTATION_EXPLAINED:
			f.explained = true
		}
	}

	return f
}
