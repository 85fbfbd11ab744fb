package store

import (
	"slices"
	"testing"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/storage/sqlite"
)

func foldOf(bytes int) sizedAggregate {
	return sizedAggregate{Aggregate: &aggregate.Aggregate{}, bytes: bytes}
}

func TestFoldCache_BoundsAllDatabasesTogether(t *testing.T) {
	t.Parallel()

	const maxBytes = 1 << 20
	for _, c := range []struct{ commitBytes, want int }{
		{0, 1024}, {7 << 10, 128}, {2 * maxBytes, minFolds},
	} {
		cache := newFoldCache(maxBytes)
		for range 5 {
			db := &sqlite.DB{}
			for rowID := range int64(1000) {
				cache.put(foldKey{db, rowID}, foldOf(c.commitBytes))
			}
		}

		if got := cache.folds.Len(); got != c.want {
			t.Errorf("the cache has %d folds of %d bytes, want %d", got, c.commitBytes, c.want)
		}
	}
}

func TestFoldCache_KeepsWhatIsReadOrReplaced(t *testing.T) {
	t.Parallel()

	const maxBytes = 1 << 20
	cache, read, growing := newFoldCache(maxBytes), foldKey{rowID: -1}, foldKey{rowID: -2}
	cache.put(read, foldOf(maxBytes))
	for rowID := range int64(100) {
		cache.put(foldKey{rowID: rowID}, foldOf(maxBytes))
		cache.put(growing, foldOf(maxBytes+int(rowID)))
		cache.get(read)
	}

	if keys := cache.folds.Keys(); len(keys) != minFolds || !slices.Contains(keys, read) || !slices.Contains(keys, growing) {
		t.Errorf("cached keys = %v, want %d that include %v and %v", keys, minFolds, read, growing)
	}
}
