package manualcoding

import (
	"testing"

	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// An evaluator needs the same facts as the role rules: weights (R8), proxies (R7), and people who spoke without a
// vote (R4), even if the decision does not list them.
func TestPartaking_CountsEveryFactOfTheRoleRules(t *testing.T) {
	t.Parallel()

	vote := eventv1.Standing_STANDING_BINDING_VOTE

	proxyTo := func(who, constituency string) *eventv1.Proxy {
		return &eventv1.Proxy{To: who, Constituency: constituency}
	}

	decision := &apiv1.DecisionView{
		Electors: []*eventv1.Elector{
			{Participant: "u1", Constituency: "user", Standing: vote, Weight: 1, Proxy: proxyTo("p1", "professional")},
			{Participant: "u2", Constituency: "user", Standing: vote, Weight: 1, Proxy: proxyTo("u1", "user")},
			{Participant: "u3", Constituency: "user", Standing: vote, Weight: 1, Recused: true},
			{Participant: "u4", Constituency: "user", Standing: vote, Weight: 1, EmployedByDepartment: true, Present: true},
			{Participant: "p1", Constituency: "professional", Standing: vote, Weight: 7, Present: true},
			{Participant: "x1", Standing: eventv1.Standing_STANDING_INFORMED, Present: true},
		},
		Ballots: []*eventv1.BallotCast{{Participant: "u1"}, {Participant: "p1"}},
	}

	members := []*apiv1.ParticipantView{
		{Participant: "u1", Constituency: "user"}, {Participant: "u5", Constituency: "user"},
		{Participant: "f1", Constituency: "family"},
	}
	spoke := map[string]bool{"u1": true, "u5": true, "f1": true, "p1": true}

	want := Participation{
		EligibleCount: 2, Voted: 1, Recused: 1, Weight: 2, AllWeight: 10, ByProxy: 2, NonUserProxyCount: 1,
		Spoke: 2, SpokeWithoutVote: 1, Undeclared: 1,
	}
	if got := countParticipation(decision, members, spoke, evidence.Strict); got != want {
		t.Errorf("strict\n got %+v\nwant %+v", got, want)
	}

	want.EligibleCount, want.Weight, want.Present, want.Spoke, want.SpokeWithoutVote = 3, 3, 1, 3, 2
	if got := countParticipation(decision, members, spoke, evidence.Broad); got != want {
		t.Errorf("broad\n got %+v\nwant %+v", got, want)
	}

	claimed := &apiv1.DecisionView{Electors: decision.Electors, StatedOutcome: eventv1.Outcome_OUTCOME_ADOPTED}
	if got := countParticipation(claimed, nil, nil, evidence.Strict); !got.ConsensusClaimed || got.HasOnlyTotals {
		t.Errorf("a stated outcome without votes: got %+v, want ConsensusClaimed and not HasOnlyTotals", got)
	}
}
