package projection

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"runtime"
	"strings"

	"tavolo/pkg/decider"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/sqlite"
)

// All commits, live or in a rebuild, go through the same transaction: it moves the position from the commit before
// the batch to the batch's last one and then calls Apply. If the stored position differs, it applies nothing. This
// is the last safeguard against skipped or repeated commits.

const positionTable = `CREATE TABLE IF NOT EXISTS projection_position (
	view      TEXT NOT NULL,
	workspace TEXT NOT NULL,
	seq       INTEGER NOT NULL, -- sequence of the last commit in the view's tables
	commit_id TEXT NOT NULL,    -- its id, by which another log is told from this one
	PRIMARY KEY (view, workspace)
) WITHOUT ROWID`

// tables gives access to a view's tables and positions.
type tables struct {
	db   *sqlite.DB
	view View
}

func prepare(ctx context.Context, db *sqlite.DB, view View) (tables, error) {
	err := db.Write(ctx, func(tx *sql.Tx) error {
		_, err := tx.ExecContext(ctx, positionTable)
		return err
	})
	if err != nil {
		return tables{}, fmt.Errorf("projection: %s: %w", view.Name, err)
	}

	return tables{db, view}, nil
}

// position reads the view's position in a workspace.
func (t tables) position(ctx context.Context, ws string) (seq uint64, commit string, err error) {
	err = t.db.Read().QueryRowContext(ctx, `SELECT seq, commit_id FROM projection_position WHERE view = ? AND workspace = ?`, t.view.Name, ws).Scan(&seq, &commit)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		return 0, "", fmt.Errorf("projection: position of %s: %w", t.view.Name, err)
	}
	return seq, commit, nil
}

// advance applies a batch, completely or not at all.
//
// CodeNotStored means that the database failed and a retry may succeed. Any other code means that the batch cannot
// be applied: CodeHole, CodePositionMoved, CodePoisoned or the code of Apply's refusal. If ctx has ended, ignore
// the error.
func (t tables) advance(ctx context.Context, ws string, batch []eventlog.Recorded) error {
	var cannot error

	// database/sql starts an extra goroutine for a transaction with a cancellable context, which delays every
	// single commit. So this code checks ctx itself.
	err := t.db.Write(context.WithoutCancel(ctx), func(tx *sql.Tx) error {
		if err := t.movePosition(ctx, tx, ws, batch, &cannot); err != nil {
			return err
		}

		err := t.apply(ctx, tx, ws, batch)
		if sqlite.DiskRefused(err) { // the disk is full, which is not the commit's fault
			return err
		}

		if cannot = err; err == nil {
			err = ctx.Err()
		}

		return err
	})
	if err == nil || cannot != nil {
		return cannot
	}

	if t.view.Undone != nil {
		t.view.Undone()
	}

	return fmt.Errorf("%w: the database refused the transaction; it is tried again: %w", decider.Refuse(CodeNotStored, "workspace", ws), err)
}

// movePosition advances the position, provided that it is at the commit before the batch.
func (t tables) movePosition(
	ctx context.Context, tx *sql.Tx, ws string, batch []eventlog.Recorded, cannot *error,
) error {
	ctx = context.WithoutCancel(ctx)
	first, last := batch[0].Seq, batch[len(batch)-1]
	if last.Seq-first+1 != uint64(len(batch)) {
		*cannot = hole(ws, first+uint64(len(batch))-1, last.Seq)
		return *cannot
	}

	var moved sql.Result
	var err error
	if first == 1 {
		moved, err = tx.ExecContext(ctx, `INSERT OR IGNORE INTO projection_position (view, workspace, seq, commit_id) VALUES (?, ?, ?, ?)`,
			t.view.Name, ws, last.Seq, last.Commit.GetId())
	} else {
		moved, err = tx.ExecContext(ctx, `UPDATE projection_position SET seq = ?, commit_id = ? WHERE view = ? AND workspace = ? AND seq = ?`,
			last.Seq, last.Commit.GetId(), t.view.Name, ws, first-1)
	}

	if err != nil {
		return err
	}
	if n, err := moved.RowsAffected(); err != nil || n == 1 {
		return err
	}

	var found uint64
	err = tx.QueryRowContext(ctx, `SELECT seq FROM projection_position WHERE view = ? AND workspace = ?`, t.view.Name, ws).Scan(&found)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		return err
	}

	*cannot = fmt.Errorf("%w: another program keeps the same view; let only one run",
		decider.Refuse(CodePositionMoved, "workspace", ws, "expected", number(first-1), "found", number(found)))
	return *cannot
}

// apply calls the view's Apply. It converts a panic into an error, so that a bad commit cannot crash the program.
func (t tables) apply(ctx context.Context, tx *sql.Tx, ws string, batch []eventlog.Recorded) (err error) {
	defer func() {
		if v := recover(); v != nil {
			err = poisoned(ws, batch, panicError(v))
		}
	}()

	if err := t.view.Apply(ctx, tx, ws, batch); err != nil {
		if decider.CodeOf(err) != "" {
			return err
		}
		return poisoned(ws, batch, err)
	}

	return nil
}

func poisoned(ws string, batch []eventlog.Recorded, err error) error {
	return fmt.Errorf("%w: the program cannot fold this commit; upgrade it: %w", decider.Refuse(CodePoisoned, "workspace", ws, "seq", number(batch[0].Seq)), err)
}

// panicError describes where a panic happened. Panic values and the arguments in a stack trace may contain text
// that people wrote, so it reports only the value's type and the code lines. The runtime's own errors contain no
// such text, so it includes them.
func panicError(v any) error {
	what := fmt.Sprintf("%T", v)
	if e, ok := v.(runtime.Error); ok {
		what = e.Error()
	}

	var pcs [64]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(3, pcs[:])]) // starts at the caller of panic
	var where []string
	for more := true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		if strings.HasSuffix(f.Function, "projection.tables.apply") {
			break
		}
		if !strings.HasPrefix(f.Function, "runtime.") {
			where = append(where, fmt.Sprintf("%s:%d", f.Function, f.Line))
		}
	}

	return fmt.Errorf("panic (%s) at %s", what, strings.Join(where, ", called by "))
}

// applyUpToFailure applies a batch. If that fails, it applies the commits one by one, so that the view keeps everything
// before the failing commit, with any batch size.
func applyUpToFailure(batch []eventlog.Recorded, fold func([]eventlog.Recorded) error) error {
	err := fold(batch)
	if err == nil || len(batch) == 1 {
		return err
	}

	for i := range batch {
		if err := fold(batch[i : i+1]); err != nil {
			return err
		}
	}

	return nil
}
