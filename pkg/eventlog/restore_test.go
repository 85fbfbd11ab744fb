package eventlog_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
)

func storedBytes(t *testing.T, log *eventlog.Log) (commits [][]byte) {
	t.Helper()
	for recorded, err := range log.Read(t.Context(), "w", 1, 0) {
		if err != nil {
			t.Fatal(err)
		}
		commits = append(commits, recorded.Data)
	}
	return commits
}

func TestRestore_ContinuesAndRefusesAnotherRecord(t *testing.T) {
	t.Parallel()

	source, target := openTestEnv(t, t.TempDir()).log, openTestEnv(t, t.TempDir()).log
	restore := func(wantNewer uint64, wantCode string) {
		t.Helper()
		newer, err := target.Restore(t.Context(), source)
		if newer != wantNewer || decider.CodeOf(err) != wantCode || wantCode == "" && err != nil {
			t.Fatalf("Restore = %d, %v; want %d, %q", newer, err, wantNewer, wantCode)
		}
	}

	mustCreate(t, source, "w")
	mustAppend(t, source, "w", newCommit("a", 1), 0)
	restore(0, "")

	mustAppend(t, source, "w", newCommit("b", 1), 0)
	mustAppend(t, source, "w", newCommit("a", 2), 1)
	mustAppend(t, source, "w", newCommit("a", 3), 3)
	restore(0, "")
	if diff := cmp.Diff(storedBytes(t, source), storedBytes(t, target)); diff != "" {
		t.Errorf("restored commits (-want +got):\n%s", diff)
	}

	mustAppend(t, target, "w", newCommit("c", 1), 0)
	restore(1, "")

	mustAppend(t, source, "w", newCommit("d", 1), 0)
	restore(0, eventlog.CodeDiverged)
}
