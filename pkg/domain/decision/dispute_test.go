package decision_test

import (
	"testing"
	"time"

	"tavolo/pkg/decider/decidertest"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	contest     = &commandv1.ContestMinutes{By: "u1", Text: words}
	contested   = &eventv1.MinutesContested{By: "u1", Text: sealed}
	propose     = &commandv1.SettleDispute{By: "p1", Text: words}
	proposed    = &eventv1.SettlementProposed{By: "p1", Text: sealed, ContestedBy: "u1"}
	agree       = &commandv1.AnswerSettlement{By: "u1", Agreed: true}
	agreed      = &eventv1.DisputeSettled{By: "u1", ContestedBy: "u1", End: eventv1.DisputeEnd_DISPUTE_END_AGREED}
	withdraw    = &commandv1.WithdrawDispute{By: "u1"}
	disputeOver = &eventv1.DisputeSettled{By: "u1", ContestedBy: "u1", End: eventv1.DisputeEnd_DISPUTE_END_TAKEN_BACK}
	declined    = &eventv1.SettlementDeclined{By: "u1", Text: sealed}
	lapse       = &commandv1.LapseDispute{ContestedBy: "u1"}
	lapsed      = &eventv1.DisputeSettled{ContestedBy: "u1", End: eventv1.DisputeEnd_DISPUTE_END_LAPSED}
)

func TestADisputeIsNotEndedByWhomItConcerns(t *testing.T) {
	t.Parallel()
	open := given(t, open(), closed, contested)
	open.When(decidertest.Asked(lead, propose)).Then(proposed)
	open.When(decidertest.Asked(nil, propose)).Then(proposed) // the operator
	waiting := open.Given(proposed)
	waiting.When(decidertest.Asked(lead, agree)).Refused("decision/not-your-dispute")
	waiting.When(decidertest.Asked(lead, &commandv1.AnswerSettlement{By: "p1", Agreed: true})).Refused("decision/not-contested")
	waiting.When(decidertest.Asked(lead, withdraw)).Refused("decision/not-your-dispute")
	waiting.When(decidertest.Asked(lead, lapse)).Refused("decision/answer-awaited")
	waiting.When(decidertest.Asked(lead, &commandv1.StrikeDecision{Reason: words})).Refused("decision/contested")

	if s := waiting.State(); !s.Disputed || s.Disputes[0].ProposedBy != "p1" || s.Disputes[0].Proposal.Commit != "c5" {
		t.Errorf("the two texts do not stand side by side: %+v", s.Disputes)
	}
}

func TestWhoeverRaisedADisputeAgreesOrTakesItBack(t *testing.T) {
	t.Parallel()
	open := given(t, open(), closed, contested)
	open.When(decidertest.Asked(as("u1"), agree)).Refused("decision/nothing-proposed")
	open.When(decidertest.Asked(as("u1"), withdraw)).Then(disputeOver)
	open.When(decidertest.Asked(as("u1"), &commandv1.SettleDispute{By: "u1"})).Then(disputeOver)
	waiting := open.Given(proposed)
	waiting.When(decidertest.Asked(as("u1"), agree)).Then(agreed)
	waiting.When(decidertest.Asked(as("u1"), &commandv1.SettleDispute{By: "u1"})).Then(agreed)

	s := waiting.Given(agreed).State()
	if s.Disputed || len(s.Settled) != 1 || s.Settled[0].SettledBy != "p1" || s.Settled[0].How.Commit != "c5" || s.Settled[0].Text.Commit != "c4" {
		t.Errorf("how it was settled: %+v", s.Settled)
	}
}

func TestDeclinedSettlementLeavesDisputeOpen(t *testing.T) {
	t.Parallel()
	declined := &eventv1.SettlementDeclined{By: "u1", Text: sealed}
	waiting := given(t, open(), closed, contested, proposed)
	waiting.When(decidertest.Asked(as("u1"), &commandv1.AnswerSettlement{By: "u1", Text: words})).Then(declined)
	after := waiting.Given(declined)
	after.When(decidertest.Asked(as("u1"), agree)).Refused("decision/nothing-proposed")

	if s := after.State(); !s.Disputed || !s.Disputes[0].Declined || !s.Disputes[0].LapsesAt().IsZero() || s.Disputes[0].Answer.Commit != "c6" {
		t.Errorf("after a no: %+v", s.Disputes)
	}

	after.Given(proposed).When(decidertest.Asked(as("u1"), agree)).Then(agreed)
}

func TestWithoutAnAnswerForThirtyDaysADisputeLapses(t *testing.T) {
	t.Parallel()
	day := 24 * time.Hour

	after := func(d time.Duration) decidertest.Outcome {
		return given(t, open(), closed, contested, decidertest.At(decidertest.Now.Add(-d), proposed)).When(decidertest.Asked(clerk, lapse))
	}

	after(29 * day).Refused("decision/answer-awaited")
	after(30 * day).Then(lapsed)
	given(t, open(), closed, contested).When(decidertest.Asked(clerk, lapse)).Then() // without a proposal
	given(t, open(), closed, contested, proposed, agreed).When(decidertest.Asked(clerk, lapse)).Then()

	s := given(t, open(), closed, contested, proposed, lapsed).State()
	if s.Disputed || s.Settled[0].End != eventv1.DisputeEnd_DISPUTE_END_LAPSED || s.Settled[0].How.Commit != "c5" {
		t.Errorf("it does not say that it lapsed: %+v", s.Settled)
	}
}

func TestEverybodyContestsForThemself(t *testing.T) {
	t.Parallel()
	second := &eventv1.MinutesContested{By: "u2", Text: sealed}
	one := given(t, open(), closed, contested)
	one.When(contest).Refused("decision/already-contested")
	one.When(&commandv1.ContestMinutes{By: "u2", Text: words}).Then(second)
	both := one.Given(second)
	both.When(decidertest.Asked(lead, &commandv1.SettleDispute{By: "p1", Text: words, ContestedBy: "u2"})).Then(&eventv1.SettlementProposed{By: "p1", Text: sealed, ContestedBy: "u2"})
	both.When(decidertest.Asked(as("u2"), &commandv1.SettleDispute{By: "u2"})).Then(&eventv1.DisputeSettled{By: "u2", ContestedBy: "u2", End: eventv1.DisputeEnd_DISPUTE_END_TAKEN_BACK})

	if s := both.Given(disputeOver).State(); !s.Disputed || s.DisputedBy != "u2" || s.DisputedSeq != 5 {
		t.Errorf("one of two took it back, and the other's is gone: %+v", s.Disputes)
	}
}

func TestACorrectionDoesNotEndADispute(t *testing.T) {
	t.Parallel()
	corrected := &eventv1.DecisionCorrected{Reason: sealed, KeepsDisputes: true}
	before := given(t, open(), closed, contested, proposed)
	before.When(decidertest.Asked(lead, &commandv1.CorrectDecision{Reason: words, Steps: []*commandv1.Command{decidertest.Command(pose)}})).Then(corrected, posed)

	if s := before.Given(corrected, posed).State(); !s.Disputed || s.DisputedBy != "u1" || s.Disputes[0].Proposal.Commit != "c5" {
		t.Errorf("the dispute is gone: %+v", s)
	}

	step := decidertest.Asked(as("u1"), agree)
	before.When(&commandv1.CorrectDecision{Steps: []*commandv1.Command{decidertest.Command(pose), step}}).Refused("decision/not-its-command")

	if s := before.Given(&eventv1.DecisionCorrected{}, posed).State(); s.Disputed {
		t.Error("a correction of the past, which ended disputes, does not any more")
	}
}

func TestDisputeKeepsEarlierProposals(t *testing.T) {
	t.Parallel()
	once := given(t, open(), closed, contested, proposed, declined, proposed)
	if d := once.State().Disputes[0]; len(d.Earlier) != 1 || d.Earlier[0].Text.Commit != "c5" || d.Earlier[0].Answer.Commit != "c6" || !d.Earlier[0].Declined || d.Declined || d.Proposal.Commit != "c7" {
		t.Errorf("%+v", d)
	}

	d := once.Given(declined, disputeOver, &eventv1.DecisionCorrected{Reason: sealed}, posed).State().Settled[0]
	if len(d.Earlier) != 2 || d.Earlier[1].Answer.Commit != "c8" || !d.ProposedAt.IsZero() {
		t.Errorf("taken back after two proposals, and corrected: %+v", d)
	}
}

func TestOldDisputesStaySettled(t *testing.T) {
	t.Parallel()
	s := given(t, open(), closed, contested, &eventv1.DisputeSettled{By: "p1", Text: sealed}).State()
	if s.Disputed || len(s.Settled) != 1 || s.Settled[0].SettledBy != "p1" || s.Settled[0].How.Commit != "c5" || s.Settled[0].By != "u1" {
		t.Errorf("%+v", s)
	}
}
