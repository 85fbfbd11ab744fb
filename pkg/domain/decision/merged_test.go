package decision_test

import (
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// u1 and u2 are one person who joined with two browsers.

func mergedRoom(asOf uint64, moves ...string) decision.Room {
	room := newRoom(asOf, moves...)
	room.Members = []string{"u1", "u3", "u4", "p1"}
	room.Merged = map[string]string{"u2": "u1"}
	return room
}

func electorMerged(elector *eventv1.Elector) *eventv1.ElectorMerged {
	return &eventv1.ElectorMerged{Participant: "u2", Into: "u1", Elector: elector}
}

func ownCommit(id string, c eventv1.Choice) *eventv1.Commit { return castBy(id, ballot(id, c)) }

func TestMergedSeats_HaveOneVote(t *testing.T) {
	t.Parallel()

	vote := []proto.Message{
		charterFor(ruleHere, simple), opened(2, voters("u1", "u2", "u3")...), ownCommit("u1", yes), ownCommit("u2", yes),
		ownCommit("u3", no),
	}

	// Before the merge, two votes for beat one against. After it, the vote is tied.
	inRoom(t, newRoom(2, "u1", "u2", "u3"), vote...).When(asFacilitator(closeVoting)).Then(closedWith(adopted, 0, 2, 1))
	inRoom(t, mergedRoom(2, "u1", "u2", "u3"), vote...).When(asFacilitator(closeVoting)).Then(
		electorMerged(voter("u1")), closedWith(rejected, eventv1.OutcomeReason_OUTCOME_REASON_TIE_STATUS_QUO, 1, 1),
	)

	// Votes that were closed before the merge do not change.
	closed := append(vote, closedWith(adopted, 0, 2, 1))
	if s := inRoom(t, mergedRoom(2, "u1", "u2", "u3"), closed...).State().WithRoom(mergedRoom(2, "u1", "u2", "u3")); len(s.Electors) != 3 ||
		len(s.Ballots) != 3 {
		t.Errorf("closed vote after the merge: got %d voters and %d ballots, want 3 of each", len(s.Electors), len(s.Ballots))
	}
}

func TestMergedSeats_VoteOfTheWholeGroup(t *testing.T) {
	t.Parallel()
	inRoom(t, mergedRoom(9, "u1", "u2", "u3"), charterFor(ruleGroup, simple)).When(asFacilitator(openWith())).Then(opened(
		9, voter("u1"), voter("u3"), voter("u4", away), voter("p1", away),
	))

	// A person who took a seat only as the second participant counts as the first.
	inRoom(t, mergedRoom(9, "u2", "u3"), charterFor(ruleHere, simple)).When(asFacilitator(openWith())).Then(opened(9, voter("u1"), voter("u3")))
	// In a list of people, the second participant is replaced by the first.
	listed := inRoom(t, mergedRoom(9, "u2", "u3"), charterFor(ruleListed, simple))
	listed.When(asFacilitator(openWith(voters("u1", "u2", "u3")...))).Then(open(voters("u1", "u3")...))
	listed.When(asFacilitator(openWith(voters("u2", "u3")...))).Then(open(voters("u1", "u3")...))
}

func TestMergedSeats_ThePersonChoosesTheBallot(t *testing.T) {
	t.Parallel()

	vote := []proto.Message{
		charterFor(ruleHere, simple), opened(2, voters("u1", "u2")...), ownCommit("u1", yes), ownCommit("u2", no), electorMerged(voter("u1")),
	}
	voting := inRoom(t, mergedRoom(2, "u1", "u2"), vote...)

	// Until the person chooses, the first participant's ballot counts.
	voting.When(asFacilitator(closeVoting)).Then(closedWith(adopted, 0, 1))
	if other, ok := voting.State().OtherBallot("u1"); !ok || other.Choice != no {
		t.Errorf("OtherBallot = %v, %v, want the ballot against", other, ok)
	}

	voting.When(asParticipant("u1", castFor(ballot("u1", no)))).Then(ballot("u1", no))
	chosen := voting.Given(ownCommit("u1", no))
	chosen.When(asFacilitator(closeVoting)).Then(closedWith(rejected, 0, 0, 1))

	if _, ok := chosen.State().OtherBallot("u1"); ok {
		t.Error("OtherBallot exists after the person chose, want none")
	}

	voting.When(asParticipant("u2", castFor(ballot("u2", no)))).Refused("decision/not-in-electorate")
}

func TestMergedSeats_WhichBallotCounts(t *testing.T) {
	t.Parallel()

	typedYes, byObjection := enteredBallot("u1", yes), &eventv1.Rule{Method: consent}
	for name, c := range map[string]struct {
		rule          *eventv1.Rule
		first, second proto.Message
		want          eventv1.Choice
		hasOther      bool
	}{
		"only the second voted": {simple, nil, ownCommit("u2", no), no, false},
		"both alike":            {simple, ownCommit("u1", no), ownCommit("u2", no), no, false},
		"own before entered":    {simple, typedYes, ownCommit("u2", no), no, true},
		"an objection stands":   {byObjection, ownCommit("u1", yes), ownCommit("u2", no), no, true},
	} {
		s := given(t, charter(c.rule), open(voters("u1", "u2")...))
		for _, b := range []proto.Message{c.first, c.second} {
			if b != nil {
				s = s.Given(b)
			}
		}

		merged := s.Given(electorMerged(voter("u1"))).State()
		if _, hasOther := merged.OtherBallot("u1"); merged.Ballots["u1"].Choice != c.want || len(merged.Ballots) != 1 ||
			hasOther != c.hasOther {
			t.Errorf("%s: got %v and another ballot %v, want only %v and %v", name, merged.Ballots, hasOther, c.want, c.hasOther)
		}
	}
}

func TestSplitSeats_RestoreTheVote(t *testing.T) {
	t.Parallel()

	withQuorum := &eventv1.Rule{Method: majority, Quorum: &eventv1.Quorum{Count: 3}}
	before := inRoom(
		t, newRoom(2, "u1", "u2", "u3"), charterFor(ruleHere, withQuorum),
		opened(2, voter("u1"), voter("u2"), voter("u3", away, proxyTo("u2"))), ownCommit("u1", yes), ownCommit("u2", no),
	)

	after := before.Given(electorMerged(voter("u1")), &eventv1.ElectorSplit{Participant: "u2"})
	if diff := decidertest.Differ(before.State().Ballots, after.State().Ballots); diff != "" {
		t.Errorf("ballots (-before the merge +after the split):\n%s", diff)
	}

	original, restored := before.State(), after.State()
	for _, e := range original.Electors {
		if !proto.Equal(e, restored.ElectorOf(e.Participant)) {
			t.Errorf("elector %s = %v, want %v", e.Participant, restored.ElectorOf(e.Participant), e)
		}
	}

	if restored.ShortAtOpening != original.ShortAtOpening || len(restored.Merged) != 0 || len(restored.Electors) != len(original.Electors) {
		t.Errorf("got ShortAtOpening %v and %d voters, want %v and %d",
			restored.ShortAtOpening, len(restored.Electors), original.ShortAtOpening, len(original.Electors))
	}

	// The initiative undid the merge, and the vote records that with its next command.
	mergedVote := before.Given(electorMerged(voter("u1")))
	if s := mergedVote.State(); !s.ShortAtOpening {
		t.Error("ShortAtOpening = false with two people and a quorum of three, want true")
	}

	mergedVote.When(asFacilitator(castFor(ballot("u3", yes)))).Then(&eventv1.ElectorSplit{Participant: "u2"}, enteredBallot("u3", yes))
	// A ballot cast since the merge stays.
	afterLaterBallot := mergedVote.Given(ownCommit("u1", abstain), &eventv1.ElectorSplit{Participant: "u2"}).State()
	if afterLaterBallot.Ballots["u1"].Choice != abstain || afterLaterBallot.Ballots["u2"].Choice != no {
		t.Errorf("Ballots = %v, want the later abstention of u1, and u2 against", afterLaterBallot.Ballots)
	}
}

func TestSplitSeats_JoinVoteOfWholeGroup(t *testing.T) {
	t.Parallel()
	split := newRoom(2, "u1")
	split.Members, split.Split = []string{"u1", "u2"}, map[string]uint64{"u2": 9}
	inRoom(
		t, split, charterFor(ruleGroup, simple), opened(2, voter("u1")),
	).When(asFacilitator(castFor(ballot("u1", yes)))).Then(joined(voter("u2", away), 0), enteredBallot("u1", yes))
	inRoom(t, split, charterFor(ruleGroup, simple), opened(2, voter("u1")), joined(voter("u2", away), 0)).
		When(asFacilitator(castFor(ballot("u1", yes)))).Then(enteredBallot("u1", yes))
}

func TestMergedSeats_KeepTheirObjection(t *testing.T) {
	t.Parallel()

	raise := &eventv1.ActRecorded{Kind: raised, Objector: "u2", By: "u2", Reason: sealed}
	s := given(
		t, charter(&eventv1.Rule{Method: consent}), open(voters("u1", "u2", "u3")...), ownCommit("u2", no), raise,
		electorMerged(voter("u1")),
	)
	s.When(asParticipant(
		"u1", record(&eventv1.ActRecorded{Kind: takenBack, Objector: "u1"}),
	)).Then(&eventv1.ActRecorded{Kind: takenBack, Objector: "u1"})

	if objectors := s.State().Objectors(); len(objectors) != 1 || objectors[0] != "u1" {
		t.Errorf("Objectors = %v, want [u1]", objectors)
	}

	// A new consent round voids earlier ballots, also when the merge is undone later.
	nextRound := s.Given(
		&eventv1.ProposalAmended{Text: sealed}, &eventv1.RoundBegun{Round: eventv1.Round_ROUND_CONSENT},
		&eventv1.ElectorSplit{Participant: "u2"},
	).State()
	if len(nextRound.Ballots) != 0 {
		t.Errorf("Ballots in a new round = %v, want none", nextRound.Ballots)
	}
}

func TestMergedSeats_OneSecretBallot(t *testing.T) {
	t.Parallel()

	s := given(t, charter(simple), open(voters("u1", "u2", "u3")...), electorMerged(voter("u1"))).State()
	choices := func(ballots ...decision.SecretBallot) (drawn []eventv1.Choice) {
		for _, b := range s.AnonymizeBallots(ballots).Ballots {
			drawn = append(drawn, b.Choice)
		}
		return drawn
	}

	first := decision.SecretBallot{Participant: "u1", Choice: yes}
	second := decision.SecretBallot{Participant: "u2", Choice: no}
	if got := choices(first, second); len(got) != 1 || got[0] != yes {
		t.Errorf("choices when both voted = %v, want the first, for", got)
	}
	if got := choices(second); len(got) != 1 || got[0] != no {
		t.Errorf("choices when only the second voted = %v, want that one, against", got)
	}
}

func TestUndoneMergeReturnsTheAdvice(t *testing.T) {
	t.Parallel()

	adviser := func(id string) *eventv1.Elector { return voter(id, withStanding(consulted)) }
	advice := func(id string, c eventv1.Choice) *eventv1.Commit {
		return decidertest.By(participantActor(id), &eventv1.AdviceGiven{Participant: id, Advice: c})
	}
	merged := given(t, charterFor(ruleHere, simple), opened(2, adviser("u1"), adviser("u2"), voter("p1")), advice("u2", no), electorMerged(adviser("u1")))
	undo := &eventv1.ElectorSplit{Participant: "u2"}

	for name, test := range map[string]struct {
		facts []proto.Message
		want  [2]eventv1.Choice
	}{
		"while they are one":         {nil, [2]eventv1.Choice{no, none}},
		"after the undoing":          {[]proto.Message{undo}, [2]eventv1.Choice{none, no}},
		"after undoing it twice":     {[]proto.Message{undo, undo}, [2]eventv1.Choice{none, no}},
		"she advised anew meanwhile": {[]proto.Message{advice("u1", yes), undo}, [2]eventv1.Choice{yes, no}},
	} {
		s := merged.Given(test.facts...).State()
		if got := [2]eventv1.Choice{s.Advice["u1"].Choice, s.Advice["u2"].Choice}; got != test.want {
			t.Errorf("%s: the advice of u1 and u2 is %v, want %v", name, got, test.want)
		}
	}
}

func TestMergedSeats_HoldTheirProxiesAsOne(t *testing.T) {
	t.Parallel()

	room := mergedRoom(2, "u2", "u4")
	vote := inRoom(t, room, charterFor(ruleHere, simple), opened(2, voter("u1", away), voter("u2"), voter("u3", away, proxyTo("u2")), voter("u4")))
	if got := vote.State().WithRoom(room).ElectorOf("u3").Proxy.GetTo(); got != "u1" {
		t.Errorf("the proxy is held by %q, want the first seat", got)
	}

	room = mergedRoom(2, "u4")
	vote = inRoom(t, room, charterFor(ruleHere, simple), opened(2, voter("u1", away, proxyTo("u2")), voter("u2", away), voter("u4")))
	if got := vote.State().WithRoom(room).ElectorOf("u1").Proxy; got != nil {
		t.Errorf("she keeps the proxy %v to herself, want none", got)
	}
}

func TestSplitSeats_GetTheirOwnBallotsBack(t *testing.T) {
	t.Parallel()

	s := given(t, charter(simple), open(voters("u1", "u2")...), ownCommit("u2", no), electorMerged(voter("u1")), &eventv1.ElectorSplit{Participant: "u2"}).State()
	if len(s.Ballots) != 1 || s.Ballots["u2"].Choice != no {
		t.Errorf("Ballots = %v, want only that of u2", s.Ballots)
	}
}

func TestSplitSeats_KeepAdviceThatWasEnteredTogether(t *testing.T) {
	t.Parallel()

	first, second := voter("u1", withStanding(consulted)), voter("u2", withStanding(consulted))
	together := decidertest.By(noteTaker, &eventv1.AdviceGiven{Participant: "u1", Advice: yes}, &eventv1.AdviceGiven{Participant: "u2", Advice: no})
	s := given(t, charter(simple), open(first, second, voter("p1")), together, electorMerged(first), &eventv1.ElectorSplit{Participant: "u2"}).State()
	if s.Advice["u1"].Choice != yes || s.Advice["u2"].Choice != no {
		t.Errorf("Advice = %v, want u1 for and u2 against", s.Advice)
	}
}

func TestMergedSeats_OnlyTheSecondIsNoArrival(t *testing.T) {
	t.Parallel()

	merged := given(t, charterFor(ruleHere, simple), opened(2, voter("u1")), joined(voter("u2"), 3), joined(voter("u3"), 4), electorMerged(voter("u1")))
	for want, s := range map[string]*decision.State{"u3": merged.State(), "u2 u3": merged.Given(&eventv1.ElectorSplit{Participant: "u2"}).State()} {
		var arrivals []string
		for _, change := range s.ElectorateChanges() {
			arrivals = append(arrivals, change.Participant)
		}
		if got := strings.Join(slices.Sorted(slices.Values(arrivals)), " "); got != want {
			t.Errorf("late arrivals = %q, want %q", got, want)
		}
	}
}

func TestMergedSeats_AreOneInThePlannedList(t *testing.T) {
	t.Parallel()

	planned := given(t, charterFor(ruleListed, simple, voters("u1", "u2", "u3")...)).State().WithRoom(mergedRoom(9, "u1", "u2", "u3")).Planned
	if d := decidertest.Differ(voters("u1", "u3"), planned); d != "" {
		t.Errorf("planned voters (-want +got):\n%s", d)
	}
}
