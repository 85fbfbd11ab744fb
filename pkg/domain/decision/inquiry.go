package decision

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles inquiries: questions that evaluators ask about how a decision was recorded. Neither an inquiry nor
// its answer changes anyone's role in the decision.

// MaxInquiries limits the questions that evaluators can ask about one decision, so that they cannot flood the log.
const MaxInquiries = 20

// Inquiry is an evaluator's question about a decision, with the department's answer. AnsweredAt is zero if unanswered.
type Inquiry struct {
	Text, Answer        decider.Words
	AskedAt, AnsweredAt time.Time
}

func makeInquiry(s *State, c *commandv1.MakeInquiry) (proto.Message, error) {
	switch {
	case s.Phase != Closed:
		return nil, decider.Refuse("decision/not-closed")
	case !hasText(c.Text):
		return nil, decider.Refuse("decision/inquiry-empty")
	case len(s.Inquiries) >= MaxInquiries:
		return nil, decider.Refuse("decision/inquiries-full")
	}

	return &eventv1.InquiryMade{Number: uint32(len(s.Inquiries) + 1), Text: c.Text.GetSealed()}, nil
}

func answerInquiry(s *State, c *commandv1.AnswerInquiry) (proto.Message, error) {
	switch {
	case c.Number == 0 || int(c.Number) > len(s.Inquiries):
		return nil, decider.Refuse("decision/no-inquiry")
	case s.Phase != Closed: // a correction has reopened the decision
		return nil, decider.Refuse("decision/not-closed")
	case !hasText(c.Text):
		return nil, decider.Refuse("decision/inquiry-empty")
	}

	return &eventv1.InquiryAnswered{Number: c.Number, Text: c.Text.GetSealed()}, nil
}

func (s *State) foldInquiry(f decider.Fact) {
	at := f.Event.OccurredAt.AsTime()
	if e := f.Event.GetInquiryMade(); e != nil {
		s.Inquiries = append(slices.Clip(s.Inquiries), Inquiry{Text: f.SealedText("text", e.Text), AskedAt: at})
		return
	}

	e := f.Event.GetInquiryAnswered()
	i := int(e.Number) - 1
	if 0 <= i && i < len(s.Inquiries) {
		s.Inquiries = slices.Clone(s.Inquiries) // cloned states share the slice
		s.Inquiries[i].Answer, s.Inquiries[i].AnsweredAt = f.SealedText("text", e.Text), at
	}
}

// InquiryOpen reports whether any evaluator's question about the decision is still unanswered.
func (s *State) InquiryOpen() bool {
	return slices.ContainsFunc(s.Inquiries, func(q Inquiry) bool { return q.AnsweredAt.IsZero() })
}
