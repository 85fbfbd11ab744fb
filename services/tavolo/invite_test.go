package main

import (
	"path/filepath"
	"regexp"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/tavolo/internal/terminal"
)

// Marta lost her phone, and no facilitator is available.
func TestReset_ReturnsSeatAfterLostPhone(t *testing.T) {
	t.Parallel()

	data := filepath.Join(t.TempDir(), "data")
	_, base := serve(t, "--data", data, "--listen", "127.0.0.1:0", "--demo")

	says := func(status int, words string, args ...string) string {
		t.Helper()
		return expectCommand(t, status, words, append(args, "--server", base, "--data", data)...)
	}

	link := regexp.MustCompile(`/enter#(\S+)`).FindStringSubmatch(says(0, "/enter#", "invite", dsm, "--initiative", orari, "--may", "take-part", "--uses", "0"))
	old, found := &apiv1.MeView{}, newPhone()
	mustCall(t, newPhone(), base, &apiv1.EnterRequest{Secret: link[1], Name: "Marta", Constituency: "user", Id: newID()}, old)

	says(0, "Marta", "user", dsm, "--initiative", orari)
	says(terminal.ExitRefused, "nobody waits", "reset", dsm, orari, "Marta")
	says(terminal.ExitRefused, "has a seat there", "reset", dsm, orari, "Nessuna")

	mustCall(t, found, base, &apiv1.AskBackRequest{Secret: link[1], Name: "marta"}, &apiv1.MeView{})
	says(0, "Marta has their seat back", "reset", dsm, orari, "Marta")
	now := &apiv1.MeView{}
	if refusal, ok := call(found, base, &apiv1.GetMeRequest{}, now); !ok || now.Account != old.Account || now.Account == "" {
		t.Errorf("the new phone is %v (refusal %q), want the account of %v", now, refusal, old)
	}

	devices := regexp.MustCompile(`(?m)^(\S{6})  `).FindAllStringSubmatch(says(0, "last seen", "user", dsm, "Marta", "--initiative", orari), -1)
	if len(devices) != 2 {
		t.Fatalf("devices = %v, want 2", devices)
	}

	says(terminal.ExitRefused, "no device", "user", dsm, "Marta", "--initiative", orari, "--sign-out", "nowhere")
	says(0, "Marta is signed out of 1 device", "user", dsm, "Marta", "--initiative", orari, "--sign-out", devices[0][1])
	says(0, "Marta is signed out of 1 device", "user", dsm, "marta", "--initiative", orari, "--sign-out", "all")
	says(0, "signed in nowhere", "user", dsm, "Marta", "--initiative", orari)

	stolen := &apiv1.MeView{}
	if refusal, ok := call(found, base, &apiv1.GetMeRequest{}, stolen); !ok || stolen.Account != "" {
		t.Errorf("the signed-out phone is %v (refusal %q), want no account", stolen, refusal)
	}
}

func TestInvite_LinkAdmitsOnePerson(t *testing.T) {
	t.Parallel()

	data := filepath.Join(t.TempDir(), "data")
	_, base := serve(t, "--data", data, "--listen", "127.0.0.1:0", "--demo")
	expectCommand(t, terminal.ExitRefused, "nowhere", "invite", "nowhere", "--server", base, "--data", data)

	said := expectCommand(t, 0, "/enter#", "invite", dsm, "--initiative", orari, "--server", base, "--data", data)
	link := regexp.MustCompile(`/enter#(\S+)`).FindStringSubmatch(said)

	enter := func() (string, bool) {
		request := &apiv1.EnterRequest{Secret: link[1], Name: "Marta", Constituency: "professional", Id: newID()}
		return call(newPhone(), base, request, &apiv1.MeView{})
	}

	if refusal, ok := enter(); !ok {
		t.Errorf("the first entry failed with %q, want success", refusal)
	}
	if _, ok := enter(); ok {
		t.Error("a link for one person let two in")
	}
}
