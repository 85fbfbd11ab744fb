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

	h, giulia := withExample(t)
	me := do[apiv1.MeView](giulia, &apiv1.GetMeRequest{})
	if me.Name != "Giulia" || !me.Administers || len(me.Memberships) != 1 || me.Memberships[0].Workspace != dsm || me.Memberships[0].Grant != apiv1.Grant_GRANT_ADMINISTER {
		t.Fatalf("first facilitator = %v, want Giulia, who administers the example department", me)
	}

	made := giulia.invite(0)
	if made.Link != "http://"+h.node.Gateway.Addr()+"/enter#"+made.Secret || !strings.HasPrefix(made.QrSvg, "<svg ") {
		t.Errorf("invitation link = %s, want this server's with the secret, and a QR code", made.Link)
	}

	anna := h.browser()
	looked := do[apiv1.InvitationView](anna, &apiv1.LookAtInvitationRequest{Secret: strings.ToLower(made.Code[:3]) + "-" + made.Code[3:]})
	if looked.Department != "DSM Esempio" || looked.Title != "Orari del Centro diurno" || looked.Grant != apiv1.Grant_GRANT_TAKE_PART {
		t.Errorf("invitation = %v, want the example's department and title, and the grant to take part", looked)
	}
	expectCode(t, "before entering", anna.ask(&apiv1.GetInitiativeRequest{Workspace: dsm, Initiative: orari}, &apiv1.InitiativeView{}), "account/signed-out")

	me = anna.enter(made.Code, "Anna")
	p := me.Memberships[0].Participant

	seen(t, anna, "Anna in the initiative", func(v *apiv1.InitiativeView) bool {
		a := find(v, p)
		return a.Name == "Anna" && a.Ref == "t1" && a.Constituency == "user"
	})

	do[apiv1.MeView](anna, &apiv1.RenameRequest{Name: "Anna B."})
	seen(t, anna, "her new name", func(v *apiv1.InitiativeView) bool { return find(v, p).Name == "Anna B." })

	for _, req := range []proto.Message{
		&apiv1.InviteRequest{Workspace: dsm, Initiative: orari},
		&apiv1.ListGrantsRequest{Workspace: dsm, Initiative: orari},
		&apiv1.SetGrantRequest{Workspace: dsm, Initiative: orari, Account: me.Account, Grant: apiv1.Grant_GRANT_FACILITATE},
	} {
		expectCode(t, procedure(req)+" by a participant", anna.ask(req, &apiv1.MeView{}), "gateway/not-permitted")
	}

	grants := do[apiv1.ListGrantsResponse](giulia, &apiv1.SetGrantRequest{Workspace: dsm, Initiative: orari, Account: me.Account, Grant: apiv1.Grant_GRANT_FACILITATE}).Grants
	if len(grants) != 2 || grants[1].Name != "Anna B." || grants[1].Grant != apiv1.Grant_GRANT_FACILITATE || grants[1].Participant != p {
		t.Errorf("grants = %v, want Anna B. as the second of two, with the grant to facilitate", grants)
	}

	bruno := h.browser()
	bruno.enter(anna.invite(apiv1.Grant_GRANT_FACILITATE).Secret, "Bruno")

	expectCode(t, "Anna invites an administrator", anna.ask(&apiv1.InviteRequest{Workspace: dsm, Initiative: orari, Grant: apiv1.Grant_GRANT_ADMINISTER}, &apiv1.InvitationMade{}), "account/grant-beyond-own")

	for req, want := range map[*apiv1.InviteRequest]string{
		{Workspace: dsm, Initiative: "none"}:                          "initiative/unknown",
		{Workspace: "none"}:                                           "workspace/unknown",
		{Workspace: dsm, Initiative: orari, Session: orari + ":none"}: "session/unknown",
		{Workspace: dsm, Initiative: orari, Hours: 2000}:              "account/hours-out-of-range",
	} {
		expectCode(t, req.String(), giulia.ask(req, &apiv1.InvitationMade{}), want)
	}

	if me := do[apiv1.MeView](giulia, &apiv1.BecomeParticipantRequest{Workspace: dsm, Initiative: orari, Constituency: "professional"}); len(me.Memberships) != 2 {
		t.Errorf("Giulia with a seat = %v, want 2 memberships", me)
	}
}

// A person who founds a department, or opens an initiative or a session, can invite people to it immediately.
func TestFounderCanInviteImmediately(t *testing.T) {
	t.Parallel()

	h := startTestServer(t, filepath.Join(t.TempDir(), "data"))
	giulia := h.browser()
	do[apiv1.MeView](giulia, &apiv1.EnterRequest{
		Secret: h.inviteFirst(), Name: "Giulia", Id: newID(),
	})

	for i := range 20 { // more requests would exceed the limit for one device
		ws, initiative := fmt.Sprintf("dsm-%d", i), "orari"
		do[commandv1.Receipt](giulia, &commandv1.FoundWorkspace{Workspace: ws, Name: clearText("Dipartimento"), Region: "emilia-romagna"})
		do[apiv1.InvitationMade](giulia, &apiv1.InviteRequest{Workspace: ws, Grant: apiv1.Grant_GRANT_FACILITATE})
		do[commandv1.Receipt](giulia, &commandv1.OpenInitiative{Workspace: ws, Initiative: initiative, Title: clearText("Orari")})
		do[apiv1.InvitationMade](giulia, &apiv1.InviteRequest{Workspace: ws, Initiative: initiative, Grant: apiv1.Grant_GRANT_TAKE_PART})
		do[commandv1.Receipt](giulia, &commandv1.PrepareSession{Workspace: ws, Session: initiative + ":s", Title: clearText("Incontro"), Kind: eventv1.SessionKind_SESSION_KIND_MEETING})
		do[apiv1.InvitationMade](giulia, &apiv1.InviteRequest{Workspace: ws, Initiative: initiative, Session: initiative + ":s", Grant: apiv1.Grant_GRANT_TAKE_PART})
	}

	expectCode(t, "into a workspace that nobody founded", giulia.ask(&apiv1.InviteRequest{Workspace: "dsm-none", Grant: apiv1.Grant_GRANT_READ}, &apiv1.InvitationMade{}), "workspace/unknown")
}

// The consents that a person gives when entering are recorded with their seat, and shown to them and to facilitators.
func TestConsentsAreRecordedWithTheSeat(t *testing.T) {
	t.Parallel()

	h, giulia := withExample(t)
	made := giulia.invite(0)
	anna, bruno := h.browser(), h.browser()
	for _, bad := range [][]string{{"Research"}, {"research", "research"}, {"Anna Rossi"}} {
		code := anna.ask(&apiv1.EnterRequest{Secret: made.Secret, Name: "Anna", ConsentsGiven: bad, ConsentsVersion: 1, Id: newID()}, &apiv1.MeView{})
		expectCode(t, fmt.Sprint("consents ", bad), code, "account/consent-malformed")
	}

	me := do[apiv1.MeView](anna, &apiv1.EnterRequest{Secret: made.Secret, Name: "Anna", Constituency: "user", Id: newID(),
		ConsentsGiven: []string{"research", "words_in_minutes"}, ConsentsRefused: []string{"name_in_minutes"}, ConsentsVersion: 1})
	bruno.enter(made.Secret, "Bruno")
	p := me.Memberships[0].Participant

	for name, c := range map[string]struct {
		who  *browser
		want int
	}{"Giulia": {giulia, 3}, "Anna": {anna, 3}, "Bruno": {bruno, 0}} {
		shown := "Anna"
		if c.who == bruno {
			shown = "" // she refused to show her name to other participants; facilitators see it
		}

		seen(t, c.who, "Anna", func(v *apiv1.InitiativeView) bool { return find(v, p).Participant == p && find(v, p).Name == shown })
		consents := find(c.who.initiative(), p).Consents
		if len(consents) != c.want {
			t.Errorf("%s sees the consents %v, want %d", name, consents, c.want)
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
	h := startTestServer(t, dir)
	giulia := h.browser()
	do[apiv1.MeView](giulia, &apiv1.EnterRequest{
		Secret: h.inviteFirst(), Name: "Giulia", Id: newID(),
	})
	cookies := giulia.client.Jar.Cookies(mustURL(t, h))
	h.close()
	h = startTestServer(t, dir)
	again, thief := h.browser(), h.browser()

	for _, b := range []*browser{again, thief} {
		b.client.Jar.SetCookies(mustURL(t, h), cookies)
	}

	if me := do[apiv1.MeView](again, &apiv1.GetMeRequest{}); me.Name != "Giulia" {
		t.Fatalf("person after a restart = %v, want Giulia", me)
	}
	if devices := do[apiv1.ListDevicesResponse](again, &apiv1.ListDevicesRequest{}).Devices; len(devices) != 1 || !devices[0].Here {
		t.Errorf("devices = %v, want only this one", devices)
	}
	if me := do[apiv1.MeView](again, &apiv1.SignOutRequest{}); me.Account != "" || me.Empty {
		t.Errorf("person after signing out = %v, want no account on a server that is not empty", me)
	}
	if len(again.client.Jar.Cookies(mustURL(t, h))) != 0 {
		t.Error("the cookie remains after signing out")
	}

	expectCode(t, "a copy of the cookie", thief.ask(&apiv1.ListWorkspacesRequest{}, &apiv1.ListWorkspacesResponse{}), "account/signed-out")
}

func mustURL(t *testing.T, h *testServer) *url.URL {
	t.Helper()
	u, err := url.Parse(h.url())
	if err != nil {
		t.Fatal(err)
	}
	return u
}

// The server crashes after a person entered, but before their seat is in the record. The next GetMe records the seat,
// and so does entering again.
func TestGetMe_RecordsMissingSeat(t *testing.T) {
	t.Parallel()

	h, giulia := withExample(t)
	made := giulia.invite(0)

	nc, err := h.node.Dial(bus.Gateway)
	if err != nil {
		t.Fatal(err)
	}

	sum := func(secret string) []byte {
		h := sha256.Sum256([]byte(secret))
		return h[:]
	}

	enter := &peoplev1.EnterRequest{Invitation: &peoplev1.LookRequest{Secret: sum(made.Secret)}, NewToken: sum("cookie"),
		Entry: &apiv1.EnterRequest{Name: "Anna", Constituency: "family", Id: newID()}}
	// The crash: no command to the record follows.
	if _, err := bus.Call(t.Context(), nc, peoplecall.Enter, enter); err != nil {
		t.Fatal(err)
	}

	anna := h.browser()
	anna.client.Jar.SetCookies(mustURL(t, h), []*http.Cookie{{Name: "tavolo-device", Value: "cookie", Path: "/"}})
	p := ""
	for range 2 {
		me := do[apiv1.MeView](anna, &apiv1.GetMeRequest{})
		p = me.Memberships[0].Participant
	}

	again := do[apiv1.MeView](h.browser(), &apiv1.EnterRequest{Secret: made.Secret, Name: "Anna", Constituency: "family", Id: enter.Entry.Id})
	if again.Memberships[0].Participant != p {
		t.Errorf("entering again gave %v, want the seat %s", again, p)
	}

	seen(t, giulia, "Anna, once", func(v *apiv1.InitiativeView) bool {
		n := 0
		for _, x := range v.Participants {
			if x.Name == "Anna" {
				n++
			}
		}
		return n == 1 && strings.HasPrefix(find(v, p).Ref, "t") // the short id does not reveal the constituency
	})
}

func TestSharedDeviceActsForActivePersonOnly(t *testing.T) {
	t.Parallel()

	h, giulia := withExample(t)
	made := giulia.invite(0)
	tablet := h.browser()
	anna := do[apiv1.MeView](tablet, &apiv1.EnterRequest{Secret: made.Secret, Name: "Anna", Shared: true, Id: newID()})

	bruno := tablet.enter(made.Secret, "Bruno")
	if len(bruno.People) != 2 || bruno.Account == anna.Account || !bruno.Shared {
		t.Fatalf("second person on the tablet = %v, want a second account on a shared device", bruno)
	}

	propose := func(item, by string) string {
		command := &commandv1.ProposeItem{Workspace: dsm, Item: orari + ":" + item, Title: clearText("T"), ProposedBy: by}
		return tablet.ask(command, &commandv1.Receipt{})
	}

	a, b := anna.Memberships[0].Participant, bruno.Memberships[0].Participant
	expectCode(t, "Bruno for himself", propose("b1", b), "")
	expectCode(t, "Bruno for Anna", propose("b2", a), "gateway/for-oneself")

	do[apiv1.MeView](tablet, &apiv1.SwitchPersonRequest{Account: anna.Account})
	expectCode(t, "Anna for herself", propose("a1", a), "")

	do[apiv1.MeView](tablet, &apiv1.SwitchPersonRequest{})
	expectCode(t, "nobody for Anna", propose("n1", a), "account/signed-out")
}

func TestWrongCodesAreLimitedAndLinksAreNot(t *testing.T) {
	t.Parallel()

	h, giulia := withExample(t)
	made := giulia.invite(0)
	stranger := h.browser()

	look := func(secret string) string {
		return stranger.ask(&apiv1.LookAtInvitationRequest{Secret: secret}, &apiv1.InvitationView{})
	}

	for range 30 {
		if code := look(made.Code); code != "" { // valid codes do not count
			t.Fatalf("a right code: %q", code)
		}
	}

	for i := range 10 {
		wrong := "ZZZZZ" + string("23456789AB"[i])
		expectCode(t, fmt.Sprint("wrong code ", i+1), look(wrong), "account/invitation-unknown")
	}

	expectCode(t, "the eleventh", look("ZZZZZZ"), "account/too-many-tries")
	expectCode(t, "a right code from there", stranger.ask(&apiv1.EnterRequest{Secret: made.Code, Name: "Anna", Id: newID()}, &apiv1.MeView{}), "account/too-many-tries")
	expectCode(t, "a wrong link", look("a-link-that-nobody-made"), "account/invitation-unknown")

	stranger.enter(made.Secret, "Anna")
}

func TestImportMinutes_NeedsGrantForInitiative(t *testing.T) {
	t.Parallel()

	h, giulia := withExample(t)
	anna := h.browser()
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

	for name, c := range map[string]struct {
		who  *browser
		data []byte
		want string
	}{
		"Anna at home":              {anna, file, ""},
		"Anna moves the department": {anna, region, "gateway/not-permitted"},
		"Anna names the department": {anna, name, "gateway/not-permitted"},
		"Anna elsewhere":            {anna, elsewhere, "gateway/not-permitted"},
		"Giulia elsewhere":          {giulia, elsewhere, ""},
		"signed out":                {h.browser(), file, "account/signed-out"},
	} {
		expectCode(t, name, c.who.ask(&apiv1.ImportMinutesRequest{Name: "m.yaml", File: c.data}, &commandv1.Receipt{}), c.want)
	}
}

// No name, secret, code or token of a person who enters is in a stored file, in the log, or in a refusal. (The
// operator's token is in a file of its own.)
func TestSignInStoresNoPlaintext(t *testing.T) {
	t.Parallel()

	h, giulia := withExample(t)
	made := giulia.invite(0)
	anna := h.browser()
	me := anna.enter(made.Secret, "zzcanaryname")
	do[apiv1.MeView](anna, &apiv1.RenameRequest{Name: "zzcanaryother"})

	seen(t, anna, "her name", func(v *apiv1.InitiativeView) bool {
		return find(v, me.Memberships[0].Participant).Name == "zzcanaryother"
	})

	canaries := []string{"zzcanaryname", "zzcanaryother", made.Secret, made.Code}
	for _, c := range anna.client.Jar.Cookies(mustURL(t, h)) {
		canaries = append(canaries, c.Value)
	}

	if len(canaries) != 5 {
		t.Fatalf("got %d secrets to search for, want 5", len(canaries))
	}

	anna.ask(&apiv1.EnterRequest{Secret: made.Secret, Name: strings.Repeat("zzcanaryname", 9), Id: newID()}, &apiv1.MeView{})
	anna.ask(&apiv1.RenameRequest{Name: strings.Repeat("zzcanaryname", 9)}, &apiv1.MeView{})
	anna.ask(&apiv1.SetGrantRequest{Workspace: "zzcanaryname"}, &apiv1.MeView{})
	h.close()

	if searched := expectNoPlaintext(t, h.dir, canaries); searched < 100_000 {
		t.Errorf("searched %d bytes, want at least 100,000", searched)
	}
	for _, canary := range canaries {
		expectTexts(t, "the log", h.log.String(), "!"+canary)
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
			ended <- (&serveCmd{Data: data, Listen: "127.0.0.1:0", LogFormat: "text"}).Run(ctx, &terminal.Terminal{Out: out, Err: io.Discard})
		}()

		until(t, "the server is ready", func() bool { return out.has("Stop with Ctrl-C") })

		return address.FindString(out.String()), firstLink.FindString(out.String()), func() {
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

	_, one, stop := start()
	stop()

	base, two, stop := start()
	if one == "" || two == "" || one == two {
		t.Errorf("two starts printed the links %q and %q, want two different ones", one, two)
	}
	expectCode(t, "the first link after the second start", enter(base, one), "account/invitation-unknown")
	expectCode(t, "the second link", enter(base, two), "")

	stop()
	_, three, stop := start()
	stop()

	if three != "" {
		t.Errorf("a link is printed although a person has entered: %s", three)
	}
}
