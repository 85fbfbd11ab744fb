package meetings

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

const groupAddress = "/w/" + DSM + "/i/" + Orari

func TestSearchFindsOnlyWordsThatTheReaderMayRead(t *testing.T) {
	t.Parallel()

	const session, item, text = Orari + ":ricerca", Orari + ":gite", Orari + ":regole"
	server, giulia := StartWithExample(t)
	ada, rita := server.Browser(), giulia.Evaluator("Rita")
	seat := ada.Enter(giulia.Invite(apiv1.Grant_GRANT_TAKE_PART).Secret, "Ada").Memberships[0].Participant

	expect := func(what string, reader *Browser, words, want string) {
		t.Helper()
		if got := reader.SearchKinds(words); got != want {
			t.Errorf("%s: %q finds %q, want %q", what, words, got, want)
		}
	}
	consent := func(given bool) proto.Message {
		stated := &eventv1.ConsentStated{Participant: seat, Consent: "words_in_minutes", Version: 1, Given: given}
		return &commandv1.StateConsents{
			Workspace: DSM, Initiative: Orari, Participant: seat, Consents: []*eventv1.ConsentStated{stated},
		}
	}

	expect("before it is written", ada, "zattera", "")
	giulia.SendAll(
		&commandv1.PrepareSession{Workspace: DSM, Session: session, Title: ClearText("Incontro")},
		&commandv1.ProposeItem{Workspace: DSM, Item: item, Title: ClearText("Le zattere")},
		&commandv1.SetAgenda{Workspace: DSM, Session: session, Items: []string{item}},
		&commandv1.OpenSession{Workspace: DSM, Session: session},
		&commandv1.SeatParticipants{Workspace: DSM, Session: session, Seats: []*eventv1.ParticipantSeated{{Participant: seat}}})
	ada.SendAll(consent(true), &commandv1.RecordContributions{
		Workspace: DSM, Item: item, Session: session, Contributions: []*commandv1.Contribution{
			{By: seat, Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_ADVICE, Text: ClearText("Una zattera per Ermenegilda")},
		},
	})
	giulia.SendAll(
		&commandv1.PoseDecision{Workspace: DSM, Decision: session + ":d", Item: item, Question: ClearText("Fare l’ultima ZATTERA?")},
		&commandv1.TakeTask{Workspace: DSM, Initiative: Orari, Text: ClearText("Legare la zattera")},
		&commandv1.CreateJointDocument{Workspace: DSM, Jointdocument: text, Title: ClearText("Regole")})
	ada.SendAll(&commandv1.WritePassage{Workspace: DSM, Jointdocument: text, By: seat, Text: ClearText("Sulla zattera si siede.")})

	expect("member", ada, "zattera", "jointdocument task decision minutes item")
	expect("evaluator, while the meeting is open", rita, "zattera", "item")

	hide := &commandv1.HideContribution{Workspace: DSM, Item: item, Session: session, Number: 1, Reason: ClearText("Un nome")}
	giulia.SendAll(hide)
	expect("hidden", giulia, "ermenegilda", "")

	hide.Show, hide.Reason = true, nil
	giulia.SendAll(hide)
	ada.SendAll(consent(false))
	expect("withheld", giulia, "ermenegilda", "")
	ada.SendAll(consent(true))
	expect("shown again", giulia, "ermenegilda", "minutes")

	page, address, _ := giulia.Page("/search", url.Values{"words": {"Ermenegilda"}})
	ExpectTexts(t, "results", page, "Una zattera per Ermenegilda")
	if other, _, _ := ada.Page(address, nil); strings.Contains(address+other, "Ermenegilda") {
		t.Errorf("the address %s reveals the words, want them readable only for the person who searched", address)
	}
	ExpectNoPlaintext(t, server.Dir, []string{"ermenegild", "Ermenegild"})

	MustCallAs[apiv1.ForgetPersonResponse](server.Operator(), &apiv1.ForgetPersonRequest{
		Workspace: DSM, Initiative: Orari, Participant: seat, Reason: "Chiesto per iscritto", AtOnce: true,
	})
	Until(t, "erased words are not found", func() bool { return giulia.SearchKinds("ermenegilda") == "" })
}

func TestGroupPagesTakeTasksItemsAndReports(t *testing.T) {
	t.Parallel()

	server, giulia := StartWithExample(t)
	ada := server.Browser()
	ada.Enter(giulia.Invite(apiv1.Grant_GRANT_TAKE_PART).Secret, "Ada")
	submit := func(sender *Browser, path string, wantStatus int, wantText string, fields ...string) {
		t.Helper()
		form := url.Values{"command": {NewID()}}
		for i := 0; i < len(fields); i += 2 {
			form.Set(fields[i], fields[i+1])
		}
		sender.ExpectPage(groupAddress+path, form, wantStatus, wantText)
	}

	submit(giulia, "/tasks/new", http.StatusOK, "Overdue", "do", "task-write", "text", "Chiamare il tecnico", "when", "2020-01-31")
	submit(ada, "/tasks/1", http.StatusOK, `value="task-done"`, "do", "task-take")
	submit(ada, "/tasks/1", http.StatusOK, `value="task-again"`, "do", "task-done")
	ada.ExpectPage(groupAddress+"/tasks?ended", nil, http.StatusOK, "Chiamare il tecnico")
	giulia.Evaluator("Rita").ExpectPage(groupAddress+"/tasks/1", nil, http.StatusNotFound)

	submit(ada, "/items/new", http.StatusUnprocessableEntity, "Le panchine", "do", "item-propose", "text", "Le panchine", "when", "-5")
	submit(ada, "/items/new", http.StatusOK, "Le panchine", "do", "item-propose", "text", "Le panchine", "when", "15")
	submit(ada, "/unlogged/new", http.StatusOK, "3 March 2026", "do", "unlogged-report", "text", "Via la TV", "when", "2026-03-03")
}

func TestGroupPagesShowDisputesOrganisationsAndLeaving(t *testing.T) {
	t.Parallel()

	server, giulia := StartWithExample(t)
	ada := server.Browser()
	seat := ada.Enter(giulia.Invite(apiv1.Grant_GRANT_TAKE_PART).Secret, "Ada").Memberships[0].Participant
	send := func(sender *Browser, command proto.Message) (at string) {
		return fmt.Sprint("?lang=it&at=", MustCallAs[commandv1.Receipt](sender, command).Sequence)
	}

	at := send(giulia, &commandv1.EnrolParticipants{Workspace: DSM, Initiative: Orari, Enrolments: []*commandv1.Enrolment{
		{Ref: ClearText("arco"), Name: ClearText("Arcobaleno"), Constituency: "association", Body: "association"},
	}})
	Until(t, "Ada has her seat", func() bool {
		page, _, _ := ada.Page(groupAddress+"/people"+at, nil)
		return strings.Contains(page, "Sei tu")
	})
	ada.ExpectPage(groupAddress+"/people"+at, nil, http.StatusOK, "11 persone.", "Organizzazioni", "Arcobaleno")

	const contested = `i-warn">Contestata`
	at = send(ada, &commandv1.ContestMinutes{
		Workspace: DSM, Decision: Orari + ":2026-03-05:apertura", By: seat, Text: ClearText("Non è andata così"),
	})
	ada.ExpectPage(groupAddress+"/people"+at, nil, http.StatusOK) // this tab waits until the views have the dispute
	ada.ExpectPage(groupAddress+"/decisions?lang=it", nil, http.StatusOK, contested)

	for period, want := range map[string]bool{"2025": false, "2026": true, "all": true} {
		page := ada.ExpectPage(groupAddress+"/roles?lang=it&year="+period, nil, http.StatusOK)
		if got := strings.Contains(page, `class="what"`); got != want {
			t.Errorf("roles of %s: got roles: %t, want %t", period, got, want)
		}
		if want {
			ExpectTexts(t, "roles of "+period, page, "Questi numeri vengono dai verbali", "!Chi ha proposto")
		}
	}

	send(ada, &commandv1.EndMembership{Workspace: DSM, Initiative: Orari, Participant: seat})
	Until(t, "the group's page says that Ada left", func() bool {
		_, address, _ := ada.Page(groupAddress, nil)
		return address == groupAddress+"/membership"
	})
	ada.ExpectPage("/search", nil, http.StatusOK)
}

func TestLanguageStaysWithThePerson(t *testing.T) {
	t.Parallel()

	server, giulia := StartWithExample(t)
	server.Browser().ExpectPage("/help", nil, http.StatusOK, `<html lang="en">`) // as the browser asks
	MustSend(t, giulia.Client, http.MethodGet, server.URL()+"/help?lang=it-x-facile&choose", "", "Referer", server.URL()+"/help")

	address, _ := url.Parse(server.URL())
	giulia.Client.Jar.SetCookies(address, []*http.Cookie{{Name: "tavolo-language", Path: "/", MaxAge: -1}})
	giulia.ExpectPage(groupAddress+"/meetings", nil, http.StatusOK, `<html lang="it-x-facile">`)
}
