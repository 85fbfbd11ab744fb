package projection_test

import (
	"context"
	"database/sql"
	"testing"

	"tavolo/pkg/eventlog"
	"tavolo/pkg/eventlog/projection"
)

// The disk can fill up during a statement of Apply or at the end of the transaction. Neither is a fault of the
// commit: the view discards what it remembered of it, and continues by itself once there is space.
func TestView_ResumesAfterFullDisk(t *testing.T) {
	t.Parallel()

	env := newTestEnv(t)
	env.createLog("a", 1)
	last := env.appendCommits("a", 30)
	db := newDB(t)

	limitPages := func(limit string) {
		t.Helper()
		env.must(db.Write(t.Context(), func(tx *sql.Tx) error {
			var newLimit int
			return tx.QueryRow("PRAGMA max_page_count = " + limit).Scan(&newLimit)
		}))
	}

	remembered, undone := 0, 0
	view := projection.View{Name: "v", Apply: func(ctx context.Context, tx *sql.Tx, ws string, batch []eventlog.Recorded) error {
		remembered += len(batch)
		if _, err := tx.Exec("CREATE TABLE IF NOT EXISTS bulk (b BLOB)"); err != nil {
			return err
		}
		if _, err := tx.Exec("INSERT INTO bulk VALUES (zeroblob(20000))"); err != nil {
			return err
		}
		return fold(ctx, tx, ws, batch)
	}, Undone: func() { remembered, undone = 0, undone+1 }}

	runner := env.start(db, view)
	limitPages("1") // no growth beyond the current size
	env.must(runner.Follow("a"))
	waitFor(t, "the view waits for disk space", func() bool { _, why := runner.Position("a"); return why == projection.CodeNotStored })

	limitPages("1000000")
	env.waitApplied(runner, "a", last)
	runner.Stop()

	if undone == 0 || remembered != int(last) {
		t.Errorf("Undone was called %d times and %d commits are remembered; want at least one call and %d", undone, remembered, last)
	}
}

// After a panic in a batch, its commits are applied one by one, so the view must first forget the batch.
func TestView_IsToldOfRollbackAfterPanic(t *testing.T) {
	t.Parallel()

	env := newTestEnv(t)
	env.createLog("a", 1)
	env.appendCommits("a", 3)

	isUndone := false
	view := projection.View{
		Name: "v", Undone: func() { isUndone = true },
		Apply: func(context.Context, *sql.Tx, string, []eventlog.Recorded) error { panic("broken") },
	}
	runner := env.start(newDB(t), view, "a")
	env.waitStopped(runner, "a", 3, 0, projection.CodePoisoned)
	runner.Stop()

	if !isUndone {
		t.Error("Undone was not called, want a call")
	}
}
