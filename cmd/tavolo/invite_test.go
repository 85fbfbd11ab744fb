package main

import (
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/italy"
	apiv1 "tavolo/proto/tavolo/api/v1"
	. "tavolo/tests/systemtest"
)

// Marta lost her phone, and no facilitator is available.
func TestReset_ReturnsSeatAfterLostPhone(t *testing.T) {
	t.Parallel()

	data := filepath.Join(t.TempDir(), "data")
	_, base := Serve(t, "--data", data, "--listen", "127.0.0.1:0", "--demo")

	expect := func(status int, words string, args ...string) string {
		t.Helper()
		return ExpectCommand(t, status, words, append(args, "--server", base, "--data", data)...)
	}

	link := regexp.MustCompile(`/enter#(\S+)`).FindStringSubmatch(expect(0, "/enter#", "invite", DSM, "--initiative",
		Orari, "--may", "take-part", "--uses", "0"))
	before, newDevice := &apiv1.MeView{}, NewPhone()
	MustCall(t, NewPhone(), base, &apiv1.EnterRequest{
		Secret: link[1], Name: "Marta", Constituency: "user", Id: NewID(),
	}, before)

	expect(0, "Marta", "user", DSM, "--initiative", Orari)
	expect(0, "", "user", DSM)
	expect(terminal.ExitRefused, "no department dsm-mistyped", "user", "dsm-mistyped")
	expect(terminal.ExitRefused, "nobody waits", "reset", DSM, Orari, "Marta")
	expect(terminal.ExitRefused, "has a seat there", "reset", DSM, Orari, "Nessuna")

	MustCall(t, newDevice, base, &apiv1.AskBackRequest{Secret: link[1], Name: "marta"}, &apiv1.MeView{})
	expect(0, "Marta has their seat back", "reset", DSM, Orari, "Marta")
	after := &apiv1.MeView{}
	if refusal, ok := Call(newDevice, base, &apiv1.GetMeRequest{}, after); !ok || after.Account != before.Account ||
		after.Account == "" {
		t.Errorf("the new phone is %v (refusal %q), want the account of %v", after, refusal, before)
	}

	devices := regexp.MustCompile(`(?m)^(\S{6})  `).FindAllStringSubmatch(expect(0, "last seen", "user", DSM, "Marta",
		"--initiative", Orari), -1)
	if len(devices) != 2 {
		t.Fatalf("devices = %v, want 2", devices)
	}

	expect(terminal.ExitRefused, "no device", "user", DSM, "Marta", "--initiative", Orari, "--sign-out", "nowhere")
	expect(0, "Marta is signed out of 1 device", "user", DSM, "Marta", "--initiative", Orari, "--sign-out", devices[0][1])
	expect(0, "Marta is signed out of 1 device", "user", DSM, "marta", "--initiative", Orari, "--sign-out", "all")
	expect(0, "signed in nowhere", "user", DSM, "Marta", "--initiative", Orari)

	stolen := &apiv1.MeView{}
	if refusal, ok := Call(newDevice, base, &apiv1.GetMeRequest{}, stolen); !ok || stolen.Account != "" {
		t.Errorf("the signed-out phone is %v (refusal %q), want no account", stolen, refusal)
	}
}

func TestInvite_LinkAdmitsOnePerson(t *testing.T) {
	t.Parallel()

	data := filepath.Join(t.TempDir(), "data")
	_, base := Serve(t, "--data", data, "--listen", "127.0.0.1:0", "--demo")
	ExpectCommand(t, terminal.ExitRefused, "nowhere", "invite", "nowhere", "--server", base, "--data", data)

	printed := ExpectCommand(t, 0, "/enter#", "invite", DSM, "--initiative", Orari, "--server", base, "--data", data)
	link := regexp.MustCompile(`/enter#(\S+)`).FindStringSubmatch(printed)

	enter := func() (string, bool) {
		request := &apiv1.EnterRequest{Secret: link[1], Name: "Marta", Constituency: "professional", Id: NewID()}
		return Call(NewPhone(), base, request, &apiv1.MeView{})
	}

	if refusal, ok := enter(); !ok {
		t.Errorf("the first entry failed with %q, want success", refusal)
	}
	if _, ok := enter(); ok {
		t.Error("a link for one person let two in")
	}
}

func TestHandOver_ReplacesAFounderWhoIsGone(t *testing.T) {
	t.Parallel()

	data := filepath.Join(t.TempDir(), "data")
	_, base := Serve(t, "--data", data, "--listen", "127.0.0.1:0", "--demo")
	expect := func(status int, words string, args ...string) string {
		t.Helper()
		return ExpectCommand(t, status, words, append(args, "--server", base, "--data", data)...)
	}

	printed := expect(0, "/enter#", "invite", DSM, "--initiative", Orari, "--may", "take-part", "--uses", "0")
	secret := regexp.MustCompile(`/enter#(\S+)`).FindStringSubmatch(printed)[1]
	phones := map[string]*http.Client{"Marta": NewPhone(), "Zita": NewPhone()}
	for name, phone := range phones {
		MustCall(t, phone, base, &apiv1.EnterRequest{Secret: secret, Name: name, Id: NewID()}, &apiv1.MeView{})
	}

	expect(terminal.ExitRefused, "no one there", "hand-over", DSM, Orari, "Nessuna")
	expect(0, "Marta now administers", "hand-over", DSM, Orari, "Marta", "--installation")
	expect(0, "Marta can still open", "hand-over", DSM, Orari, "Zita", "--from", "Marta")
	expect(0, "Zita now administers", "hand-over", DSM, Orari, "Zita", "--from", "Marta", "--installation")

	for name, phone := range phones {
		me := &apiv1.MeView{}
		MustCall(t, phone, base, &apiv1.GetMeRequest{}, me)
		if want := name == "Zita"; me.Administers != want || (len(me.Memberships) > 0) != want {
			t.Errorf("%s = %v, want rights: %t", name, me, want)
		}
	}
}

func TestCommandsPrintItalianHoursInAnyZone(t *testing.T) {
	t.Parallel()

	data := filepath.Join(t.TempDir(), "data")
	halfPastMidnight := time.Date(2026, time.July, 1, 0, 30, 0, 0, italy.Zone)
	_, base := Serve(t, "--data", data, "--listen", "127.0.0.1:0", "--demo", ClockAt(halfPastMidnight))

	for _, zone := range []string{"UTC", "America/New_York"} {
		for want, args := range map[string][]string{
			"2026-07-02 00:3":  {"invite", DSM, "--initiative", Orari},
			"2026-12-24 23:59": {"token", DSM, "Regione", "--until", "2026-12-24"},
		} {
			command := Program(t, append(args, "--server", base, "--data", data)...)
			command.Env = append(command.Env, "TZ="+zone)
			if printed, err := command.CombinedOutput(); err != nil || !strings.Contains(string(printed), want) {
				t.Errorf("tavolo %v in the zone %s = %s, %v; want %s", args, zone, printed, err, want)
			}
		}
	}
}
