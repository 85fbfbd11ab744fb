package meetings

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/cmd/tavolo/bench"
	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// Twelve people have answered without names. The facilitator deletes a text that names a person and proposes an item,
// and an evaluator reads the result without texts and small counts.
func TestResultIsUsedByFacilitatorAndEvaluator(t *testing.T) {
	t.Parallel()

	meeting := StartMeeting(t, node.Options{}, bench.MeetingSize{People: 12, Items: 1})
	room := meeting.Room

	const id = "casa:domande"
	leads := &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	meeting.RecordAs(leads, &commandv1.OpenQuestionnaire{
		Workspace: room.Workspace, Questionnaire: id, Title: ClearText("Il sabato"),
		ClosesAt:  timestamppb.New(testclock.Now().Add(time.Hour)),
		Anonymity: eventv1.Anonymity_ANONYMITY_TOTALS, Respondents: eventv1.Respondents_RESPONDENTS_GROUP,
		Questions: []*commandv1.NewQuestion{
			{Kind: eventv1.QuestionKind_QUESTION_KIND_ONE, Text: ClearText("Quando?"), Options: []*commandv1.NewOption{
				{Title: ClearText("Mattina")}, {Title: ClearText("Sera")}, {Title: ClearText("Mai")},
			}},
			{Kind: eventv1.QuestionKind_QUESTION_KIND_TEXT, Text: ClearText("Che cosa manca?")},
		},
	})

	for i, option := range strings.Split("111111122233", "") {
		meeting.RecordAs(&eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}, &commandv1.SubmitSecretAnswers{
			Workspace: room.Workspace, Questionnaire: id, Respondent: room.People[i], Answers: []*commandv1.SecretAnswer{
				{Question: "q1", Options: []string{option}}, {Question: "q2", Words: fmt.Sprintf("Testo %02d", i)},
			},
		})
	}

	meeting.RecordAs(leads, &commandv1.CloseQuestionnaire{Workspace: room.Workspace, Questionnaire: id})
	facilitator, address := meeting.Enter("GRANT_FACILITATE", "Marta"), "/w/"+room.Workspace+"/q/"+id

	submit := func(to string, fields ...string) string {
		t.Helper()
		body, _, _ := facilitator.Page(fmt.Sprint(address, "?at=", meeting.LastSequence()), nil)
		form := HiddenFields(body)
		for i := 0; i < len(fields); i += 2 {
			form.Set(fields[i], fields[i+1])
		}

		for range 2 { // a double tap
			if body, _, status := facilitator.Page(to, form); status >= http.StatusBadRequest {
				t.Fatalf("post to %s: status %d, want success: %s", to, status, body)
			}
		}

		body, _, _ = facilitator.Page(fmt.Sprint(address, "?at=", meeting.LastSequence()), nil)
		return body
	}

	ExpectTexts(t, "page after deleting the third text", submit(address, "do", "delete", "which", "q2-3"),
		"Testo 01", "!Testo 02", "Testo 03")

	submit(address+"/item", "question", "q1")
	group := MustCallAs[apiv1.InitiativeView](facilitator, &apiv1.GetInitiativeRequest{
		Workspace: room.Workspace, Initiative: "casa", AtLeastSequence: meeting.LastSequence(),
	})
	if items := group.Items; len(items) != 2 || items[0].Title != "Quando?" && items[1].Title != "Quando?" {
		t.Errorf("the items are %v, want 2 with the question as one of them", items)
	}

	invitation := MustCallAs[apiv1.InvitationMade](meeting.Operator(), &apiv1.InviteRequest{
		Workspace: room.Workspace, Grant: apiv1.Grant_GRANT_READ,
	})
	evaluator := meeting.Browser()
	evaluator.Enter(invitation.Secret, "Ivo")

	body := evaluator.ExpectPage(address, nil, http.StatusOK, "7 of 12", "!Testo", "!Delete a text")
	if n := strings.Count(body, "not shown"); n != 2 {
		t.Errorf("the evaluator's page hides %d counts, want 2:\n%s", n, body)
	}

	tables := "/v1/workspaces/" + room.Workspace + "/questionnaires/" + id + "/tables.csv"
	evaluator.ExpectPage(tables, nil, http.StatusOK, "Mattina,7,12", "Sera,*,12", "Mai,*,12")
}

func TestResultBySideIsNotForMembersIfSidesAreHidden(t *testing.T) {
	t.Parallel()

	meeting := StartMeeting(t, node.Options{}, bench.MeetingSize{People: 6, Items: 1})
	room := meeting.Room

	const id = "casa:domande"
	leads := &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	meeting.RecordAs(leads, &commandv1.OpenQuestionnaire{
		Workspace: room.Workspace, Questionnaire: id, Title: ClearText("Il sabato"),
		ClosesAt:  timestamppb.New(testclock.Now().Add(time.Hour)),
		Anonymity: eventv1.Anonymity_ANONYMITY_TOTALS, Respondents: eventv1.Respondents_RESPONDENTS_GROUP,
		Breakdown: eventv1.Breakdown_BREAKDOWN_CONSTITUENCIES_ONLY,
		Questions: []*commandv1.NewQuestion{{
			Kind: eventv1.QuestionKind_QUESTION_KIND_ONE, Text: ClearText("Quando?"),
			Options: []*commandv1.NewOption{{Title: ClearText("Mattina")}, {Title: ClearText("Sera")}},
		}},
	})
	for i, option := range strings.Split("111122", "") {
		meeting.Record(&commandv1.DeclareCapacity{
			Workspace: room.Workspace, Initiative: "casa", Participant: room.People[i], Constituency: "family",
		})
		meeting.RecordAs(&eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}, &commandv1.SubmitSecretAnswers{
			Workspace: room.Workspace, Questionnaire: id, Respondent: room.People[i],
			Answers: []*commandv1.SecretAnswer{{Question: "q1", Options: []string{option}}},
		})
	}
	meeting.RecordAs(leads, &commandv1.CloseQuestionnaire{Workspace: room.Workspace, Questionnaire: id})

	const counts, withheld = "Mattina 4, Sera 2", "not everyone shows their side"
	address := "/w/" + room.Workspace + "/q/" + id
	meeting.Enter("GRANT_FACILITATE", "Marta").ExpectPage(address, nil, http.StatusOK, counts, "!"+withheld)
	meeting.Enter("GRANT_TAKE_PART", "Ugo").ExpectPage(address, nil, http.StatusOK, withheld, "!"+counts)
}
