package main

import (
	"fmt"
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

	unit := readFile(t, "../../deploy/package/tavolo.service")

	preventRestart := regexp.MustCompile(`(?m)^RestartPreventExitStatus=(\d+)$`).FindSubmatch(unit)
	if preventRestart == nil || !strings.Contains(string(unit), "\nEnvironment=GOTRACEBACK=crash\n") {
		t.Fatalf("the service restarts after a refusal, or not after a crash:\n%s", unit)
	}

	data := filepath.Join(t.TempDir(), "data")
	writeFile(t, filepath.Join(data, datadir.KeysFolder, datadir.SigningKeyFile), []byte("damaged"))

	status, printed := runCommand("serve", "--data", data, "--listen", "127.0.0.1:0")
	if fmt.Sprint(status) != string(preventRestart[1]) {
		t.Errorf("a refused start ends with %d, want %s: %s", status, preventRestart[1], printed)
	}
	if _, status := terminal.DescribeError(decider.Refuse("bus/sync-unknown")); fmt.Sprint(status) == string(preventRestart[1]) {
		t.Error("the service stays off when the NATS server starts later")
	}
}
