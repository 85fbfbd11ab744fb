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
	made, answered := &eventv1.InquiryMade{Number: 1, Text: sealed}, &eventv1.InquiryAnswered{Number: 1, Text: sealed}
	given(t, open(who("u1"))).When(ask).Refused("decision/not-closed")
	over := given(t, open(who("u1")), closed)
	over.When(&commandv1.MakeInquiry{}).Refused("decision/inquiry-empty")
	over.When(answer).Refused("decision/no-inquiry")
	over.When(ask).Then(made)

	asked := over.Given(made)
	if !asked.State().InquiryOpen() {
		t.Error("the question does not wait for an answer")
	}

	asked.When(&commandv1.AnswerInquiry{Number: 2, Text: words}).Refused("decision/no-inquiry")
	asked.When(answer).Then(answered)

	done := asked.Given(answered)
	if s := done.State(); s.InquiryOpen() || s.Inquiries[0].Text.Commit == s.Inquiries[0].Answer.Commit {
		t.Errorf("%+v", s.Inquiries)
	}

	done.When(answer).Then(answered) // a better answer replaces the first
	var many []proto.Message
	for n := range decision.MaxInquiries {
		many = append(many, &eventv1.InquiryMade{Number: uint32(n + 1), Text: sealed})
	}

	over.Given(many...).When(ask).Refused("decision/inquiries-full")
}

func TestCorrection_KeepsTheOldValuesItsReasonAndTheInquiries(t *testing.T) {
	t.Parallel()

	corrected := []proto.Message{
		&eventv1.DecisionCorrected{Reason: sealed}, posed, charter(simple), open(who("u1")), ballot("u1", no),
		closedWith(rejected, 0, 0, 1),
	}

	s := given(
		t, open(who("u1")), ballot("u1", yes), closed, &eventv1.InquiryMade{Number: 1, Text: sealed},
	).Given(corrected...).State()
	if len(s.Corrected) != 1 || len(s.Inquiries) != 1 {
		t.Fatalf("%d corrections, %d inquiries", len(s.Corrected), len(s.Inquiries))
	}
	if c := s.Corrected[0]; c.Was.Ballots["u1"].Choice != yes || s.Ballots["u1"].Choice != no || c.Because.Sealed == nil {
		t.Errorf("%+v", c)
	}
}
