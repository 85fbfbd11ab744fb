package main

import (
	"net/http"
	"net/http/cookiejar"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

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
		got, said := runCommand(append(args, "--server", base, "--data", data)...)
		if got != status || !strings.Contains(said, words) {
			t.Errorf("%v: %d %s", args, got, said)
		}
		return said
	}

	phone := func() *http.Client {
		jar, err := cookiejar.New(nil)
		if err != nil {
			t.Fatal(err)
		}
		return &http.Client{Jar: jar, Timeout: time.Minute}
	}

	link := regexp.MustCompile(`/enter#(\S+)`).FindStringSubmatch(says(0, "/enter#", "invite", dsm, "--initiative", orari, "--may", "take-part", "--uses", "0"))
	old, found := &apiv1.MeView{}, phone()
	if refusal, ok := call(phone(), base, "AccountService/Enter", &apiv1.EnterRequest{Secret: link[1], Name: "Marta", Constituency: "user", Id: newID()}, old); !ok {
		t.Fatal(refusal)
	}

	says(0, "Marta", "user", dsm, "--initiative", orari)
	says(terminal.ExitRefused, "nobody waits", "reset", dsm, orari, "Marta")
	says(terminal.ExitRefused, "has a seat there", "reset", dsm, orari, "Nessuna")

	if refusal, ok := call(found, base, "AccountService/AskBack", &apiv1.AskBackRequest{Secret: link[1], Name: "marta"}, &apiv1.MeView{}); !ok {
		t.Fatal(refusal)
	}

	says(0, "Marta has their seat back", "reset", dsm, orari, "Marta")
	now := &apiv1.MeView{}
	if refusal, ok := call(found, base, "AccountService/GetMe", &apiv1.GetMeRequest{}, now); !ok || now.Account != old.Account || now.Account == "" {
		t.Errorf("the new phone is %v, and was %v: %s", now, old, refusal)
	}

	devices := regexp.MustCompile(`(?m)^(\S{6})  `).FindAllStringSubmatch(says(0, "last seen", "user", dsm, "Marta", "--initiative", orari), -1)
	if len(devices) != 2 {
		t.Fatal(devices)
	}

	says(terminal.ExitRefused, "no device", "user", dsm, "Marta", "--initiative", orari, "--sign-out", "nowhere")
	says(0, "Marta is signed out of 1 device", "user", dsm, "Marta", "--initiative", orari, "--sign-out", devices[0][1])
	says(0, "Marta is signed out of 1 device", "user", dsm, "marta", "--initiative", orari, "--sign-out", "all")
	says(0, "signed in nowhere", "user", dsm, "Marta", "--initiative", orari)

	stolen := &apiv1.MeView{}
	if refusal, ok := call(found, base, "AccountService/GetMe", &apiv1.GetMeRequest{}, stolen); !ok || stolen.Account != "" {
		t.Errorf("a phone that was signed out still opens everything: %v %s", stolen, refusal)
	}
}

func TestInvite_LinkAdmitsOnePerson(t *testing.T) {
	t.Parallel()

	data := filepath.Join(t.TempDir(), "data")
	_, base := serve(t, "--data", data, "--listen", "127.0.0.1:0", "--demo")
	if status, said := runCommand("invite", "nowhere", "--server", base, "--data", data); status != terminal.ExitRefused ||
		!strings.Contains(said, "nowhere") {
		t.Errorf("a department that there is not: %d %s", status, said)
	}

	status, said := runCommand("invite", dsm, "--initiative", orari, "--server", base, "--data", data)
	link := regexp.MustCompile(`/enter#(\S+)`).FindStringSubmatch(said)
	if status != 0 || link == nil {
		t.Fatalf("%d %s", status, said)
	}

	enter := func() (string, bool) {
		jar, err := cookiejar.New(nil)
		if err != nil {
			t.Fatal(err)
		}
		return call(&http.Client{Jar: jar, Timeout: time.Minute}, base, "AccountService/Enter", &apiv1.EnterRequest{Secret: link[1], Name: "Marta", Constituency: "professional", Id: newID()}, &apiv1.MeView{})
	}

	if refusal, ok := enter(); !ok {
		t.Errorf("with the link: %s", refusal)
	}
	if _, ok := enter(); ok {
		t.Error("a link for one person let two in")
	}
}
