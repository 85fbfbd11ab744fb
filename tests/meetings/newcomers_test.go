package meetings

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

func knock(phone *Browser, secret, name string) *apiv1.MeView {
	return MustCallAs[apiv1.MeView](phone, &apiv1.EnterRequest{Secret: secret, Name: name, Id: NewID(), AskIfKnown: true})
}

func TestForwardedInvitationWaitsForAFacilitator(t *testing.T) {
	t.Parallel()
	server, giulia := StartWithExample(t)
	elisa, secret := giulia.AddByName("Elisa", "user"), giulia.Invite(0).Secret
	read := func(phone *Browser) string {
		return phone.Call(&apiv1.GetInitiativeRequest{Workspace: DSM, Initiative: Orari}, &apiv1.InitiativeView{})
	}

	phones := map[string]*Browser{}
	for _, name := range []string{"Nadia", "Piero", "Elisa", "Ugo", "ugo"} {
		phones[name] = server.Browser()
		knock(phones[name], secret, name)
		ExpectCode(t, name+" reads while waiting", read(phones[name]), "account/signed-out")
	}

	list := MustCallAs[apiv1.ListArrivalsResponse](giulia, &apiv1.ListArrivalsRequest{Workspace: DSM, Initiative: Orari})
	if len(list.Claims) != 1 || list.Claims[0].Participant != elisa {
		t.Fatalf("claims = %v, want one to Elisa's seat", list.Claims)
	}
	contested, answer := map[string]bool{}, &apiv1.ConfirmReturnRequest{Workspace: DSM, Initiative: Orari}
	for _, newcomer := range list.Newcomers {
		if contested[newcomer.Name] = newcomer.Contested; !newcomer.Contested {
			answer.NewcomerIds = append(answer.NewcomerIds, newcomer.NewcomerId)
		}
	}
	if d := cmp.Diff(map[string]bool{"Nadia": false, "Piero": false, "Ugo": true, "ugo": true}, contested); d != "" {
		t.Errorf("contested newcomers (-want +got):\n%s", d)
	}

	MustCallAs[apiv1.ConfirmReturnResponse](giulia, answer)
	ExpectView(t, giulia, "Piero, before he looks again", func(v *apiv1.InitiativeView) bool {
		return v.Participants[len(v.Participants)-1].Name == "Piero"
	})
	for name, want := range map[string]string{"Nadia": "", "Piero": "", "Elisa": "account/signed-out"} {
		ExpectCode(t, name+" reads after one tap", read(phones[name]), want)
	}

	claim := &apiv1.ConfirmReturnRequest{Workspace: DSM, Initiative: Orari, NewcomerIds: []string{list.Claims[0].NewcomerId}}
	ExpectCode(t, "a member lets a person in", phones["Nadia"].Call(claim, &apiv1.ConfirmReturnResponse{}), "gateway/not-permitted")

	claim.NewcomerIds, claim.ReturnId, claim.Participant = nil, list.Claims[0].ReturnId, elisa
	MustCallAs[apiv1.ConfirmReturnResponse](giulia, claim)
	for name, want := range map[string]bool{"Nadia": false, "Elisa": true} {
		if got := MustCallAs[apiv1.MeView](phones[name], &apiv1.GetMeRequest{}).Admitted != nil; got != want {
			t.Errorf("%s's device is limited = %t, want %t", name, got, want)
		}
	}
}

func TestRoomsCodeAdmitsWhileTheMeetingRuns(t *testing.T) {
	t.Parallel()
	room := openLedRoom(t)
	const later = Orari + ":later"
	room.send(room.operator, &commandv1.PrepareSession{Workspace: DSM, Session: later})

	invite := func(by *Browser, session string, inRoom bool) string {
		by.Server.AwaitViews()
		request := &apiv1.InviteRequest{Workspace: DSM, Initiative: Orari, Session: session, InRoom: inRoom}
		return MustCallAs[apiv1.InvitationMade](by, request).Code
	}
	expect := func(what, code string, wantWait bool) {
		t.Helper()
		phone := room.operator.Server.Browser()
		announced := MustCallAs[apiv1.InvitationView](phone, &apiv1.LookAtInvitationRequest{Secret: code}).Waits
		if waits := knock(phone, code, NewID()).Account == ""; waits != wantWait || announced != wantWait {
			t.Errorf("%s: waits = %t, announced as %t; want %t", what, waits, announced, wantWait)
		}
	}

	shown := invite(room.standIn, ledSession, true)
	expect("a stand-in's code in the room", shown, false)
	expect("the running meeting's invitation", invite(room.facilitator, ledSession, false), true)
	expect("the room's code before the meeting", invite(room.facilitator, later, true), true)

	room.send(room.operator, &commandv1.CloseSession{Workspace: DSM, Session: ledSession})
	expect("the room's code after the meeting", shown, true)
}
