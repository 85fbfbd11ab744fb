package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"tavolo/pkg/datadir"
	"tavolo/pkg/decider"
	"tavolo/services/tavolo/internal/terminal"
)

// systemd must not repeat a refused start every two seconds, but restart the service after a crash and while the NATS
// server is not there yet. A crash of a Go program also ends with status 2, unless GOTRACEBACK turns it into a signal.
func TestService_StaysOffAfterRefusedStart(t *testing.T) {
	t.Parallel()

	unit, err := os.ReadFile("../../deploy/package/tavolo.service")
	if err != nil {
		t.Fatal(err)
	}

	off := regexp.MustCompile(`(?m)^RestartPreventExitStatus=(\d+)$`).FindSubmatch(unit)
	if off == nil || !strings.Contains(string(unit), "\nEnvironment=GOTRACEBACK=crash\n") {
		t.Fatalf("the service restarts after a refusal, or not after a crash:\n%s", unit)
	}

	data := filepath.Join(t.TempDir(), "data")
	if err := os.MkdirAll(filepath.Join(data, datadir.KeysFolder), 0o700); err != nil {
		t.Fatal(err)
	}

	if err := os.WriteFile(
		filepath.Join(data, datadir.KeysFolder, datadir.SigningKeyFile), []byte("damaged"), 0o600,
	); err != nil {
		t.Fatal(err)
	}

	status, said := runCommand("serve", "--data", data, "--listen", "127.0.0.1:0")
	if fmt.Sprint(status) != string(off[1]) {
		t.Errorf("a refused start ends with %d: %s", status, said)
	}
	if _, status := terminal.DescribeError(decider.Refuse("bus/sync-unknown")); fmt.Sprint(status) == string(off[1]) {
		t.Error("the service stays off when the NATS server starts later")
	}
}
