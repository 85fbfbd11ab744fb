package ledger

import (
	"context"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/eventlog"
)

// catchUp applies the commits of other ledger processes to a cached aggregate, and reports whether there were any.
// After an append conflict, this is much faster than a full replay.
func (l *Ledger) catchUp(ctx context.Context, target aggregateRef) (advanced bool) {
	cached := l.cache.get(target.workspace, target.Key)
	l.cache.evict(target.workspace, []aggregate.Key{target.Key}) // also evicts its parent initiative, which may be stale
	if cached == nil {
		return false
	}

	newerCommits, err := l.log.LoadLatest(ctx, target.workspace, string(target.Kind), target.ID, cached.Seq)
	if err != nil { // the aggregate stays evicted; the next full read will report the error
		return false
	}

	current := cached.Clone()
	if err := eventlog.Fold(current, newerCommits); err != nil {
		return false
	}

	l.cache.put(target.workspace, target.Key, current)
	return len(newerCommits) > 0
}
