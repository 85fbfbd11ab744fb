package meetings

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	. "tavolo/tests/systemtest"
)

// Tests of entering and signing in, with all services: real NATS, real SQLite, real HTTP.

func TestFirstFacilitatorInvitesParticipants(t *testing.T) {
	t.Parallel()

	server, giulia := StartWithExample(t)
	me := MustCallAs[apiv1.MeView](giulia, &apiv1.GetMeRequest{})
	if me.Name != "Giulia" || !me.Administers || len(me.Memberships) != 1 || me.Memberships[0].Workspace != DSM ||
		me.Memberships[0].Grant != apiv1.Grant_GRANT_ADMINISTER {
		t.Fatalf("first facilitator = %v, want Giulia, who administers the example department", me)
	}

	invitation := giulia.Invite(0)
	if invitation.Link != "http://"+server.Node.Gateway.Addr()+"/enter#"+invitation.Secret ||
		!strings.HasPrefix(invitation.QrSvg, "<svg ") {
		t.Errorf("invitation link = %s, want this server's with the secret, and a QR code", invitation.Link)
	}

	anna := server.Browser()
	view := MustCallAs[apiv1.InvitationView](anna, &apiv1.LookAtInvitationRequest{
		Secret: strings.ToLower(invitation.Code[:3]) + "-" + invitation.Code[3:],
	})
	if view.Department != "DSM Esempio" || view.Title != "Orari del Centro diurno" ||
		view.Grant != apiv1.Grant_GRANT_TAKE_PART {
		t.Errorf("invitation = %v, want the example's department and title, and the grant to take part", view)
	}
	ExpectCode(t, "before entering", anna.Call(&apiv1.GetInitiativeRequest{Workspace: DSM, Initiative: Orari},
		&apiv1.InitiativeView{}), "account/signed-out")

	me = anna.Enter(invitation.Code, "Anna")
	seat := me.Memberships[0].Participant

	ExpectView(t, anna, "Anna in the initiative", func(v *apiv1.InitiativeView) bool {
		a := FindParticipant(v, seat)
		return a.Name == "Anna" && a.Ref == "t1" && a.Constituency == "user"
	})

	MustCallAs[apiv1.MeView](anna, &apiv1.RenameRequest{Name: "Anna B."})
	ExpectView(t, anna, "her new name", func(v *apiv1.InitiativeView) bool {
		return FindParticipant(v,
			seat).Name == "Anna B."
	})

	for _, request := range []proto.Message{
		&apiv1.InviteRequest{Workspace: DSM, Initiative: Orari},
		&apiv1.ListGrantsRequest{Workspace: DSM, Initiative: Orari},
		&apiv1.SetGrantRequest{Workspace: DSM, Initiative: Orari, Account: me.Account, Grant: apiv1.Grant_GRANT_FACILITATE},
	} {
		ExpectCode(t, Procedure(request)+" by a participant", anna.Call(request, &apiv1.MeView{}), "gateway/not-permitted")
	}

	grants := MustCallAs[apiv1.ListGrantsResponse](giulia, &apiv1.SetGrantRequest{
		Workspace: DSM, Initiative: Orari, Account: me.Account, Grant: apiv1.Grant_GRANT_FACILITATE,
	}).Grants
	if len(grants) != 2 || grants[1].Name != "Anna B." || grants[1].Grant != apiv1.Grant_GRANT_FACILITATE ||
		grants[1].Participant != seat {
		t.Errorf("grants = %v, want Anna B. as the second of two, with the grant to facilitate", grants)
	}

	bruno := server.Browser()
	bruno.Enter(anna.Invite(apiv1.Grant_GRANT_FACILITATE).Secret, "Bruno")

	ExpectCode(t, "Anna invites an administrator", anna.Call(&apiv1.InviteRequest{
		Workspace: DSM, Initiative: Orari, Grant: apiv1.Grant_GRANT_ADMINISTER,
	}, &apiv1.InvitationMade{}), "account/grant-beyond-own")

	for request, want := range map[*apiv1.InviteRequest]string{
		{Workspace: DSM, Initiative: "none"}:                          "initiative/unknown",
		{Workspace: "none"}:                                           "workspace/unknown",
		{Workspace: DSM, Initiative: Orari, Session: Orari + ":none"}: "session/unknown",
		{Workspace: DSM, Initiative: Orari, Hours: 2000}:              "account/hours-out-of-range",
	} {
		ExpectCode(t, request.String(), giulia.Call(request, &apiv1.InvitationMade{}), want)
	}

	if me := MustCallAs[apiv1.MeView](giulia, &apiv1.BecomeParticipantRequest{
		Workspace: DSM, Initiative: Orari, Constituency: "professional",
	}); len(me.Memberships) != 2 {
		t.Errorf("Giulia with a seat = %v, want 2 memberships", me)
	}
}

// A person who founds a department, or opens an initiative or a session, can invite people to it immediately.
func TestFounderCanInviteImmediately(t *testing.T) {
	t.Parallel()

	server := StartTestServer(t, filepath.Join(t.TempDir(), "data"))
	giulia := server.Browser()
	MustCallAs[apiv1.MeView](giulia, &apiv1.EnterRequest{
		Secret: server.InviteFirst(), Name: "Giulia", Id: NewID(),
	})

	for i := range 20 { // more requests would exceed the limit for one device
		ws, initiative := fmt.Sprintf("dsm-%d", i), "orari"
		MustCallAs[commandv1.Receipt](giulia, &commandv1.FoundWorkspace{
			Workspace: ws, Name: ClearText("Dipartimento"), Region: "emilia-romagna",
		})
		MustCallAs[apiv1.InvitationMade](giulia, &apiv1.InviteRequest{Workspace: ws, Grant: apiv1.Grant_GRANT_FACILITATE})
		MustCallAs[commandv1.Receipt](giulia, &commandv1.OpenInitiative{
			Workspace: ws, Initiative: initiative, Title: ClearText("Orari"),
		})
		MustCallAs[apiv1.InvitationMade](giulia, &apiv1.InviteRequest{
			Workspace: ws, Initiative: initiative, Grant: apiv1.Grant_GRANT_TAKE_PART,
		})
		MustCallAs[commandv1.Receipt](giulia, &commandv1.PrepareSession{
			Workspace: ws, Session: initiative + ":s", Title: ClearText("Incontro"),
			Kind: eventv1.SessionKind_SESSION_KIND_MEETING,
		})
		MustCallAs[apiv1.InvitationMade](giulia, &apiv1.InviteRequest{
			Workspace: ws, Initiative: initiative, Session: initiative + ":s", Grant: apiv1.Grant_GRANT_TAKE_PART,
		})
	}

	ExpectCode(t, "into a workspace that nobody founded", giulia.Call(&apiv1.InviteRequest{
		Workspace: "dsm-none", Grant: apiv1.Grant_GRANT_READ,
	}, &apiv1.InvitationMade{}), "workspace/unknown")
}

// The consents that a person gives when entering are recorded with their seat, and shown to them and to facilitators.
func TestConsentsAreRecordedWithTheSeat(t *testing.T) {
	t.Parallel()

	server, giulia := StartWithExample(t)
	invitation := giulia.Invite(0)
	anna, bruno := server.Browser(), server.Browser()
	for _, bad := range [][]string{{"Research"}, {"research", "research"}, {"Anna Rossi"}} {
		code := anna.Call(&apiv1.EnterRequest{
			Secret: invitation.Secret, Name: "Anna", ConsentsGiven: bad, ConsentsVersion: 1, Id: NewID(),
		}, &apiv1.MeView{})
		ExpectCode(t, fmt.Sprint("consents ", bad), code, "account/consent-malformed")
	}

	me := anna.EnterWith(&apiv1.EnterRequest{Secret: invitation.Secret, Name: "Anna",
		Constituency: "user", Id: NewID(),
		ConsentsGiven: []string{"research", "words_in_minutes"}, ConsentsRefused: []string{"name_in_minutes"}, ConsentsVersion: 1})
	bruno.Enter(invitation.Secret, "Bruno")
	seat := me.Memberships[0].Participant

	for name, test := range map[string]struct {
		who  *Browser
		want int
	}{"Giulia": {giulia, 3}, "Anna": {anna, 3}, "Bruno": {bruno, 0}} {
		visibleName := "Anna"
		if test.who == bruno {
			visibleName = "" // she refused to show her name to other participants; facilitators see it
		}

		ExpectView(t, test.who, "Anna", func(v *apiv1.InitiativeView) bool {
			return FindParticipant(v, seat).Participant == seat && FindParticipant(v, seat).Name == visibleName
		})
		consents := FindParticipant(test.who.Initiative(), seat).Consents
		if len(consents) != test.want {
			t.Errorf("%s sees the consents %v, want %d", name, consents, test.want)
		}

		for _, s := range consents {
			if s.Given != (s.Consent != "name_in_minutes") || s.Version != 1 {
				t.Errorf("%s sees %v, want version 1, and only name_in_minutes refused", name, s)
			}
		}
	}
}

// The cookie of a device is its only credential. It survives a restart, and ends when the device is signed out.
func TestSignInSurvivesRestartUntilSignOut(t *testing.T) {
	t.Parallel()

	dir := filepath.Join(t.TempDir(), "data")
	server := StartTestServer(t, dir)
	giulia := server.Browser()
	MustCallAs[apiv1.MeView](giulia, &apiv1.EnterRequest{
		Secret: server.InviteFirst(), Name: "Giulia", Id: NewID(),
	})
	cookies := giulia.Client.Jar.Cookies(MustURL(t, server))
	server.Close()
	server = StartTestServer(t, dir)
	again, thief := server.Browser(), server.Browser()

	for _, b := range []*Browser{again, thief} {
		b.Client.Jar.SetCookies(MustURL(t, server), cookies)
	}

	if me := MustCallAs[apiv1.MeView](again, &apiv1.GetMeRequest{}); me.Name != "Giulia" {
		t.Fatalf("person after a restart = %v, want Giulia", me)
	}
	if devices := MustCallAs[apiv1.ListDevicesResponse](again, &apiv1.ListDevicesRequest{}).Devices; len(devices) != 1 ||
		!devices[0].Here {
		t.Errorf("devices = %v, want only this one", devices)
	}
	if me := MustCallAs[apiv1.MeView](again, &apiv1.SignOutRequest{}); me.Account != "" || me.Empty {
		t.Errorf("person after signing out = %v, want no account on a server that is not empty", me)
	}
	if len(again.Client.Jar.Cookies(MustURL(t, server))) != 0 {
		t.Error("the cookie remains after signing out")
	}

	ExpectCode(t, "a copy of the cookie", thief.Call(&apiv1.ListWorkspacesRequest{}, &apiv1.ListWorkspacesResponse{}),
		"account/signed-out")
}

// The server crashes after a person entered, but before their seat is in the record. The next GetMe records the seat,
// and so does entering again.
func TestGetMe_RecordsMissingSeat(t *testing.T) {
	t.Parallel()

	server, giulia := StartWithExample(t)
	invitation := server.Operator().Invite(0)

	nc, err := server.Node.Dial(bus.Gateway)
	if err != nil {
		t.Fatal(err)
	}

	sum := func(secret string) []byte {
		h := sha256.Sum256([]byte(secret))
		return h[:]
	}

	enter := &peoplev1.EnterRequest{Invitation: &peoplev1.LookRequest{Secret: sum(invitation.Secret)},
		NewToken: sum("cookie"),
		Entry:    &apiv1.EnterRequest{Name: "Anna", Constituency: "family", Id: NewID()}}
	// The crash: no command to the record follows.
	if _, err := bus.Call(t.Context(), nc, peoplecall.Enter, enter); err != nil {
		t.Fatal(err)
	}

	anna := server.Browser()
	anna.Client.Jar.SetCookies(MustURL(t, server), []*http.Cookie{{Name: "tavolo-device", Value: "cookie", Path: "/"}})
	p := ""
	for range 2 {
		me := MustCallAs[apiv1.MeView](anna, &apiv1.GetMeRequest{})
		p = me.Memberships[0].Participant
	}

	again := MustCallAs[apiv1.MeView](server.Browser(), &apiv1.EnterRequest{
		Secret: invitation.Secret, Name: "Anna", Constituency: "family", Id: enter.Entry.Id,
	})
	if again.Memberships[0].Participant != p {
		t.Errorf("entering again gave %v, want the seat %s", again, p)
	}

	ExpectView(t, giulia, "Anna, once", func(v *apiv1.InitiativeView) bool {
		n := 0
		for _, x := range v.Participants {
			if x.Name == "Anna" {
				n++
			}
		}
		return n == 1 && strings.HasPrefix(FindParticipant(v, p).Ref, "t") // the short id does not reveal the constituency
	})
}

func TestSharedDeviceActsForActivePersonOnly(t *testing.T) {
	t.Parallel()

	server, giulia := StartWithExample(t)
	invitation := giulia.Invite(0)
	tablet := server.Browser()
	anna := tablet.EnterWith(&apiv1.EnterRequest{
		Secret: invitation.Secret, Name: "Anna", Shared: true, Id: NewID(),
	})

	bruno := tablet.Enter(invitation.Secret, "Bruno")
	if len(bruno.People) != 2 || bruno.Account == anna.Account || !bruno.Shared {
		t.Fatalf("second person on the tablet = %v, want a second account on a shared device", bruno)
	}

	propose := func(item, by string) string {
		command := &commandv1.ProposeItem{Workspace: DSM, Item: Orari + ":" + item, Title: ClearText("T"), ProposedBy: by}
		return tablet.Call(command, &commandv1.Receipt{})
	}

	a, b := anna.Memberships[0].Participant, bruno.Memberships[0].Participant
	ExpectCode(t, "Bruno for himself", propose("b1", b), "")
	ExpectCode(t, "Bruno for Anna", propose("b2", a), "gateway/for-oneself")

	MustCallAs[apiv1.MeView](tablet, &apiv1.SwitchPersonRequest{Account: anna.Account})
	ExpectCode(t, "Anna for herself", propose("a1", a), "")

	MustCallAs[apiv1.MeView](tablet, &apiv1.SwitchPersonRequest{})
	ExpectCode(t, "nobody for Anna", propose("n1", a), "account/signed-out")
}

func TestWrongCodesAreLimitedAndLinksAreNot(t *testing.T) {
	t.Parallel()

	server, giulia := StartWithExample(t)
	invitation := giulia.Invite(0)
	stranger := server.Browser()

	look := func(secret string) string {
		return stranger.Call(&apiv1.LookAtInvitationRequest{Secret: secret}, &apiv1.InvitationView{})
	}

	for range 30 {
		if code := look(invitation.Code); code != "" { // valid codes do not count
			t.Fatalf("a valid code was refused with %q", code)
		}
	}

	for i := range 10 {
		wrong := "ZZZZZ" + string("23456789AB"[i])
		ExpectCode(t, fmt.Sprint("wrong code ", i+1), look(wrong), "account/invitation-unknown")
	}

	ExpectCode(t, "the eleventh", look("ZZZZZZ"), "account/too-many-tries")
	ExpectCode(t, "a right code from there", stranger.Call(&apiv1.EnterRequest{
		Secret: invitation.Code, Name: "Anna", Id: NewID(),
	}, &apiv1.MeView{}), "account/too-many-tries")
	ExpectCode(t, "a wrong link", look("a-link-that-nobody-made"), "account/invitation-unknown")

	stranger.Enter(invitation.Secret, "Anna")
}

func TestImportMinutes_NeedsGrantForInitiative(t *testing.T) {
	t.Parallel()

	server, giulia := StartWithExample(t)
	anna := server.Browser()
	anna.Enter(giulia.Invite(apiv1.Grant_GRANT_FACILITATE).Secret, "Anna")

	file := ReadFile(t, "../../examples/1-apertura-del-sabato.yaml")

	elsewhere := bytes.ReplaceAll(file, []byte("id: csm-orari"), []byte("id: altrove"))
	// A facilitator of one initiative does not administer the department, so their import may not change its name or
	// region.
	region := bytes.Replace(file, []byte("region: Emilia-Romagna"), []byte("region: Sicilia"), 1)

	name := bytes.Replace(file, []byte("name: "), []byte("name: Altro "), 1)
	if bytes.Equal(elsewhere, file) || bytes.Equal(region, file) || bytes.Equal(name, file) {
		t.Fatal("the file was not changed")
	}

	for name, test := range map[string]struct {
		who  *Browser
		data []byte
		want string
	}{
		"Anna at home":              {anna, file, ""},
		"Anna moves the department": {anna, region, "gateway/not-permitted"},
		"Anna names the department": {anna, name, "gateway/not-permitted"},
		"Anna elsewhere":            {anna, elsewhere, "gateway/not-permitted"},
		"Giulia elsewhere":          {giulia, elsewhere, ""},
		"signed out":                {server.Browser(), file, "account/signed-out"},
	} {
		ExpectCode(t, name, test.who.Call(&apiv1.ImportMinutesRequest{Name: "m.yaml", File: test.data},
			&commandv1.Receipt{}), test.want)
	}
}

// No name, secret, code or token of a person who enters is in a stored file, in the log, or in a refusal. (The
// operator's token is in a file of its own.)
func TestSignInStoresNoPlaintext(t *testing.T) {
	t.Parallel()

	server, giulia := StartWithExample(t)
	invitation := giulia.Invite(0)
	anna := server.Browser()
	me := anna.Enter(invitation.Secret, "zzcanaryname")
	MustCallAs[apiv1.MeView](anna, &apiv1.RenameRequest{Name: "zzcanaryother"})

	ExpectView(t, anna, "her name", func(v *apiv1.InitiativeView) bool {
		return FindParticipant(v, me.Memberships[0].Participant).Name == "zzcanaryother"
	})

	canaries := []string{"zzcanaryname", "zzcanaryother", invitation.Secret, invitation.Code}
	for _, c := range anna.Client.Jar.Cookies(MustURL(t, server)) {
		canaries = append(canaries, c.Value)
	}

	if len(canaries) != 5 {
		t.Fatalf("got %d secrets to search for, want 5", len(canaries))
	}

	anna.Call(&apiv1.EnterRequest{
		Secret: invitation.Secret, Name: strings.Repeat("zzcanaryname", 9), Id: NewID(),
	}, &apiv1.MeView{})
	anna.Call(&apiv1.RenameRequest{Name: strings.Repeat("zzcanaryname", 9)}, &apiv1.MeView{})
	anna.Call(&apiv1.SetGrantRequest{Workspace: "zzcanaryname"}, &apiv1.MeView{})
	server.Close()

	if searched := ExpectNoPlaintext(t, server.Dir, canaries); searched < 100_000 {
		t.Errorf("searched %d bytes, want at least 100,000", searched)
	}
	for _, canary := range canaries {
		ExpectTexts(t, "the log", server.Log.String(), "!"+canary)
	}
}
