package ledger

import (
	"sync"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/storage/lrucache"
)

// maxCachedAggregates is the maximum number of aggregates in the aggregateCache. A small decision takes about 4 KB, and
// one with 2,000 ballots 100 KB.
const maxCachedAggregates = 2048

// aggregateCache is an LRU cache of aggregates, each with its commits applied. A cached aggregate
// is only ever replaced, never modified, so readers need no lock.
type aggregateCache struct {
	entries lrucache.Cache[aggregateRef, *aggregate.Aggregate]
	putting sync.Mutex
}

func newAggregateCache() *aggregateCache {
	return &aggregateCache{entries: lrucache.New[aggregateRef, *aggregate.Aggregate](maxCachedAggregates)}
}

func (c *aggregateCache) get(workspace string, key aggregate.Key) *aggregate.Aggregate {
	state, _ := c.entries.Get(aggregateRef{workspace, key})
	return state
}

// put keeps a later state, because a reader holds no lock on the aggregate, and so can be slower than a writer.
func (c *aggregateCache) put(workspace string, state *aggregate.Aggregate) {
	c.putting.Lock()
	defer c.putting.Unlock()

	if cached := c.get(workspace, state.Key); cached == nil || cached.Seq < state.Seq {
		c.entries.Add(aggregateRef{workspace, state.Key}, state)
	}
}

func (c *aggregateCache) remove(workspace string, key aggregate.Key) {
	c.entries.Remove(aggregateRef{workspace, key})
}

// evict removes the given aggregates from the cache. It also removes the initiative (working group) that each of them
// belongs to.
func (c *aggregateCache) evict(workspace string, keys []aggregate.Key) {
	for _, key := range keys {
		c.remove(workspace, key)
		if initiativeKey, ok := key.InitiativeKey(); ok {
			c.remove(workspace, initiativeKey)
		}
	}
}

// The append may have stored only the first commits of pending; storedSeqs has their log sequences.
func (c *aggregateCache) applyStored(
	workspace string, cached *aggregate.Aggregate, pending []eventlog.Pending, storedSeqs []uint64,
) {
	if len(storedSeqs) == 0 {
		return
	}

	state := cached.Clone()
	for i, seq := range storedSeqs {
		if err := state.Apply(seq, pending[i].Commit); err != nil {
			c.remove(workspace, state.Key)
			return
		}
	}

	c.put(workspace, state)
}

// maxAtomicBatch is the largest number of commits that the log appends atomically. Only such commits are sure to get
// consecutive sequences.
const maxAtomicBatch = 1000

// applyBatch applies newly appended commits to the cached aggregates. lastSeq is the log sequence of the last commit in
// pending.
func (c *aggregateCache) applyBatch(workspace string, pending []eventlog.Pending, lastSeq uint64) {
	// Only within one atomic batch is each commit's sequence known. After a larger append, evict the aggregates instead.
	isOneAtomicBatch := len(pending) <= maxAtomicBatch
	firstSeq := lastSeq + 1 - uint64(len(pending))
	updated := map[aggregateRef]*aggregate.Aggregate{} // a nil value means that the state must be evicted
	for i, p := range pending {
		key := aggregateRef{workspace, aggregate.Key{Kind: aggregate.Kind(p.Commit.Aggregate), ID: p.Commit.AggregateId}}
		state, seen := updated[key]
		if !seen && isOneAtomicBatch {
			if p.After == 0 {
				state = aggregate.New(key.Key)
			} else if cached, ok := c.entries.Get(key); ok {
				state = cached.Clone()
			}
		}

		if state != nil {
			if err := state.Apply(firstSeq+uint64(i), p.Commit); err != nil {
				state = nil
			}
		}

		updated[key] = state
	}

	for key, state := range updated {
		if state == nil {
			c.entries.Remove(key)
		} else {
			c.put(workspace, state)
		}
	}
}
