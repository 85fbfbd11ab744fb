package projection_test

import (
	"context"
	"database/sql"
	"testing"

	"tavolo/pkg/eventlog"
	"tavolo/pkg/projection"
)

// The disk can fill up during a statement of Apply or at the end of the transaction. Neither is a fault of the
// commit: the view discards what it remembered of it, and continues by itself once there is space.
func TestView_ResumesAfterFullDisk(t *testing.T) {
	t.Parallel()

	w := newWorld(t)
	w.found("a", 1)
	last := w.grow("a", 30)
	db := newDB(t)

	pages := func(most string) {
		t.Helper()
		w.must(db.Write(t.Context(), func(tx *sql.Tx) error {
			var now int
			return tx.QueryRow("PRAGMA max_page_count = " + most).Scan(&now)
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

	r := w.start(db, view)
	pages("1") // no growth beyond the current size
	w.must(r.Follow("a"))
	waitFor(t, "the view waits for room", func() bool { _, why := r.Position("a"); return why == projection.CodeNotStored })
	pages("1000000")
	w.reach(r, "a", last)
	r.Stop()

	if undone == 0 || remembered != int(last) {
		t.Errorf("undone %d times; %d commits are remembered, %d are there", undone, remembered, last)
	}
}
