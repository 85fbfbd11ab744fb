package aggregate_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const d2, d3 = "csm:s1:d2", "csm:s1:d3"

// newAssembly returns a session whose first decision missed its quorum an hour ago.
func newAssembly(t *testing.T) *testLedger {
	t.Helper()
	ledger := newMeeting(t)
	rule := &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY, Quorum: &eventv1.Quorum{Count: 2},
		SecondCall: &eventv1.SecondCall{Quorum: &eventv1.Quorum{Count: 1}, AfterMinutes: 60}}
	ledger.when(t, &commandv1.WriteCharter{Workspace: "dsm", Decision: d1, Charter: &eventv1.Charter{Rule: rule}}).Accepted()
	opened := decidertest.Command(&commandv1.OpenVoting{Workspace: "dsm", Decision: d1, Electors: twoVoters(false)})

	opened.OccurredAt = timestamppb.New(decidertest.Now.Add(-time.Hour))
	ledger.when(t, opened).Accepted()

	return ledger
}

func twoVoters(secondPresent bool) []*eventv1.Elector {
	second := voter("p1")
	second.Present = secondPresent
	return []*eventv1.Elector{voter("u1"), second}
}

func poseAgain(id string) *commandv1.PoseDecision {
	return &commandv1.PoseDecision{Workspace: "dsm", Decision: id, Item: "csm:i1", Question: reason, Repeats: d1}
}

func secondCall(id string) *commandv1.WriteCharter {
	// all but the call is ignored
	rule := &eventv1.Rule{Method: eventv1.Method_METHOD_SOLE, Holder: "u1", Call: decision.SecondCall}
	return &commandv1.WriteCharter{Workspace: "dsm", Decision: id, Charter: &eventv1.Charter{Rule: rule}}
}

func TestSecondCallTakesOverFirstCharter(t *testing.T) {
	t.Parallel()

	ledger := newAssembly(t)
	ledger.when(t, closeVoting).Accepted()
	ledger.when(t, poseAgain(d2)).Accepted()
	ledger.when(t, secondCall(d2)).Accepted()
	got := ledger.aggregates[aggregate.Key{Kind: aggregate.Decision, ID: d2}].Decision.Charter.Rule

	want := &eventv1.Rule{
		Method: eventv1.Method_METHOD_MAJORITY, Quorum: &eventv1.Quorum{Count: 1}, Call: decision.SecondCall,
	}
	if !proto.Equal(got, want) {
		t.Errorf("the rule of the second call is %v, want %v", got, want)
	}

	ledger.when(t, &commandv1.OpenVoting{
		Workspace: "dsm", Decision: d2, Electors: twoVoters(false)[:1],
	}).Refused("decision/second-call-differs")
	ledger.when(t, &commandv1.OpenVoting{Workspace: "dsm", Decision: d2, Electors: twoVoters(false)}).Accepted()
	ledger.when(t, &commandv1.CloseVoting{Workspace: "dsm", Decision: d2}).Accepted()

	for _, id := range []string{d1, d2} {
		if s := ledger.aggregates[aggregate.Key{Kind: aggregate.Decision, ID: id}].Decision; s.Phase != decision.Closed ||
			len(s.Rewrites) > 0 {
			t.Errorf("%s is in phase %v with %d replaced rules, want closed with none", id, s.Phase, len(s.Rewrites))
		}
	}

	ledger.when(t, poseAgain(d3)).Accepted()
	ledger.when(t, secondCall(d3)).Refused("decision/no-third-call")
}

func TestSecondCallNeedsFirstWithoutQuorum(t *testing.T) {
	t.Parallel()
	ledger := newMeeting(t)
	ledger.when(t, secondCall(d1)).Refused("decision/no-second-call") // repeats no decision
	ledger.when(t, openVoting).Accepted()
	ledger.when(t, closeVoting).Accepted()
	ledger.when(t, poseAgain(d2)).Accepted()
	ledger.when(t, secondCall(d2)).Refused("decision/no-second-call")
}

func TestSecondCallWaitsForMinimumTime(t *testing.T) {
	t.Parallel()
	ledger := newAssembly(t)
	first := ledger.decision()
	first.OpenedAt = decidertest.Now.Add(-59 * time.Minute)
	ledger.when(t, closeVoting).Accepted()
	ledger.when(t, poseAgain(d2)).Accepted()
	ledger.when(t, secondCall(d2)).Refused("decision/second-call-early")
}
