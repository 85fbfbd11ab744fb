package main

import (
	"path/filepath"
	"strings"
	"testing"

	"tavolo/cmd/tavolo/terminal"
	. "tavolo/tests/systemtest"
)

// The operator can run the commands of the API, under the same rules, but cannot speak, vote or agree for a
// participant.
func TestAct_RunsAPICommandsAsOperator(t *testing.T) {
	t.Parallel()

	launch := NewLauncher(t)
	server := launch.Start(filepath.Join(t.TempDir(), "data"), "--demo")
	defer server.Stop()

	const session, decision = "csm-orari:s-cli", "csm-orari:s-cli:d"
	for _, test := range []struct {
		typed, says string
		status      int
	}{
		{"PrepareSession|session=" + session + "|title=A meeting|starts_at=2027-03-05T15:00:00Z", "Done: number ", 0},
		{"CallOffSession|session=" + session + "|reason=The room is closed", "Done: number ", 0},
		{"CallOffSession|session=" + session, "It was so already.", 0},
		{"ReopenSession|session=" + session, "Done: number ", 0},
		{"CancelVoting|decision=" + decision + "|reason=x", "This decision does not exist", terminal.ExitRefused},
		{
			"AnswerSettlement|decision=" + decision + "|by=p|agreed=true", "only they can end it",
			terminal.ExitRefused,
		},
		{
			"CancelVoting|why=x", "CancelVoting takes these, each as name=value: workspace, decision, reason.",
			terminal.ExitRefused,
		},
		{"HandOver", "there is no act called \"HandOver\"", terminal.ExitRefused},
	} {
		args := strings.Split(test.typed, "|")
		command := append([]string{"act", args[0], "workspace=dsm-esempio"}, args[1:]...)
		ExpectCommand(t, test.status, test.says, append(command, "--server", server.URL, "--data", server.Data)...)
	}
}
