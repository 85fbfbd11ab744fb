package questionnaires_test

import (
	"fmt"
	"testing"

	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/gatewaytest"
)

func TestResult_LinksToTheNamesOfManyRespondents(t *testing.T) {
	t.Parallel()

	const path, link = "/w/dsm/q/orari:q1", `href="/w/dsm/q/orari:q1?all"`
	server := StartVoting(t)
	setRespondents := func(count int) {
		option := &apiv1.OptionResult{Code: "1", Title: "Di sera", People: uint32(count), ChosenBy: []string{"p-ada"}}
		for i := 1; i < count; i++ {
			option.ChosenBy = append(option.ChosenBy, fmt.Sprint("p-", i))
		}
		Return(server, query.ListQuestionnaires, &apiv1.ListQuestionnairesResponse{Questionnaires: []*apiv1.QuestionnaireView{{
			Id: "orari:q1", Phase: apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED, Anonymity: eventv1.Anonymity_ANONYMITY_NAMED,
			Questions: []*apiv1.QuestionView{{Code: "q1", Answered: uint32(count), Options: []*apiv1.OptionResult{option}}},
		}}})
	}

	setRespondents(200)
	server.Get(path, Ada...).WantOK().WantBody("<br>Ada, ").WantBodyWithout(link)

	setRespondents(201)
	server.Get(path+"?all", Ada...).WantOK().WantBody("<br>Ada, ")
	server.Get(path, Ada...).WantOK().WantBody("Di sera", "201", link).WantBodyWithout("<br>Ada, ")
	if got := LastRequest(server, query.GetInitiative); len(got.People) != 1 || !got.WithoutNamesakes {
		t.Errorf("request for the group = %v, want only the reader's name", got)
	}
}
