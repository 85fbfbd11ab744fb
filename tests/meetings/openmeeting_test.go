package meetings

import (
	"net/http"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

func TestOpenMeetingLeavesOtherGroupsFiguresAlone(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	const private, forgotten, item = "privato", "privato:aperta", "privato:punto"
	e.send(e.operator, &commandv1.SetPublication{Workspace: DSM, Initiative: Orari, Public: true, WithPast: true},
		&commandv1.OpenInitiative{Workspace: DSM, Initiative: private, Title: ClearText("Gruppo privato")},
		&commandv1.EnrolParticipants{Workspace: DSM, Initiative: private, ByName: true, Enrolments: []*commandv1.Enrolment{
			{Name: ClearText("Ugo"), Constituency: "user"}, {Name: ClearText("Vera"), Constituency: "professional"},
		}})
	members := MustCallAs[apiv1.InitiativeView](e.operator,
		&apiv1.GetInitiativeRequest{Workspace: DSM, Initiative: private, AtLeastSequence: e.sequence}).Participants

	e.send(e.operator, &commandv1.PrepareSession{Workspace: DSM, Session: forgotten},
		&commandv1.ProposeItem{Workspace: DSM, Item: item, Title: ClearText("Punto")},
		&commandv1.SetAgenda{Workspace: DSM, Session: forgotten, Items: []string{item}},
		&commandv1.OpenSession{Workspace: DSM, Session: forgotten},
		&commandv1.SeatParticipants{Workspace: DSM, Session: forgotten, Seats: []*eventv1.ParticipantSeated{
			{Participant: members[0].Participant}, {Participant: members[1].Participant},
		}},
		&commandv1.RecordAgreement{
			Workspace: DSM, Decision: forgotten + ":a", Item: item, Wording: ClearText("Resta tra noi."),
			LastWord: eventv1.LastWord_LAST_WORD_GROUP,
		})

	for n := range 3 {
		e.agree(n)
	}
	e.send(e.devices["Marta"], &commandv1.CloseSession{Workspace: DSM, Session: notedSession})

	visitor := e.server.Browser()
	for page, want := range map[string]string{"": "what to keep in mind", "/figures": "Based on 3 decisions"} {
		visitor.ExpectPage("/public/"+DSM+page+"?lang=en", nil, http.StatusOK, want, "!Resta tra noi")
	}
}
