package ledger

import (
	"context"

	"tavolo/pkg/domain/aggregate"
)

// catchUp adds the commits of other ledgers to the cached fold of an aggregate, and evicts the fold of its initiative.
// It reports whether it found new commits. Two ledgers conflict often during a vote, and replaying the whole vote
// after each conflict would take longer and longer.
func (l *Ledger) catchUp(ctx context.Context, target aggregateRef) (advanced bool) {
	cached := l.cache.get(target.workspace, target.Key)
	l.cache.evict(target.workspace, []aggregate.Key{target.Key})
	if cached == nil {
		return false
	}

	newer, err := l.log.LoadLatest(ctx, target.workspace, string(target.Kind), target.ID, cached.Seq)
	if err != nil { // the fold is evicted, and its replay reports the error
		return false
	}

	current := cached.Clone()
	for _, recorded := range newer {
		if err := current.Apply(recorded.Seq, recorded.Commit); err != nil {
			return false
		}
	}

	l.cache.put(target.workspace, target.Key, current)
	return len(newer) > 0
}
