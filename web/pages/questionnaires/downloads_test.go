package questionnaires_test

import (
	"net/http"
	"strings"
	"testing"

	"go.uber.org/goleak"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/gatewaytest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// Evaluators of the department download whole answers without names, and Tavolo logs it. Answers with names are for the
// group's facilitators.
func TestAnswerFiles_AreForEvaluatorsOrFacilitators(t *testing.T) {
	t.Parallel()

	server := StartForReports(t)
	facilitator := server.SignIn("of-gino", Member(apiv1.Grant_GRANT_FACILITATE, "p-gino"))
	questionnaire := &apiv1.QuestionnaireView{
		Id: "orari:q1", Phase: apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED, HasRows: true,
		Anonymity: eventv1.Anonymity_ANONYMITY_ANONYMOUS,
		Questions: []*apiv1.QuestionView{{
			Code: "q1", Text: "Quanti?", Kind: eventv1.QuestionKind_QUESTION_KIND_NUMBER,
			Numbers: []uint32{3}, Authors: []string{"p-ada"},
		}},
	}
	Return(server, query.ListQuestionnaires, &apiv1.ListQuestionnairesResponse{
		Questionnaires: []*apiv1.QuestionnaireView{questionnaire},
	})

	Return(server, query.QuestionnaireRows, &apiv1.QuestionnaireRows{Rows: "q1\n4\n-7\n"})

	const path = "/v1/workspaces/dsm/questionnaires/orari:q1/answers."
	readers := map[string][]string{
		"the evaluator": Evaluator, "the facilitator": facilitator, "a participant": Ada, "another evaluator": OtherEvaluator,
		"a visitor": Anonymous,
	}
	inDepartment := func(grant apiv1.Grant) *apiv1.Membership { return &apiv1.Membership{Workspace: "dsm", Grant: grant} }
	readers["the department's facilitator"] = server.SignIn("of-dora", inDepartment(apiv1.Grant_GRANT_FACILITATE))
	readers["an evaluator in the group"] = server.SignIn("of-eva",
		inDepartment(apiv1.Grant_GRANT_READ), Member(apiv1.Grant_GRANT_TAKE_PART, "p-eva"))

	check := func(allowed, content string) {
		t.Helper()
		for who, headers := range readers {
			for _, end := range []string{"csv", "sav", "xlsx"} {
				r := server.Get(path+end, headers...)
				if ok := r.Status == http.StatusOK; ok != (who == allowed) || ok && end == "csv" && r.Body != content {
					t.Errorf("%s, .%s: got %v, want %q for %s only", who, end, r, content, allowed)
				}
			}
		}
	}

	check("the evaluator", "q1\r\n4\r\n-7\r\n")
	logged := Requests(server, peoplecall.RecordAccess)

	if len(logged) == 0 || logged[0].Account != "account-of-rita" ||
		!strings.Contains(logged[0].String(), "dsm") {
		t.Errorf("access log = %v, want an entry of Rita in dsm", logged)
	}

	server.Mu.Lock()
	questionnaire.Anonymity = eventv1.Anonymity_ANONYMITY_NAMED
	server.Mu.Unlock()
	delete(readers, "the department's facilitator") // who facilitates this group too
	Return(server, query.GetInitiative, &apiv1.InitiativeView{
		Participants: []*apiv1.ParticipantView{{Participant: "p-ada", Name: "Ada"}},
	})
	check("the facilitator", "q1,respondent\r\n3,Ada\r\n")

	server.Mu.Lock()
	questionnaire.BoxReplacedAt = timestamppb.New(testclock.Now())
	server.Mu.Unlock()
	if r := server.Get(path+"csv?lang=en", facilitator...); !strings.Contains(r.Body, "may be counted twice") {
		t.Errorf("answers after a restore = %q, want its warning", r.Body)
	}
}
