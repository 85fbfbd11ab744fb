package systemtest

import (
	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// ReleaseCounter counts the feed entries that the views have released, and that the feeds will soon have.
type ReleaseCounter struct {
	srv   *NodeServer
	next  *feedv1.FeedEntriesRequest
	count int
}

// CountReleases returns a counter for the server's workspace.
func (srv *NodeServer) CountReleases() *ReleaseCounter {
	return &ReleaseCounter{srv: srv, next: &feedv1.FeedEntriesRequest{Workspace: srv.Room.Workspace}}
}

// Count reads only the entries since its last call.
func (c *ReleaseCounter) Count() int {
	c.srv.T.Helper()

	for {
		page, err := bus.Call(c.srv.T.Context(), c.srv.operator, query.FeedEntries, c.next)
		if err != nil {
			c.srv.T.Fatal(err)
		}
		if len(page.Entries) == 0 {
			return c.count
		}

		last := page.Entries[len(page.Entries)-1]
		c.next.AfterReleased, c.next.AfterSequence = last.Released, last.Entry.Sequence
		c.count += len(page.Entries)
	}
}

// AwaitFeeds waits until the feeds have every entry that the views have released.
func (srv *NodeServer) AwaitFeeds() {
	srv.T.Helper()
	srv.AwaitEntries(srv.Subscribe(`{}`).Token, srv.CountReleases().Count())
}
