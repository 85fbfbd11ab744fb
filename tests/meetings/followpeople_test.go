package meetings

import (
	"net/http"
	"strings"
	"testing"

	"tavolo/pkg/domain/decider/decidertest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

const (
	agreedSession, agreedItem = Orari + ":accordo", Orari + ":gita"
	agreedOutcome             = agreedSession + ":d1"
)

// agreeAmong leaves the meeting open.
func agreeAmong(facilitator *Browser, people ...string) {
	seating := &commandv1.SeatParticipants{Workspace: DSM, Session: agreedSession}
	for _, participant := range people {
		seating.Seats = append(seating.Seats, &eventv1.ParticipantSeated{Participant: participant})
		facilitator.SendAll(&commandv1.StateConsents{
			Workspace: DSM, Initiative: Orari, Participant: participant,
			Consents: []*eventv1.ConsentStated{{Participant: participant, Consent: "name_in_minutes", Given: true}},
		})
	}

	facilitator.SendAll(
		&commandv1.PrepareSession{Workspace: DSM, Session: agreedSession, Title: ClearText("Sera")},
		&commandv1.ProposeItem{Workspace: DSM, Item: agreedItem, Title: ClearText("La gita")},
		&commandv1.SetAgenda{Workspace: DSM, Session: agreedSession, Items: []string{agreedItem}},
		&commandv1.OpenSession{Workspace: DSM, Session: agreedSession},
		seating,
		&commandv1.RecordAgreement{
			Workspace: DSM, Decision: agreedOutcome, Item: agreedItem, Wording: ClearText("Si va al lago."),
			LastWord: eventv1.LastWord_LAST_WORD_GROUP,
		},
	)
}

func rolesInAgreement(b *Browser) map[string]string {
	request := &apiv1.ListRolesRequest{Workspace: DSM, Initiative: Orari, Session: agreedSession}
	roles := map[string]string{}
	for _, judgement := range MustCallAs[apiv1.ListRolesResponse](b, request).Decisions[0].Roles {
		roles[judgement.Who] = judgement.Role
	}
	return roles
}

func TestOnlyServiceUserCorrectsHerSide(t *testing.T) {
	t.Parallel()

	_, giulia := StartWithExample(t)
	olga := giulia.AddByName("Olga", "professional")
	agreeAmong(giulia, giulia.AddByName("Piero", "professional"), olga)
	if got := rolesInAgreement(giulia)["users:strict"]; got != "none" {
		t.Fatalf("role of service users before the correction = %q, want none", got)
	}

	giulia.SendAll(&commandv1.DeclareCapacity{Workspace: DSM, Initiative: Orari, Participant: olga, Constituency: "user"})
	if got := rolesInAgreement(giulia)["users:strict"]; got != "decisive" {
		t.Errorf("role of service users = %q, want decisive", got)
	}
}

func TestNamesakeMergedAfterTheCloseIsOnePerson(t *testing.T) {
	t.Parallel()

	_, giulia := StartWithExample(t)
	olga, duplicate := giulia.AddByName("Olga", "user"), giulia.AddByName("Olga", "user")
	agreeAmong(giulia, giulia.AddByName("Piero", "professional"), olga, duplicate)
	giulia.SendAll(&commandv1.CloseSession{Workspace: DSM, Session: agreedSession})
	minutes := "/w/" + DSM + "/s/" + agreedSession + "/minutes"
	giulia.ExpectPage(minutes, nil, http.StatusOK, "Olga (1)", "Olga (2)")
	rolesBefore := len(rolesInAgreement(giulia))

	MustCallAs[apiv1.MergeSeatsResponse](giulia,
		&apiv1.MergeSeatsRequest{Workspace: DSM, Initiative: Orari, Participant: olga, With: duplicate})
	if page := giulia.ExpectPage(minutes, nil, http.StatusOK, "Olga"); strings.Contains(page, "Olga (") {
		t.Errorf("the minutes still number Olga:\n%s", page)
	}
	view := MustCallAs[apiv1.SessionView](giulia, &apiv1.GetSessionRequest{Workspace: DSM, Session: agreedSession})
	if roles := rolesInAgreement(giulia); len(view.Seats) != 2 || len(roles) != rolesBefore-1 {
		t.Errorf("%d seats and the roles %v, want 2 seats and one role for Olga", len(view.Seats), roles)
	}
}

func TestDraftMinutesCountTheHandsOfAMergedPersonOnce(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	marta, minutes := e.devices["Marta"], "/w/"+DSM+"/s/"+notedSession+"/minutes?lang=it"
	e.send(marta, e.showOfHands("Andiamo al lago.", "Mino"), &commandv1.CloseSession{Workspace: DSM, Session: notedSession})
	marta.ExpectPage(minutes, nil, http.StatusOK, "Favorevoli 4, contrari 1")

	MustCallAs[apiv1.MergeSeatsResponse](marta,
		&apiv1.MergeSeatsRequest{Workspace: DSM, Initiative: Orari, Participant: e.ids["Ada"], With: e.ids["Mino"]})
	marta.ExpectPage(minutes, nil, http.StatusOK, "Favorevoli 3, contrari 1")
}

func TestFollowersLearnThatAMergeChangedTheHands(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	marta := e.devices["Marta"]
	awaitEntry := func(kind string) {
		t.Helper()
		Until(t, "the feed has an entry "+kind, func() bool {
			_, entries := e.server.Get("", "/public/entries.json?after=0")
			return strings.Contains(string(entries), kind)
		})
	}
	e.send(e.operator, &commandv1.SetPublication{Workspace: DSM, Initiative: Orari, Public: true})
	e.send(marta, e.showOfHands("Andiamo al lago.", "Mino"), &commandv1.CloseSession{Workspace: DSM, Session: notedSession})
	awaitEntry("ENTRY_KIND_RECORDED")

	MustCallAs[apiv1.MergeSeatsResponse](marta,
		&apiv1.MergeSeatsRequest{Workspace: DSM, Initiative: Orari, Participant: e.ids["Ada"], With: e.ids["Mino"]})
	awaitEntry("ENTRY_KIND_CORRECTED")
}

func TestApprovedMinutesKeepTheNumbersOfAMergedNamesake(t *testing.T) {
	t.Parallel()

	_, giulia := StartWithExample(t)
	olga, duplicate := giulia.AddByName("Olga", "user"), giulia.AddByName("Olga", "user")
	agreeAmong(giulia, olga, duplicate)
	next := Orari + ":dopo"
	giulia.SendAll(
		&commandv1.CloseSession{Workspace: DSM, Session: agreedSession},
		&commandv1.PrepareSession{Workspace: DSM, Session: next, Title: ClearText("Dopo")},
		&commandv1.OpenSession{Workspace: DSM, Session: next},
		&commandv1.AdoptMinutes{Workspace: DSM, Session: agreedSession, InSession: next, Read: decidertest.LatestMinutes()},
	)

	MustCallAs[apiv1.MergeSeatsResponse](giulia,
		&apiv1.MergeSeatsRequest{Workspace: DSM, Initiative: Orari, Participant: olga, With: duplicate})
	giulia.ExpectPage("/w/"+DSM+"/s/"+agreedSession+"/minutes", nil, http.StatusOK, "Olga (1)", "Olga (2)")
}

func TestPeopleBySideOmitsErasedMembers(t *testing.T) {
	t.Parallel()

	server, giulia := StartWithExample(t)
	researchers := func() (n uint32) {
		for _, side := range giulia.Initiative().Sides {
			if side.Constituency == "researcher" {
				n = side.People
			}
		}
		return n
	}
	erased := giulia.AddByName("Olga", "researcher")
	giulia.AddByName("Piero", "researcher")

	MustCallAs[apiv1.ForgetPersonResponse](server.Operator(), &apiv1.ForgetPersonRequest{
		Workspace: DSM, Initiative: Orari, Participant: erased, Reason: "Chiesto per iscritto", AtOnce: true,
	})
	Until(t, "the erasure", func() bool { return FindParticipant(giulia.Initiative(), erased).Forgotten })
	if got := researchers(); got != 1 {
		t.Errorf("%d researchers, want 1", got)
	}
}

func TestSideThatAnotherCorrectsGivesAFindingButNoReport(t *testing.T) {
	t.Parallel()

	for _, isOwn := range []bool{false, true} {
		server, giulia := StartWithExample(t)
		olga, writer := giulia.AddByName("Olga", "professional"), giulia
		agreeAmong(giulia, giulia.AddByName("Piero", "professional"), olga)
		giulia.SendAll(&commandv1.CloseSession{Workspace: DSM, Session: agreedSession})
		if isOwn {
			writer = server.Browser()
			MustCallAs[apiv1.MeView](writer, giulia.PrintCard(olga))
		}

		writer.SendAll(&commandv1.DeclareCapacity{Workspace: DSM, Initiative: Orari, Participant: olga, Constituency: "user", Corrects: true})
		if got := rolesInAgreement(giulia)["users:strict"]; got != "decisive" {
			t.Errorf("role of service users = %q, want decisive", got)
		}

		evaluator := server.Operator().Evaluator("Eva")
		if got := hasFinding(evaluator, "side_corrected"); got == isOwn {
			t.Errorf("she corrected it herself: %t; the evaluator has the finding: %t", isOwn, got)
		}
		published := MustCallAs[apiv1.ListFindingsResponse](evaluator,
			&apiv1.ListFindingsRequest{Workspace: DSM, Latest: 3, Period: &apiv1.EvidencePeriod{ForPublication: true}})
		ExpectTexts(t, "the findings of a report", published.String(), "!side_corrected")
	}
}
