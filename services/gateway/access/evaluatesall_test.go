package access

import (
	"testing"

	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// A facilitator lists departments and answers for them. Their evidenced roles are only for readers who may evaluate each.
func TestEvidencedRoles_AreForEvaluatorsOfAllDepartments(t *testing.T) {
	t.Parallel()

	all := &apiv1.ListQuestionnairesResponse{Questionnaires: []*apiv1.QuestionnaireView{{
		Recipients: []*apiv1.RecipientView{
			{Organisation: "DSM A", Department: "a"}, {Organisation: "DSM B", Department: "b"}, {Organisation: "Ospedale"},
		},
		Roles: []*eventv1.RoleCount{{Option: "1", Evidenced: "none", Departments: 3}},
	}}}

	reads := func(workspace string) *apiv1.Membership {
		return &apiv1.Membership{Workspace: workspace, Grant: apiv1.Grant_GRANT_READ}
	}

	for name, c := range map[string]struct {
		memberships []*apiv1.Membership
		roles       int
	}{
		"of both": {[]*apiv1.Membership{reads("a"), reads("b")}, 1}, "of one": {[]*apiv1.Membership{reads("a")}, 0},
		"of none": {nil, 0},
	} {
		got := proto.CloneOf(all)
		Narrow(Caller{Memberships: c.memberships}, Audience{Facilitates: true}, "", got)
		if n := len(got.Questionnaires[0].Roles); n != c.roles {
			t.Errorf("an evaluator %s reads %d counts, want %d", name, n, c.roles)
		}
	}
}
