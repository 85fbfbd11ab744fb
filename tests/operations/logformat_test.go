package operations

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	. "tavolo/tests/systemtest"
)

func TestLogFormat_EveryLineIsJSON(t *testing.T) {
	t.Parallel()

	// The bus warns of a damaged stream through the default logger.
	data, _, _, _ := BackupFolders(t)
	for _, file := range []string{"meta.inf", "meta.sum"} {
		WriteFile(t, filepath.Join(data, "log/jetstream/SERVICES/streams/TIMERS", file), []byte("x"))
	}

	output, launcher := &LogBuffer{}, NewLauncher(t)
	server := launcher.Command(data, "--log-format", "json")
	server.Stdout, server.Stderr, server.Env = output, output, append(server.Env, "TAVOLO_SMPT=x")
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Process.Kill() })
	Until(t, readyText, func() bool { return output.Has(readyText) })
	_ = server.Process.Signal(syscall.SIGTERM)
	_ = server.Wait()

	launcher.MustRun("rm", "-r", filepath.Join(data, "feeds"))
	refusal, _ := launcher.Command(data, "--log-format", "json").CombinedOutput()

	printed := output.String() + string(refusal)
	ExpectTexts(t, "the log", printed, "removing a damaged stream", "TAVOLO_SMPT", `"code":"folder/feeds-missing"`)
	for line := range strings.Lines(printed) {
		if !json.Valid([]byte(line)) {
			t.Errorf("got the line %q, want JSON", line)
		}
	}
}
