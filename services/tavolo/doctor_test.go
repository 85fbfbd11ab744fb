package main

import (
	"testing"
	"time"

	"tavolo/services/tavolo/internal/monitor"
	"tavolo/services/tavolo/internal/node"
	"tavolo/services/tavolo/internal/terminal"
)

func TestDoctor_PrintsProblemsOfTheStatusPage(t *testing.T) {
	t.Parallel()

	server := startServer(t, node.Options{})
	if err := monitor.LastFailedBackup.WriteTime(server.options.Dir, time.Now()); err != nil {
		t.Fatal(err)
	}

	doctor := []string{"doctor", "--server", server.url, "--data"}
	expectCommand(t, terminal.ExitFailed, "did not succeed", append(doctor, server.options.Dir)...)
	expectCommand(t, terminal.ExitRefused, "nothing could be checked", append(doctor, t.TempDir())...)
}
