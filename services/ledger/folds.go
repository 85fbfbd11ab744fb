package ledger

import (
	lru "github.com/hashicorp/golang-lru/v2"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/eventlog"
)

// maxCachedFolds bounds the cache of folded aggregates: about 4 KB each for a small decision, 100 KB for one with 2,000
// ballots.
const maxCachedFolds = 2048

// foldCache is the bounded cache of folded aggregates. A cached fold is replaced, never modified, so readers need no
// lock.
type foldCache struct {
	cache *lru.Cache[foldKey, *aggregate.Aggregate]
}

type foldKey struct {
	workspace string
	key       aggregate.Key
}

func newFoldCache() *foldCache {
	c, err := lru.New[foldKey, *aggregate.Aggregate](maxCachedFolds)
	if err != nil {
		panic(err) // only for a size that is not positive
	}
	return &foldCache{c}
}

func (f *foldCache) get(workspace string, key aggregate.Key) *aggregate.Aggregate {
	fold, _ := f.cache.Get(foldKey{workspace, key})
	return fold
}

func (f *foldCache) put(workspace string, key aggregate.Key, fold *aggregate.Aggregate) {
	f.cache.Add(foldKey{workspace, key}, fold)
}

func (f *foldCache) evict(workspace string, keys []aggregate.Key) {
	for _, key := range keys {
		f.cache.Remove(foldKey{workspace, key})
		if initiativeKey, ok := key.InitiativeKey(); ok {
			f.cache.Remove(foldKey{workspace, initiativeKey})
		}
	}
}

// applyStored caches the fold that results from applying commits of one aggregate, stored at the given sequences, to
// the cached one.
func (f *foldCache) applyStored(
	workspace string, cached *aggregate.Aggregate, pending []eventlog.Pending, sequences []uint64,
) {
	if len(sequences) == 0 {
		return
	}

	fold := cached.Clone()
	for i, seq := range sequences {
		if err := fold.Apply(seq, pending[i].Commit); err != nil {
			f.cache.Remove(foldKey{workspace, fold.Key})
			return
		}
	}

	f.put(workspace, fold.Key, fold)
}

// maxAtomicBatch is how many commits the log appends as one atomic batch. Their sequences are consecutive.
const maxAtomicBatch = 1000

// applyBatch applies new commits to the cached folds; last is the sequence of the last commit. Sequences of a batch
// larger than maxAtomicBatch are not predictable: the folds are then evicted, and the next use replays them.
func (f *foldCache) applyBatch(workspace string, pending []eventlog.Pending, lastSeq uint64) {
	updated := map[foldKey]*aggregate.Aggregate{} // nil: evict the fold
	for i, p := range pending {
		key := foldKey{workspace, aggregate.Key{Kind: aggregate.Kind(p.Commit.Aggregate), ID: p.Commit.AggregateId}}
		fold, seen := updated[key]
		if !seen {
			if cached, ok := f.cache.Get(key); ok && len(pending) <= maxAtomicBatch {
				fold = cached.Clone()
			}
		}

		sequence := lastSeq - uint64(len(pending)-1-i)
		if fold != nil && fold.Apply(sequence, p.Commit) != nil {
			fold = nil
		}

		updated[key] = fold
	}

	for key, fold := range updated {
		if fold == nil {
			f.cache.Remove(key)
		} else {
			f.cache.Add(key, fold)
		}
	}
}
