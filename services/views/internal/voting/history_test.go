package views

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/aggregate"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// viewAfter folds a decision and returns its view. Sealed texts contain their clear text.
func viewAfter(facts ...proto.Message) (*apiv1.DecisionView, *aggregate.Aggregate) {
	a := aggregate.New(aggregate.Key{Kind: aggregate.Decision, ID: d1})
	for n, e := range facts {
		a.Evolve(decider.Fact{
			Seq: uint64(n + 1), Commit: "c", Event: decidertest.At(decidertest.Now.Add(time.Duration(n)*time.Minute), e),
		})
	}

	open := func(w decider.Words) string { return string(w.Sealed.GetCiphertext()) }
	return decisionView(a, open, uint64(len(facts)), countView(a.Decision)), a
}

func text(s string) *eventv1.Sealed { return &eventv1.Sealed{Ciphertext: []byte(s)} }

func TestAskedAgain_ShowsChangesAndObjections(t *testing.T) {
	t.Parallel()

	facts := []proto.Message{
		&eventv1.DecisionPosed{Question: text("Open on Saturday until six?")},
		&eventv1.CharterWritten{Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT}}},
		&eventv1.VotingOpened{Electors: voters()}, ballot("u1", yes), ballot("p1", no),
		&eventv1.ActRecorded{
			Kind: eventv1.ActKind_ACT_KIND_OBJECTION_RAISED, Objector: "p1", Reason: text("Nobody has the keys."),
		},
		&eventv1.ProposalAmended{Text: text("Open on Saturday until two, with a key for Ada?"), Objector: "p1"},
	}
	if view, _ := viewAfter(facts...); view.AskedAgain != nil {
		t.Error("nobody was asked again yet")
	}

	again := append(facts, &eventv1.RoundBegun{Round: eventv1.Round_ROUND_CONSENT})
	want := &apiv1.AskedAgainView{Before: "Open on Saturday until six?", Removed: "six?",
		Added:      "two, with a key for Ada?",
		Objections: []*apiv1.ObjectionView{{By: "p1", Reason: "Nobody has the keys."}}}

	// While voting and with the result.
	for _, then := range [][]proto.Message{nil, {ballot("u1", yes), &eventv1.VotingClosed{
		Outcome: eventv1.Outcome_OUTCOME_ADOPTED,
	}}} {
		view, _ := viewAfter(append(again, then...)...)
		if diff := decidertest.Differ(want, view.AskedAgain); diff != "" ||
			view.Proposal != "Open on Saturday until two, with a key for Ada?" {
			t.Errorf("%q; wanted (-) and got (+):\n%s", view.Proposal, diff)
		}
	}

	// The next round compares with the text of the round before it.
	view, _ := viewAfter(append(
		again, &eventv1.ProposalAmended{Text: text("Open on Saturday until two?")},
		&eventv1.RoundBegun{Round: eventv1.Round_ROUND_CONSENT},
	)...)
	if a := view.AskedAgain; a.Removed != "two, with a key for Ada?" || a.Added != "two?" || len(a.Objections) != 0 {
		t.Errorf("the third round: %v", a)
	}
}

func TestACorrectedBallotIsShownWithBothCounts(t *testing.T) {
	t.Parallel()

	facts := []proto.Message{
		&eventv1.DecisionPosed{Question: text("A bench?")},
		&eventv1.CharterWritten{Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}}},
		&eventv1.VotingOpened{Electors: voters()}, ballot("u1", yes), ballot("p1", no),
		&eventv1.VotingClosed{
			Outcome: eventv1.Outcome_OUTCOME_REJECTED, Reason: eventv1.OutcomeReason_OUTCOME_REASON_TIE_STATUS_QUO,
			Tally: &eventv1.Tally{For: 1, Against: 1},
		},
		&eventv1.MinutesContested{By: "p1", Ballot: &eventv1.BallotClaim{Choice: yes}},
	}

	view, a := viewAfter(facts...)
	claim := &apiv1.BallotClaimView{
		Counted: no, Choice: yes, ChangesOutcome: true, Outcome: eventv1.Outcome_OUTCOME_ADOPTED, Needed: 1,
		Asked: []string{"u1"},
	}
	if diff := decidertest.Differ(claim, view.OpenDisputes[0].Ballot); diff != "" {
		t.Errorf("what is asked, wanted (-) and got (+):\n%s", diff)
	}
	if s := summaryOfDecision(a); len(s.ClaimAsks) != 1 || s.ClaimAsks[0] != "u1" {
		t.Errorf("the first page asks %v", s.ClaimAsks)
	}

	counted := &eventv1.VotingClosed{Outcome: eventv1.Outcome_OUTCOME_ADOPTED, Tally: &eventv1.Tally{For: 2}}
	view, a = viewAfter(append(facts,
		&eventv1.BallotCorrected{
			Participant: "p1", Choice: yes, Count: counted, Agreed: []string{"u1"}, CorrectedAt: timestamp(decidertest.Now),
		},
		&eventv1.DisputeSettled{By: "p1", ContestedBy: "p1", End: eventv1.DisputeEnd_DISPUTE_END_AGREED})...)

	c := view.CorrectedBallots
	if len(c) != 1 || c[0].Counted != no || c[0].TallyBefore.Against != 1 ||
		c[0].OutcomeBefore != eventv1.Outcome_OUTCOME_REJECTED || c[0].Agreed[0] != "u1" {
		t.Errorf("the old count cannot be read: %v", c)
	}

	row := view.Ballots[len(view.Ballots)-1]
	if view.Outcome != eventv1.Outcome_OUTCOME_ADOPTED || view.Tally.For != 2 || view.Count.Conditions[0].For != 2 ||
		row.Participant != "p1" || row.Choice != yes || view.Contested {
		t.Errorf("count and row say: %v %v %v", view.Outcome, view.Tally, row)
	}
	if s := summaryOfDecision(a); s.BallotCorrectedAt == nil || len(s.ClaimAsks) != 0 {
		t.Errorf("the first page says nothing of the correction: %v", s)
	}
}
