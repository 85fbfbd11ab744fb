package aggregate_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const d2, d3 = "csm:s1:d2", "csm:s1:d3"

// assembly returns a session whose first decision missed its quorum an hour ago.
func assembly(t *testing.T) *table {
	t.Helper()
	x := meetingWith(t)
	rule := &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY, Quorum: &eventv1.Quorum{Count: 2},
		SecondCall: &eventv1.SecondCall{Quorum: &eventv1.Quorum{Count: 1}, AfterMinutes: 60}}
	x.when(t, &commandv1.WriteCharter{Workspace: "dsm", Decision: d1, Charter: &eventv1.Charter{Rule: rule}}).Accepted()
	opened := decidertest.Command(&commandv1.OpenVoting{Workspace: "dsm", Decision: d1, Electors: members(false)})

	opened.OccurredAt = timestamppb.New(decidertest.Now.Add(-time.Hour))
	if err := x.do(opened); err != nil {
		t.Fatal(err)
	}

	return x
}

// members returns two voters. The second is present or absent.
func members(both bool) []*eventv1.Elector {
	vote := eventv1.Standing_STANDING_BINDING_VOTE
	return []*eventv1.Elector{{Participant: "u1", Standing: vote, Present: true}, {
		Participant: "p1", Standing: vote, Present: both,
	}}
}

func again(id string) *commandv1.PoseDecision {
	return &commandv1.PoseDecision{Workspace: "dsm", Decision: id, Item: "csm:i1", Question: reason, Repeats: d1}
}

func secondCall(id string) *commandv1.WriteCharter {
	// all but the call is ignored
	rule := &eventv1.Rule{Method: eventv1.Method_METHOD_SOLE, Holder: "u1", Call: decision.SecondCall}
	return &commandv1.WriteCharter{Workspace: "dsm", Decision: id, Charter: &eventv1.Charter{Rule: rule}}
}

func TestSecondCallTakesOverFirstCharter(t *testing.T) {
	t.Parallel()

	x := assembly(t)
	x.when(t, closeVoting).Accepted()
	x.when(t, again(d2)).Accepted()
	x.when(t, secondCall(d2)).Accepted()
	got := x.all[aggregate.Key{Kind: aggregate.Decision, ID: d2}].Decision.Charter.Rule

	want := &eventv1.Rule{
		Method: eventv1.Method_METHOD_MAJORITY, Quorum: &eventv1.Quorum{Count: 1}, Call: decision.SecondCall,
	}
	if !proto.Equal(got, want) {
		t.Errorf("the rule of the second call is %v, want %v", got, want)
	}

	x.when(t, &commandv1.OpenVoting{
		Workspace: "dsm", Decision: d2, Electors: members(false)[:1],
	}).Refused("decision/second-call-differs")
	x.when(t, &commandv1.OpenVoting{Workspace: "dsm", Decision: d2, Electors: members(false)}).Accepted()
	x.when(t, &commandv1.CloseVoting{Workspace: "dsm", Decision: d2}).Accepted()

	for _, id := range []string{d1, d2} {
		if s := x.all[aggregate.Key{Kind: aggregate.Decision, ID: id}].Decision; s.Phase != decision.Closed ||
			len(s.Rewrites) > 0 {
			t.Errorf("%s is in phase %v with %d replaced rules, want closed with none", id, s.Phase, len(s.Rewrites))
		}
	}

	x.when(t, again(d3)).Accepted()
	x.when(t, secondCall(d3)).Refused("decision/no-third-call")
}

func TestSecondCallNeedsFirstWithoutQuorum(t *testing.T) {
	t.Parallel()
	x := meetingWith(t)
	x.when(t, secondCall(d1)).Refused("decision/no-second-call") // repeats no decision
	x.when(t, openVoting).Accepted()
	x.when(t, closeVoting).Accepted()
	x.when(t, again(d2)).Accepted()
	x.when(t, secondCall(d2)).Refused("decision/no-second-call")
}

func TestSecondCallWaitsForMinimumTime(t *testing.T) {
	t.Parallel()
	x := assembly(t)
	first := x.decision()
	first.OpenedAt = decidertest.Now.Add(-59 * time.Minute)
	x.when(t, closeVoting).Accepted()
	x.when(t, again(d2)).Accepted()
	x.when(t, secondCall(d2)).Refused("decision/second-call-early")
}
