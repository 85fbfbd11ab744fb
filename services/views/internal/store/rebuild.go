package store

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/storage/sqlq"
	"tavolo/services/views/internal/tables"
)

// New tables answer nothing until they have caught up once, because halfway they would show what was withdrawn later.
// That holds whatever made them new, and also if they stop halfway or the service restarts.

// noteLogEnd sets the position that the tables must reach before they answer.
func (s *Store) noteLogEnd(ctx context.Context, workspaceID string, d *database) error {
	hasCaughtUp, err := tables.HasCaughtUp(sqlq.Read(s.ctx, d.db))
	if err != nil {
		return errors.Join(errUnreadable, err)
	}

	d.logEndAtOpen, err = s.log.Last(ctx, workspaceID)
	d.catchUpDeadline = time.Now().Add(readTimeout)
	switch {
	case hasCaughtUp: // the projection reports an error of the log
		return nil
	case decider.CodeOf(err) == eventlog.CodeHole:
		d.rebuiltAt = tables.NoSeqLimit
		return nil
	case err != nil:
		return err
	}

	d.rebuiltAt, d.lacksMark = d.logEndAtOpen, true
	return nil
}

// markIfCurrent is for an empty log, and for tables of a version without the mark.
func (d *database) markIfCurrent(ctx context.Context, workspaceID string) {
	if seq, _ := d.runner.Position(workspaceID); d.lacksMark && seq >= d.rebuiltAt {
		_ = sqlq.Write(ctx, d.db, tables.MarkCaughtUp) // on a full disk, the next start tries again
	}
}

func (d *database) markIfRebuilt(ctx context.Context, tx *sql.Tx, batch []eventlog.Recorded) error {
	if batch[0].Seq <= d.rebuiltAt && d.rebuiltAt <= batch[len(batch)-1].Seq {
		return tables.MarkCaughtUp(sqlq.On(ctx, tx))
	}
	return nil
}

// awaitLogEndAtOpen spares most queries after a start a refusal, or old data. It does not wait for tables that replace
// damaged ones, because they would hold up the other departments.
func (w *Workspace) awaitLogEndAtOpen(ctx context.Context) {
	if w.Sequence() >= w.database.logEndAtOpen || w.database.damage.isReplacement {
		return
	}

	ctx, cancel := withTimeToRefuse(ctx)
	defer cancel()
	ctx, cancelAtDeadline := context.WithDeadline(ctx, w.database.catchUpDeadline)
	defer cancelAtDeadline()
	_ = w.database.runner.Wait(ctx, w.ID, w.database.logEndAtOpen)
}

// timeToRefuse is fixed, because a share of the remaining time would shrink with each department that a query waits for.
const timeToRefuse = 1500 * time.Millisecond

// withTimeToRefuse returns a context that ends earlier than ctx, so that the caller learns why it has to wait instead of
// timing out.
func withTimeToRefuse(ctx context.Context) (context.Context, context.CancelFunc) {
	if deadline, ok := ctx.Deadline(); ok {
		return context.WithDeadline(ctx, deadline.Add(-timeToRefuse))
	}
	return context.WithCancel(ctx)
}
