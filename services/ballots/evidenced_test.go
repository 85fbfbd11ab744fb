package ballots_test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/decider/decidertest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// serveRoles stands in for the views: the records of the first four departments prove "none", the others "consultative".
func (w *world) serveRoles(t *testing.T) {
	t.Helper()

	nc, err := w.server.Connect(bus.Views)
	ok(t, err)

	_, err = bus.Serve(nc, bus.Views, "0.0.1", map[string]bus.Handler{
		"query.get_table3": bus.Typed(func(_ context.Context, q *apiv1.GetTable3Request) (*apiv1.GetTable3Response, error) {
			role := "consultative"
			if n, _ := strconv.Atoi(strings.TrimPrefix(q.Workspace, "dsm-")); n <= 4 {
				role = "none"
			}
			return &apiv1.GetTable3Response{Rows: []*apiv1.Table3Row{
				{Item: "role", Option: "decisive", Evidenced: &apiv1.TableShare{Of: 1}},
				{Item: "role", Option: role, Evidenced: &apiv1.TableShare{N: 1, Of: 1}},
			}}, nil
		}, decider.Refuse("command/unreadable")),
	})

	ok(t, err)
}

// surveyDepartments asks eight departments without names which role users have. Each digit is the answer of one.
func (w *world) surveyDepartments(t *testing.T, chosen string) {
	t.Helper()

	ok(t, w.openMeeting())
	option := func(code string) *commandv1.NewOption { return &commandv1.NewOption{Title: words, SameAs: code} }
	open := &commandv1.OpenQuestionnaire{
		Workspace: "dsm", Questionnaire: questionnaireID, Title: words, ClosesAt: timestamppb.New(time.Now().Add(time.Hour)),
		Anonymity: eventv1.Anonymity_ANONYMITY_TOTALS, Respondents: eventv1.Respondents_RESPONDENTS_LISTED,
		Questions: []*commandv1.NewQuestion{{
			Kind: eventv1.QuestionKind_QUESTION_KIND_ONE, Text: words, SameAs: "role",
			Options: []*commandv1.NewOption{option("none"), option("consultative")},
		}},
		Recipients: &commandv1.NewRecipients{},
	}

	give := &commandv1.GiveAnswerCodes{Workspace: "dsm", Questionnaire: questionnaireID}
	hashes := &commandv1.BoxWork{}
	for i := range chosen {
		open.Recipients.Organisations = append(open.Recipients.Organisations, &commandv1.NewOrganisation{
			Name: words, Department: fmt.Sprint("dsm-", i+1),
		})
		hash := sha256.Sum256([]byte{byte(i)})
		give.Respondents, hashes.Codes = append(give.Respondents, fmt.Sprint("#", i+1)), append(hashes.Codes, hash[:])
	}

	ok(t, w.doAll(open))

	send := func(body proto.Message, work *commandv1.BoxWork) {
		cmd := decidertest.Asked(facilitator, body)
		cmd.Id, cmd.Box = newID(), work
		ok(t, bus.Request(context.Background(), w.gateway, "ballots.do", cmd, &commandv1.Receipt{}))
	}

	send(give, hashes)
	for i, who := range give.Respondents {
		send(&commandv1.SubmitSecretAnswers{
			Workspace: "dsm", Questionnaire: questionnaireID, Respondent: who,
			Answers: []*commandv1.SecretAnswer{{Question: "q1", Options: []string{chosen[i : i+1]}}},
		}, &commandv1.BoxWork{Code: hashes.Codes[i]})
	}
}

// Eight departments declare the role of users without names. The result compares it with their records, and stays the
// same if two departments with the same record exchange their answers.
func TestSurveyWithoutNames_ComparesDeclaredAndEvidencedRoles(t *testing.T) {
	t.Parallel()

	var first *eventv1.QuestionnaireClosed
	for _, chosen := range []string{"11221122", "21121122"} { // the first and the third exchange their answers
		w := open(t, 1)
		w.surveyDepartments(t, chosen)
		closing := &commandv1.CloseQuestionnaire{Workspace: "dsm", Questionnaire: questionnaireID}
		if first == nil { // the close waits for the views
			wantRefusal(t, w.doAll(closing), bus.CodeUnavailable)
		}

		w.serveRoles(t)
		ok(t, w.doAll(closing))
		q, commit, err := w.questionnaire()
		ok(t, err)

		if text := prototext.Format(commit); strings.Contains(text, "dsm-") || strings.Contains(text, `"#`) {
			t.Errorf("the closing commit names a department:\n%s", text)
		}
		if first == nil {
			first = q.Closing
		}
		if !proto.Equal(first, q.Closing) {
			t.Errorf("after an exchange of answers: %v, before: %v", q.Closing, first)
		}
	}

	released := ""
	for _, r := range first.Roles {
		released += fmt.Sprint(r.Evidenced, " ", r.Option, ":", r.Departments, " ")
	}

	if want := "none 1:2 none 2:2 consultative 1:2 consultative 2:2 "; released != want {
		t.Errorf("released %q, want %q", released, want)
	}
}
