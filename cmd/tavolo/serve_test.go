package main

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus/call/apipath"
	. "tavolo/tests/systemtest"
)

func TestFeedsNATSURL_RefusesUnusableAddresses(t *testing.T) {
	t.Parallel()
	for _, address := range []string{
		"nats.example.it:4222", "https://nats.example.it", "tls://", "tls://me:word@nats.example.it",
		"tls://nats.example.it/x", "tls://nats.example.it?x=1",
	} {
		if isNATSAddress(address) {
			t.Errorf("isNATSAddress(%q) = true, want false", address)
		}
	}

	if !isNATSAddress("tls://nats.example.it:4222") {
		t.Error("a usable address is refused")
	}

	ExpectCommand(t, terminal.ExitRefused, "--feeds-nats HOST:PORT",
		"serve", "--data", t.TempDir(), "--listen", "127.0.0.1:0", "--feeds-nats-url", "tls://nats.example.it:4222")
}

var firstLink = regexp.MustCompile(`http://[0-9.:]+/enter#\S+`)

// Each start prints a link until a person has entered, and revokes the link printed before. Later starts print none.
func TestServePrintsInvitationUntilFirstEntry(t *testing.T) {
	t.Parallel()

	data := filepath.Join(t.TempDir(), "data")
	start := func() (base, link string, stop func()) {
		ctx, cancel := context.WithCancel(t.Context())
		out, ended := &LogBuffer{}, make(chan error, 1)

		go func() {
			ended <- (&serveCmd{
				Data: data, Listen: "127.0.0.1:0", LogFormat: "text",
			}).Run(ctx, &terminal.Terminal{Out: out, Err: io.Discard})
		}()

		Until(t, "the server is ready", func() bool { return out.Has("Stop with Ctrl-C") })
		if firstLink.MatchString(out.String()) && !out.Has("anyone who reads these lines can use it") {
			t.Errorf("the start printed %q, want a warning beside the link", out.String())
		}

		return ServerAddress.FindString(out.String()), firstLink.FindString(out.String()), func() {
			cancel()
			if err := <-ended; err != nil {
				t.Error(err)
			}
		}
	}

	enter := func(base, link string) string {
		_, secret, _ := strings.Cut(link, "#")
		body, err := json.Marshal(map[string]string{"secret": secret, "name": "Giulia", "id": NewID()})
		if err != nil {
			t.Fatal(err)
		}

		r, err := http.Post(base+apipath.AccountServiceEnter, "application/json", bytes.NewReader(body))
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
	ExpectCode(t, "the first link after the second start", enter(base, firstURL), "account/invitation-unknown")
	ExpectCode(t, "the second link", enter(base, secondURL), "")

	stop()
	_, thirdURL, stop := start()
	stop()

	if thirdURL != "" {
		t.Errorf("a link is printed although a person has entered: %s", thirdURL)
	}
}
