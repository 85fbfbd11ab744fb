package decision_test

import (
	"testing"
	"time"

	"tavolo/pkg/domain/decider/decidertest"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	contest          = &commandv1.ContestMinutes{By: "u1", Text: words}
	contested        = &eventv1.MinutesContested{By: "u1", Text: sealed}
	propose          = &commandv1.SettleDispute{By: "p1", Text: words}
	proposed         = &eventv1.SettlementProposed{By: "p1", Text: sealed, ContestedBy: "u1"}
	agree            = &commandv1.AnswerSettlement{By: "u1", Agreed: true}
	agreed           = &eventv1.DisputeSettled{By: "u1", ContestedBy: "u1", End: eventv1.DisputeEnd_DISPUTE_END_AGREED}
	withdraw         = &commandv1.WithdrawDispute{By: "u1"}
	disputeWithdrawn = &eventv1.DisputeSettled{By: "u1", ContestedBy: "u1", End: eventv1.DisputeEnd_DISPUTE_END_TAKEN_BACK}
	declined         = &eventv1.SettlementDeclined{By: "u1", Text: sealed}
	lapse            = &commandv1.LapseDispute{ContestedBy: "u1"}
	lapsed           = &eventv1.DisputeSettled{ContestedBy: "u1", End: eventv1.DisputeEnd_DISPUTE_END_LAPSED}
)

func TestFacilitatorCannotEndADispute(t *testing.T) {
	t.Parallel()
	open := given(t, open(), closed, contested)
	open.When(asFacilitator(propose)).Then(proposed)
	open.When(decidertest.Asked(nil, propose)).Then(proposed) // the operator
	waiting := open.Given(proposed)
	waiting.When(asFacilitator(agree)).Refused("decision/not-your-dispute")
	waiting.When(asFacilitator(&commandv1.AnswerSettlement{By: "p1", Agreed: true})).Refused("decision/not-contested")
	waiting.When(asFacilitator(withdraw)).Refused("decision/not-your-dispute")
	waiting.When(asFacilitator(lapse)).Refused("decision/answer-awaited")
	waiting.When(asFacilitator(&commandv1.StrikeDecision{Reason: words})).Refused("decision/contested")

	if s := waiting.State(); !s.Disputed || s.Disputes[0].ProposedBy != "p1" || s.Disputes[0].Proposal.Commit != "c5" {
		t.Errorf("Disputes = %+v, want it open, with p1's proposal of c5", s.Disputes)
	}
}

func TestContesterAgreesOrWithdraws(t *testing.T) {
	t.Parallel()
	open := given(t, open(), closed, contested)
	open.When(asParticipant("u1", agree)).Refused("decision/nothing-proposed")
	open.When(asParticipant("u1", withdraw)).Then(disputeWithdrawn)
	open.When(asParticipant("u1", &commandv1.SettleDispute{By: "u1"})).Then(disputeWithdrawn)
	waiting := open.Given(proposed)
	waiting.When(asParticipant("u1", agree)).Then(agreed)
	waiting.When(asParticipant("u1", &commandv1.SettleDispute{By: "u1"})).Then(agreed)

	s := waiting.Given(agreed).State()
	if s.Disputed || len(s.Settled) != 1 || s.Settled[0].SettledBy != "p1" || s.Settled[0].How.Commit != "c5" || s.Settled[0].Text.Commit != "c4" {
		t.Errorf("Settled = %+v, want the dispute of c4, settled by p1's proposal of c5", s.Settled)
	}
}

func TestDeclinedSettlementLeavesDisputeOpen(t *testing.T) {
	t.Parallel()
	waiting := given(t, open(), closed, contested, proposed)
	waiting.When(asParticipant("u1", &commandv1.AnswerSettlement{By: "u1", Text: words})).Then(declined)
	after := waiting.Given(declined)
	after.When(asParticipant("u1", agree)).Refused("decision/nothing-proposed")

	if s := after.State(); !s.Disputed || !s.Disputes[0].Declined || !s.Disputes[0].LapsesAt().IsZero() || s.Disputes[0].Answer.Commit != "c6" {
		t.Errorf("Disputes = %+v, want it open and declined in c6, without a time to lapse", s.Disputes)
	}

	after.Given(proposed).When(asParticipant("u1", agree)).Then(agreed)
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
		t.Errorf("Settled = %+v, want it lapsed, with the proposal of c5", s.Settled)
	}
}

func TestEachParticipantHasTheirOwnDispute(t *testing.T) {
	t.Parallel()
	second := &eventv1.MinutesContested{By: "u2", Text: sealed}
	oneDispute := given(t, open(), closed, contested)
	oneDispute.When(contest).Refused("decision/already-contested")
	oneDispute.When(&commandv1.ContestMinutes{By: "u2", Text: words}).Then(second)
	twoDisputes := oneDispute.Given(second)
	twoDisputes.When(asFacilitator(&commandv1.SettleDispute{By: "p1", Text: words, ContestedBy: "u2"})).Then(&eventv1.SettlementProposed{By: "p1", Text: sealed, ContestedBy: "u2"})
	twoDisputes.When(asParticipant("u2", &commandv1.SettleDispute{By: "u2"})).Then(&eventv1.DisputeSettled{By: "u2", ContestedBy: "u2", End: eventv1.DisputeEnd_DISPUTE_END_TAKEN_BACK})

	if s := twoDisputes.Given(disputeWithdrawn).State(); !s.Disputed || s.DisputedBy != "u2" || s.DisputedSeq != 5 {
		t.Errorf("Disputes after u1 withdrew = %+v, want that of u2, from commit 5", s.Disputes)
	}
}

func TestACorrectionDoesNotEndADispute(t *testing.T) {
	t.Parallel()
	corrected := &eventv1.DecisionCorrected{Reason: sealed, KeepsDisputes: true}
	before := given(t, open(), closed, contested, proposed)
	before.When(asFacilitator(correction(pose))).Then(corrected, posed)

	if s := before.Given(corrected, posed).State(); !s.Disputed || s.DisputedBy != "u1" || s.Disputes[0].Proposal.Commit != "c5" {
		t.Errorf("Disputes after a correction = %+v, want that of u1 with the proposal of c5", s.Disputes)
	}

	step := asParticipant("u1", agree)
	before.When(&commandv1.CorrectDecision{Steps: []*commandv1.Command{decidertest.Command(pose), step}}).Refused("decision/not-its-command")

	if s := before.Given(&eventv1.DecisionCorrected{}, posed).State(); s.Disputed {
		t.Error("Disputed = true after a correction of an earlier version, want false")
	}
}

func TestDisputeKeepsEarlierProposals(t *testing.T) {
	t.Parallel()
	reproposed := given(t, open(), closed, contested, proposed, declined, proposed)
	if d := reproposed.State().Disputes[0]; len(d.Earlier) != 1 || d.Earlier[0].Text.Commit != "c5" || d.Earlier[0].Answer.Commit != "c6" || !d.Earlier[0].Declined || d.Declined || d.Proposal.Commit != "c7" {
		t.Errorf("dispute = %+v, want the proposal of c7, and that of c5 as declined in c6", d)
	}

	d := reproposed.Given(declined, disputeWithdrawn, &eventv1.DecisionCorrected{Reason: sealed}, posed).State().Settled[0]
	if len(d.Earlier) != 2 || d.Earlier[1].Answer.Commit != "c8" || !d.ProposedAt.IsZero() {
		t.Errorf("withdrawn dispute = %+v, want two earlier proposals and no current one", d)
	}
}

func TestOldDisputesStaySettled(t *testing.T) {
	t.Parallel()
	s := given(t, open(), closed, contested, &eventv1.DisputeSettled{By: "p1", Text: sealed}).State()
	if s.Disputed || len(s.Settled) != 1 || s.Settled[0].SettledBy != "p1" || s.Settled[0].How.Commit != "c5" || s.Settled[0].By != "u1" {
		t.Errorf("Settled = %+v, want the dispute of u1, settled by p1 in c5", s.Settled)
	}
}

func TestFileEndsOnlyADisputeFromAFile(t *testing.T) {
	t.Parallel()

	byFile := decidertest.Asked(importer, withdraw)
	given(t, open(), closed, decidertest.By(importer, contested)).When(byFile).Then(disputeWithdrawn)
	given(t, open(), closed, decidertest.By(participantActor("u1"), contested)).When(byFile).Refused("decision/not-your-dispute")
}
