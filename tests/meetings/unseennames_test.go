package meetings

import (
	"net/http"
	"strings"
	"testing"

	"tavolo/pkg/testkit/testpdf"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// These tests cover the places where a name or a side stands although no screen shows it to its writer.

func TestAnAttachedPDFLosesItsAuthor(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.devices["Ada"].Upload(DSM, notedSession, "Proposta", testpdf.New("Orari del centro", "Adelaide Fabbri"))

	_, file := MustSend(t, e.devices["Mino"].Client, http.MethodGet,
		e.operator.Server.URL()+"/w/"+DSM+"/s/"+notedSession+"/documents/1", "")
	if text := string(file); strings.Contains(text, "Fabbri") || !strings.Contains(text, "Orari del centro") {
		t.Errorf("the file has its author, or lacks its words:\n%s", text)
	}
}

func TestALinkGoesWithTheNameInItsAddress(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.enter(apiv1.Grant_GRANT_TAKE_PART, &apiv1.EnterRequest{Name: "Rita Neri", ConsentsGiven: []string{"name_in_minutes", "words_in_minutes"}})
	e.enter(apiv1.Grant_GRANT_TAKE_PART, &apiv1.EnterRequest{Name: "Ivo Bassi", ConsentsRefused: []string{"name_in_minutes"}})

	notes := takeNotes("")
	notes.Edits[0].Text = &commandv1.Text{Runs: []*commandv1.TextRun{
		{Text: "questa pagina", Link: "https://example.org/rita.neri"}, {Text: ", "},
		{Text: "quella", Link: "https://example.org/?u=ivo%20bassi"}, {Text: " e "},
		{Text: "la terza", Link: "https://example.org/gatti-neri"},
	}}
	e.send(e.devices["Marta"], notes)

	links := func() string {
		var found []string
		view := MustCallAs[apiv1.NotesView](e.devices["Ada"], &apiv1.GetNotesRequest{Workspace: DSM, Session: notedSession})
		for _, part := range view.Paragraphs[0].Parts {
			found = append(found, strings.TrimPrefix(part.Link, "https://example.org/"))
		}
		return strings.Join(strings.Fields(strings.Join(found, " ")), " ")
	}
	ExpectCode(t, "the links beside a refused name", links(), "rita.neri gatti-neri")

	MustCallAs[apiv1.ForgetPersonResponse](e.operator, &apiv1.ForgetPersonRequest{
		Workspace: DSM, Initiative: Orari, Participant: e.ids["Rita Neri"], Reason: "Chiesto", AtOnce: true,
	})
	Until(t, "she is erased", func() bool { return FindParticipant(e.operator.Initiative(), e.ids["Rita Neri"]).Forgotten })
	ExpectCode(t, "the links after the erasure", links(), "gatti-neri")
}

func TestAShortIDTellsNoSideOfAPersonWhoRefusesHerName(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	e.send(e.operator, &commandv1.EnrolParticipants{Workspace: DSM, Initiative: Orari, Enrolments: []*commandv1.Enrolment{
		{Ref: ClearText("utente4"), Name: ClearText("Zelinda"), Constituency: "user"},
	}})

	var id string
	for _, person := range e.operator.Initiative().Participants {
		if person.Name == "Zelinda" {
			id = person.Participant
		}
	}
	e.send(e.operator, &commandv1.StateConsents{
		Workspace: DSM, Initiative: Orari, Participant: id, Consents: []*eventv1.ConsentStated{{Consent: "name_in_minutes"}},
	})

	if seen := FindParticipant(e.devices["Ada"].Initiative(), id); seen.Name != "" || seen.Ref == "" || seen.Ref == "utente4" {
		t.Errorf("a member reads the name %q and the short id %q, want only a neutral id", seen.Name, seen.Ref)
	}
}
