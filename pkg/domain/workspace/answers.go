package workspace

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/caution"
	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Answer is a department's written response to a warning in its evaluation (docs/rules/figures.md).
type Answer struct {
	// Caution is the code of the warning that the department responds to.
	Caution string
	// From (inclusive) and To (exclusive) delimit the period to which the answer applies. A zero From is unbounded.
	From, To time.Time
	// Text is what the department wrote, encrypted. It is empty if this entry withdraws an earlier answer.
	Text decider.Words
	At   time.Time
}

// CommentOn returns the department's latest answer to a warning (caution) in its evaluation. Only answers whose period
// overlaps [start, end) count; a zero end is unbounded. found is false if there is no such answer, or if it was withdrawn.
func (s *State) CommentOn(caution string, start, end time.Time) (answer Answer, found bool) {
	for _, c := range slices.Backward(s.Answers) {
		// Earlier answers have the days of UTC, so one year's answer can overlap the next year by this much.
		const zoneOffset = 2 * time.Hour
		beginsBeforeEnd := end.IsZero() || c.From.Add(zoneOffset).Before(end)
		overlaps := beginsBeforeEnd && c.To.After(start.Add(zoneOffset))
		if c.Caution == caution && overlaps {
			isWithdrawal := c.Text.Sealed == nil
			return c, !isWithdrawal
		}
	}
	return Answer{}, false
}

// answerCaution records an answer for the period from c.From to c.To. c.To defaults to now, so that the answer is not
// shown with the warnings of later years.
func (s *State) answerCaution(c *commandv1.AnswerCaution, now time.Time) (proto.Message, error) {
	if err := s.requireFounded(c.Workspace); err != nil {
		return nil, err
	}

	periodEnd := cmp.Or(c.To, timestamppb.New(now))
	isKnownCaution := slices.Contains(caution.Codes, c.Caution)
	isEmptyPeriod := c.From != nil && !c.From.AsTime().Before(periodEnd.AsTime())
	if !isKnownCaution || isEmptyPeriod {
		return nil, decider.Refuse("command/malformed")
	}

	return &eventv1.CautionAnswered{
		Caution: c.Caution, From: c.From, To: periodEnd, Text: c.Text.GetSealed(),
	}, nil
}

func (s *State) evolveCautionAnswer(e *eventv1.CautionAnswered, f decider.Fact) {
	answer := Answer{
		Caution: e.Caution, To: e.To.AsTime(), Text: f.SealedText("text", e.Text),
		At: f.Event.OccurredAt.AsTime(),
	}
	if e.From != nil {
		answer.From = e.From.AsTime()
	}
	s.Answers = append(slices.Clip(s.Answers), answer) // Clip forces a copy, because cloned states share the slice
}
