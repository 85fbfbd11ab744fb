package feeds_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"tavolo/pkg/bus/call/feedcall"
	"tavolo/pkg/formats/feed"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// No reader gets entries of an initiative that is no longer public, on any channel. Their numbers stay reserved,
// and they are readable again when the initiative is public again.
func TestEntriesOfAClosedInitiativeAreWithheld(t *testing.T) {
	t.Parallel()

	server := newTestServer(t)
	subscription := server.subscribe("t", nil)
	server.release("a", 1, 2, 3)
	eventually(t, "the entries of a", func() bool { return len(server.pull("t", 0, 50).Entries) == 3 })
	server.release("b", 1)
	eventually(t, "the entry of b", func() bool { return len(server.pull("t", 0, 50).Entries) == 4 })
	server.setClosed("a", true)

	newest := func(before uint64, limit uint32) *feedv1.PullResponse {
		request := &feedv1.PullRequest{Token: hash("t"), After: before, Limit: limit, NewestFirst: true}
		return mustSend(server, feedcall.Pull, request)
	}

	if page := server.pull("t", 0, 50); !slices.Equal(ids(page.Entries), []string{"4=b:1"}) || page.CompleteTo != 4 || page.More {
		t.Errorf("ascending page = %v up to %d, more %v; want 4=b:1 up to 4 and no more", ids(page.Entries), page.CompleteTo, page.More)
	}
	if page := server.pull("t", 0, 2); len(page.Entries) != 0 || page.CompleteTo != 2 || !page.More {
		t.Errorf("page of withheld entries = %v up to %d, more %v; want none up to 2, and more", ids(page.Entries), page.CompleteTo, page.More)
	}
	if page := newest(0, 50); !slices.Equal(ids(page.Entries), []string{"4=b:1"}) {
		t.Errorf("newest entries = %v, want 4=b:1", ids(page.Entries))
	}
	if page := newest(4, 1); len(page.Entries) != 0 || page.More {
		t.Errorf("entries below 4 = %v, more %v; want none", ids(page.Entries), page.More)
	}

	listed := mustSend(server, feedcall.Entries, &feedv1.EntriesRequest{})
	if !slices.Equal(ids(listed.Entries), []string{"4=b:1"}) {
		t.Errorf("entries without a token = %v, want 4=b:1", ids(listed.Entries))
	}
	if got, last := readEntries(t, server.connectReader("t", subscription.Id), subscription.Id, 0, 1); last != 4 ||
		!strings.HasSuffix(got[0], feed.ID("b", 1)) {
		t.Errorf("entries on NATS = %v, want b:1 as number 4", got)
	}

	receiver := newReceiver(t, func(string) int { return http.StatusNoContent })
	mustSend(server, feedcall.AddWebhook, &feedv1.WebhookRequest{Subscription: subscription.Id, Url: receiver.URL})
	eventually(t, "the webhook is up to date", func() bool { return server.webhook(subscription.Id).Cursor == 4 })

	if got := receiver.acceptedIDs(); !slices.Equal(got, []string{feed.ID("b", 1)}) {
		t.Errorf("the webhook got %v, want b:1", got)
	}

	server.setClosed("a", false)
	server.release("a", 9)

	eventually(t, "the later entry", func() bool {
		return slices.Equal(ids(server.pull("t", 4, 50).Entries), []string{"5=a:9"})
	})

	if got := ids(server.pull("t", 0, 50).Entries); !slices.Equal(got, []string{"1=a:1", "2=a:2", "3=a:3", "4=b:1", "5=a:9"}) {
		t.Errorf("entries when public again = %v, want all five with their numbers", got)
	}
}

// A dead letter that is resent while its initiative is closed stays a dead letter and does not delay others.
func TestDeadLettersOfAClosedInitiativeStayAside(t *testing.T) {
	t.Parallel()

	server := newTestServer(t)
	receiver := newReceiver(t, func(string) int { return http.StatusBadRequest })
	subscription := server.subscribe("t", nil)
	webhook := mustSend(server, feedcall.AddWebhook, &feedv1.WebhookRequest{Subscription: subscription.Id, Url: receiver.URL}).Webhook
	server.release("a", 1)
	eventually(t, "the first letter", func() bool { return server.webhook(subscription.Id).DeadLetters == 1 })
	server.release("b", 1)
	eventually(t, "both letters", func() bool { return server.webhook(subscription.Id).DeadLetters == 2 })
	server.setClosed("a", true)
	receiver.setResponse(func(string) int { return http.StatusNoContent })
	mustSend(server, feedcall.Replay, &feedv1.WebhookActRequest{Webhook: webhook.Id})
	eventually(t, "the letter of b arrives", func() bool { return server.webhook(subscription.Id).DeadLetters == 1 })

	if got := receiver.acceptedIDs(); !slices.Equal(got, []string{feed.ID("b", 1)}) {
		t.Errorf("accepted entries = %v, want b:1", got)
	}

	server.setClosed("a", false)
	server.release("b", 2) // spares the wait for the next poll
	eventually(t, "the letter of a arrives", func() bool { return server.webhook(subscription.Id).DeadLetters == 0 })
}

func TestWebhook_GetsWhatWaitedWhileItsGroupWasPrivate(t *testing.T) {
	t.Parallel()

	server := newTestServer(t)
	subscription := server.subscribe("t", nil)
	server.release("a", 1, 2)
	eventually(t, "the entries of a", func() bool { return len(server.pull("t", 0, 50).Entries) == 2 })
	server.release("b", 1)
	server.setClosed("a", true)

	receiver := newReceiver(t, func(string) int { return http.StatusNoContent })
	webhook := mustSend(server, feedcall.AddWebhook, &feedv1.WebhookRequest{Subscription: subscription.Id, Url: receiver.URL}).Webhook
	eventually(t, "the webhook passes the private group", func() bool { return server.webhook(subscription.Id).Cursor == 3 })
	if wait := must[time.Duration](t)(server.service.DeliverNext(webhook.Id)); wait > 5*time.Second {
		t.Errorf("the webhook next looks at the private group in %v, want at most 5s", wait)
	}

	server.stop()
	server.setClosed("a", false)
	server.release("a", 3)
	server.start()
	eventually(t, "the webhook is up to date", func() bool { return server.webhook(subscription.Id).Cursor == 4 })

	want := []string{feed.ID("b", 1), feed.ID("a", 1), feed.ID("a", 2), feed.ID("a", 3)}
	if got := receiver.acceptedIDs(); !slices.Equal(got, want) {
		t.Errorf("the webhook got %v, want %v", got, want)
	}
}
