package main

import (
	"fmt"
	"log/slog"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/tavolo/bench"
	"tavolo/services/tavolo/internal/node"
)

// Twelve people have answered without names. The facilitator deletes a text that names a person and proposes an item,
// and an evaluator reads the result without texts and small counts.
func TestResultIsUsedByFacilitatorAndEvaluator(t *testing.T) {
	t.Parallel()

	f := &feedTestServer{t: t, plan: node.Options{
		Dir: t.TempDir(), Services: node.AllServices, Listen: "127.0.0.1:0", Logger: slog.New(slog.DiscardHandler),
	}}
	f.open()
	t.Cleanup(func() { f.stop() })

	room, err := bench.OpenMeeting(t.Context(), benchNode{f.h}, 0, bench.MeetingSize{People: 12, Items: 1})
	if err != nil {
		t.Fatal(err)
	}

	f.room = room
	const id = "casa:domande"
	p, leads := &exchangedVotes{feedTestServer: f}, &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	p.record(leads, commandv1.NewCommand(&commandv1.OpenQuestionnaire{
		Workspace: room.Workspace, Questionnaire: id, Title: clearText("Il sabato"), ClosesAt: timestamppb.New(time.Now().Add(time.Hour)),
		Anonymity: eventv1.Anonymity_ANONYMITY_TOTALS, Respondents: eventv1.Respondents_RESPONDENTS_GROUP,
		Questions: []*commandv1.NewQuestion{
			{Kind: eventv1.QuestionKind_QUESTION_KIND_ONE, Text: clearText("Quando?"), Options: []*commandv1.NewOption{
				{Title: clearText("Mattina")}, {Title: clearText("Sera")}, {Title: clearText("Mai")},
			}},
			{Kind: eventv1.QuestionKind_QUESTION_KIND_TEXT, Text: clearText("Che cosa manca?")},
		},
	}))

	for i, option := range strings.Split("111111122233", "") {
		p.record(&eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}, commandv1.NewCommand(&commandv1.SubmitSecretAnswers{
			Workspace: room.Workspace, Questionnaire: id, Respondent: room.People[i], Answers: []*commandv1.SecretAnswer{
				{Question: "q1", Options: []string{option}}, {Question: "q2", Words: fmt.Sprintf("Testo %02d", i)},
			},
		}))
	}

	p.record(leads, commandv1.NewCommand(&commandv1.CloseQuestionnaire{Workspace: room.Workspace, Questionnaire: id}))
	facilitator, address := p.enter("GRANT_FACILITATE", "Marta"), "/w/"+room.Workspace+"/q/"+id

	send := func(to string, fields ...string) string {
		t.Helper()
		body, _, _ := facilitator.page(fmt.Sprint(address, "?at=", p.last()), nil)
		form := hidden(body)
		for i := 0; i < len(fields); i += 2 {
			form.Set(fields[i], fields[i+1])
		}

		for range 2 { // a double tap
			if body, _, status := facilitator.page(to, form); status >= http.StatusBadRequest {
				t.Fatalf("%d %s", status, body)
			}
		}

		body, _, _ = facilitator.page(fmt.Sprint(address, "?at=", p.last()), nil)
		return body
	}

	if body := send(address, "do", "delete", "which", "q2-3"); strings.Contains(body, "Testo 02") ||
		!strings.Contains(body, "Testo 01") || !strings.Contains(body, "Testo 03") {
		t.Errorf("after the third text was deleted:\n%s", body)
	}

	send(address+"/item", "question", "q1")
	group := do[apiv1.InitiativeView](facilitator, "InitiativeService/GetInitiative",
		&apiv1.GetInitiativeRequest{Workspace: room.Workspace, Initiative: "casa", AtLeastSequence: p.last()})
	if items := group.Items; len(items) != 2 || items[0].Title != "Quando?" && items[1].Title != "Quando?" {
		t.Errorf("the items are %v", items)
	}

	var invitation struct{ Secret string }
	f.call("AccountService/Invite", `{"workspace":`+strconv.Quote(room.Workspace)+`,"grant":"GRANT_READ"}`, &invitation)
	evaluator := (&testServer{t: t, node: f.h, dir: f.plan.Dir}).browser()
	evaluator.enter(invitation.Secret, "Ivo")

	body, _, _ := evaluator.page(address, nil)
	if !strings.Contains(body, "7 of 12") || strings.Count(body, "not shown") != 2 || strings.Contains(body, "Testo") ||
		strings.Contains(body, "Delete a text") {
		t.Errorf("the evaluator reads\n%s", body)
	}

	tables, _, _ := evaluator.page("/v1/workspaces/"+room.Workspace+"/questionnaires/"+id+"/tables.csv", nil)
	if !strings.Contains(tables, "Mattina,7,12") || !strings.Contains(tables, "Sera,*,12") || !strings.Contains(tables, "Mai,*,12") {
		t.Errorf("the evaluator downloads\n%s", tables)
	}
}
