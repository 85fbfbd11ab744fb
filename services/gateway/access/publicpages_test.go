package access

import (
	"slices"
	"testing"

	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestPublicRoles_OmitSmallGroups(t *testing.T) {
	t.Parallel()

	d := &apiv1.DecisionView{}
	for _, of := range []string{
		"user", "family", "director", "professional", "professional", "professional", "professional", "professional",
	} {
		d.Electors = append(d.Electors, &eventv1.Elector{Constituency: of})
	}

	var all []*apiv1.Judgement
	for _, who := range []string{evidence.Strict, evidence.Broad, "constituency:director", "constituency:professional"} {
		all = append(all, &apiv1.Judgement{Who: who, Role: "none", Flags: []string{"outvoted"}})
	}

	all = append(all, &apiv1.Judgement{Who: "p1", Participant: "x"})
	var shown []string
	for _, j := range PublicRoles(d, all) {
		shown = append(shown, j.Who)
		if len(j.Flags) > 0 {
			t.Error("a flag can tell how a group voted")
		}
	}

	if !slices.Equal(shown, []string{evidence.Broad, "constituency:professional"}) {
		t.Error(shown)
	}
}
