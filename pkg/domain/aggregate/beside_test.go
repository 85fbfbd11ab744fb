package aggregate_test

import (
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const s1 = "csm:s1"

// meetingWith returns an open session with a decision on its first item.
func meetingWith(t *testing.T) *table {
	t.Helper()
	x := newTable()
	x.when(t, tour[0]).Accepted()
	x.when(t, tour[1]).Accepted()
	x.when(t, tour[2]).Accepted()
	x.when(t, &commandv1.PrepareSession{Workspace: "dsm", Session: s1}).Accepted()
	x.when(t, &commandv1.ProposeItem{Workspace: "dsm", Item: "csm:i1"}).Accepted()
	x.when(t, &commandv1.ProposeItem{Workspace: "dsm", Item: "csm:i2"}).Accepted()
	x.when(t, &commandv1.OpenSession{Workspace: "dsm", Session: s1}).Accepted()
	x.when(t, pose).Accepted()

	return x
}

func (x *table) decision() *decision.State {
	return x.all[aggregate.Key{Kind: aggregate.Decision, ID: d1}].Decision
}

var (
	closeSession = &commandv1.CloseSession{Workspace: "dsm", Session: s1}
	castOne      = &commandv1.CastBallots{Workspace: "dsm", Decision: d1, Ballots: []*eventv1.BallotCast{{Participant: "u1", Choice: eventv1.Choice_CHOICE_FOR}}}
)

func TestTheEndOfAMeetingStopsItsVotesInTheSameBatch(t *testing.T) {
	t.Parallel()

	x := meetingWith(t)
	x.when(t, openVoting).Accepted()

	if votes := x.all[aggregate.Key{Kind: aggregate.Session, ID: s1}].Session.Votes; len(votes) != 1 || votes[0] != d1 {
		t.Fatalf("the meeting knows of the votes %v", votes)
	}

	x.when(t, closeSession).Accepted()
	if !x.decision().Stopped {
		t.Fatal("the vote goes on")
	}

	x.when(t, castOne).Refused("decision/meeting-over")
	x.when(t, &commandv1.ReopenSession{Workspace: "dsm", Session: s1}).Accepted()
	x.when(t, castOne).Accepted()
	x.when(t, closeVoting).Accepted()
	x.when(t, closeSession).Accepted()

	if x.decision().Stopped {
		t.Error("a closed vote is stopped")
	}
}

func TestVoteWithItsOwnDeadlineOutlivesTheMeeting(t *testing.T) {
	t.Parallel()
	x := meetingWith(t)
	x.when(t, &commandv1.OpenVoting{Workspace: "dsm", Decision: d1, Electors: openVoting.Electors, ClosesAt: timestamppb.New(decidertest.Now.AddDate(0, 0, 1))}).Accepted()
	x.when(t, closeSession).Accepted()
	x.when(t, castOne).Accepted()
}

func TestEarlierVersionsVoteEndsWithTheMeeting(t *testing.T) {
	t.Parallel()
	x := meetingWith(t)
	_, events, err := x.decide(decidertest.Command(openVoting))
	if err != nil {
		t.Fatal(err)
	}

	// earlier versions did not add the vote to the session
	if err := x.append(aggregate.Key{Kind: aggregate.Decision, ID: d1}, events); err != nil {
		t.Fatal(err)
	}

	x.when(t, closeSession).Accepted()
	x.when(t, castOne).Refused("decision/meeting-over")
	x.when(t, closeVoting).Accepted()
}

func TestNoDecisionIsPosedInAClosedMeeting(t *testing.T) {
	t.Parallel()
	x := meetingWith(t)
	x.when(t, closeSession).Accepted()
	another := &commandv1.PoseDecision{Workspace: "dsm", Decision: "csm:s1:d2", Item: "csm:i1", Question: reason}
	x.when(t, another).Refused("decision/meeting-over")
	x.when(t, openVoting).Refused("decision/meeting-over")
	x.when(t, decidertest.Asked(&eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_IMPORT}, another)).Accepted()

	x.when(t, &commandv1.PrepareSession{Workspace: "dsm", Session: "csm:s2"}).Accepted()
	x.when(t, &commandv1.CallOffSession{Workspace: "dsm", Session: "csm:s2"}).Accepted()
	x.when(t, &commandv1.PoseDecision{Workspace: "dsm", Decision: "csm:s2:d1", Item: "csm:i1", Question: reason}).Refused("decision/meeting-over")
	x.when(t, &commandv1.RaiseHand{Workspace: "dsm", Item: "csm:i1", Session: "csm:s2", Participant: "u1"}).Refused("session/called-off")
}

func TestAQuestionIsPutAgainOnceItsVoteWasCancelled(t *testing.T) {
	t.Parallel()

	x := meetingWith(t)

	again := func(of, item string) *commandv1.PoseDecision {
		return &commandv1.PoseDecision{Workspace: "dsm", Decision: "csm:s1:d2", Item: item, Question: reason, Repeats: of}
	}

	x.when(t, openVoting).Accepted()
	x.when(t, again(d1, "csm:i1")).Refused("decision/repeats-nothing") // the vote is still open
	x.when(t, &commandv1.CancelVoting{Workspace: "dsm", Decision: d1, Reason: reason}).Accepted()
	x.when(t, again(d1, "csm:i2")).Refused("decision/repeats-nothing")
	x.when(t, again("csm:s1:d9", "csm:i1")).Refused("decision/repeats-nothing")
	x.when(t, again("other:s1:d1", "csm:i1")).Refused("decision/repeats-nothing")
	x.when(t, again("no id", "csm:i1")).Refused("decision/repeats-nothing")
	x.when(t, again(d1, "csm:i1")).Accepted()

	if got := x.all[aggregate.Key{Kind: aggregate.Decision, ID: "csm:s1:d2"}].Decision.Repeats; got != d1 {
		t.Errorf("it repeats %q", got)
	}
}

func TestTogetherReturnsTheAffectedAggregates(t *testing.T) {
	t.Parallel()

	x := meetingWith(t)
	x.when(t, openVoting).Accepted()

	for _, c := range []struct {
		cmd  *commandv1.Command
		want aggregate.Key
	}{
		{decidertest.Command(openVoting), aggregate.Key{Kind: aggregate.Session, ID: s1}},
		{decidertest.Command(closeSession), aggregate.Key{Kind: aggregate.Decision, ID: d1}},
	} {
		_, key, _ := aggregate.Of(c.cmd)
		if got, err := aggregate.Together(key, c.cmd, x.load); err != nil || len(got) != 1 || got[0] != c.want {
			t.Errorf("%v queues by %v, %v", c.cmd, got, err)
		}
	}
}

// The standing rule applies to votes from old minutes. It must not apply to votes held in Tavolo without a rule: no
// one may choose how to count them afterwards.
func TestStandingRuleAppliesOnlyToOldMinutes(t *testing.T) {
	t.Parallel()

	importer := &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_IMPORT}
	for _, held := range []bool{false, true} {
		x := meetingWith(t)
		for _, c := range []proto.Message{openVoting, castOne, closeVoting} {
			if !held {
				c = decidertest.Asked(importer, c)
			}
			x.when(t, c).Accepted()
		}

		if d := x.decision(); d.OutcomeReason != eventv1.OutcomeReason_OUTCOME_REASON_NO_RULE {
			t.Fatalf("without a rule it came out as %v, %v", d.Outcome, d.OutcomeReason)
		}

		x.when(t, setStandingRule).Accepted()
		d := x.decision()
		if adopted := d.Outcome == eventv1.Outcome_OUTCOME_ADOPTED; adopted == held || d.Charter.GetStandingRule() == held || d.Stated.GetRule() != nil {
			t.Errorf("held here: %v; then it is %v under %v", held, d.Outcome, d.Charter)
		}

		if !held { // the group withdraws the rule: the only vote was in favour, so the outcome stays
			x.when(t, &commandv1.SetStandingRule{Workspace: "dsm", Initiative: "csm", Decisions: []string{d1}}).Accepted()
			if d := x.decision(); d.Outcome != eventv1.Outcome_OUTCOME_ADOPTED || d.OutcomeReason != eventv1.OutcomeReason_OUTCOME_REASON_NO_RULE || d.Charter.GetRule() != nil {
				t.Errorf("the group has no rule after all, and it is %v under %v", d.Outcome, d.Charter)
			}
		}
	}
}

func TestVoteWithoutARuleUsesTheStandingRule(t *testing.T) {
	t.Parallel()
	x := meetingWith(t)
	x.when(t, setStandingRule).Accepted()
	x.when(t, openVoting).Accepted()
	x.when(t, castOne).Accepted()
	x.when(t, closeVoting).Accepted()

	if d := x.decision(); d.Outcome != eventv1.Outcome_OUTCOME_ADOPTED || !d.Charter.StandingRule {
		t.Errorf("it is %v under %v", d.Outcome, d.Charter)
	}
}

// A participant can join with a name only, and declare a constituency just before the first vote.
func TestWhoSaysLateForWhomTheySitCountsThereAtOnceUntilTheyHaveVoted(t *testing.T) {
	t.Parallel()

	x := meetingWith(t)
	x.when(t, &commandv1.EnrolParticipants{Workspace: "dsm", Initiative: "csm", Enrolments: []*commandv1.Enrolment{{Participant: "n1"}, {Participant: "n2"}}}).Accepted()
	x.when(t, &commandv1.SeatParticipants{Workspace: "dsm", Session: s1, Seats: []*eventv1.ParticipantSeated{{Participant: "n1"}, {Participant: "n2"}, {Participant: "p1"}}}).Accepted()
	x.when(t, &commandv1.WriteCharter{Workspace: "dsm", Decision: d1, Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY},
		Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE, Constituencies: []string{"user", "professional"}}}}).Accepted()
	binding, informed := eventv1.Standing_STANDING_BINDING_VOTE, eventv1.Standing_STANDING_INFORMED
	x.when(t, &commandv1.OpenVoting{Workspace: "dsm", Decision: d1, Electors: []*eventv1.Elector{{Participant: "n1", Standing: informed, Present: true}, {Participant: "n2", Standing: informed, Present: true}, {Participant: "p1", Standing: binding, Present: true}}}).Accepted()

	says := func(who, side, in string) *commandv1.DeclareCapacity {
		return &commandv1.DeclareCapacity{Workspace: "dsm", Initiative: "csm", Participant: who, Constituency: side, Session: in}
	}

	sits := func(who, seat, vote string, standing eventv1.Standing) {
		t.Helper()
		for _, s := range x.all[aggregate.Key{Kind: aggregate.Session, ID: s1}].Session.Seats {
			if s.Participant == who && s.Constituency != seat {
				t.Errorf("%s sits for %q", who, s.Constituency)
			}
		}
		if e := x.decision().Standing(who); e.Constituency != vote || e.Standing != standing {
			t.Errorf("%s votes for %q as %v", who, e.Constituency, e.Standing)
		}
	}

	sits("n1", "", "", informed)
	x.when(t, says("n1", "family", s1)).Accepted() // a mistake, corrected below
	sits("n1", "family", "family", informed)
	x.when(t, says("n1", "user", s1)).Accepted()
	sits("n1", "user", "user", binding)
	x.when(t, &commandv1.CastBallots{Workspace: "dsm", Decision: d1, Ballots: []*eventv1.BallotCast{{Participant: "n1", Choice: eventv1.Choice_CHOICE_FOR}}}).Accepted()
	x.when(t, says("n1", "professional", s1)).Accepted()
	sits("n1", "professional", "user", binding) // the ballot was cast for the earlier constituency
	x.when(t, says("p1", "user", s1)).Accepted()
	sits("p1", "professional", "professional", binding) // no change of constituency while a vote is open
	x.when(t, says("n2", "user", "")).Accepted()
	sits("n2", "", "", informed) // without a session, it applies from the next seat on
	x.when(t, says("n2", "user", "other:s1")).Refused("id/of-another-initiative")
}

func TestTutorMustBeChosenBeforeACall(t *testing.T) {
	t.Parallel()
	x := meetingWith(t)
	x.when(t, &commandv1.CallTutor{Workspace: "dsm", Session: "csm:s1", Participant: "p1"}).Refused("initiative/nobody-beside")
}
