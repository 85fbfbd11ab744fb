package ledger_test

import (
	"testing"

	commandv1 "tavolo/proto/tavolo/command/v1"
)

// A ledger whose fold still has the pause must not take the next pause for a repetition.
func TestTwoLedgersRecordEveryChange(t *testing.T) {
	t.Parallel()

	f := startLedger(t, nil)
	f.openMeetings(1)
	f.startSecondLedger()

	for i := range 30 {
		for _, cmd := range []*commandv1.Command{
			newCommand(&commandv1.PauseSession{Workspace: "dsm", Session: "a:0"}),
			newCommand(&commandv1.ResumeSession{Workspace: "dsm", Session: "a:0"}),
		} {
			if receipt := f.mustSend(cmd); receipt.Commits != 1 {
				t.Fatalf("pause %d: a change was confirmed with %d commits, want 1", i, receipt.Commits)
			}
		}
	}
}
