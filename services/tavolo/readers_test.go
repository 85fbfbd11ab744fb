package main

import (
	"net/http"
	"strings"
	"testing"

	"tavolo/services/tavolo/internal/terminal"
)

func TestFeedsPageShowsAddressOfEmbeddedNATS(t *testing.T) {
	t.Parallel()
	server := startWithRoom(t)
	response, body := server.get("", "/feeds")
	if want := "nats --server " + server.node.Server.URL() + " --user association"; response.StatusCode != http.StatusOK || strings.Count(string(body), want) != 1 {
		t.Errorf("/feeds = %s, want 200 with %q once: %s", response.Status, want, body)
	}
}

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

	expectCommand(t, terminal.ExitRefused, "--feeds-nats HOST:PORT",
		"serve", "--data", t.TempDir(), "--listen", "127.0.0.1:0", "--feeds-nats-url", "tls://nats.example.it:4222")
}
