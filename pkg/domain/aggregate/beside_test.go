package aggregate_test

import (
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const s1 = "csm:s1"

func newMeeting(t *testing.T) *testLedger {
	t.Helper()
	ledger := newTestLedger()
	ledger.when(t, tour[0]).Accepted()
	ledger.when(t, tour[1]).Accepted()
	ledger.when(t, tour[2]).Accepted()
	ledger.when(t, &commandv1.PrepareSession{Workspace: "dsm", Session: s1}).Accepted()
	ledger.when(t, &commandv1.ProposeItem{Workspace: "dsm", Item: "csm:i1"}).Accepted()
	ledger.when(t, &commandv1.ProposeItem{Workspace: "dsm", Item: "csm:i2"}).Accepted()
	ledger.when(t, &commandv1.OpenSession{Workspace: "dsm", Session: s1}).Accepted()
	ledger.when(t, pose).Accepted()

	return ledger
}

func (ledger *testLedger) decision() *decision.State {
	return ledger.aggregates[aggregate.Key{Kind: aggregate.Decision, ID: d1}].Decision
}

var (
	closeSession = &commandv1.CloseSession{Workspace: "dsm", Session: s1}
	castOne      = &commandv1.CastBallots{Workspace: "dsm", Decision: d1, Ballots: []*eventv1.BallotCast{{Participant: "u1", Choice: eventv1.Choice_CHOICE_FOR}}}
)

func TestTheEndOfAMeetingStopsItsVotesInTheSameBatch(t *testing.T) {
	t.Parallel()

	ledger := newMeeting(t)
	ledger.when(t, openVoting).Accepted()

	if votes := ledger.aggregates[aggregate.Key{Kind: aggregate.Session, ID: s1}].Session.Votes; len(votes) != 1 || votes[0] != d1 {
		t.Fatalf("votes of the session = %v, want [%s]", votes, d1)
	}

	ledger.when(t, closeSession).Accepted()
	if !ledger.decision().Stopped {
		t.Fatal("Stopped = false after the session closed, want true")
	}

	ledger.when(t, castOne).Refused("decision/meeting-over")
	ledger.when(t, &commandv1.ReopenSession{Workspace: "dsm", Session: s1}).Accepted()
	ledger.when(t, castOne).Accepted()
	ledger.when(t, closeVoting).Accepted()
	ledger.when(t, closeSession).Accepted()

	if ledger.decision().Stopped {
		t.Error("Stopped = true for a closed vote, want false")
	}
}

func TestVoteWithItsOwnDeadlineOutlivesTheMeeting(t *testing.T) {
	t.Parallel()
	ledger := newMeeting(t)
	ledger.when(t, &commandv1.OpenVoting{Workspace: "dsm", Decision: d1, Electors: openVoting.Electors, ClosesAt: timestamppb.New(decidertest.Now.AddDate(0, 0, 1))}).Accepted()
	ledger.when(t, closeSession).Accepted()
	ledger.when(t, castOne).Accepted()
}

func TestEarlierVersionsVoteEndsWithTheMeeting(t *testing.T) {
	t.Parallel()
	ledger := newMeeting(t)
	_, events, err := ledger.decide(decidertest.Command(openVoting))
	if err != nil {
		t.Fatal(err)
	}

	// earlier versions did not add the vote to the session
	if err := ledger.append(aggregate.Key{Kind: aggregate.Decision, ID: d1}, events); err != nil {
		t.Fatal(err)
	}

	ledger.when(t, closeSession).Accepted()
	ledger.when(t, castOne).Refused("decision/meeting-over")
	ledger.when(t, closeVoting).Accepted()
}

func TestNoDecisionIsPosedInAClosedMeeting(t *testing.T) {
	t.Parallel()
	ledger := newMeeting(t)
	ledger.when(t, closeSession).Accepted()
	another := &commandv1.PoseDecision{Workspace: "dsm", Decision: "csm:s1:d2", Item: "csm:i1", Question: reason}
	ledger.when(t, another).Refused("decision/meeting-over")
	ledger.when(t, openVoting).Refused("decision/meeting-over")
	ledger.when(t, decidertest.Asked(&eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_IMPORT}, another)).Accepted()

	ledger.when(t, &commandv1.PrepareSession{Workspace: "dsm", Session: "csm:s2"}).Accepted()
	ledger.when(t, &commandv1.CallOffSession{Workspace: "dsm", Session: "csm:s2"}).Accepted()
	ledger.when(t, &commandv1.PoseDecision{Workspace: "dsm", Decision: "csm:s2:d1", Item: "csm:i1", Question: reason}).Refused("decision/meeting-over")
	ledger.when(t, &commandv1.RaiseHand{Workspace: "dsm", Item: "csm:i1", Session: "csm:s2", Participant: "u1"}).Refused("session/called-off")
}

func TestAQuestionIsPutAgainOnceItsVoteWasCancelled(t *testing.T) {
	t.Parallel()

	ledger := newMeeting(t)

	again := func(repeats, item string) *commandv1.PoseDecision {
		return &commandv1.PoseDecision{Workspace: "dsm", Decision: "csm:s1:d2", Item: item, Question: reason, Repeats: repeats}
	}

	ledger.when(t, openVoting).Accepted()
	ledger.when(t, again(d1, "csm:i1")).Refused("decision/repeats-nothing") // the vote is still open
	ledger.when(t, &commandv1.CancelVoting{Workspace: "dsm", Decision: d1, Reason: reason}).Accepted()
	ledger.when(t, again(d1, "csm:i2")).Refused("decision/repeats-nothing")
	ledger.when(t, again("csm:s1:d9", "csm:i1")).Refused("decision/repeats-nothing")
	ledger.when(t, again("other:s1:d1", "csm:i1")).Refused("decision/repeats-nothing")
	ledger.when(t, again("no id", "csm:i1")).Refused("decision/repeats-nothing")
	ledger.when(t, again(d1, "csm:i1")).Accepted()

	if got := ledger.aggregates[aggregate.Key{Kind: aggregate.Decision, ID: "csm:s1:d2"}].Decision.Repeats; got != d1 {
		t.Errorf("Repeats = %q, want %q", got, d1)
	}
}

func TestTogetherReturnsTheAffectedAggregates(t *testing.T) {
	t.Parallel()

	ledger := newMeeting(t)
	ledger.when(t, openVoting).Accepted()

	for _, c := range []struct {
		cmd  *commandv1.Command
		want aggregate.Key
	}{
		{decidertest.Command(openVoting), aggregate.Key{Kind: aggregate.Session, ID: s1}},
		{decidertest.Command(closeSession), aggregate.Key{Kind: aggregate.Decision, ID: d1}},
	} {
		_, key, _ := aggregate.TargetOf(c.cmd)
		if got, err := aggregate.RelatedKeys(key, c.cmd, ledger.load); err != nil || len(got) != 1 || got[0] != c.want {
			t.Errorf("Together(%v) = %v, %v, want %v", c.cmd, got, err, c.want)
		}
	}
}

// The standing rule applies to votes from old minutes. It must not apply to votes held in Tavolo without a rule: no
// one may choose how to count them afterwards.
func TestStandingRuleAppliesOnlyToOldMinutes(t *testing.T) {
	t.Parallel()

	importer := &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_IMPORT}
	for _, heldLive := range []bool{false, true} {
		ledger := newMeeting(t)
		for _, c := range []proto.Message{openVoting, castOne, closeVoting} {
			if !heldLive {
				c = decidertest.Asked(importer, c)
			}
			ledger.when(t, c).Accepted()
		}

		if d := ledger.decision(); d.OutcomeReason != eventv1.OutcomeReason_OUTCOME_REASON_NO_RULE {
			t.Fatalf("outcome without a rule = %v, %v, want the reason NO_RULE", d.Outcome, d.OutcomeReason)
		}

		ledger.when(t, setStandingRule).Accepted()
		d := ledger.decision()
		if adopted := d.Outcome == eventv1.Outcome_OUTCOME_ADOPTED; adopted == heldLive || d.Charter.GetStandingRule() == heldLive || d.Stated.GetRule() != nil {
			t.Errorf("held live %v: got %v under %v, want the standing rule only for minutes", heldLive, d.Outcome, d.Charter)
		}

		if !heldLive { // the group withdraws the rule: the only vote was in favour, so the outcome stays
			ledger.when(t, &commandv1.SetStandingRule{Workspace: "dsm", Initiative: "csm", Decisions: []string{d1}}).Accepted()
			if d := ledger.decision(); d.Outcome != eventv1.Outcome_OUTCOME_ADOPTED || d.OutcomeReason != eventv1.OutcomeReason_OUTCOME_REASON_NO_RULE || d.Charter.GetRule() != nil {
				t.Errorf("after the rule was withdrawn: got %v under %v, want adopted without a rule", d.Outcome, d.Charter)
			}
		}
	}
}

func TestVoteWithoutARuleUsesTheStandingRule(t *testing.T) {
	t.Parallel()
	ledger := newMeeting(t)
	ledger.when(t, setStandingRule).Accepted()
	ledger.when(t, openVoting).Accepted()
	ledger.when(t, castOne).Accepted()
	ledger.when(t, closeVoting).Accepted()

	if d := ledger.decision(); d.Outcome != eventv1.Outcome_OUTCOME_ADOPTED || !d.Charter.StandingRule {
		t.Errorf("got %v under %v, want adopted under the standing rule", d.Outcome, d.Charter)
	}
}

// A participant can join with a name only, and declare a constituency just before the first vote.
func TestDeclareCapacity_AppliesAtOnceUntilThePersonVotes(t *testing.T) {
	t.Parallel()

	ledger := newMeeting(t)
	ledger.when(t, &commandv1.EnrolParticipants{Workspace: "dsm", Initiative: "csm", Enrolments: []*commandv1.Enrolment{{Participant: "n1"}, {Participant: "n2"}}}).Accepted()
	ledger.when(t, &commandv1.SeatParticipants{Workspace: "dsm", Session: s1, Seats: []*eventv1.ParticipantSeated{{Participant: "n1"}, {Participant: "n2"}, {Participant: "p1"}}}).Accepted()
	ledger.when(t, &commandv1.WriteCharter{Workspace: "dsm", Decision: d1, Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY},
		Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE, Constituencies: []string{"user", "professional"}}}}).Accepted()
	binding, informed := eventv1.Standing_STANDING_BINDING_VOTE, eventv1.Standing_STANDING_INFORMED
	ledger.when(t, &commandv1.OpenVoting{Workspace: "dsm", Decision: d1, Electors: []*eventv1.Elector{{Participant: "n1", Standing: informed, Present: true}, {Participant: "n2", Standing: informed, Present: true}, {Participant: "p1", Standing: binding, Present: true}}}).Accepted()

	declare := func(who, side, session string) *commandv1.DeclareCapacity {
		return &commandv1.DeclareCapacity{Workspace: "dsm", Initiative: "csm", Participant: who, Constituency: side, Session: session}
	}

	wantConstituency := func(who, seat, vote string, standing eventv1.Standing) {
		t.Helper()
		if got := ledger.seat(who).Constituency; got != seat {
			t.Errorf("constituency of %s's seat = %q, want %q", who, got, seat)
		}
		if e := ledger.decision().ElectorOf(who); e.Constituency != vote || e.Standing != standing {
			t.Errorf("%s votes for %q as %v, want %q as %v", who, e.Constituency, e.Standing, vote, standing)
		}
	}

	wantConstituency("n1", "", "", informed)
	ledger.when(t, declare("n1", "family", s1)).Accepted() // a mistake, corrected below
	wantConstituency("n1", "family", "family", informed)
	ledger.when(t, declare("n1", "user", s1)).Accepted()
	wantConstituency("n1", "user", "user", binding)
	ledger.when(t, &commandv1.CastBallots{Workspace: "dsm", Decision: d1, Ballots: []*eventv1.BallotCast{{Participant: "n1", Choice: eventv1.Choice_CHOICE_FOR}}}).Accepted()
	ledger.when(t, declare("n1", "professional", s1)).Accepted()
	wantConstituency("n1", "professional", "user", binding) // the ballot was cast for the earlier constituency
	ledger.when(t, declare("p1", "user", s1)).Accepted()
	wantConstituency("p1", "user", "professional", binding) // an open vote takes no corrected constituency
	ledger.when(t, declare("n2", "user", "")).Accepted()
	wantConstituency("n2", "", "", informed) // without a session, it applies from the next seat on
	ledger.when(t, declare("n2", "user", "other:s1")).Refused("id/of-another-initiative")
}

func TestTutorMustBeChosenBeforeACall(t *testing.T) {
	t.Parallel()
	ledger := newMeeting(t)
	ledger.when(t, &commandv1.CallTutor{Workspace: "dsm", Session: "csm:s1", Participant: "p1"}).Refused("initiative/nobody-beside")
}
