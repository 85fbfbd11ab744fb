package access

import (
	"slices"
	"testing"

	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestPublicRoles_CountWhomOrganisationsSpeakFor(t *testing.T) {
	t.Parallel()

	for speaksFor, want := range map[string]int{"user": 1, "family": 0} {
		for _, side := range []string{"association", "user"} {
			vote := &apiv1.DecisionView{Electors: []*eventv1.Elector{
				{Constituency: "user"}, {Constituency: side, SpeaksFor: []string{speaksFor}},
			}}
			if got := PublicRoles(vote, []*apiv1.Judgement{{Who: evidence.Strict}}); len(got) != want {
				t.Errorf("beside a user, %s speaks for %s: got %d public roles, want %d", side, speaksFor, len(got), want)
			}
		}
	}
}

func TestPublicRoles_OmitSmallGroups(t *testing.T) {
	t.Parallel()

	decision := &apiv1.DecisionView{}
	for _, side := range []string{
		"user", "family", "director", "professional", "professional", "professional", "professional", "professional",
	} {
		decision.Electors = append(decision.Electors, &eventv1.Elector{Constituency: side})
	}

	var roles []*apiv1.Judgement
	for _, who := range []string{evidence.Strict, evidence.Broad, "constituency:director", "constituency:professional"} {
		roles = append(roles, &apiv1.Judgement{Who: who, Role: "none", Flags: []string{"outvoted"}})
	}

	roles = append(roles, &apiv1.Judgement{Who: "p1", Participant: "x"})
	var shown []string
	for _, role := range PublicRoles(decision, roles) {
		shown = append(shown, role.Who)
		if len(role.Flags) > 0 {
			t.Errorf("flags of %s = %v, want none", role.Who, role.Flags)
		}
	}

	if want := []string{evidence.Broad, "constituency:professional"}; !slices.Equal(shown, want) {
		t.Errorf("public roles = %v, want %v", shown, want)
	}
}
