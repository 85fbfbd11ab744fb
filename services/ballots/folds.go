package ballots

import (
	"context"
	"sync"
	"time"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/eventlog"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// maxFolds is the maximum number of cached folds; the cache is cleared when it is full. A vote needs four.
const maxFolds = 256

// folds reads aggregates from the log and caches them. Checking a ballot reads four aggregates twice, while the log
// hardly grows. So folds first reads the log's length: a fold that was current at this length needs no further
// read.
type folds struct {
	log *eventlog.Log

	mu    sync.Mutex // guards known; cached folds are replaced, never modified
	cache map[foldKey]fold
}

// fold is an aggregate that includes all its commits up to the log sequence upTo.
type fold struct {
	*aggregate.Aggregate
	upTo uint64
}

type foldKey struct {
	workspace string
	aggregate.Key
}

// last returns the last sequence of a workspace's log, or 0 if there is no log.
func (f *folds) last(ctx context.Context, ws string) (uint64, error) {
	last, err := f.log.Last(ctx, ws)
	if decider.CodeOf(err) == eventlog.CodeNoWorkspace {
		return 0, nil
	}
	return last, err
}

// foldAt returns an aggregate that includes its commits up to the log sequence last.
func (f *folds) foldAt(ctx context.Context, ws string, k aggregate.Key, last uint64) (*aggregate.Aggregate, error) {
	f.mu.Lock()
	a, known := f.cache[foldKey{ws, k}]
	f.mu.Unlock()

	if known && a.upTo == last { // if the log is shorter than before, the query below fails
		return a.Aggregate, nil
	}
	if !known {
		a.Aggregate = aggregate.New(k)
	}

	commits, err := f.log.Load(ctx, ws, string(k.Kind), k.ID, a.Seq)
	if err != nil && decider.CodeOf(err) != eventlog.CodeNoWorkspace {
		return nil, err
	}

	if len(commits) > 0 {
		a.Aggregate = a.Clone()
	}

	for _, r := range commits {
		if err := a.Apply(r.Seq, r.Commit); err != nil {
			return nil, err
		}
	}

	f.mu.Lock()
	defer f.mu.Unlock()

	if f.cache == nil || len(f.cache) >= maxFolds {
		f.cache = map[foldKey]fold{}
	}

	f.cache[foldKey{ws, k}] = fold{a.Aggregate, last}
	return a.Aggregate, nil
}

// decision returns a decision. While its vote is open, the state includes who is present.
func (f *folds) decision(ctx context.Context, ws string, k aggregate.Key) (*decision.State, error) {
	last, err := f.last(ctx, ws)
	if err != nil {
		return nil, err
	}

	a, err := f.foldAt(ctx, ws, k, last)
	if err != nil {
		return nil, err
	}

	if a.Decision.Phase != decision.Open {
		return a.Decision, nil
	}

	home, _ := k.InitiativeKey()
	_, in, _ := decision.Split(k.ID)

	group, err := f.foldAt(ctx, ws, home, last)
	if err != nil {
		return nil, err
	}

	session, err := f.foldAt(ctx, ws, aggregate.Key{Kind: aggregate.Session, ID: in}, last)
	if err != nil {
		return nil, err
	}

	return a.In(aggregate.RoomOf(group, session)).Decision, nil
}

// decide checks a ballot against the rules, and returns the decision that they were applied to.
func (f *folds) decide(ctx context.Context, ws string, k aggregate.Key, cmd *commandv1.Command, now time.Time) (*decision.State, error) {
	last, err := f.last(ctx, ws)
	if err != nil {
		return nil, err
	}

	a, err := f.foldAt(ctx, ws, k, last)
	if err != nil {
		return nil, err
	}

	_, err = aggregate.Decide(a, cmd, func(k aggregate.Key) (*aggregate.Aggregate, error) {
		return f.foldAt(ctx, ws, k, last)
	}, now)

	return a.Decision, err
}
