package access

import (
	"strings"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Readers of the tests. The participant id of a member is "me".
var (
	member      = Reader{participant: "me"}
	facilitator = Reader{Facilitates: true, participant: "me"}
	evaluator   = Reader{IsEvaluator: true}
)

// A facilitator lists departments and answers for them. Their evidenced roles are only for readers of each of them.
func TestEvidencedRoles_AreForEvaluatorsOfAllDepartments(t *testing.T) {
	t.Parallel()

	for departments, want := range map[string]int{"a b": 1, "a": 0, "": 0} {
		reader := facilitator
		for workspace := range strings.FieldsSeq(departments) {
			grant := &apiv1.Membership{Workspace: workspace, Grant: apiv1.Grant_GRANT_READ}
			reader.caller.Memberships = append(reader.caller.Memberships, grant)
		}

		survey := &apiv1.QuestionnaireView{
			Recipients: []*apiv1.RecipientView{
				{Organisation: "DSM A", Department: "a"}, {Organisation: "DSM B", Department: "b"}, {Organisation: "Ospedale"},
			},
			Roles: []*eventv1.RoleCount{{Option: "1", Evidenced: "none", Departments: 3}},
		}
		reader.RedactQuestionnaires(&apiv1.ListQuestionnairesResponse{Questionnaires: []*apiv1.QuestionnaireView{survey}})
		if got := len(survey.Roles); got != want {
			t.Errorf("evaluator of %q reads %d counts, want %d", departments, got, want)
		}
	}
}
