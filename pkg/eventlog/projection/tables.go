package projection

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/storage/sqlite"
)

// Every batch, live or in a rebuild, is applied by the same kind of transaction. The transaction advances the stored
// position to the batch's last commit, and then calls Apply. If the stored position is not the commit just before the
// batch, it applies nothing. This is the last safeguard against skipped or repeated commits.

// createPositionTableSQL creates the table that stores how far each view has applied each workspace's log. It also
// stores the id of the last applied commit, which reveals if the log was replaced.
const createPositionTableSQL = `CREATE TABLE IF NOT EXISTS projection_position (
	view      TEXT NOT NULL,
	workspace TEXT NOT NULL,
	seq       INTEGER NOT NULL, -- sequence of the last commit in the view's tables
	commit_id TEXT NOT NULL,    -- its id, by which another log is told from this one
	PRIMARY KEY (view, workspace)
) WITHOUT ROWID`

// viewWriter applies commits to the tables of one view, and tracks the view's position in each workspace's log.
type viewWriter struct {
	db   *sqlite.DB
	view View
}

func newViewWriter(ctx context.Context, db *sqlite.DB, view View) (viewWriter, error) {
	err := db.Write(ctx, func(tx *sql.Tx) error {
		_, err := tx.ExecContext(ctx, createPositionTableSQL)
		return err
	})
	if err != nil {
		return viewWriter{}, fmt.Errorf("projection: create position table of %s: %w", view.Name, err)
	}

	return viewWriter{db: db, view: view}, nil
}

func (t viewWriter) position(ctx context.Context, ws string) (seq uint64, commitID string, err error) {
	const query = `SELECT seq, commit_id FROM projection_position WHERE view = ? AND workspace = ?`
	err = t.db.Read().QueryRowContext(ctx, query, t.view.Name, ws).Scan(&seq, &commitID)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		return 0, "", fmt.Errorf("projection: read position of %s: %w", t.view.Name, err)
	}
	return seq, commitID, nil
}

// applyAndAdvance applies a batch and stores the new position, in one transaction.
//
// If the database failed, the error has CodeNotStored and a retry may succeed. Any other code means that the batch
// cannot be applied, for example because of a gap in its sequences or a failure in the view's code. If ctx has ended,
// the caller must ignore the error, because the cancellation may have caused it.
func (t viewWriter) applyAndAdvance(ctx context.Context, ws string, batch []eventlog.Recorded) error {
	var batchErr error // set if the batch caused the failure, not the database

	// database/sql starts an extra goroutine for a transaction with a cancellable context, which delays every
	// single commit. So this code checks ctx itself.
	err := t.db.Write(context.WithoutCancel(ctx), func(tx *sql.Tx) error {
		err := t.movePosition(tx, ws, batch)
		if err == nil {
			err = t.apply(ctx, tx, ws, batch)
		}
		// An error with a code is the batch's fault. The exception is a disk error, which t.apply also wraps in a code.
		if decider.CodeOf(err) != "" && !sqlite.DiskRefused(err) {
			batchErr = err
		}
		return cmp.Or(err, ctx.Err())
	})
	if err == nil {
		return nil
	}

	if t.view.Undone != nil {
		t.view.Undone()
	}
	if batchErr != nil {
		return batchErr
	}

	return fmt.Errorf("%w: the database refused the transaction: %w", decider.Refuse(CodeNotStored, "workspace", ws), err)
}

// movePosition sets the view's stored position to the last commit of batch. It fails with CodePositionMoved unless the
// position was at the commit just before the batch.
func (t viewWriter) movePosition(tx *sql.Tx, ws string, batch []eventlog.Recorded) error {
	previousSeq := batch[0].Seq - 1
	last := batch[len(batch)-1]
	if expected := previousSeq + uint64(len(batch)); last.Seq != expected {
		return gapError(ws, expected, last.Seq)
	}

	var result sql.Result
	var err error
	if previousSeq == 0 {
		result, err = tx.Exec(`INSERT OR IGNORE INTO projection_position (view, workspace, seq, commit_id)
			VALUES (?, ?, ?, ?)`, t.view.Name, ws, last.Seq, last.Commit.GetId())
	} else {
		result, err = tx.Exec(`UPDATE projection_position SET seq = ?, commit_id = ?
			WHERE view = ? AND workspace = ? AND seq = ?`, last.Seq, last.Commit.GetId(), t.view.Name, ws, previousSeq)
	}
	if err != nil {
		return fmt.Errorf("update the view's log position: %w", err)
	}

	changedRows, err := result.RowsAffected()
	if err != nil {
		return err
	}
	if changedRows == 1 {
		return nil
	}

	// The stored position was not previousSeq. Read it for the error message.
	var storedSeq uint64
	const query = `SELECT seq FROM projection_position WHERE view = ? AND workspace = ?`
	if err := tx.QueryRow(query, t.view.Name, ws).Scan(&storedSeq); err != nil && !errors.Is(err, sql.ErrNoRows) {
		return fmt.Errorf("read the view's log position: %w", err)
	}

	return fmt.Errorf("%w: another process is updating the same view; stop one of the two processes",
		decider.Refuse(CodePositionMoved, "workspace", ws,
			"expected", formatUint(previousSeq), "found", formatUint(storedSeq)))
}

// apply calls the view's Apply. It reports a panic, or an error without a code, as CodePoisoned, so that a bad commit
// stops the view instead of crashing the program.
func (t viewWriter) apply(ctx context.Context, tx *sql.Tx, ws string, batch []eventlog.Recorded) (err error) {
	defer func() {
		if value := recover(); value != nil {
			err = applyFailedError(ws, batch[0].Seq, panicError(value))
		}
	}()

	err = t.view.Apply(ctx, tx, ws, batch)
	if err != nil && decider.CodeOf(err) == "" {
		return applyFailedError(ws, batch[0].Seq, err)
	}

	return err
}
