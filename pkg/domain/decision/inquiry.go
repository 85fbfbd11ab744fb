package decision

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Inquiries are questions of evaluators about the record of a decision. They and their answers never change a role.

// MaxInquiries is the largest number of inquiries about one decision, so that no reader can fill its record.
const MaxInquiries = 20

// Inquiry is a question about the record, with the answer of the department.
type Inquiry struct {
	Text, Answer        decider.Words
	AskedAt, AnsweredAt time.Time
}

func makeInquiry(s *State, c *commandv1.MakeInquiry) (proto.Message, error) {
	switch {
	case s.Phase != Closed:
		return nil, decider.Refuse("decision/not-closed")
	case c.Text.GetSealed() == nil:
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
	case s.Phase != Closed: // it was corrected and is voted on again
		return nil, decider.Refuse("decision/not-closed")
	case c.Text.GetSealed() == nil:
		return nil, decider.Refuse("decision/inquiry-empty")
	}

	return &eventv1.InquiryAnswered{Number: c.Number, Text: c.Text.GetSealed()}, nil
}

func (s *State) foldInquiry(f decider.Fact) {
	at := f.Event.OccurredAt.AsTime()
	if e := f.Event.GetInquiryMade(); e != nil {
		s.Inquiries = append(slices.Clip(s.Inquiries), Inquiry{Text: f.Words("text", e.Text), AskedAt: at})
		return
	}

	e := f.Event.GetInquiryAnswered()
	if n := int(e.Number); n >= 1 && n <= len(s.Inquiries) {
		s.Inquiries = slices.Clone(s.Inquiries)
		s.Inquiries[n-1].Answer, s.Inquiries[n-1].AnsweredAt = f.Words("text", e.Text), at
	}
}

// InquiryOpen reports whether an inquiry waits for an answer.
func (s *State) InquiryOpen() bool {
	return slices.ContainsFunc(s.Inquiries, func(q Inquiry) bool { return q.AnsweredAt.IsZero() })
}
