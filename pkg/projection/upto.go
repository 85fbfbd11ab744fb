package projection

import (
	"context"
	"fmt"

	"tavolo/pkg/decider"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/sqlite"
)

// RebuildTo replays a workspace's log up to and including the sequence upTo, to show the view as it was at that
// commit. The database must have the view's tables but no data of that workspace (CodeNotEmpty). Nothing follows
// the log afterwards.
func RebuildTo(ctx context.Context, log *eventlog.Log, ws string, db *sqlite.DB, view View, upTo uint64) error {
	view, err := view.check()
	if err != nil {
		return err
	}

	t, err := prepare(ctx, db, view)
	if err != nil {
		return err
	}

	seq, _, err := t.position(ctx, ws)
	if err != nil {
		return err
	}

	if seq > 0 {
		return fmt.Errorf("%w: rebuild into a new file", decider.Refuse(CodeNotEmpty, "view", view.Name, "workspace", ws))
	}

	batch := make([]eventlog.Recorded, 0, view.Batch)
	for r, err := range log.Read(ctx, ws, 1, upTo) {
		if err != nil {
			return err
		}
		if batch = append(batch, r); len(batch) == view.Batch || r.Seq == upTo {
			if err := t.advance(ctx, ws, batch); err != nil {
				return err
			}
			batch = batch[:0]
		}
	}

	return ctx.Err()
}
