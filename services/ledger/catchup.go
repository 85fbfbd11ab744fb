package ledger

import (
	"context"

	"tavolo/pkg/domain/aggregate"
)

// catchUp adds the commits of other ledgers to the cached fold of an aggregate, and evicts the fold of its initiative.
// It reports whether there were any. Two ledgers conflict all the time during a vote, and each replay of the whole vote
// would take longer than the last.
func (l *Ledger) catchUp(ctx context.Context, target aggregateRef) (advanced bool) {
	cached := l.cache.get(target.workspace, target.Key)
	l.cache.evict(target.workspace, []aggregate.Key{target.Key})
	if cached == nil {
		return false
	}

	newer, err := l.log.LoadLatest(ctx, target.workspace, string(target.Kind), target.ID, cached.Seq)
	if err != nil { // the replay reports it
		return false
	}

	current := cached.Clone()
	for _, recorded := range newer {
		if current.Apply(recorded.Seq, recorded.Commit) != nil {
			return false
		}
	}

	l.cache.put(target.workspace, target.Key, current)
	return len(newer) > 0
}
