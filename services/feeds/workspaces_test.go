package feeds_test

import (
	"slices"
	"testing"

	"tavolo/pkg/bus/call/feedcall"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/feeds"
)

// eraseWorkspace erases twice, as after a kill.
func (server *testServer) eraseWorkspace(workspace string) {
	server.stop()
	server.mu.Lock()
	delete(server.entries, workspace)
	server.mu.Unlock()

	for range 2 {
		if err := feeds.EraseWorkspace(server.t.Context(), server.dir, workspace); err != nil {
			server.t.Fatal(err)
		}
	}
	server.start()
}

func TestEraseWorkspace_WiderReadersMissNothing(t *testing.T) {
	t.Parallel()

	server := newTestServer(t)
	receiver := newReceiver(t, accept)
	narrow := server.subscribe("narrow", &feedv1.FeedScope{Places: []*feedv1.FeedPlace{{Workspace: "gone"}}})
	mustSend(server, feedcall.AddWebhook, &feedv1.WebhookRequest{Subscription: narrow.Id, Url: receiver.URL})
	server.subscribe("both", &feedv1.FeedScope{Places: []*feedv1.FeedPlace{{Workspace: "gone"}, {Workspace: "w"}}})
	server.subscribe("all", nil)

	server.release("w", 1)
	eventually(t, "the first entry has a number", func() bool { return len(server.pull("all", 0, 50).Entries) == 1 })
	server.release("gone", 1, 2)
	eventually(t, "the webhook is up to date", func() bool { return server.webhook(narrow.Id).Cursor == 3 })

	server.eraseWorkspace("gone")
	server.release("w", 2)
	eventually(t, "the new entry has a number", func() bool { return len(server.pull("all", 0, 50).Entries) == 2 })

	const cursor = 3 // the number of the last erased entry
	for _, token := range []string{"all", "both"} {
		if got := server.pull(token, cursor, 50).Entries; len(got) != 1 || got[0].N != cursor+1 {
			t.Errorf("after its cursor the subscription %q has %v, want the new entry with the next number", token, got)
		}
	}
	_, err := send(server, feedcall.Pull, &feedv1.PullRequest{Token: hash("narrow")})
	wantCode(t, err, "feeds/token-unknown")
}

func TestEraseWorkspace_KeepsOtherListsOfAnAddress(t *testing.T) {
	t.Parallel()

	s := newFollowerServer(t)
	var link string
	for _, workspace := range []string{"gone", "w", ""} {
		mustSend(s.testServer, feedcall.Follow, &feedv1.FollowRequest{Network: "a", Follower: &feedv1.Follower{
			Address: ada, Filter: &feedv1.PublicFilter{Workspace: workspace}, Frequency: feedv1.Frequency_FREQUENCY_WEEKLY,
			Language: "en",
		}})
		if link == "" {
			link = s.nextLink()
		}
	}
	s.confirmAll(link)

	s.eraseWorkspace("gone")

	var got []string
	for _, list := range s.visit(&feedv1.FollowLinkRequest{Token: link}).Lists {
		got = append(got, list.Follower.GetFilter().GetWorkspace())
	}
	slices.Sort(got)
	if want := []string{"", "w"}; !slices.Equal(got, want) {
		t.Errorf("the address follows the workspaces %q, want %q", got, want)
	}
}
