package meetings

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"net/http"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

const (
	letterSession, letterItem = Orari + ":lettera", Orari + ":fondi"
	letterRequest             = letterSession + ":gita"

	nextLetter, firstLetter = "/w/" + DSM + "/i/" + Orari + "/letter", "/w/" + DSM + "/i/" + Orari + "/letters/prima"
	directorsLink           = "/confirm/" + DSM + "/" + Orari + "/requests/segreto"
)

func askFor(wording string) *commandv1.RecordAgreement {
	return &commandv1.RecordAgreement{
		Workspace: DSM, Decision: letterRequest, Item: letterItem, Wording: ClearText(wording),
		LastWord: eventv1.LastWord_LAST_WORD_ADVICE,
	}
}

func rewordTo(wording string) *commandv1.RecordAgreement {
	correction := askFor(wording)
	correction.Corrects = true
	return correction
}

func explainWith(reason string) *commandv1.ExplainRequest {
	return &commandv1.ExplainRequest{Workspace: DSM, Initiative: Orari, Decision: letterRequest, Reason: ClearText(reason)}
}

// sendFirstLetter leaves its meeting open. The member is called Olga Verdini.
func sendFirstLetter(t *testing.T, wording string) (server *TestServer, secretary *Browser, member string) {
	server, secretary = StartWithExample(t)
	member = secretary.AddByName("Olga Verdini", "user")
	hash := sha256.Sum256([]byte("segreto"))
	secretary.SendAll(
		&commandv1.PrepareSession{Workspace: DSM, Session: letterSession, Title: ClearText("Incontro")},
		&commandv1.ProposeItem{Workspace: DSM, Item: letterItem, Title: ClearText("Fondi per la gita")},
		&commandv1.SetAgenda{Workspace: DSM, Session: letterSession, Items: []string{letterItem}},
		&commandv1.OpenSession{Workspace: DSM, Session: letterSession},
		&commandv1.SeatParticipants{Workspace: DSM, Session: letterSession, Seats: []*eventv1.ParticipantSeated{{Participant: member}}},
		askFor(wording), explainWith("Serve il pullman"),
		&commandv1.SendLetter{Workspace: DSM, Initiative: Orari, Letter: "prima", Requests: []string{letterRequest}, LinkHash: hash[:]},
	)
	return server, secretary, member
}

func sayYes(page *Tab) {
	SetAttribute(page.First("input", "type", "radio", "value", "yes"), "checked", "", true)
	SetAttribute(page.First("input", "name", "undated/"+Orari+".lettera.gita"), "checked", "", true)
	page.Press(page.First("button", "class", "btn btn-primary"))
}

func TestYesBelongsToTheWordsThatTheDirectorRead(t *testing.T) {
	t.Parallel()
	server, secretary, _ := sendFirstLetter(t, "Chiediamo 500 euro")
	summary := func() string {
		server.AwaitViews()
		request := &apiv1.GetDecisionRequest{Workspace: DSM, Decision: letterRequest}
		summary := MustCallAs[apiv1.DecisionView](secretary, request).Summary
		return summary.Wording + ": " + summary.Label
	}
	director := server.Browser().OpenTab(directorsLink + "?lang=en")
	director.Expect("Chiediamo 500 euro")

	secretary.SendAll(rewordTo("Chiediamo 5000 euro"), explainWith("Serve anche un albergo"),
		&commandv1.DescribeItem{Workspace: DSM, Item: letterItem, Title: ClearText("Fondi per il soggiorno")})
	secretary.ExpectPage(firstLetter, nil, http.StatusOK, "1. Chiediamo 500 euro", "Serve il pullman", "Fondi per la gita",
		"has since changed the text", "!5000 euro", "!albergo", "!soggiorno")
	secretary.ExpectPage(nextLetter, nil, http.StatusOK, "Chiediamo 5000 euro", "replaces the one that was sent", "!Reminder:")

	sayYes(director)
	director.Expect("while this page was open", "Chiediamo 5000 euro", "The letter said: “Chiediamo 500 euro”", `!value="yes" checked>Yes`)
	ExpectTexts(t, "the request", summary(), "5000 euro: waiting")

	secretary.OpenTab(nextLetter + "?lang=en").Do("copy")
	sayYes(director)
	ExpectTexts(t, "the request", summary(), "5000 euro: accepted")
}

func TestFileCannotRewordWhatWasAnswered(t *testing.T) {
	t.Parallel()
	server, secretary, _ := sendFirstLetter(t, "Chiediamo 500 euro")
	secretary.SendAll(&commandv1.CloseSession{Workspace: DSM, Session: letterSession})
	importWith := func(was, is string) (code string) {
		server.AwaitViews()
		export := &apiv1.ExportMinutesRequest{Workspace: DSM, Session: letterSession, WithLaterChanges: true}
		file := bytes.ReplaceAll(MustCallAs[apiv1.ExportMinutesResponse](secretary, export).File, []byte(was), []byte(is))
		return secretary.Call(&apiv1.ImportMinutesRequest{Name: "minutes.json", File: file, Because: "Un refuso"}, &commandv1.Receipt{})
	}

	ExpectCode(t, "rewording before the answer", importWith("500 euro", "600 euro"), "")
	secretary.ExpectPage(nextLetter, nil, http.StatusOK, "600 euro", "replaces the one that was sent")

	sayYes(server.Browser().OpenTab(directorsLink + "?lang=en"))
	ExpectCode(t, "rewording after the answer", importWith("600 euro", "6000 euro"), "minutes/refused")
}

func TestFileDoesNotSendItsNewWords(t *testing.T) {
	t.Parallel()
	const request, past = Orari + ":passato:gita", `format: tavolo-minutes/1
department: {id: ` + DSM + `, name: DSM}
initiative: {id: ` + Orari + `, title: Comitato}
session: {id: passato, title: Incontro, opened_at: 2025-03-05, closed_at: 2025-03-05}
participants: [{id: x1, constituency: user}]
items:
  - id: passato-1
    title: Fondi
    decisions:
      - id: gita
        question: Chiediamo %d euro
        charter: {rule: {method: agreement}, ratification: merit}
        acts: [%s]
`
	server, secretary := StartWithExample(t)
	importWith := func(euro int, acts string) (code string) {
		server.AwaitViews()
		file := fmt.Appendf(nil, past, euro, acts)
		return server.Operator().Call(&apiv1.ImportMinutesRequest{Name: "passato.yaml", File: file, Because: "Un refuso"}, &commandv1.Receipt{})
	}
	send := func(letter string) *commandv1.SendLetter {
		hash := sha256.Sum256([]byte(letter))
		return &commandv1.SendLetter{Workspace: DSM, Initiative: Orari, Letter: letter, Requests: []string{request}, LinkHash: hash[:]}
	}
	yes := &commandv1.RecordFollowUp{Workspace: DSM, Decision: request, Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_YES}

	ExpectCode(t, "first import", importWith(500, ""), "")
	secretary.SendAll(send("prima"))

	ExpectCode(t, "new words with a yes", importWith(5000, "{kind: final_act, same_as_outcome: true, at: 2025-03-20}"), "minutes/refused")
	ExpectCode(t, "new words", importWith(5000, ""), "")
	ExpectCode(t, "a yes to the new words", secretary.Call(yes, &commandv1.Receipt{}), "decision/send-again")
	secretary.SendAll(send("seconda"), yes)
}

func TestErasureReachesASentLetter(t *testing.T) {
	t.Parallel()
	server, secretary, member := sendFirstLetter(t, "Un rimborso per Olga Verdini")
	expect := func(texts ...string) {
		t.Helper()
		secretary.ExpectPage(firstLetter, nil, http.StatusOK, texts...)
		server.Browser().ExpectPage(directorsLink, nil, http.StatusOK, texts...)
	}

	secretary.SendAll(rewordTo("Un fondo per tutti"))
	expect("Un rimborso per […]", "!Verdini")

	MustCallAs[apiv1.ForgetPersonResponse](server.Operator(), &apiv1.ForgetPersonRequest{
		Workspace: DSM, Initiative: Orari, Participant: member, Reason: "Lo chiede", AtOnce: true,
	})
	Until(t, "the member is erased", func() bool { return FindParticipant(secretary.Initiative(), member).Forgotten })
	expect("Un rimborso per […]", "!Verdini")

	request := &apiv1.ListWordingsRequest{Workspace: DSM, Initiative: Orari, OfSession: letterSession}
	for _, wording := range MustCallAs[apiv1.ListWordingsResponse](secretary, request).Wordings {
		if wording.Text == "Un fondo per tutti" {
			secretary.SendAll(&commandv1.ForgetWording{Workspace: DSM, Initiative: Orari, Wordings: wording.Ids, Reason: ClearText("Nuoce")})
		}
	}
	expect("!Un rimborso", "!Un fondo")
}

func TestDirectorAnswersAfterTheGroupHasEnded(t *testing.T) {
	t.Parallel()
	server, secretary, _ := sendFirstLetter(t, "Chiediamo 500 euro")
	secretary.SendAll(&commandv1.CloseSession{Workspace: DSM, Session: letterSession},
		&commandv1.EndInitiative{Workspace: DSM, Initiative: Orari, Reason: ClearText("Il progetto è finito")})

	director := server.Browser().OpenTab(directorsLink + "?lang=en")
	sayYes(director)
	director.Expect("Chiediamo 500 euro", "Accepted")
}
