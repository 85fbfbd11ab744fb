package decision_test

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// u1 and u2 are one person who joined with two browsers.

// merged is a room in which the initiative has recorded the merge.
func merged(asOf uint64, moves ...string) decision.Room {
	in := room(asOf, moves...)
	in.Members = []string{"u1", "u3", "u4", "p1"}
	in.Merged = map[string]string{"u2": "u1"}
	return in
}

func oneIf(line *eventv1.Elector) *eventv1.ElectorMerged {
	return &eventv1.ElectorMerged{Participant: "u2", Into: "u1", Elector: line}
}

// ownBallot is a ballot cast from the person's own device.
func ownBallot(id string, c eventv1.Choice) *eventv1.Commit {
	return decidertest.By(&eventv1.Actor{Participant: id, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}, ballot(id, c))
}

func TestMergedSeats_HaveOneVote(t *testing.T) {
	t.Parallel()

	vote := []proto.Message{
		openTo(whoIsHere, simple), opened(2, all("u1", "u2", "u3")...), ownBallot("u1", yes), ownBallot("u2", yes),
		ownBallot("u3", no),
	}

	// Before the merge, two votes for beat one against. After it, the vote is tied.
	in(t, room(2, "u1", "u2", "u3"), vote...).When(running(end)).Then(closedWith(adopted, 0, 2, 1))
	in(t, merged(2, "u1", "u2", "u3"), vote...).When(running(end)).Then(
		oneIf(who("u1")), closedWith(rejected, eventv1.OutcomeReason_OUTCOME_REASON_TIE_STATUS_QUO, 1, 1),
	)

	// Votes that were closed before the merge do not change.
	closed := append(vote, closedWith(adopted, 0, 2, 1))
	if s := in(t, merged(2, "u1", "u2", "u3"), closed...).State().In(merged(2, "u1", "u2", "u3")); len(s.Electors) != 3 ||
		len(s.Ballots) != 3 {
		t.Errorf("the merge changed a closed vote: %d voters, %d ballots", len(s.Electors), len(s.Ballots))
	}
}

func TestMergedSeats_VoteOfTheWholeGroup(t *testing.T) {
	t.Parallel()
	in(t, merged(9, "u1", "u2", "u3"), openTo(theGroup, simple)).When(running(openWith())).Then(opened(
		9, who("u1"), who("u3"), who("u4", away), who("p1", away),
	))

	// A person who took a seat only as the second participant counts as the first.
	in(t, merged(9, "u2", "u3"), openTo(whoIsHere, simple)).When(running(openWith())).Then(opened(9, who("u1"), who("u3")))
	// In a list of people, the second participant is replaced by the first.
	in(
		t, merged(9, "u2", "u3"), openTo(these, simple),
	).When(running(openWith(all("u1", "u2", "u3")...))).Then(open(all("u1", "u3")...))
	in(
		t, merged(9, "u2", "u3"), openTo(these, simple),
	).When(running(openWith(all("u2", "u3")...))).Then(open(all("u1", "u3")...))
}

func TestMergedSeats_ThePersonChoosesTheBallot(t *testing.T) {
	t.Parallel()

	vote := []proto.Message{
		openTo(whoIsHere, simple), opened(2, all("u1", "u2")...), ownBallot("u1", yes), ownBallot("u2", no), oneIf(who("u1")),
	}
	here := in(t, merged(2, "u1", "u2"), vote...)

	// Until the person chooses, the first participant's ballot counts.
	here.When(running(end)).Then(closedWith(adopted, 0, 1))
	if other, asked := here.State().OtherBallot("u1"); !asked || other.Choice != no {
		t.Errorf("the person is not asked: %v, %v", other, asked)
	}

	here.When(seated("u1", castFor(ballot("u1", no)))).Then(ballot("u1", no))
	chosen := here.Given(ownBallot("u1", no))
	chosen.When(running(end)).Then(closedWith(rejected, 0, 0, 1))

	if _, asked := chosen.State().OtherBallot("u1"); asked {
		t.Error("the person is asked again after they chose")
	}

	here.When(seated("u2", castFor(ballot("u2", no)))).Refused("decision/not-in-electorate")
}

func TestMergedSeats_WhichBallotCounts(t *testing.T) {
	t.Parallel()

	typedYes, objects := typed("u1", yes), &eventv1.Rule{Method: consent}
	for name, c := range map[string]struct {
		rule          *eventv1.Rule
		first, second proto.Message
		want          eventv1.Choice
		asked         bool
	}{
		"only the second voted": {simple, nil, ownBallot("u2", no), no, false},
		"both alike":            {simple, ownBallot("u1", no), ownBallot("u2", no), no, false},
		"own before entered":    {simple, typedYes, ownBallot("u2", no), no, true},
		"an objection stands":   {objects, ownBallot("u1", yes), ownBallot("u2", no), no, true},
	} {
		s := given(t, charter(c.rule), open(all("u1", "u2")...))
		for _, b := range []proto.Message{c.first, c.second} {
			if b != nil {
				s = s.Given(b)
			}
		}

		now := s.Given(oneIf(who("u1"))).State()
		if _, asked := now.OtherBallot("u1"); now.Ballots["u1"].Choice != c.want || len(now.Ballots) != 1 ||
			asked != c.asked {
			t.Errorf("%s: counts %v, asked %v", name, now.Ballots, asked)
		}
	}
}

func TestSplitSeats_RestoreTheVote(t *testing.T) {
	t.Parallel()

	asks := &eventv1.Rule{Method: majority, Quorum: &eventv1.Quorum{Count: 3}}
	before := in(
		t, room(2, "u1", "u2", "u3"), openTo(whoIsHere, asks),
		opened(2, who("u1"), who("u2"), who("u3", away, proxyTo("u2"))), ownBallot("u1", yes), ownBallot("u2", no),
	)

	after := before.Given(oneIf(who("u1")), &eventv1.ElectorSplit{Participant: "u2"})
	if diff := decidertest.Differ(before.State().Ballots, after.State().Ballots); diff != "" {
		t.Errorf("ballots differ:\n%s", diff)
	}

	was, now := before.State(), after.State()
	for _, e := range was.Electors {
		if !proto.Equal(e, now.Standing(e.Participant)) {
			t.Errorf("%s is %v, was %v", e.Participant, now.Standing(e.Participant), e)
		}
	}

	if now.ShortAtOpening != was.ShortAtOpening || len(now.Merged) != 0 || len(now.Electors) != len(was.Electors) {
		t.Errorf("short at the opening: %v, was %v; %d voters", now.ShortAtOpening, was.ShortAtOpening, len(now.Electors))
	}

	// The initiative undid the merge, and the vote records that with its next command.
	together := before.Given(oneIf(who("u1")))
	if s := together.State(); !s.ShortAtOpening {
		t.Error("two people count as three for the quorum")
	}

	together.When(running(castFor(ballot("u3", yes)))).Then(&eventv1.ElectorSplit{Participant: "u2"}, typed("u3", yes))
	// A ballot cast since the merge stays.
	since := together.Given(ownBallot("u1", abstain), &eventv1.ElectorSplit{Participant: "u2"}).State()
	if since.Ballots["u1"].Choice != abstain || since.Ballots["u2"].Choice != no {
		t.Errorf("ballots after a later one: %v", since.Ballots)
	}
}

func TestSplitSeats_JoinVoteOfWholeGroup(t *testing.T) {
	t.Parallel()
	split := room(2, "u1")
	split.Members, split.Split = []string{"u1", "u2"}, map[string]uint64{"u2": 9}
	in(
		t, split, openTo(theGroup, simple), opened(2, who("u1")),
	).When(running(castFor(ballot("u1", yes)))).Then(came(who("u2", away), 0), typed("u1", yes))
}

func TestMergedSeats_KeepTheirObjection(t *testing.T) {
	t.Parallel()

	raise := &eventv1.ActRecorded{Kind: raised, Objector: "u2", By: "u2", Reason: sealed}
	s := given(
		t, charter(&eventv1.Rule{Method: consent}), open(all("u1", "u2", "u3")...), ownBallot("u2", no), raise,
		oneIf(who("u1")),
	)
	s.When(seated(
		"u1", record(&eventv1.ActRecorded{Kind: takenBack, Objector: "u1"}),
	)).Then(&eventv1.ActRecorded{Kind: takenBack, Objector: "u1"})

	if who := s.State().Objectors(); len(who) != 1 || who[0] != "u1" {
		t.Errorf("objections: %v", who)
	}

	// A new consent round voids earlier ballots, also when the merge is undone later.
	anew := s.Given(
		&eventv1.ProposalAmended{Text: sealed}, &eventv1.RoundBegun{Round: eventv1.Round_ROUND_CONSENT},
		&eventv1.ElectorSplit{Participant: "u2"},
	).State()
	if len(anew.Ballots) != 0 {
		t.Errorf("ballots of an earlier round: %v", anew.Ballots)
	}
}

func TestMergedSeats_OneSecretBallot(t *testing.T) {
	t.Parallel()

	s := given(t, charter(simple), open(all("u1", "u2", "u3")...), oneIf(who("u1"))).State()
	choices := func(ballots ...decision.SecretBallot) (out []eventv1.Choice) {
		for _, b := range s.Draw(ballots).Ballots {
			out = append(out, b.Choice)
		}
		return out
	}

	first, second := decision.SecretBallot{
		Participant: "u1", Choice: yes,
	}, decision.SecretBallot{Participant: "u2", Choice: no}
	if got := choices(first, second); len(got) != 1 || got[0] != yes {
		t.Errorf("both voted: %v", got)
	}
	if got := choices(second); len(got) != 1 || got[0] != no {
		t.Errorf("only the second voted: %v", got)
	}
}
