package voting_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/initiative"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/viewstest"
	"tavolo/services/views/internal/voting"
)

// viewAfter folds a decision and returns its view and its summary. Sealed texts contain their clear text.
func viewAfter(facts ...proto.Message) (*apiv1.DecisionView, *apiv1.DecisionSummary) {
	vote := aggregate.New(aggregate.Key{Kind: aggregate.Decision, ID: d1})
	for i, fact := range facts {
		vote.Evolve(decider.Fact{Seq: uint64(i + 1), Commit: "c", Event: decidertest.At(factTime(i).AsTime(), fact)})
	}

	decrypt := func(text decider.Words) string { return string(text.Sealed.GetCiphertext()) }
	return voting.Prepare(vote, &initiative.State{}, nil, nil, time.Time{}).View(voting.Complete, uint64(len(facts)),
		decrypt), present.DecisionSummary(d1, vote.Decision)
}

func factTime(i int) *timestamppb.Timestamp {
	return timestamppb.New(decidertest.Now.Add(time.Duration(i) * time.Minute))
}

func sealed(text string) *eventv1.Sealed { return &eventv1.Sealed{Ciphertext: []byte(text)} }

func TestAskedAgain_ShowsChangesAndObjections(t *testing.T) {
	t.Parallel()

	facts := []proto.Message{
		&eventv1.DecisionPosed{Question: sealed("Open on Saturday until six?")},
		&eventv1.CharterWritten{Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT}}},
		&eventv1.VotingOpened{Electors: voters()}, viewstest.Ballot("u1", yes), viewstest.Ballot("p1", no),
		&eventv1.ActRecorded{
			Kind: eventv1.ActKind_ACT_KIND_OBJECTION_RAISED, Objector: "p1", Reason: sealed("Nobody has the keys."),
		},
		&eventv1.ProposalAmended{Text: sealed("Open on Saturday until two, with a key for Ada?"), Objector: "p1"},
	}
	view, _ := viewAfter(facts...)
	viewstest.Equal(t, "explanation before a second round", view.AskedAgain, nil)

	secondRound := append(facts, &eventv1.RoundBegun{Round: eventv1.Round_ROUND_CONSENT})
	want := &apiv1.AskedAgainView{Before: "Open on Saturday until six?", Removed: "six?",
		Added:      "two, with a key for Ada?",
		Objections: []*apiv1.ObjectionView{{By: "p1", Reason: "Nobody has the keys."}}}

	// While voting and with the result.
	for _, laterFacts := range [][]proto.Message{nil, {viewstest.Ballot("u1", yes), &eventv1.VotingClosed{
		Outcome: eventv1.Outcome_OUTCOME_ADOPTED,
	}}} {
		view, _ := viewAfter(append(secondRound, laterFacts...)...)
		viewstest.Equal(t, "explanation of the second round", view.AskedAgain, want)
		viewstest.Equal(t, "proposal", view.Proposal, "Open on Saturday until two, with a key for Ada?")
	}

	// The next round compares with the text of the round before it.
	view, _ = viewAfter(append(
		secondRound, &eventv1.ProposalAmended{Text: sealed("Open on Saturday until two?")},
		&eventv1.RoundBegun{Round: eventv1.Round_ROUND_CONSENT},
	)...)
	if a := view.AskedAgain; a.Removed != "two, with a key for Ada?" || a.Added != "two?" || len(a.Objections) != 0 {
		t.Errorf("third round: got %v, want the key removed and no objections", a)
	}
}

func TestACorrectedBallotIsShownWithBothCounts(t *testing.T) {
	t.Parallel()

	facts := []proto.Message{
		&eventv1.DecisionPosed{Question: sealed("A bench?")},
		&eventv1.CharterWritten{Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}}},
		&eventv1.VotingOpened{Electors: voters()}, viewstest.Ballot("u1", yes), viewstest.Ballot("p1", no),
		&eventv1.VotingClosed{
			Outcome: eventv1.Outcome_OUTCOME_REJECTED, Reason: eventv1.OutcomeReason_OUTCOME_REASON_TIE_STATUS_QUO,
			Tally: &eventv1.Tally{For: 1, Against: 1},
		},
		&eventv1.MinutesContested{By: "p1", Ballot: &eventv1.BallotClaim{Choice: yes}},
	}

	view, summary := viewAfter(facts...)
	claim := &apiv1.BallotClaimView{
		Counted: no, Choice: yes, ChangesOutcome: true, Outcome: eventv1.Outcome_OUTCOME_ADOPTED, Needed: 1,
		Asked: []string{"u1"},
	}
	viewstest.Equal(t, "claim", view.OpenDisputes[0].Ballot, claim)
	viewstest.Equal(t, "witnesses in the summary", summary.ClaimAsks, []string{"u1"})

	counted := &eventv1.VotingClosed{Outcome: eventv1.Outcome_OUTCOME_ADOPTED, Tally: &eventv1.Tally{For: 2}}
	view, summary = viewAfter(append(facts,
		&eventv1.BallotCorrected{
			Participant: "p1", Choice: yes, Count: counted, Agreed: []string{"u1"},
			CorrectedAt: timestamppb.New(decidertest.Now),
		},
		&eventv1.DisputeSettled{By: "p1", ContestedBy: "p1", End: eventv1.DisputeEnd_DISPUTE_END_AGREED})...)

	corrected := view.CorrectedBallots
	if len(corrected) != 1 || corrected[0].Counted != no || corrected[0].TallyBefore.Against != 1 ||
		corrected[0].OutcomeBefore != eventv1.Outcome_OUTCOME_REJECTED || corrected[0].Agreed[0] != "u1" {
		t.Errorf("corrected ballots: got %v, want one, counted against in a rejected vote and confirmed by u1", corrected)
	}

	row := view.Ballots[len(view.Ballots)-1]
	if view.Outcome != eventv1.Outcome_OUTCOME_ADOPTED || view.Tally.For != 2 || view.Count.Conditions[0].For != 2 ||
		row.Participant != "p1" || row.Choice != yes || view.Contested {
		t.Errorf("got outcome %v, tally %v and ballot %v, want it adopted by 2, with p1 for and no dispute", view.Outcome,
			view.Tally, row)
	}
	if summary.BallotCorrectedAt == nil || len(summary.ClaimAsks) != 0 {
		t.Errorf("summary: got %v, want the time of the correction and no awaited witnesses", summary)
	}
}
