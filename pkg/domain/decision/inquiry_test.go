package decision_test

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestInquiry_IsAskedAboutAClosedDecisionAndAnswered(t *testing.T) {
	t.Parallel()

	ask, answer := &commandv1.MakeInquiry{Text: words}, &commandv1.AnswerInquiry{Number: 1, Text: words}
	inquiryMade, answered := &eventv1.InquiryMade{Number: 1, Text: sealed}, &eventv1.InquiryAnswered{Number: 1, Text: sealed}
	given(t, open(voter("u1"))).When(ask).Refused("decision/not-closed")
	afterClose := given(t, open(voter("u1")), closed)
	afterClose.When(&commandv1.MakeInquiry{}).Refused("decision/inquiry-empty")
	afterClose.When(answer).Refused("decision/no-inquiry")
	afterClose.When(ask).Then(inquiryMade)

	pending := afterClose.Given(inquiryMade)
	if !pending.State().InquiryOpen() {
		t.Error("InquiryOpen = false before the answer, want true")
	}

	pending.When(&commandv1.AnswerInquiry{Number: 2, Text: words}).Refused("decision/no-inquiry")
	pending.When(answer).Then(answered)

	done := pending.Given(answered)
	if s := done.State(); s.InquiryOpen() || s.Inquiries[0].Text.Commit == s.Inquiries[0].Answer.Commit {
		t.Errorf("Inquiries = %+v, want one with an answer from another commit", s.Inquiries)
	}

	done.When(answer).Then(answered) // a better answer replaces the first
	var inquiries []proto.Message
	for n := range decision.MaxInquiries {
		inquiries = append(inquiries, &eventv1.InquiryMade{Number: uint32(n + 1), Text: sealed})
	}

	afterClose.Given(inquiries...).When(ask).Refused("decision/inquiries-full")
}

func TestCorrection_KeepsTheOldValuesItsReasonAndTheInquiries(t *testing.T) {
	t.Parallel()

	corrected := []proto.Message{
		&eventv1.DecisionCorrected{Reason: sealed}, posed, charter(simple), open(voter("u1")), ballot("u1", no),
		closedWith(rejected, 0, 0, 1),
	}

	s := given(
		t, open(voter("u1")), ballot("u1", yes), closed, &eventv1.InquiryMade{Number: 1, Text: sealed},
	).Given(corrected...).State()
	if len(s.Corrected) != 1 || len(s.Inquiries) != 1 {
		t.Fatalf("got %d corrections and %d inquiries, want one of each", len(s.Corrected), len(s.Inquiries))
	}
	if c := s.Corrected[0]; c.Was.Ballots["u1"].Choice != yes || s.Ballots["u1"].Choice != no || c.Because.Sealed == nil {
		t.Errorf("correction = %+v, want its reason, and u1's ballot for before it and against after it", c)
	}
}
