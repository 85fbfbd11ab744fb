package node

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/pkg/bus/natsserver"
)

func TestReadersURL(t *testing.T) {
	server, err := natsserver.Start(natsserver.Options{StoreDir: t.TempDir(), Temporary: true, Readers: "127.0.0.1:0"})
	if err != nil {
		t.Fatal(err)
	}
	defer server.Shutdown()

	_, port, _ := strings.Cut(server.URL(), "127.0.0.1:")
	for _, test := range []struct {
		listen, shown string
		server        *natsserver.Server
		want          string
	}{
		{"", "", server, ""},
		{"localhost:0", "", server, "nats://localhost:" + port},
		{"0.0.0.0:0", "", server, "nats://:" + port},
		{"[::]:0", "", server, "nats://:" + port},
		{":0", "", server, "nats://:" + port},
		{"0.0.0.0:0", "tls://nats.example.it:443", server, "tls://nats.example.it:443"},
		{"", "tls://nats.example.it", nil, "tls://nats.example.it"},
	} {
		got, err := feedReadersURL(Options{FeedsNATS: test.listen, FeedsNATSURL: test.shown}, test.server)
		if got != test.want || err != nil {
			t.Errorf("feedReadersURL(%q, %q) = %q, %v; want %q", test.listen, test.shown, got, err, test.want)
		}
	}
}

func TestOperatorToken_IsStableAndPrivate(t *testing.T) {
	dir := t.TempDir()
	token, err := OperatorToken(dir)
	if err != nil || len(token) < 43 {
		t.Fatalf("new token = %q, %v; want at least 43 characters", token, err)
	}
	if got, err := OperatorToken(dir); err != nil || got != token {
		t.Errorf("token of the second call = %q, %v; want %q", got, err, token)
	}

	path := filepath.Join(dir, datadir.OperatorTokenFile)
	if err := os.Chmod(path, 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := OperatorToken(dir); err == nil || !strings.Contains(err.Error(), "chmod 600") {
		t.Errorf("token that others can read: error %v, want the advice chmod 600", err)
	}

	if err := errors.Join(os.WriteFile(path, nil, 0o600), os.Chmod(path, 0o600)); err != nil {
		t.Fatal(err)
	}
	if _, err := OperatorToken(dir); err == nil {
		t.Error("an empty token was accepted, want a refusal")
	}
}
