package store

import (
	"math"
	"sync"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/storage/lrucache"
	"tavolo/pkg/storage/sqlite"
)

const (
	// maxFoldBytes limits the cached folds of all workspaces together, by the size of their commits.
	maxFoldBytes = 32 << 20
	// minFolds is how many folds fit however large they are. A meeting of thousands would otherwise evict its own votes,
	// and fold them again after each ballot.
	minFolds = 32
	// foldOverheadBytes is about what a fold needs even if its commits are tiny.
	foldOverheadBytes = 1 << 10
)

// foldKey names the database instead of the workspace, because the tables of an earlier time and rebuilt tables must
// not get the folds of other tables. It needs no reader, since a fold is redacted after it leaves the cache (see load).
type foldKey struct {
	db    *sqlite.DB
	rowID int64
}

// sizedAggregate is a fold with the total size of its commits.
type sizedAggregate struct {
	*aggregate.Aggregate
	bytes int
}

// foldCache evicts the least recently used folds.
type foldCache struct {
	maxBytes int

	mu    sync.Mutex // guards the fields below
	folds lrucache.Cache[foldKey, sizedAggregate]
	bytes int
}

func newFoldCache(maxBytes int) *foldCache {
	c := &foldCache{maxBytes: maxBytes}
	onRemoval := func(_ foldKey, fold sizedAggregate) { c.bytes -= c.weight(fold) }
	c.folds = lrucache.NewWithEviction(math.MaxInt, onRemoval)
	return c
}

func (c *foldCache) weight(fold sizedAggregate) int {
	return min(foldOverheadBytes+fold.bytes, c.maxBytes/minFolds)
}

// get returns the zero value if the fold is not cached.
func (c *foldCache) get(key foldKey) sizedAggregate {
	c.mu.Lock()
	defer c.mu.Unlock()
	fold, _ := c.folds.Get(key)
	return fold
}

func (c *foldCache) put(key foldKey, fold sizedAggregate) {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.folds.Remove(key) // Add does not call onRemoval for a fold that it replaces
	c.folds.Add(key, fold)
	c.bytes += c.weight(fold)

	for c.bytes > c.maxBytes {
		c.folds.RemoveOldest()
	}
}
