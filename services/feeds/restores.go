package feeds

import (
	"context"

	"tavolo/pkg/storage/sqlq"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// After a restore, readers may hold numbers that feeds.db has forgotten, and feeds.db may hold entries that the record
// has lost.

// nextNumber returns the number for an entry. At a restore, the numbers jump to its time in milliseconds. That is above
// every lost number, so that a reader whose cursor is ahead of the restored database misses nothing.
func nextNumber(last int64, entry *feedv1.Entry) int64 {
	if entry.Kind == feedv1.EntryKind_ENTRY_KIND_RECORD_RESTORED {
		return max(last+1, entry.RecordedAt.AsTime().UnixMilli())
	}
	return last + 1
}

// dropLostEntries removes the entries that a workspace has lost, once for each line of its history, and reports whether
// a line was new. They exist if only the log was restored. lines has the sequence at which each line begins.
func (idx *entryIndex) dropLostEntries(
	ctx context.Context, ws string, lines map[string]uint64,
) (isNew bool, err error) {
	for line, firstSeq := range lines {
		name := "line/" + ws + "/" + line
		seen, err := idx.store.query(ctx, `SELECT 1 FROM fixed WHERE what = ?`, name).Exists()
		if err != nil {
			return isNew, wrap("find line of history", err)
		}
		if seen {
			continue
		}

		err = sqlq.Write(ctx, idx.store.db, func(tx sqlq.Conn) error {
			const lost = `FROM entry WHERE workspace = ? AND released >= ?`
			if err := tx.Exec(`DELETE FROM dead_letter WHERE n IN (SELECT n `+lost+`)`, ws, int64(firstSeq)); err != nil {
				return err
			}
			if err := tx.Exec(`DELETE `+lost, ws, int64(firstSeq)); err != nil {
				return err
			}
			return tx.Exec(`INSERT INTO fixed (what, value) VALUES (?, x'')`, name)
		})
		if err != nil {
			return isNew, wrap("drop lost entries", err)
		}

		isNew = true
		idx.pageCache.Purge()
	}

	return isNew, nil
}

// findRestores returns the entries below a number that report a restore of a workspace. They belong to no initiative.
func (idx *entryIndex) findRestores(ctx context.Context, ws string, before uint64) ([]entryRef, error) {
	return idx.store.readRefs(ctx, `SELECT n, workspace, seq FROM entry WHERE n BETWEEN ? AND ? AND +workspace = ?
		AND initiative = ''`, firstRestoreNumber, int64(before)-1, ws)
}

// firstRestoreNumber is a time in 2001, in milliseconds. It spares installations without a restore the search.
const firstRestoreNumber = 1_000_000_000_000
