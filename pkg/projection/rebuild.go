package projection

import (
	"context"
	"fmt"
	"log/slog"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/decider"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/sqlite"
)

// Rebuild replays a workspace's log into a database that has the view's tables but no data of that workspace. It
// returns when the tables contain every commit that existed at the start; they may contain later ones too. Start
// continues on the same database. Rebuild does not call After.
//
// It uses a Runner, so commits take the same path as live ones. (Reading with eventlog.Log.Read took twice as
// long.) If the view stops or would have to wait, for example for disk space, Rebuild returns the reason, and the
// tables contain everything before that commit. It refuses a database that already has a position (CodeNotEmpty).
func Rebuild(ctx context.Context, nc *nats.Conn, log *eventlog.Log, ws string, db *sqlite.DB, view View) error {
	view.After = nil
	r, err := Start(ctx, nc, log, db, view, slog.New(slog.DiscardHandler))
	if err != nil {
		return err
	}
	defer r.Stop()

	last, err := log.Last(ctx, ws)
	if err != nil {
		return err
	}

	seq, _, err := r.tables.position(ctx, ws)
	if err != nil {
		return err
	}

	if seq > 0 {
		return fmt.Errorf("%w: rebuild into a new file", decider.Refuse(CodeNotEmpty, "view", view.Name, "workspace", ws))
	}
	if err := r.Follow(ws); err != nil {
		return err
	}

	f, _ := r.follower(ws)
	for {
		at, changed := f.progress.watch()
		if at.seq >= last {
			return nil
		}
		if at.reason != nil {
			return at.reason
		}

		select {
		case <-changed:
		case <-r.ctx.Done():
			return context.Cause(ctx)
		}
	}
}
