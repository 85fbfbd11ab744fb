package aggregate_test

import (
	"maps"
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"
	"pgregory.net/rapid"

	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// drawClosedVote returns a closed meeting with one formal vote, in which some of the voters have cast a ballot.
func drawClosedVote(t *rapid.T, voters []string) evening {
	e := newEvening(t, members(voters...), voters...)
	rule := rapid.SampledFrom([]*eventv1.Rule{
		byMajority, bySides, {Method: eventv1.Method_METHOD_CONSENT}, {Method: eventv1.Method_METHOD_UNANIMITY},
		{Method: eventv1.Method_METHOD_MAJORITY, Quorum: &eventv1.Quorum{Count: 5}},
	}).Draw(t, "rule")
	e.must(usualRule(rule))
	if decision.CountsSides(rule) {
		e.show(voters...)
	}

	cast := &commandv1.CastBallots{Workspace: "dsm", Decision: d1}
	for i, voter := range voters {
		if choice := eventv1.Choice(rapid.Int32Range(0, 3).Draw(t, voter)); choice != 0 || i == 0 {
			cast.Ballots = append(cast.Ballots, &eventv1.BallotCast{Participant: voter, Choice: max(choice, eventv1.Choice_CHOICE_FOR)})
		}
	}
	e.must(
		&commandv1.PoseDecision{Workspace: "dsm", Decision: d1, Item: "csm:i1", Question: reason},
		&commandv1.WriteCharter{Workspace: "dsm", Decision: d1, WithGroupTerms: true},
		&commandv1.OpenVoting{Workspace: "dsm", Decision: d1}, cast,
		&commandv1.CloseVoting{Workspace: "dsm", Decision: d1}, closeEvening,
	)
	return e
}

func TestMergesKeepTheResultAndSayWhoHasTwoBallots(t *testing.T) {
	t.Parallel()

	voters := []string{"u1", "u2", "u3", "f1", "f2", "p1"}
	rapid.Check(t, func(t *rapid.T) {
		e := drawClosedVote(t, voters)
		original := e.decision(d1).Clone()

		var splits []proto.Message
		for range rapid.IntRange(1, 3).Draw(t, "merges") {
			group := e.group().Initiative
			people := slices.DeleteFunc(slices.Clone(voters), func(id string) bool { return group.CanonicalID(id) != id })
			pair := rapid.Permutation(people).Draw(t, "pair")
			e.must(&commandv1.MergeSeats{Workspace: "dsm", Initiative: "csm", Participant: pair[0], With: pair[1], Sessions: []string{s1}})
			splits = append(splits,
				&commandv1.SplitSeats{Workspace: "dsm", Initiative: "csm", Participant: pair[0], From: pair[1], Sessions: []string{s1}})

			vote, ballots := e.decision(d1), map[string]int{}
			for seat := range vote.Ballots {
				ballots[e.group().Initiative.CanonicalID(seat)]++
			}
			maps.DeleteFunc(ballots, func(_ string, n int) bool { return n == 1 })
			got, want := slices.Sorted(slices.Values(vote.CountedTwice())), slices.Sorted(maps.Keys(ballots))
			if vote.Outcome != original.Outcome || !slices.Equal(got, want) {
				t.Fatalf("%v, with %v counted twice; want %v, with %v", vote.Outcome, got, original.Outcome, want)
			}
		}

		// One split, in any order, takes no ballot from anyone who is not merged.
		e.must(rapid.SampledFrom(splits).Draw(t, "first split"))
		for seat := range original.Ballots {
			_, hasBallot := e.decision(d1).Ballots[seat]
			if !hasBallot && len(e.group().Initiative.IDsOf(seat)) == 1 {
				t.Fatalf("%s has lost her ballot", seat)
			}
		}

		for _, seat := range voters {
			if first := e.group().Initiative.CanonicalID(seat); first != seat {
				e.must(&commandv1.SplitSeats{Workspace: "dsm", Initiative: "csm", Participant: seat, From: first, Sessions: []string{s1}})
			}
		}
		vote := e.decision(d1)
		if !proto.Equal(vote.Tally, original.Tally) || !maps.EqualFunc(vote.Ballots, original.Ballots, decision.Ballot.Same) ||
			vote.CountedTwice() != nil {
			t.Fatalf("after the splits: %v from %v, want %v from %v", vote.Tally, vote.Ballots, original.Tally, original.Ballots)
		}
	})
}

func TestNoClaimRemovesTheBallotOfASeatThatWasSplitOff(t *testing.T) {
	t.Parallel()

	voters := []string{"u1", "u2", "u3", "f1", "f2"}
	cast := &commandv1.CastBallots{Workspace: "dsm", Decision: d1}
	for i, voter := range voters {
		choice := eventv1.Choice_CHOICE_FOR
		if i >= 3 {
			choice = eventv1.Choice_CHOICE_AGAINST
		}
		cast.Ballots = append(cast.Ballots, &eventv1.BallotCast{Participant: voter, Choice: choice})
	}

	e := newEvening(t, members(voters...), voters...)
	e.must(
		usualRule(byMajority), &commandv1.PoseDecision{Workspace: "dsm", Decision: d1, Item: "csm:i1", Question: reason},
		&commandv1.WriteCharter{Workspace: "dsm", Decision: d1, WithGroupTerms: true},
		&commandv1.OpenVoting{Workspace: "dsm", Decision: d1}, cast,
		&commandv1.CloseVoting{Workspace: "dsm", Decision: d1}, closeEvening, mergeSeats,
	)
	e.approveInNextMeeting()
	e.must(splitSeats)

	e.try(t, byMember("u1", &commandv1.ContestMinutes{
		Workspace: "dsm", Decision: d1, By: "u1", Ballot: &eventv1.BallotClaim{Choice: eventv1.Choice_CHOICE_FOR},
	})).Refused("decision/seats-split")
}
