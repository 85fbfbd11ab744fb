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

	for reader, test := range map[string]struct {
		members []*apiv1.ParticipantView
		want    map[string]string
	}{
		"facilitator": {[]*apiv1.ParticipantView{{Participant: "silent"}}, map[string]string{"silent": "undeclared"}},
		"evaluator":   {[]*apiv1.ParticipantView{{Participant: "alias", Number: 4821}}, map[string]string{}},
		"command without a server": {
			[]*apiv1.ParticipantView{{Participant: "declared", Number: 17, Constituency: "user"}, {Participant: "silent", Number: 52}},
			map[string]string{"declared": "user", "silent": "undeclared"},
		},
	} {
		got, err := Client{Queries: oneGroup{members: test.members}}.Sides(t.Context(), []*apiv1.DecisionRoles{{}})
		if d := cmp.Diff(test.want, got); err != nil || d != "" {
			t.Errorf("Sides for the %s: %v (-want +got):\n%s", reader, err, d)
		}
	}
}
