package store

import (
	"testing"

	"tavolo/pkg/storage/sqlq"
)

// ForgetAggregates does what a query about many other decisions would do to the cache.
func (w *Workspace) ForgetAggregates() { w.Reader.Store.folds = newFoldCache(maxFoldBytes) }

func (w *Workspace) RowsOfNameSearch(t *testing.T, groupID string) int64 {
	var reads sqlq.Reads
	if _, err := w.findPositions(sqlq.CountReads(t.Context(), &reads), groupID, nil); err != nil {
		t.Fatal(err)
	}
	rows, _ := reads.Totals()
	return rows
}

// HoldNameSearch acts as a search that runs until release is called.
func (w *Workspace) HoldNameSearch() (release func()) {
	w.database.formerNames.turn <- struct{}{}
	return func() { <-w.database.formerNames.turn }
}
