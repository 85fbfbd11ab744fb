package search

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/storage/lrucache"
	"tavolo/pkg/storage/sqlq"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// maxGroups is the number of groups (initiatives) whose search index is cached. An evicted group is indexed again at
// its next search.
const maxGroups = 64

// Index is the in-memory search index. It covers the groups in which people searched most recently.
type Index struct {
	groups lrucache.Cache[groupKey, *groupIndex]
}

// groupKey identifies a group in the cache of search indexes.
type groupKey struct{ workspace, initiative string }

// NewIndex returns an empty index.
func NewIndex() *Index { return &Index{lrucache.New[groupKey, *groupIndex](maxGroups)} }

// groupIndex is the search index of one group.
type groupIndex struct {
	mu          sync.Mutex // guards the fields below
	lastSeq     int64
	byAggregate map[int64][]*entry // keyed by the aggregate's row id
	latestFirst []*entry           // replaced on update, so callers may keep the slice
}

func (x *Index) entries(ctx context.Context, ws *store.Workspace, initiativeID string) ([]*entry, error) {
	key := groupKey{ws.ID, initiativeID}
	empty := &groupIndex{byAggregate: map[int64][]*entry{}}
	x.groups.ContainsOrAdd(key, empty)
	group, _ := x.groups.Get(key)
	group = cmp.Or(group, empty) // a concurrent search may have evicted the group already

	group.mu.Lock()
	defer group.mu.Unlock()
	err := group.update(ctx, ws, initiativeID)

	return group.latestFirst, err
}

// update finds the changed aggregates in the table "listed", which has each aggregate's date and last commit. It skips
// questionnaires, because they are not searchable.
func (g *groupIndex) update(ctx context.Context, ws *store.Workspace, initiativeID string) error {
	var row struct {
		id, dateMillis, seq int64
		key                 aggregate.Key
	}
	statement := sqlq.On(ctx, ws.DB).Query(
		`SELECT aggregate, at, seq, kind, key FROM listed WHERE initiative = ? AND seq > ? AND kind <> ? ORDER BY seq`,
		initiativeID, g.lastSeq, string(aggregate.Questionnaire))
	rows, err := statement.Select(&row,
		&row.id, &row.dateMillis, &row.seq, &row.key.Kind, &row.key.ID)
	if err != nil || len(rows) == 0 {
		return err
	}

	changed := map[int64][]*entry{}
	for _, row := range rows {
		// Fold replays the aggregate without caching it, because indexing a whole group would flood the cache.
		agg, err := ws.Fold(ctx, row.key, tables.NoSeqLimit, nil)
		if err != nil {
			return err
		}

		changed[row.id] = newEntries(agg, time.UnixMilli(row.dateMillis))
		for _, e := range changed[row.id] {
			e.rowID = row.id
		}
	}
	if err := g.addTerms(ctx, ws, changed); err != nil {
		return err
	}

	maps.Copy(g.byAggregate, changed)
	g.lastSeq = rows[len(rows)-1].seq
	g.rebuildLatestFirst()
	return nil
}

func (g *groupIndex) rebuildLatestFirst() {
	g.latestFirst = nil
	for _, entries := range g.byAggregate {
		g.latestFirst = append(g.latestFirst, entries...)
	}
	slices.SortFunc(g.latestFirst, func(a, b *entry) int {
		return cmp.Or(b.date.Compare(a.date), cmp.Compare(b.rowID, a.rowID), cmp.Compare(b.id, a.id))
	})
}

// addTerms reuses the terms of texts that are already indexed, and decrypts the other texts.
func (g *groupIndex) addTerms(ctx context.Context, ws *store.Workspace, changed map[int64][]*entry) error {
	idOf := func(t indexedText) string { return string(t.encrypted.Sealed.KeyId) } // each text has its own key
	knownTerms := map[string]termSet{}

	// Index texts regardless of consent, which an author can give at any time. Each search checks the current consent,
	// and the place of its own reader.
	decrypter := ws.Decrypter()
	var unindexed []*indexedText

	for id, entries := range changed {
		for _, oldEntry := range g.byAggregate[id] {
			for _, t := range oldEntry.texts {
				knownTerms[idOf(t)] = t.terms
			}
		}

		for _, e := range entries {
			for i := range e.texts {
				t := &e.texts[i]
				t.terms = knownTerms[idOf(*t)]
				if t.terms == nil {
					decrypter.Add(t.encrypted)
					unindexed = append(unindexed, t)
				}
			}
		}
	}
	if err := decrypter.Fetch(audience.ForProgram(ctx)); err != nil {
		return err
	}

	wordStemmer := stemmer{}
	for _, t := range unindexed {
		t.terms = wordStemmer.termsOf(decrypter.Text(t.encrypted))
	}

	return nil
}
