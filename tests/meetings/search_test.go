package meetings

import (
	"net/http"
	"net/url"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

func TestSearchFindsAnswersAndAttachmentsForTheirReaders(t *testing.T) {
	t.Parallel()

	const session, item, request = Orari + ":ricerca", Orari + ":gite", Orari + ":ricerca:d"
	server, giulia := StartWithExample(t)
	ada, rita := server.Browser(), giulia.Evaluator("Rita")
	seat := ada.Enter(giulia.Invite(apiv1.Grant_GRANT_TAKE_PART).Secret, "Ada").Memberships[0].Participant

	giulia.SendAll(
		&commandv1.SetPublication{Workspace: DSM, Initiative: Orari},
		&commandv1.PrepareSession{Workspace: DSM, Session: session, Title: ClearText("Incontro")},
		&commandv1.ProposeItem{Workspace: DSM, Item: item, Title: ClearText("Le gite")},
		&commandv1.SetAgenda{Workspace: DSM, Session: session, Items: []string{item}},
		&commandv1.OpenSession{Workspace: DSM, Session: session},
		&commandv1.SeatParticipants{Workspace: DSM, Session: session, Seats: []*eventv1.ParticipantSeated{{Participant: seat}}},
		&commandv1.RecordMemberRequest{Workspace: DSM, Decision: request, Item: item, Wording: ClearText("Un pulmino")})
	ada.UploadPhoto(DSM, session, "Il preventivo")
	ada.UploadPhoto(DSM, session, "La ricetta")
	ada.SendAll(&commandv1.LinkAttachment{
		Workspace: DSM, Item: item, By: seat, Title: ClearText("Il listino"), Url: ClearText("https://example.org/a"),
	})
	giulia.SendAll(
		&commandv1.HideDocument{Workspace: DSM, Session: session, Number: 2, Reason: ClearText("Privata")},
		&commandv1.CloseSession{Workspace: DSM, Session: session},
		&commandv1.RecordFollowUp{
			Workspace: DSM, Decision: request, Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_NO, Reason: ClearText("Ada sa del collaudo"),
		},
		&commandv1.RecordAct{
			Workspace: DSM, Decision: Orari + ":2026-03-05:apertura", Reason: ClearText("Troppi litigi"),
			Act: &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_REVERSED, ByElectorate: true},
		})

	for word, want := range map[string]string{
		"collaudo": "decision", "litigi": "decision", "preventivo": "attachment", "listino": "item", "ricetta": "",
	} {
		ExpectCode(t, "a member searches "+word, ada.SearchKinds(word), want)
		ExpectCode(t, "an evaluator searches "+word, rita.SearchKinds(word), "")
	}
	const annex = "/w/" + DSM + "/s/" + session + "/minutes/annex"
	ada.ExpectPage("/search", url.Values{"words": {"preventivo"}}, http.StatusOK, annex)
	ada.ExpectPage(annex, nil, http.StatusOK, "Il preventivo")

	expectOutside := func(word string, want int) {
		t.Helper()
		list := MustCallAs[apiv1.ListGroupDecisionsResponse](rita,
			&apiv1.ListGroupDecisionsRequest{Workspace: DSM, Initiative: Orari, Words: word})
		if got := len(list.Decisions); got != want {
			t.Errorf("an outsider finds %d decisions by %q, want %d", got, word, want)
		}
	}
	expectOutside("collaudo", 0)
	giulia.SendAll(&commandv1.SetPublication{Workspace: DSM, Initiative: Orari, Public: true, WithPast: true})
	expectOutside("collaudo", 1)
	expectOutside("Ada", 0)
	expectOutside("litigi", 0)

	MustCallAs[apiv1.ForgetPersonResponse](server.Operator(), &apiv1.ForgetPersonRequest{
		Workspace: DSM, Initiative: Orari, Participant: seat, Reason: "Chiesto per iscritto", AtOnce: true,
	})
	Until(t, "her titles and her name are not found", func() bool {
		return giulia.SearchKinds("preventivo")+giulia.SearchKinds("listino")+giulia.SearchKinds("Ada collaudo") == ""
	})
}

func TestSearchGivesEvaluatorsNoReasonsOrTotals(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	request := e.showOfHands("Chiediamo il pulmino.", "Ada")
	request.LastWord = eventv1.LastWord_LAST_WORD_MANAGEMENT
	e.send(e.devices["Marta"], request, &commandv1.CloseSession{Workspace: DSM, Session: notedSession}, &commandv1.RecordFollowUp{
		Workspace: DSM, Decision: request.Decision, Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_NO, Reason: ClearText("Costa troppo."),
	})

	search := func(reader *Browser) string {
		return MustCallAs[apiv1.SearchGroupResponse](reader, &apiv1.SearchGroupRequest{Workspace: DSM, Initiative: Orari, Words: "pulmino"}).String()
	}
	ExpectTexts(t, "a member's search", search(e.devices["Ada"]), "pulmino", "Costa troppo")
	ExpectTexts(t, "an evaluator's search", search(e.operator.Evaluator("Eva")), "pulmino", "!Costa troppo", "!tally")
}
