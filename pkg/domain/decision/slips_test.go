package decision_test

import (
	"math"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func onSlips(r *eventv1.Rule) *eventv1.Charter {
	return &eventv1.Charter{Rule: r, Secret: true, OnSlips: true}
}

func slipsVote(t *testing.T, electors ...*eventv1.Elector) decidertest.Scenario[decision.State] {
	return given(t, &eventv1.CharterWritten{Charter: onSlips(simple)}, &eventv1.VotingOpened{Electors: electors})
}

func closeWithSlips(inFavour, against, abstain uint32, people ...string) *commandv1.CloseVoting {
	return &commandv1.CloseVoting{
		Slips: &commandv1.SlipCount{InFavour: inFavour, Against: against, Abstain: abstain, TookPart: people},
	}
}

func TestSlips_NeedWhatKeepsVotesSecret(t *testing.T) {
	t.Parallel()

	write := func(c *eventv1.Charter) *commandv1.WriteCharter { return &commandv1.WriteCharter{Charter: c} }
	sides := &eventv1.Rule{
		Method:         eventv1.Method_METHOD_CONSTITUENCIES,
		Constituencies: []*eventv1.ConstituencyRule{{Of: []string{"user"}}, {Of: []string{"professional"}}},
	}
	usersAlone := &eventv1.Rule{Method: eventv1.Method_METHOD_CONSTITUENCIES, Constituencies: sides.Constituencies[:1]}
	usersQuorum := &eventv1.Rule{Method: majority, Quorum: &eventv1.Quorum{Constituencies: map[string]uint32{"user": 2}}}
	given(t).When(write(&eventv1.Charter{Rule: simple, OnSlips: true})).Then(&eventv1.CharterWritten{Charter: onSlips(simple)})
	given(t).When(write(&eventv1.Charter{Rule: simple, OnSlips: true, Boxed: true})).Refused("decision/slips-or-phones")
	given(t).When(write(onSlips(sides))).Refused("decision/slips-count-sides")
	given(t).When(write(onSlips(usersAlone))).Refused("decision/slips-count-sides")
	given(t).When(write(onSlips(usersQuorum))).Then(&eventv1.CharterWritten{Charter: onSlips(usersQuorum)})
	given(t).When(write(onSlips(&eventv1.Rule{Method: eventv1.Method_METHOD_UNANIMITY}))).Refused("decision/secret-needs-everyone")

	ready, five := given(t, &eventv1.CharterWritten{Charter: onSlips(simple)}), voters(eleven[:5]...)
	ready.When(openWith(five...)).Then(&eventv1.VotingOpened{Electors: five})
	ready.When(openWith(five[:4]...)).Refused("decision/secret-too-few")
	ready.When(openWith(append(voters(eleven[:5]...), voter("u1", weighing(2)))...)).Refused("decision/secret-weights")

	tomorrow := timestamppb.New(time.Now().AddDate(0, 0, 1))
	ready.When(&commandv1.OpenVoting{Electors: five, ClosesAt: tomorrow}).Refused("decision/slips-with-deadline")
}

func TestSlips_RecordOnlyTotalsThatRevealNoVote(t *testing.T) {
	t.Parallel()

	const adopted, rejected = eventv1.Outcome_OUTCOME_ADOPTED, eventv1.Outcome_OUTCOME_REJECTED
	for _, c := range []struct {
		inFavour, against, abstain uint32
		outcome                    eventv1.Outcome
		telling                    eventv1.Telling
	}{
		{5, 2, 0, adopted, allTotals},
		{5, 1, 1, adopted, allTotals},
		{6, 1, 0, adopted, largeMajority},
		{7, 0, 0, adopted, largeMajority},
		{0, 6, 1, rejected, largeMajority},
		{1, 0, 6, adopted, outcomeOnly},
		{0, 1, 6, rejected, outcomeOnly},
		{3, 1, 0, adopted, outcomeOnly},
		{9, 1, 0, adopted, largeMajority},
	} {
		slips := c.inFavour + c.against + c.abstain
		want := &eventv1.VotingClosed{Outcome: c.outcome, Box: &eventv1.BoxOpened{Telling: c.telling, Slips: slips}}
		if slips >= decision.FewestInSecret {
			want.Box.TookPart = eleven[:slips]
		}
		if c.telling == allTotals {
			want.Tally = &eventv1.Tally{For: uint64(c.inFavour), Against: uint64(c.against), Abstain: uint64(c.abstain)}
		}

		slipsVote(t, voters(eleven...)...).When(closeWithSlips(c.inFavour, c.against, c.abstain, eleven[:slips]...)).Then(want)
	}
}

func TestSlips_MustMatchThoseWhoHandedOneIn(t *testing.T) {
	t.Parallel()

	away, represented := voter("u1"), voter("u2")
	away.Present = false
	represented.Present, represented.Proxy = false, &eventv1.Proxy{To: "p1"}
	vote := slipsVote(t, append(voters(eleven[:5]...), away, represented, voter("u3", recused))...)

	vote.When(closeWithSlips(3, 3, 0, eleven[:5]...)).Refused("decision/slips-differ")
	vote.When(closeWithSlips(2, 2, 0, eleven[:5]...)).Refused("decision/slips-differ")
	vote.When(closeWithSlips(math.MaxUint32, 6, 0, eleven[:5]...)).Refused("decision/slips-differ")
	vote.When(closeWithSlips(1, 1, 0, "p1", "p1")).Refused("decision/elector-twice")
	vote.When(closeWithSlips(1, 1, 0, "p1", "u1")).Refused("decision/absent")
	vote.When(closeWithSlips(1, 1, 0, "p1", "u3")).Refused("decision/recused")
	vote.When(closeWithSlips(1, 1, 0, "p1", "u6")).Refused("decision/not-in-electorate")

	// The holder of the proxy leaves before the count, and both of her slips stay in the hat.
	people := []string{"p1", "p2", "p3", "p4", "p5", "u2"}
	vote.Given(&eventv1.PresenceNoted{Participant: "p1", RoomAsOf: 1}).When(closeWithSlips(4, 2, 0, people...)).
		Then(&eventv1.VotingClosed{
			Outcome: eventv1.Outcome_OUTCOME_ADOPTED, Tally: &eventv1.Tally{For: 4, Against: 2},
			Box: &eventv1.BoxOpened{Telling: allTotals, TookPart: people, Slips: 6},
		})
}

func TestSlips_HaveOneWayToBeCounted(t *testing.T) {
	t.Parallel()

	vote, count := slipsVote(t, voters(eleven...)...), closeWithSlips(6, 1, 0, eleven[:7]...)
	for _, other := range []proto.Message{
		&commandv1.CloseVoting{},
		&commandv1.ReportTally{Tally: &eventv1.TallyReported{Total: &eventv1.Tally{For: 7}, TookPart: eleven[:7]}},
		&commandv1.ClaimConsensus{Outcome: eventv1.Outcome_OUTCOME_ADOPTED},
	} {
		vote.When(other).Refused("decision/slips-missing")
	}
	secretVote(t, eleven).When(count).Refused("decision/not-on-slips")

	closed := &eventv1.VotingClosed{
		Outcome: eventv1.Outcome_OUTCOME_ADOPTED,
		Box:     &eventv1.BoxOpened{Telling: largeMajority, TookPart: eleven[:7], Slips: 7},
	}
	vote.Given(&eventv1.VotingStopped{}).When(count).Then(closed)
	vote.Given(closed).When(count).Refused("decision/secret-as-counted")
}

func TestSlips_AreNoOwnBallots(t *testing.T) {
	t.Parallel()

	votedInPerson := func(charter *eventv1.Charter) bool {
		var vote decision.State
		for _, fact := range []proto.Message{
			&eventv1.CharterWritten{Charter: charter},
			&eventv1.VotingOpened{Electors: voters(eleven...)},
			&eventv1.VotingClosed{Box: &eventv1.BoxOpened{TookPart: eleven}},
		} {
			facilitator := &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
			decision.Evolve(&vote, decider.Fact{Actor: facilitator, Event: eventv1.NewEvent(timestamppb.Now(), fact)})
		}
		return vote.VotedInPerson("u1")
	}

	if onPhones, onPaper := votedInPerson(boxed(simple)), votedInPerson(onSlips(simple)); !onPhones || onPaper {
		t.Errorf("VotedInPerson = %t on phones and %t on slips, want true and false", onPhones, onPaper)
	}
}
