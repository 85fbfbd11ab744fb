package feeds_test

import (
	"net/http"
	"os"
	"slices"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/feedcall"
	"tavolo/pkg/formats/feed"
	"tavolo/pkg/ops/outgoing"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// restoreRecord leaves workspace w with its first entry, a restore as commit 2, and a repeated vote as commit 3.
func (server *testServer) restoreRecord() {
	entry := func(seq uint64, kind feedv1.EntryKind, initiative string) *feedv1.ReleasedEntry {
		id := feed.IDInLine("w", "abc", seq)
		return &feedv1.ReleasedEntry{Released: seq, Entry: &feedv1.Entry{
			Id: id, About: id, Kind: kind, Sequence: seq, Workspace: "w", Initiative: initiative,
			RecordedAt: timestamppb.New(server.now),
		}}
	}

	server.mu.Lock()
	defer server.mu.Unlock()
	server.lines = map[string]uint64{"abc": 2}
	server.entries["w"] = append(server.entries["w"][:1],
		entry(2, feedv1.EntryKind_ENTRY_KIND_RECORD_RESTORED, ""), entry(3, feedv1.EntryKind_ENTRY_KIND_RECORDED, "i"))
}

func TestReadersLearnOfRestoreAndMissNothing(t *testing.T) {
	t.Parallel()

	for name, restoresDatabase := range map[string]bool{"whole backup": true, "only the log": false} {
		t.Run(name, func(t *testing.T) {
			server := newTestServer(t)
			subscription := server.subscribe("t", &feedv1.FeedScope{Places: []*feedv1.FeedPlace{{Workspace: "w", Initiative: "i"}}})
			receiver := newReceiver(t, func(string) int { return http.StatusNoContent })
			mustSend(server, feedcall.AddWebhook, &feedv1.WebhookRequest{Subscription: subscription.Id, Url: receiver.URL})
			awaitCursor := func(n uint64) {
				eventually(t, "the webhook is up to date", func() bool { return server.webhook(subscription.Id).Cursor == n })
			}

			server.release("w", 1)
			awaitCursor(1)
			server.stop()
			database := must[[]byte](t)(os.ReadFile(server.dir + "/feeds.db"))
			server.start()
			server.release("w", 2, 3, 4)
			awaitCursor(4)

			server.stop()
			if restoresDatabase {
				if err := os.WriteFile(server.dir+"/feeds.db", database, 0o600); err != nil {
					t.Fatal(err)
				}
			}
			server.restoreRecord()
			server.start()
			awaitCursor(uint64(server.now.UnixMilli()) + 1)

			want := []string{"w:1", "w:2", "w:3", "w:4", "w:abc:2", "w:abc:3"}
			if got := receiver.acceptedIDs(); !slices.Equal(got, want) {
				t.Errorf("the webhook got %v, want %v", got, want)
			}
			if got := server.pull("t", 4, 50).Entries; len(got) != 2 {
				t.Errorf("after the last lost number a reader gets %v, want the restore and the repeated vote", ids(got))
			}
			if got := server.pull("t", 0, 50).Entries; len(got) != 3 {
				t.Errorf("a new reader gets %v, want no lost entry", ids(got))
			}

			filtered := &feedv1.EntriesRequest{Filter: &feedv1.PublicFilter{Workspace: "w"}, NewestFirst: true}
			if got := mustSend(server, feedcall.Entries, filtered).Entries; len(got) != 1 || got[0].Entry.Sequence != 2 {
				t.Errorf("a public feed without decisions has %v, want only the restore", ids(got))
			}
		})
	}
}

func TestWebhooksWaitWhileOutgoingIsHeld(t *testing.T) {
	t.Parallel()

	server := newTestServer(t)
	restart := func(hold outgoing.Hold) {
		server.stop()
		server.hold = hold
		server.start()
	}
	restart(true)

	subscription := server.subscribe("t", nil)
	receiver := newReceiver(t, func(string) int { return http.StatusNoContent })
	mustSend(server, feedcall.AddWebhook, &feedv1.WebhookRequest{Subscription: subscription.Id, Url: receiver.URL})
	server.release("w", 1)
	eventually(t, "the entry has a number", func() bool { return len(server.pull("t", 0, 1).Entries) == 1 })

	tested := mustSend(server, feedcall.TestWebhook, &feedv1.WebhookActRequest{Webhook: server.webhook(subscription.Id).Id})
	if got := receiver.allAttempts(); len(got) > 0 || tested.Reason != "outgoing/held" {
		t.Errorf("while held the receiver got %v, and the test says %q; want nothing and outgoing/held", got, tested.Reason)
	}

	restart(false)
	eventually(t, "the held entry arrives", func() bool { return slices.Equal(receiver.acceptedIDs(), []string{"w:1"}) })
}
