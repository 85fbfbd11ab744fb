package projection

import (
	"context"
	"fmt"
	"log/slog"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/storage/sqlite"
)

// Rebuild replays a workspace's log into db. The database must have the view's tables but no data of that workspace;
// otherwise Rebuild fails with CodeNotEmpty. Rebuild returns once it has applied every commit that existed at the
// start. The database can then be passed to Start. Rebuild does not call View.After.
//
// Rebuild does not retry: if a commit cannot be applied, even for a temporary reason such as a full disk, it returns
// the error. The tables then contain the earlier commits. Rebuild uses a Runner, which is twice as fast as
// eventlog.Log.Read and treats commits exactly like live ones.
func Rebuild(ctx context.Context, nc *nats.Conn, log *eventlog.Log, ws string, db *sqlite.DB, view View) error {
	view.After = nil
	runner, err := Start(ctx, nc, log, db, view, slog.New(slog.DiscardHandler))
	if err != nil {
		return err
	}
	defer runner.Stop()

	lastSeq, err := log.Last(ctx, ws)
	if err != nil {
		return err
	}

	if err := runner.writer.requireEmpty(ctx, ws); err != nil {
		return err
	}
	if err := runner.Follow(ws); err != nil {
		return err
	}

	follower, _ := runner.follower(ws)
	for {
		state, changed := follower.progress.watch()
		if state.seq >= lastSeq {
			return nil
		}
		if state.blockedBy != nil {
			return state.blockedBy
		}

		select {
		case <-changed:
		case <-runner.ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// RebuildTo replays a workspace's log up to and including the sequence upTo, to show the view as it was at that commit.
// upTo must be positive. The database must have the view's tables but no data of that workspace; otherwise RebuildTo
// fails with CodeNotEmpty. The view is not kept up to date afterwards.
func RebuildTo(ctx context.Context, log *eventlog.Log, ws string, db *sqlite.DB, view View, upTo uint64) error {
	view, err := view.withDefaults()
	if err != nil {
		return err
	}

	tables, err := newViewWriter(ctx, db, view)
	if err != nil {
		return err
	}
	if err := tables.requireEmpty(ctx, ws); err != nil {
		return err
	}

	batch := make([]eventlog.Recorded, 0, view.Batch)
	for recorded, err := range log.Read(ctx, ws, 1, upTo) {
		if err != nil {
			return err
		}

		batch = append(batch, recorded)
		if len(batch) == view.Batch || recorded.Seq == upTo {
			if err := tables.applyAndAdvance(ctx, ws, batch); err != nil {
				return err
			}
			batch = batch[:0]
		}
	}

	return ctx.Err()
}

func (t viewWriter) requireEmpty(ctx context.Context, ws string) error {
	appliedSeq, _, err := t.position(ctx, ws)
	if err != nil || appliedSeq == 0 {
		return err
	}
	return fmt.Errorf("%w: the database already has data of this view; rebuild into an empty database",
		decider.Refuse(CodeNotEmpty, "view", t.view.Name, "workspace", ws))
}
