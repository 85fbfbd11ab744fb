package store_test

import (
	"testing"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/storage/sqlq"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/viewstest"
)

func TestLookupCache_FollowsCommitsAndSnapshots(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t)
	listItems := func(ws *store.Workspace) (items int, rowsRead int64) {
		var reads sqlq.Reads
		aggregates, err := ws.List(sqlq.CountReads(t.Context(), &reads), aggregate.Item, "csm")
		if err != nil {
			t.Fatal(err)
		}
		rowsRead, _ = reads.Totals()
		return len(aggregates), rowsRead
	}

	itemsBefore, _ := listItems(server.CatchUp("dsm"))
	_, rowsRead := listItems(server.CatchUp("dsm"))
	viewstest.Equal(t, "rows read by a repeated lookup", rowsRead, 0)

	snapshot, _, end, err := server.CatchUp("dsm").Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer end()

	server.Do(&commandv1.ProposeItem{Workspace: "dsm", Item: "csm:new"})
	itemsAfter, _ := listItems(server.CatchUp("dsm"))
	itemsInSnapshot, _ := listItems(snapshot)
	viewstest.Equal(t, "items after a commit", itemsAfter, itemsBefore+1)
	viewstest.Equal(t, "items in a transaction that began before the commit", itemsInSnapshot, itemsBefore)
}
