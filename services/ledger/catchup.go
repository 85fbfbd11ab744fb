package ledger

import (
	"context"

	"tavolo/pkg/domain/aggregate"
)

// catchUp adds the commits of other ledgers to the cached fold of an aggregate, and evicts the fold of its initiative. It
// reports whether there were any. Two ledgers conflict all the time during a vote, and each replay of the whole vote
// would take longer than the last.
func (l *Ledger) catchUp(ctx context.Context, at aggregateRef) (advanced bool) {
	known := l.cache.get(at.workspace, at.Key)
	l.cache.evict(at.workspace, []aggregate.Key{at.Key})

	if known == nil {
		return false
	}

	newer, err := l.log.LoadLatest(ctx, at.workspace, string(at.Kind), at.ID, known.Seq)
	if err != nil { // the replay reports it
		return false
	}

	current := known.Clone()
	for _, r := range newer {
		if current.Apply(r.Seq, r.Commit) != nil {
			return false
		}
	}

	l.cache.put(at.workspace, at.Key, current)
	return len(newer) > 0
}
