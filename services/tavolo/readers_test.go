package main

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"tavolo/services/tavolo/internal/terminal"
)

func TestFeedsPageShowsAddressOfEmbeddedNATS(t *testing.T) {
	t.Parallel()
	f := startFeedTestServer(t)
	answer, body := f.get("", "/feeds")
	if want := "nats --server " + f.h.Server.URL() + " --user association"; answer.StatusCode != http.StatusOK || strings.Count(string(body), want) != 1 {
		t.Errorf("%s, not with %q: %s", answer.Status, want, body)
	}
}

func TestCheckReadersURL_RefusesUnusableAddresses(t *testing.T) {
	t.Parallel()
	for _, address := range []string{"nats.example.it:4222", "https://nats.example.it", "tls://", "tls://me:word@nats.example.it", "tls://nats.example.it/x", "tls://nats.example.it?x=1"} {
		if isNATSAddress(address) {
			t.Errorf("%s is taken", address)
		}
	}

	if !isNATSAddress("tls://nats.example.it:4222") {
		t.Error("a usable address is refused")
	}

	err := (&serveCmd{Data: t.TempDir(), Listen: "127.0.0.1:0", LogFormat: "text", FeedsNATSURL: "tls://nats.example.it:4222"}).Run(t.Context(), &terminal.Terminal{Out: io.Discard, Err: io.Discard})
	if err == nil || !strings.Contains(err.Error(), "--feeds-nats HOST:PORT") {
		t.Errorf("nothing opens it: %v", err)
	}
}
