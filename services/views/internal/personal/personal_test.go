package personal

import (
	"slices"
	"testing"

	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/aggregate"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/viewstest"
)

func TestPersonalRecord_HasOnlyHerStoredMarks(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	server.ServePeople("")
	item := aggregate.Key{Kind: aggregate.Item, ID: "csm:i1"}
	server.AppendFact(item, "u1", &eventv1.ItemMarked{Participant: "u1", Important: true})

	isMark := func(entry *apiv1.OfOneEntry) bool { return entry.Event == "item_marked" }
	for participant, want := range map[string]bool{"u1": true, "p1": false} {
		req := &apiv1.OfOneRequest{Workspace: "dsm", Initiative: "csm", Participant: participant}
		entries := viewstest.Call(server, query.PersonalRecord, req).Entries
		viewstest.Equal(t, "the data of "+participant+" have the mark", slices.ContainsFunc(entries, isMark), want)
	}
}
