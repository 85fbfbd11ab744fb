package ledger

import (
	"context"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
)

// newLoader returns the function with which one attempt reads aggregates, each of them once. The caller must not modify
// them.
//
// An append guards only the aggregates that it changes. So if another ledger shares the log, the loader asks the log for
// each aggregate's later commits, or a rule could read an old group or meeting for as long as the cache has it.
func (l *Ledger) newLoader(ctx context.Context, workspace string) aggregate.Load {
	loaded := map[aggregate.Key]*aggregate.Aggregate{}
	return func(key aggregate.Key) (state *aggregate.Aggregate, err error) {
		if loaded[key] != nil {
			return loaded[key], nil
		}

		if cached := l.cache.get(workspace, key); cached != nil && l.sharesLog {
			state, err = l.withLaterCommits(ctx, workspace, cached)
		} else {
			state, err = l.loadAggregate(ctx, workspace, key)
		}
		loaded[key] = state
		return state, err
	}
}

// loadAggregate trusts the cache. The caller must not modify the result.
func (l *Ledger) loadAggregate(ctx context.Context, workspace string, key aggregate.Key) (*aggregate.Aggregate, error) {
	if cached := l.cache.get(workspace, key); cached != nil {
		return cached, nil
	}
	return l.withLaterCommits(ctx, workspace, aggregate.New(key))
}

// withLaterCommits returns a state as the log has it now, and caches it. After an error, the next read is a full one.
func (l *Ledger) withLaterCommits(
	ctx context.Context, workspace string, state *aggregate.Aggregate,
) (*aggregate.Aggregate, error) {
	commits, err := l.log.LoadLatest(ctx, workspace, string(state.Kind), state.ID, state.Seq)
	if err != nil && decider.CodeOf(err) != eventlog.CodeNoWorkspace { // a workspace without a log has no commits yet
		l.cache.remove(workspace, state.Key)
		return nil, err
	}

	if len(commits) > 0 {
		state = state.Clone()
		if err := eventlog.Fold(state, commits); err != nil {
			l.cache.remove(workspace, state.Key)
			return nil, err
		}
	}

	l.cache.put(workspace, state)
	return state, nil
}

// catchUp applies the commits of other ledger processes to a cached aggregate, and reports whether there were any.
// After an append conflict, this is much faster than a full replay.
func (l *Ledger) catchUp(ctx context.Context, target aggregateRef) (advanced bool) {
	cached := l.cache.get(target.workspace, target.Key)
	if cached == nil {
		return false
	}

	current, err := l.withLaterCommits(ctx, target.workspace, cached) // the next attempt reports an error
	return err == nil && current.Seq > cached.Seq
}
