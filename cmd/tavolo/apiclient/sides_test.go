package apiclient

import (
	"context"
	"testing"

	"github.com/google/go-cmp/cmp"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

type oneGroup struct {
	Queries
	members []*apiv1.ParticipantView
}

func (g oneGroup) GetInitiative(context.Context, *apiv1.GetInitiativeRequest) (*apiv1.InitiativeView, error) {
	return &apiv1.InitiativeView{Participants: g.members}, nil
}

func TestSides_HiddenSideIsNotUndeclared(t *testing.T) {
	t.Parallel()

	client := Client{Queries: oneGroup{members: []*apiv1.ParticipantView{
		{Participant: "declared", Constituency: "user"}, {Participant: "silent"}, {Participant: "alias", Number: 4821},
	}}}
	got, err := client.Sides(t.Context(), []*apiv1.DecisionRoles{{}})
	if err != nil {
		t.Fatal(err)
	}

	if d := cmp.Diff(map[string]string{"declared": "user", "silent": "undeclared"}, got); d != "" {
		t.Errorf("Sides (-want +got):\n%s", d)
	}
}
