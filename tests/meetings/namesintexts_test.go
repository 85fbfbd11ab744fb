package meetings

import (
	"net/http"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

const notedAgreement = notedSession + ":d1"

func (e *notedMeeting) agreeOn(wording string) {
	e.send(e.devices["Marta"], &commandv1.RecordAgreement{
		Workspace: DSM, Decision: notedAgreement, Item: tripItem, Wording: ClearText(wording),
		LastWord: eventv1.LastWord_LAST_WORD_GROUP,
	})
}

func (e *notedMeeting) room(reader *Browser) *apiv1.SessionView {
	return MustCallAs[apiv1.SessionView](reader, &apiv1.GetSessionRequest{Workspace: DSM, Session: notedSession})
}

func jsonOf(message proto.Message) string { return protojson.Format(message) }

func TestNamesInWordingsFollowTheirOwners(t *testing.T) {
	t.Parallel()

	// Each place quotes one of these texts, which begin with their own word.
	const names = "con Ada, Mino e Olga"
	e := openNotedMeeting(t)
	marta, piero := e.devices["Marta"], e.devices["Piero"]
	e.send(e.operator, &commandv1.SetPublication{Workspace: DSM, Initiative: Orari, Public: true, WithPast: true})
	e.send(marta,
		&commandv1.DescribeSession{Workspace: DSM, Session: notedSession, Title: ClearText("Serata " + names)},
		&commandv1.DescribeItem{Workspace: DSM, Item: coffeeItem, Title: ClearText("Gita " + names)},
		&commandv1.TakeTask{
			Workspace: DSM, Initiative: Orari, Session: notedSession, Item: tripItem, Participant: e.ids["Piero"],
			Text: ClearText("Chiavi " + names),
		})
	e.agreeOn("Pranzo " + names)

	const inRoom = " con Ada, Mino e […]"
	ExpectTexts(t, "the room", jsonOf(e.room(marta)), "Serata"+inRoom, "Gita"+inRoom, "Chiavi"+inRoom, "Pranzo"+inRoom)
	home := MustCallAs[apiv1.HomeView](piero, &apiv1.GetHomeRequest{})
	ExpectTexts(t, "a member's home", jsonOf(home), "Chiavi"+inRoom, "Pranzo"+inRoom)

	e.send(marta, &commandv1.CloseSession{Workspace: DSM, Session: notedSession})
	exportMinutes := func() []byte {
		return MustCallAs[apiv1.ExportMinutesResponse](e.operator,
			&apiv1.ExportMinutesRequest{Workspace: DSM, Session: notedSession}).File
	}
	expectPublished := func(address string) {
		Until(t, address+" has the wording with gaps", func() bool {
			body, _, _ := e.server.Browser().Page(address, nil)
			return strings.Contains(body, "Pranzo con […], […] e […]")
		})
	}
	expectEverywhere := func(withGaps, inWords string) {
		t.Helper()
		ExpectTexts(t, "minutes.json", string(exportMinutes()), "Serata "+withGaps, "Gita "+withGaps, "Pranzo "+withGaps)
		piero.ExpectPage("/w/"+DSM+"/s/"+notedSession+"/minutes?lang=it", nil, http.StatusOK,
			"Serata "+inWords, "Gita "+inWords, "Chiavi "+inWords, "Pranzo "+inWords)

		found := MustCallAs[apiv1.SearchGroupResponse](piero,
			&apiv1.SearchGroupRequest{Workspace: DSM, Initiative: Orari, Words: "chiavi"})
		ExpectTexts(t, "search", jsonOf(found), "Chiavi "+withGaps)
		expectPublished("/public/" + DSM)
	}

	expectEverywhere("con Ada, […] e […]", "con Ada, una persona e una persona")
	// Feeds cache an entry for a minute, so the test reads this one only once.
	expectPublished("/public/" + DSM + "/feed.atom")
	if !e.finds(piero, "Ada") || e.finds(piero, "Mino") || e.finds(piero, "Olga") {
		t.Error("search must find Ada, and neither Mino nor Olga")
	}

	reimport := &apiv1.ImportMinutesRequest{Name: "verbale.json", File: exportMinutes()}
	if receipt := MustCallAs[commandv1.Receipt](e.operator, reimport); receipt.Commits != 0 {
		t.Errorf("importing the export made %d commits, want none", receipt.Commits)
	}

	MustCallAs[apiv1.ForgetPersonResponse](e.operator, &apiv1.ForgetPersonRequest{
		Workspace: DSM, Initiative: Orari, Participant: e.ids["Ada"], Reason: "Chiesto", AtOnce: true,
	})
	Until(t, "Ada is erased", func() bool { return FindParticipant(e.operator.Initiative(), e.ids["Ada"]).Forgotten })

	expectEverywhere("con […], […] e […]", "con una persona, una persona e una persona")
	if e.finds(piero, "Ada") {
		t.Error("search finds an erased name")
	}
}

func TestImportingAnExportKeepsTheNameOfAnotherBody(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.send(e.devices["Marta"], &commandv1.RecordAgreement{
		Workspace: DSM, Decision: notedAgreement, Item: tripItem, Wording: ClearText("Una panchina"),
		LastWord: eventv1.LastWord_LAST_WORD_ADVICE, OtherBody: ClearText("Il comitato di Mino"),
	}, &commandv1.CloseSession{Workspace: DSM, Session: notedSession})

	file := MustCallAs[apiv1.ExportMinutesResponse](e.operator,
		&apiv1.ExportMinutesRequest{Workspace: DSM, Session: notedSession}).File
	ExpectTexts(t, "minutes.json", string(file), "Il comitato di […]")
	receipt := MustCallAs[commandv1.Receipt](e.operator, &apiv1.ImportMinutesRequest{Name: "verbale.json", File: file})
	if receipt.Commits != 0 {
		t.Errorf("importing the export made %d commits, want none", receipt.Commits)
	}
}

func TestMinutesHideANameThatWasTypedBeforeItsOwnerJoined(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.agreeOn("Invitiamo Zelinda")
	e.enter(apiv1.Grant_GRANT_TAKE_PART, &apiv1.EnterRequest{Name: "Zelinda", ConsentsRefused: []string{"name_in_minutes"}})
	e.send(e.devices["Marta"], &commandv1.CloseSession{Workspace: DSM, Session: notedSession})

	page := e.devices["Ada"].ExpectPage("/w/"+DSM+"/s/"+notedSession+"/minutes?lang=it", nil, http.StatusOK,
		"Invitiamo una persona")
	if strings.Contains(page, "Zelinda") {
		t.Error("the minutes name a member who refuses that")
	}
}

func TestAMembersDownloadHasTheTextsThatNameHer(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	marta, piero := e.devices["Marta"], e.devices["Piero"]
	e.agreeOn("Pranzo da Piero e Olga")
	e.send(marta, takeNotes("Ada vuole il lago. Piero teme il pullman. Preferisce il treno. Olga tace."),
		&commandv1.DescribeSession{Workspace: DSM, Session: notedSession, Title: ClearText("Festa di Piero")},
		&commandv1.DescribeItem{Workspace: DSM, Item: coffeeItem, Title: ClearText("Il caffè di Piero")},
		&commandv1.TakeTask{
			Workspace: DSM, Initiative: Orari, Session: notedSession, Item: tripItem, Participant: e.ids["Ada"],
			Text: ClearText("Chiamare Piero"),
		})

	// An erased text comes before the others, and must not shift them.
	wordings := MustCallAs[apiv1.ListWordingsResponse](e.operator, &apiv1.ListWordingsRequest{Workspace: DSM, Initiative: Orari})
	e.send(e.operator, &commandv1.ForgetWording{
		Workspace: DSM, Initiative: Orari, Wordings: wordings.Wordings[0].Ids, Reason: ClearText("Chiesto"),
	})

	for _, address := range []string{"/me/data.html", "/me/data.json"} {
		download := piero.ExpectPage(address, nil, http.StatusOK, "Piero teme il pullman. Preferisce il treno.",
			"Pranzo da Piero e […]", "Festa di Piero", "Il caffè di Piero", "Chiamare Piero")
		if strings.Contains(download, "lago") || strings.Contains(download, "Olga") {
			t.Errorf("%s has a sentence about another member, or a refused name", address)
		}
		if ofAnother, _, _ := e.devices["Ada"].Page(address, nil); strings.Contains(ofAnother, "pullman") {
			t.Errorf("another member's %s has the sentence about Piero", address)
		}
	}
}

func TestAnOmittedConsentIsNotAYes(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.enter(apiv1.Grant_GRANT_TAKE_PART, &apiv1.EnterRequest{Name: "Ugo", ConsentsGiven: []string{"words_in_minutes"}})
	e.send(e.devices["Marta"], takeNotes("Viene Ugo."))

	ExpectCode(t, "the minutes", e.notes(e.devices["Ada"], true), "Viene NAME.")
}

func TestEveryoneInTheRoomSeesAnAgreementsOutcome(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.send(e.devices["Marta"], &commandv1.HandOverLead{Workspace: DSM, Session: notedSession, Participant: e.ids["Mino"]})
	e.agreeOn("Si va al lago")

	for reader, name := range map[string]string{"the stand-in": "Mino", "a member": "Ada"} {
		page := MustCallAs[apiv1.DecisionView](e.devices[name],
			&apiv1.GetDecisionRequest{Workspace: DSM, Decision: notedAgreement})
		for _, view := range []*apiv1.DecisionView{page, e.room(e.devices[name]).Items[0].Decisions[0]} {
			if view.Outcome != eventv1.Outcome_OUTCOME_ADOPTED || view.Summary.GetLabel() != "decided" {
				t.Errorf("%s reads the outcome %v and the label %q, want decided", reader, view.Outcome, view.Summary.GetLabel())
			}
		}
	}
}
