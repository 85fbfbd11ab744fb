package gateway_test

import (
	"net/http"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// Evaluators of the department download whole answers without names, and Tavolo logs it. Answers with names are for the
// group's facilitators.
func TestAnswerFiles_AreForEvaluatorsOrFacilitators(t *testing.T) {
	t.Parallel()

	h := openEvidence(t)
	facilitator := h.signIn("of-gino", in(apiv1.Grant_GRANT_FACILITATE, "p-gino"))
	anonymity := eventv1.Anonymity_ANONYMITY_ANONYMOUS

	h.respond("list_questionnaires", func(proto.Message) (proto.Message, error) {
		return &apiv1.ListQuestionnairesResponse{Questionnaires: []*apiv1.QuestionnaireView{{
			Id: "orari:q1", Phase: apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED, Anonymity: anonymity, HasRows: true,
			Questions: []*apiv1.QuestionView{{
				Code: "q1", Text: "Quanti?", Kind: eventv1.QuestionKind_QUESTION_KIND_NUMBER,
				Numbers: []uint32{3}, Authors: []string{"p-ada"},
			}},
		}}}, nil
	})

	h.respond("questionnaire_rows", func(proto.Message) (proto.Message, error) {
		return &apiv1.QuestionnaireRows{Rows: "q1\n4\n-7\n"}, nil
	})

	const path = "/v1/workspaces/dsm/questionnaires/orari:q1/answers."
	readers := map[string][]string{
		"the evaluator": evaluator, "the facilitator": facilitator, "a participant": ada, "another evaluator": other,
		"a visitor": anonymous,
	}

	check := func(allowed, content string) {
		t.Helper()
		for who, headers := range readers {
			for _, end := range []string{"csv", "sav", "xlsx"} {
				r := h.do(http.MethodGet, path+end, "", headers...)
				if ok := r.status == http.StatusOK; ok != (who == allowed) || ok && end == "csv" && r.body != content {
					t.Errorf("%s, .%s: %d %q", who, end, r.status, r.body[:min(len(r.body), 200)])
				}
			}
		}
	}

	check("the evaluator", "q1\r\n4\r\n-7\r\n")
	h.mu.Lock()
	logged := h.queries["opened"]
	h.mu.Unlock()

	if len(logged) == 0 || logged[0].(*peoplev1.OpenedRequest).Account != "a-dsm" ||
		!strings.Contains(logged[0].(*peoplev1.OpenedRequest).String(), "dsm") {
		t.Errorf("the access log has %v", logged)
	}

	anonymity = eventv1.Anonymity_ANONYMITY_NAMED
	check("the facilitator", "q1\r\n3\r\n")
}
