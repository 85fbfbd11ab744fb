package entries

import (
	"fmt"
	"testing"

	"tavolo/pkg/bus/call/query"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/views/internal/viewstest"
)

func TestEntriesAfterRestoreHaveNewIDs(t *testing.T) {
	t.Parallel()

	electors := pseudonyms(map[string]int{"professional": 2, "user": 3})
	server := viewstest.MeetingWithVoters(t, electors, features...)
	server.Do(viewstest.Publish(true), &commandv1.ReportRestore{Workspace: "dsm", Kept: 3}) // by an earlier version
	server.Decide("first", viewstest.Majority(), electors, nil)
	server.Do(&commandv1.ReportRestore{Workspace: "dsm", Kept: 9, Line: "abc"})
	server.Decide("second", viewstest.Majority(), electors, nil)
	server.Do(act("first", eventv1.ActKind_ACT_KIND_IMPLEMENTED, false))

	entries := releasedEntries(server)
	viewstest.Equal(t, "entries", describe(entries), []string{
		"first recorded of itself", " record_restored of itself", "second recorded of itself", "first followed_up of first",
	})
	for i, prefix := range []string{"dsm:", "dsm:abc:", "dsm:abc:", "dsm:abc:"} {
		viewstest.Equal(t, "id", entries[i].Id, fmt.Sprint(prefix, entries[i].Sequence))
	}

	server.Do(viewstest.Publish(false))
	server.CatchUp("dsm")
	restoredAt := entries[1].Sequence
	cached := viewstest.Call(server, query.FeedEntries,
		&feedv1.FeedEntriesRequest{Workspace: "dsm", Cached: []uint64{restoredAt}})
	viewstest.Equal(t, "lines", cached.Lines, map[string]uint64{"abc": restoredAt})
	if len(cached.Entries) != 1 || !cached.Entries[0].Withheld || cached.Entries[0].Entry.Page != "" {
		t.Errorf("without a public group the restore's entry is %v, want it withheld", cached.Entries)
	}
}
