package ballots_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// fakeTable3 stands in for the views: the records of the first four departments prove "none", the others
// "consultative".
func fakeTable3(_ context.Context, req *apiv1.GetTable3Request) (*apiv1.GetTable3Response, error) {
	role := "consultative"
	if req.Workspace <= "dsm-4" {
		role = "none"
	}

	return &apiv1.GetTable3Response{Rows: []*apiv1.Table3Row{
		{Item: "role", Option: "decisive", Evidenced: &apiv1.TableShare{Of: 1}},
		{Item: "role", Option: role, Evidenced: &apiv1.TableShare{N: 1, Of: 1}},
	}}, nil
}

// surveyDepartments asks eight departments without names which role users have. Each digit is the answer of one.
func (s *testServer) surveyDepartments(t *testing.T, answers string) {
	t.Helper()
	open := scaleCommand(totalsOnly, askListed)
	open.Questions = []*commandv1.NewQuestion{{
		Kind: eventv1.QuestionKind_QUESTION_KIND_ONE, Text: sealedText, SameAs: "role",
		Options: []*commandv1.NewOption{{Title: sealedText, SameAs: "none"}, {Title: sealedText, SameAs: "consultative"}},
	}}

	open.Recipients = &commandv1.NewRecipients{}
	var respondents []string
	for i := range answers {
		organisation := &commandv1.NewOrganisation{Name: sealedText, Department: fmt.Sprint("dsm-", i+1)}
		open.Recipients.Organisations = append(open.Recipients.Organisations, organisation)
		respondents = append(respondents, fmt.Sprint("#", i+1))
	}
	noError(t, s.sendAll(open))

	s.issueAnswerCodes(t, respondents, respondents...) // the code is the id
	for i, respondent := range respondents {
		noError(t, s.answerWithCode(respondent, respondent, answers[i:i+1]))
	}
}

// Eight departments declare the role of users without names. The result compares it with their records, and stays the
// same if two departments with the same record exchange their answers.
func TestSurveyWithoutNames_ComparesDeclaredAndEvidencedRoles(t *testing.T) {
	t.Parallel()

	var results []*eventv1.QuestionnaireClosed
	for i, answers := range []string{"11221122", "21121122"} { // the first and the third exchange their answers
		s := startMeeting(t)
		s.surveyDepartments(t, answers)
		if i == 0 { // the close waits for the views
			wantRefusal(t, s.sendAll(closeQuestionnaire), bus.CodeUnavailable)
		}

		views := must(s.bus.Connect(bus.Views))(t)
		must(bus.ServeEndpoints(views, bus.Views, "0.0.1", bus.Handle(query.GetTable3, fakeTable3)))(t)
		results = append(results, s.closeAndRead(t))

		_, commit := s.replayQuestionnaire(t)
		if text := commit.String(); strings.Contains(text, "dsm-") || strings.Contains(text, `"#`) {
			t.Errorf("the closing commit must not name a department:\n%s", text)
		}
	}
	wantEqual(t, "result after an exchange of answers", results[1], results[0])

	var got []string
	for _, cell := range results[0].Roles {
		got = append(got, fmt.Sprint(cell.Evidenced, " ", cell.Option, ":", cell.Departments))
	}
	wantEqual(t, "departments by evidenced role and answer", got,
		[]string{"none 1:2", "none 2:2", "consultative 1:2", "consultative 2:2"})
}
