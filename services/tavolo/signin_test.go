package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/internal/call/peoplecall"
	"tavolo/pkg/bus"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/proto/tavolo/api/v1/apiv1connect"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/tavolo/internal/terminal"
)

// Tests of entering and signing in, with all services: real NATS, real SQLite, real HTTP.

func TestFirstFacilitatorInvitesParticipants(t *testing.T) {
	t.Parallel()

	server, giulia := startWithExample(t)
	me := mustCallAs[apiv1.MeView](giulia, &apiv1.GetMeRequest{})
	if me.Name != "Giulia" || !me.Administers || len(me.Memberships) != 1 || me.Memberships[0].Workspace != dsm ||
		me.Memberships[0].Grant != apiv1.Grant_GRANT_ADMINISTER {
		t.Fatalf("first facilitator = %v, want Giulia, who administers the example department", me)
	}

	invitation := giulia.invite(0)
	if invitation.Link != "http://"+server.node.Gateway.Addr()+"/enter#"+invitation.Secret ||
		!strings.HasPrefix(invitation.QrSvg, "<svg ") {
		t.Errorf("invitation link = %s, want this server's with the secret, and a QR code", invitation.Link)
	}

	anna := server.browser()
	view := mustCallAs[apiv1.InvitationView](anna, &apiv1.LookAtInvitationRequest{
		Secret: strings.ToLower(invitation.Code[:3]) + "-" + invitation.Code[3:],
	})
	if view.Department != "DSM Esempio" || view.Title != "Orari del Centro diurno" ||
		view.Grant != apiv1.Grant_GRANT_TAKE_PART {
		t.Errorf("invitation = %v, want the example's department and title, and the grant to take part", view)
	}
	expectCode(t, "before entering", anna.call(&apiv1.GetInitiativeRequest{Workspace: dsm, Initiative: orari},
		&apiv1.InitiativeView{}), "account/signed-out")

	me = anna.enter(invitation.Code, "Anna")
	seat := me.Memberships[0].Participant

	awaitView(t, anna, "Anna in the initiative", func(v *apiv1.InitiativeView) bool {
		a := findParticipant(v, seat)
		return a.Name == "Anna" && a.Ref == "t1" && a.Constituency == "user"
	})

	mustCallAs[apiv1.MeView](anna, &apiv1.RenameRequest{Name: "Anna B."})
	awaitView(t, anna, "her new name", func(v *apiv1.InitiativeView) bool {
		return findParticipant(v,
			seat).Name == "Anna B."
	})

	for _, request := range []proto.Message{
		&apiv1.InviteRequest{Workspace: dsm, Initiative: orari},
		&apiv1.ListGrantsRequest{Workspace: dsm, Initiative: orari},
		&apiv1.SetGrantRequest{Workspace: dsm, Initiative: orari, Account: me.Account, Grant: apiv1.Grant_GRANT_FACILITATE},
	} {
		expectCode(t, procedure(request)+" by a participant", anna.call(request, &apiv1.MeView{}), "gateway/not-permitted")
	}

	grants := mustCallAs[apiv1.ListGrantsResponse](giulia, &apiv1.SetGrantRequest{
		Workspace: dsm, Initiative: orari, Account: me.Account, Grant: apiv1.Grant_GRANT_FACILITATE,
	}).Grants
	if len(grants) != 2 || grants[1].Name != "Anna B." || grants[1].Grant != apiv1.Grant_GRANT_FACILITATE ||
		grants[1].Participant != seat {
		t.Errorf("grants = %v, want Anna B. as the second of two, with the grant to facilitate", grants)
	}

	bruno := server.browser()
	bruno.enter(anna.invite(apiv1.Grant_GRANT_FACILITATE).Secret, "Bruno")

	expectCode(t, "Anna invites an administrator", anna.call(&apiv1.InviteRequest{
		Workspace: dsm, Initiative: orari, Grant: apiv1.Grant_GRANT_ADMINISTER,
	}, &apiv1.InvitationMade{}), "account/grant-beyond-own")

	for request, want := range map[*apiv1.InviteRequest]string{
		{Workspace: dsm, Initiative: "none"}:                          "initiative/unknown",
		{Workspace: "none"}:                                           "workspace/unknown",
		{Workspace: dsm, Initiative: orari, Session: orari + ":none"}: "session/unknown",
		{Workspace: dsm, Initiative: orari, Hours: 2000}:              "account/hours-out-of-range",
	} {
		expectCode(t, request.String(), giulia.call(request, &apiv1.InvitationMade{}), want)
	}

	if me := mustCallAs[apiv1.MeView](giulia, &apiv1.BecomeParticipantRequest{
		Workspace: dsm, Initiative: orari, Constituency: "professional",
	}); len(me.Memberships) != 2 {
		t.Errorf("Giulia with a seat = %v, want 2 memberships", me)
	}
}

// A person who founds a department, or opens an initiative or a session, can invite people to it immediately.
func TestFounderCanInviteImmediately(t *testing.T) {
	t.Parallel()

	server := startTestServer(t, filepath.Join(t.TempDir(), "data"))
	giulia := server.browser()
	mustCallAs[apiv1.MeView](giulia, &apiv1.EnterRequest{
		Secret: server.inviteFirst(), Name: "Giulia", Id: newID(),
	})

	for i := range 20 { // more requests would exceed the limit for one device
		ws, initiative := fmt.Sprintf("dsm-%d", i), "orari"
		mustCallAs[commandv1.Receipt](giulia, &commandv1.FoundWorkspace{
			Workspace: ws, Name: clearText("Dipartimento"), Region: "emilia-romagna",
		})
		mustCallAs[apiv1.InvitationMade](giulia, &apiv1.InviteRequest{Workspace: ws, Grant: apiv1.Grant_GRANT_FACILITATE})
		mustCallAs[commandv1.Receipt](giulia, &commandv1.OpenInitiative{
			Workspace: ws, Initiative: initiative, Title: clearText("Orari"),
		})
		mustCallAs[apiv1.InvitationMade](giulia, &apiv1.InviteRequest{
			Workspace: ws, Initiative: initiative, Grant: apiv1.Grant_GRANT_TAKE_PART,
		})
		mustCallAs[commandv1.Receipt](giulia, &commandv1.PrepareSession{
			Workspace: ws, Session: initiative + ":s", Title: clearText("Incontro"),
			Kind: eventv1.SessionKind_SESSION_KIND_MEETING,
		})
		mustCallAs[apiv1.InvitationMade](giulia, &apiv1.InviteRequest{
			Workspace: ws, Initiative: initiative, Session: initiative + ":s", Grant: apiv1.Grant_GRANT_TAKE_PART,
		})
	}

	expectCode(t, "into a workspace that nobody founded", giulia.call(&apiv1.InviteRequest{
		Workspace: "dsm-none", Grant: apiv1.Grant_GRANT_READ,
	}, &apiv1.InvitationMade{}), "workspace/unknown")
}

// The consents that a person gives when entering are recorded with their seat, and shown to them and to facilitators.
func TestConsentsAreRecordedWithTheSeat(t *testing.T) {
	t.Parallel()

	server, giulia := startWithExample(t)
	invitation := giulia.invite(0)
	anna, bruno := server.browser(), server.browser()
	for _, bad := range [][]string{{"Research"}, {"research", "research"}, {"Anna Rossi"}} {
		code := anna.call(&apiv1.EnterRequest{
			Secret: invitation.Secret, Name: "Anna", ConsentsGiven: bad, ConsentsVersion: 1, Id: newID(),
		}, &apiv1.MeView{})
		expectCode(t, fmt.Sprint("consents ", bad), code, "account/consent-malformed")
	}

	me := mustCallAs[apiv1.MeView](anna, &apiv1.EnterRequest{Secret: invitation.Secret, Name: "Anna",
		Constituency: "user", Id: newID(),
		ConsentsGiven: []string{"research", "words_in_minutes"}, ConsentsRefused: []string{"name_in_minutes"}, ConsentsVersion: 1})
	bruno.enter(invitation.Secret, "Bruno")
	seat := me.Memberships[0].Participant

	for name, test := range map[string]struct {
		who  *browser
		want int
	}{"Giulia": {giulia, 3}, "Anna": {anna, 3}, "Bruno": {bruno, 0}} {
		visibleName := "Anna"
		if test.who == bruno {
			visibleName = "" // she refused to show her name to other participants; facilitators see it
		}

		awaitView(t, test.who, "Anna", func(v *apiv1.InitiativeView) bool {
			return findParticipant(v, seat).Participant == seat && findParticipant(v, seat).Name == visibleName
		})
		consents := findParticipant(test.who.initiative(), seat).Consents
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
	server := startTestServer(t, dir)
	giulia := server.browser()
	mustCallAs[apiv1.MeView](giulia, &apiv1.EnterRequest{
		Secret: server.inviteFirst(), Name: "Giulia", Id: newID(),
	})
	cookies := giulia.client.Jar.Cookies(mustURL(t, server))
	server.close()
	server = startTestServer(t, dir)
	again, thief := server.browser(), server.browser()

	for _, b := range []*browser{again, thief} {
		b.client.Jar.SetCookies(mustURL(t, server), cookies)
	}

	if me := mustCallAs[apiv1.MeView](again, &apiv1.GetMeRequest{}); me.Name != "Giulia" {
		t.Fatalf("person after a restart = %v, want Giulia", me)
	}
	if devices := mustCallAs[apiv1.ListDevicesResponse](again, &apiv1.ListDevicesRequest{}).Devices; len(devices) != 1 ||
		!devices[0].Here {
		t.Errorf("devices = %v, want only this one", devices)
	}
	if me := mustCallAs[apiv1.MeView](again, &apiv1.SignOutRequest{}); me.Account != "" || me.Empty {
		t.Errorf("person after signing out = %v, want no account on a server that is not empty", me)
	}
	if len(again.client.Jar.Cookies(mustURL(t, server))) != 0 {
		t.Error("the cookie remains after signing out")
	}

	expectCode(t, "a copy of the cookie", thief.call(&apiv1.ListWorkspacesRequest{}, &apiv1.ListWorkspacesResponse{}),
		"account/signed-out")
}

func mustURL(t *testing.T, server *testServer) *url.URL {
	t.Helper()
	u, err := url.Parse(server.url())
	if err != nil {
		t.Fatal(err)
	}
	return u
}

// The server crashes after a person entered, but before their seat is in the record. The next GetMe records the seat,
// and so does entering again.
func TestGetMe_RecordsMissingSeat(t *testing.T) {
	t.Parallel()

	server, giulia := startWithExample(t)
	invitation := giulia.invite(0)

	nc, err := server.node.Dial(bus.Gateway)
	if err != nil {
		t.Fatal(err)
	}

	sum := func(secret string) []byte {
		h := sha256.Sum256([]byte(secret))
		return h[:]
	}

	enter := &peoplev1.EnterRequest{Invitation: &peoplev1.LookRequest{Secret: sum(invitation.Secret)},
		NewToken: sum("cookie"),
		Entry:    &apiv1.EnterRequest{Name: "Anna", Constituency: "family", Id: newID()}}
	// The crash: no command to the record follows.
	if _, err := bus.Call(t.Context(), nc, peoplecall.Enter, enter); err != nil {
		t.Fatal(err)
	}

	anna := server.browser()
	anna.client.Jar.SetCookies(mustURL(t, server), []*http.Cookie{{Name: "tavolo-device", Value: "cookie", Path: "/"}})
	p := ""
	for range 2 {
		me := mustCallAs[apiv1.MeView](anna, &apiv1.GetMeRequest{})
		p = me.Memberships[0].Participant
	}

	again := mustCallAs[apiv1.MeView](server.browser(), &apiv1.EnterRequest{
		Secret: invitation.Secret, Name: "Anna", Constituency: "family", Id: enter.Entry.Id,
	})
	if again.Memberships[0].Participant != p {
		t.Errorf("entering again gave %v, want the seat %s", again, p)
	}

	awaitView(t, giulia, "Anna, once", func(v *apiv1.InitiativeView) bool {
		n := 0
		for _, x := range v.Participants {
			if x.Name == "Anna" {
				n++
			}
		}
		return n == 1 && strings.HasPrefix(findParticipant(v, p).Ref, "t") // the short id does not reveal the constituency
	})
}

func TestSharedDeviceActsForActivePersonOnly(t *testing.T) {
	t.Parallel()

	server, giulia := startWithExample(t)
	invitation := giulia.invite(0)
	tablet := server.browser()
	anna := mustCallAs[apiv1.MeView](tablet, &apiv1.EnterRequest{
		Secret: invitation.Secret, Name: "Anna", Shared: true, Id: newID(),
	})

	bruno := tablet.enter(invitation.Secret, "Bruno")
	if len(bruno.People) != 2 || bruno.Account == anna.Account || !bruno.Shared {
		t.Fatalf("second person on the tablet = %v, want a second account on a shared device", bruno)
	}

	propose := func(item, by string) string {
		command := &commandv1.ProposeItem{Workspace: dsm, Item: orari + ":" + item, Title: clearText("T"), ProposedBy: by}
		return tablet.call(command, &commandv1.Receipt{})
	}

	a, b := anna.Memberships[0].Participant, bruno.Memberships[0].Participant
	expectCode(t, "Bruno for himself", propose("b1", b), "")
	expectCode(t, "Bruno for Anna", propose("b2", a), "gateway/for-oneself")

	mustCallAs[apiv1.MeView](tablet, &apiv1.SwitchPersonRequest{Account: anna.Account})
	expectCode(t, "Anna for herself", propose("a1", a), "")

	mustCallAs[apiv1.MeView](tablet, &apiv1.SwitchPersonRequest{})
	expectCode(t, "nobody for Anna", propose("n1", a), "account/signed-out")
}

func TestWrongCodesAreLimitedAndLinksAreNot(t *testing.T) {
	t.Parallel()

	server, giulia := startWithExample(t)
	invitation := giulia.invite(0)
	stranger := server.browser()

	look := func(secret string) string {
		return stranger.call(&apiv1.LookAtInvitationRequest{Secret: secret}, &apiv1.InvitationView{})
	}

	for range 30 {
		if code := look(invitation.Code); code != "" { // valid codes do not count
			t.Fatalf("a valid code was refused with %q", code)
		}
	}

	for i := range 10 {
		wrong := "ZZZZZ" + string("23456789AB"[i])
		expectCode(t, fmt.Sprint("wrong code ", i+1), look(wrong), "account/invitation-unknown")
	}

	expectCode(t, "the eleventh", look("ZZZZZZ"), "account/too-many-tries")
	expectCode(t, "a right code from there", stranger.call(&apiv1.EnterRequest{
		Secret: invitation.Code, Name: "Anna", Id: newID(),
	}, &apiv1.MeView{}), "account/too-many-tries")
	expectCode(t, "a wrong link", look("a-link-that-nobody-made"), "account/invitation-unknown")

	stranger.enter(invitation.Secret, "Anna")
}

func TestImportMinutes_NeedsGrantForInitiative(t *testing.T) {
	t.Parallel()

	server, giulia := startWithExample(t)
	anna := server.browser()
	anna.enter(giulia.invite(apiv1.Grant_GRANT_FACILITATE).Secret, "Anna")

	file := readFile(t, "../../examples/1-apertura-del-sabato.yaml")

	elsewhere := bytes.ReplaceAll(file, []byte("id: csm-orari"), []byte("id: altrove"))
	// A facilitator of one initiative does not administer the department, so their import may not change its name or
	// region.
	region := bytes.Replace(file, []byte("region: Emilia-Romagna"), []byte("region: Sicilia"), 1)

	name := bytes.Replace(file, []byte("name: "), []byte("name: Altro "), 1)
	if bytes.Equal(elsewhere, file) || bytes.Equal(region, file) || bytes.Equal(name, file) {
		t.Fatal("the file was not changed")
	}

	for name, test := range map[string]struct {
		who  *browser
		data []byte
		want string
	}{
		"Anna at home":              {anna, file, ""},
		"Anna moves the department": {anna, region, "gateway/not-permitted"},
		"Anna names the department": {anna, name, "gateway/not-permitted"},
		"Anna elsewhere":            {anna, elsewhere, "gateway/not-permitted"},
		"Giulia elsewhere":          {giulia, elsewhere, ""},
		"signed out":                {server.browser(), file, "account/signed-out"},
	} {
		expectCode(t, name, test.who.call(&apiv1.ImportMinutesRequest{Name: "m.yaml", File: test.data},
			&commandv1.Receipt{}), test.want)
	}
}

// No name, secret, code or token of a person who enters is in a stored file, in the log, or in a refusal. (The
// operator's token is in a file of its own.)
func TestSignInStoresNoPlaintext(t *testing.T) {
	t.Parallel()

	server, giulia := startWithExample(t)
	invitation := giulia.invite(0)
	anna := server.browser()
	me := anna.enter(invitation.Secret, "zzcanaryname")
	mustCallAs[apiv1.MeView](anna, &apiv1.RenameRequest{Name: "zzcanaryother"})

	awaitView(t, anna, "her name", func(v *apiv1.InitiativeView) bool {
		return findParticipant(v, me.Memberships[0].Participant).Name == "zzcanaryother"
	})

	canaries := []string{"zzcanaryname", "zzcanaryother", invitation.Secret, invitation.Code}
	for _, c := range anna.client.Jar.Cookies(mustURL(t, server)) {
		canaries = append(canaries, c.Value)
	}

	if len(canaries) != 5 {
		t.Fatalf("got %d secrets to search for, want 5", len(canaries))
	}

	anna.call(&apiv1.EnterRequest{
		Secret: invitation.Secret, Name: strings.Repeat("zzcanaryname", 9), Id: newID(),
	}, &apiv1.MeView{})
	anna.call(&apiv1.RenameRequest{Name: strings.Repeat("zzcanaryname", 9)}, &apiv1.MeView{})
	anna.call(&apiv1.SetGrantRequest{Workspace: "zzcanaryname"}, &apiv1.MeView{})
	server.close()

	if searched := expectNoPlaintext(t, server.dir, canaries); searched < 100_000 {
		t.Errorf("searched %d bytes, want at least 100,000", searched)
	}
	for _, canary := range canaries {
		expectTexts(t, "the log", server.log.String(), "!"+canary)
	}
}

var firstLink = regexp.MustCompile(`http://[0-9.:]+/enter#\S+`)

// Each start prints a link until a person has entered, and revokes the link printed before. Later starts print none.
func TestServePrintsInvitationUntilFirstEntry(t *testing.T) {
	t.Parallel()

	data := filepath.Join(t.TempDir(), "data")
	start := func() (base, link string, stop func()) {
		ctx, cancel := context.WithCancel(t.Context())
		out, ended := &logBuffer{}, make(chan error, 1)

		go func() {
			ended <- (&serveCmd{
				Data: data, Listen: "127.0.0.1:0", LogFormat: "text",
			}).Run(ctx, &terminal.Terminal{Out: out, Err: io.Discard})
		}()

		until(t, "the server is ready", func() bool { return out.has("Stop with Ctrl-C") })

		return serverAddress.FindString(out.String()), firstLink.FindString(out.String()), func() {
			cancel()
			if err := <-ended; err != nil {
				t.Error(err)
			}
		}
	}

	enter := func(base, link string) string {
		_, secret, _ := strings.Cut(link, "#")
		body, err := json.Marshal(map[string]string{"secret": secret, "name": "Giulia", "id": newID()})
		if err != nil {
			t.Fatal(err)
		}

		r, err := http.Post(base+apiv1connect.AccountServiceEnterProcedure, "application/json", bytes.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}

		_ = r.Body.Close()
		return r.Header.Get("Tavolo-Code")
	}

	_, firstURL, stop := start()
	stop()

	base, secondURL, stop := start()
	if firstURL == "" || secondURL == "" || firstURL == secondURL {
		t.Errorf("two starts printed the links %q and %q, want two different ones", firstURL, secondURL)
	}
	expectCode(t, "the first link after the second start", enter(base, firstURL), "account/invitation-unknown")
	expectCode(t, "the second link", enter(base, secondURL), "")

	stop()
	_, thirdURL, stop := start()
	stop()

	if thirdURL != "" {
		t.Errorf("a link is printed although a person has entered: %s", thirdURL)
	}
}
