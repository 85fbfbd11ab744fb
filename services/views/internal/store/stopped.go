package store

import (
	"context"
	"strconv"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog/projection"
)

// The tables of a stopped view still answer for single groups and meetings, whose pages say how old they are. A list, a
// feed or a figure would look complete, so it is refused.

type despiteStoppedKey struct{}

// DespiteStopped is for the queries through which people reach their own department. With this context,
// Reader.Workspaces includes the stopped views, and omits those that are damaged or being rebuilt.
func DespiteStopped(ctx context.Context) context.Context {
	return context.WithValue(ctx, despiteStoppedKey{}, true)
}

// EvenIfStopped runs a whole query with DespiteStopped. If it asks about an earlier time, it omits the stopped views.
func EvenIfStopped[Req, Resp any](handle handler[Req, Resp]) handler[Req, Resp] {
	return func(ctx context.Context, req Req) (Resp, error) { return handle(DespiteStopped(ctx), req) }
}

// position is that of the projection. Its code is codeDamaged until damaged tables are completely rebuilt.
func (d *database) position(workspaceID string) (seq uint64, errorCode string) {
	seq, errorCode = d.runner.Position(workspaceID)
	isRefilling := d.damage.isReplacement && seq < d.rebuiltAt && !hasStopped(errorCode)
	if d.damage.isFound.Load() || isRefilling {
		return seq, codeDamaged
	}
	return seq, errorCode
}

// hasStopped is false for a view that retries, so that everything stays readable on a full disk.
func hasStopped(errorCode string) bool {
	return errorCode != "" && errorCode != projection.CodeNotStored
}

func (w *Workspace) mayAnswer() bool {
	return !w.database.damage.isFound.Load() && w.Sequence() >= w.database.rebuiltAt
}

// RequireFollowing fails if the tables no longer follow the log, or are being rebuilt.
func (w *Workspace) RequireFollowing() error {
	if w.Reader.IsPast() {
		return nil
	}

	switch seq, errorCode := w.database.position(w.ID); {
	case hasStopped(errorCode) && errorCode != codeDamaged:
		return decider.Refuse(projection.CodeStopped,
			"workspace", w.ID, "position", strconv.FormatUint(seq, 10), "why", errorCode)
	case !w.mayAnswer():
		return decider.Refuse(projection.CodeNotFollowed)
	}
	return nil
}
