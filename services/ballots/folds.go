package ballots

import (
	"context"
	"slices"
	"sync"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/eventlog"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// maxCachedAggregates is the maximum number of cached aggregates. The cache is cleared when it is full. One vote needs
// four aggregates.
const maxCachedAggregates = 256

// aggregateCache replays aggregates from the event log and caches their states. Each read first gets the log's last
// sequence, and trusts the cache if that has not changed. This is the usual case during a vote, because secret ballots
// are not written to the log.
type aggregateCache struct {
	log *eventlog.Log
	// lastSequences lets concurrent requests share one query for the last sequence of a log. It batches by workspace.
	lastSequences batcher[string, struct{}, uint64]

	mu    sync.Mutex // guards cache; cached states are replaced, never modified
	cache map[aggregateRef]cachedAggregate
}

func newAggregateCache(log *eventlog.Log) *aggregateCache {
	cache := &aggregateCache{log: log}
	// One query for the last sequence answers all waiting callers.
	cache.lastSequences.run = func(ctx context.Context, workspace string, waiting []struct{}) ([]uint64, error) {
		last, err := cache.lastSequence(ctx, workspace)
		return slices.Repeat([]uint64{last}, len(waiting)), err
	}
	return cache
}

// cachedAggregate is an entry of the aggregate cache.
type cachedAggregate struct {
	*aggregate.Aggregate
	checkedAtSequence uint64 // the state is current up to this sequence of the workspace's log
}

// aggregateRef identifies an aggregate in any workspace.
type aggregateRef struct {
	workspace string
	aggregate.Key
}

// loadedAggregate is an aggregate that was replayed from the event log, together with a function that loads related
// aggregates.
type loadedAggregate struct {
	*aggregate.Aggregate
	// load returns another aggregate of the same workspace, in a state at least as recent as this aggregate. It does
	// not query the log's last sequence again.
	load func(aggregate.Key) (*aggregate.Aggregate, error)
}

func (s loadedAggregate) loadInitiative() (*aggregate.Aggregate, error) {
	initiativeKey, _ := s.InitiativeKey()
	return s.load(initiativeKey)
}

// Concurrent calls share one query for the log's last sequence, so a call may wait a few milliseconds for others. A
// workspace without a log counts as empty.
func (c *aggregateCache) latest(ctx context.Context, ref aggregateRef) (loadedAggregate, error) {
	last, err := c.lastSequences.do(ctx, ref.workspace, struct{}{})
	if err != nil {
		return loadedAggregate{}, err
	}
	return c.loadAtLeast(ctx, ref, last)
}

// latestAtOnce is like latest, but queries the log at once instead of sharing the query with other calls. It is
// for callers that already handle a whole batch of requests.
func (c *aggregateCache) latestAtOnce(ctx context.Context, ref aggregateRef) (loadedAggregate, error) {
	last, err := c.lastSequence(ctx, ref.workspace)
	if err != nil {
		return loadedAggregate{}, err
	}
	return c.loadAtLeast(ctx, ref, last)
}

func (c *aggregateCache) lastSequence(ctx context.Context, workspace string) (uint64, error) {
	last, err := c.log.Last(ctx, workspace)
	if decider.CodeOf(err) == eventlog.CodeNoWorkspace {
		return 0, nil
	}
	return last, err
}

// loadAtLeast returns an aggregate with all its commits up to the log sequence lastSeq, and possibly later ones. The
// result can load related aggregates with the same guarantee.
func (c *aggregateCache) loadAtLeast(ctx context.Context, ref aggregateRef, lastSeq uint64) (loadedAggregate, error) {
	load := func(key aggregate.Key) (*aggregate.Aggregate, error) {
		return c.loadUpTo(ctx, aggregateRef{ref.workspace, key}, lastSeq)
	}
	state, err := load(ref.Key)

	return loadedAggregate{state, load}, err
}

// loadUpTo returns the state of an aggregate, including at least its commits up to the log sequence lastSeq. It reads
// only the commits that are not in the cache yet.
func (c *aggregateCache) loadUpTo(ctx context.Context, ref aggregateRef, lastSeq uint64) (*aggregate.Aggregate, error) {
	c.mu.Lock()
	cached, isCached := c.cache[ref]
	c.mu.Unlock()

	state := cached.Aggregate
	if !isCached {
		state = aggregate.New(ref.Key)
	} else if cached.checkedAtSequence == lastSeq { // not >=, because Load below must detect a log that has shrunk
		return state, nil
	}

	commits, err := c.log.Load(ctx, ref.workspace, string(ref.Kind), ref.ID, state.Seq)
	if err != nil && decider.CodeOf(err) != eventlog.CodeNoWorkspace {
		return nil, err
	}

	if len(commits) > 0 {
		state = state.Clone() // other requests may be reading the cached state
	}
	if err := eventlog.Fold(state, commits); err != nil {
		return nil, err
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if c.cache == nil || len(c.cache) >= maxCachedAggregates {
		c.cache = map[aggregateRef]cachedAggregate{}
	}
	c.cache[ref] = cachedAggregate{state, lastSeq}

	return state, nil
}

// decision returns the current state of a decision. While voting is open, its electorate reflects the current
// attendance of the meeting.
func (c *aggregateCache) decision(ctx context.Context, ref aggregateRef) (*decision.State, error) {
	state, err := c.latest(ctx, ref)
	if err != nil {
		return nil, err
	}
	return state.decision()
}

// decision returns the state of the aggregate, which must be a decision. While voting is open, it first updates the
// electorate with the group's current members and the meeting's current attendance.
func (s loadedAggregate) decision() (*decision.State, error) {
	if s.Decision.Phase != decision.Open {
		return s.Decision, nil
	}

	group, err := s.loadInitiative()
	if err != nil {
		return nil, err
	}
	_, sessionID, _ := decision.Split(s.ID)
	session, err := s.load(aggregate.Key{Kind: aggregate.Session, ID: sessionID})
	if err != nil {
		return nil, err
	}

	return s.WithRoom(aggregate.VoteContext(group, session)).Decision, nil
}

// decide checks a command against the domain rules without recording it, and returns the refusal, if any. If ref is a
// decision, it also returns that decision's state.
func (c *aggregateCache) decide(
	ctx context.Context, ref aggregateRef, cmd *commandv1.Command, now time.Time,
) (*decision.State, error) {
	state, err := c.latest(ctx, ref)
	if err != nil {
		return nil, err
	}

	_, err = aggregate.Decide(state.Aggregate, cmd, state.load, now)
	return state.Decision, err
}
