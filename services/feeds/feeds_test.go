package feeds_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"tavolo/pkg/bus/call/feedcall"
	"tavolo/pkg/formats/feed"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/feeds"
)

// ids returns the numbers and short ids of entries, without the common prefix.
func ids(entries []*feedv1.NumberedEntry) (labels []string) {
	for _, e := range entries {
		labels = append(labels, fmt.Sprintf("%d=%s", e.N, strings.TrimPrefix(e.Entry.Id, "tag:tavolo.example.it,2026:")))
	}
	return labels
}

func TestEntryNumbersArePermanent(t *testing.T) {
	t.Parallel()

	server := newTestServer(t)
	server.subscribe("t", nil)
	server.release("a", 3, 5)
	eventually(t, "the entries of a", func() bool { return len(server.pull("t", 0, 50).Entries) == 2 })
	server.release("b", 2)
	eventually(t, "the entry of b", func() bool { return len(server.pull("t", 0, 50).Entries) == 3 })
	server.release("a", 9)
	eventually(t, "the later entry of a", func() bool { return len(server.pull("t", 0, 50).Entries) == 4 })
	want := []string{"1=a:3", "2=a:5", "3=b:2", "4=a:9"}
	server.stop()
	server.release("a", 11) // the service is stopped and misses the announcement
	server.start()
	eventually(t, "the entry released during the stop", func() bool { return len(server.pull("t", 0, 50).Entries) == 5 })

	if got := ids(server.pull("t", 0, 50).Entries); !slices.Equal(got[:4], want) || got[4] != "5=a:11" {
		t.Errorf("entries after a restart = %v, want %v and 5=a:11", got, want)
	}

	page := server.pull("t", 1, 2)
	if got := ids(page.Entries); !slices.Equal(got, want[1:3]) || page.CompleteTo != 3 || !page.More {
		t.Errorf("two entries after 1 = %v up to %d, more %v; want %v up to 3, and more", got, page.CompleteTo, page.More, want[1:3])
	}

	newest := mustSend(server, feedcall.Pull, &feedv1.PullRequest{Token: hash("t"), Limit: 2, NewestFirst: true})
	if got := ids(newest.Entries); !slices.Equal(got, []string{"5=a:11", "4=a:9"}) || !newest.More {
		t.Errorf("newest two entries = %v, more %v; want numbers 5 and 4, and more", got, newest.More)
	}
}

// While the views are being rebuilt, a reader gets no entries but misses none afterwards: its cursor waits.
func TestCursorWaitsWhileTheViewsAreRebuilt(t *testing.T) {
	t.Parallel()

	server := newTestServer(t)
	server.subscribe("t", nil)
	server.release("a", 1, 2, 3)
	eventually(t, "the entries", func() bool { return server.pull("t", 0, 50).CompleteTo == 3 })
	server.setViewsLost(true)
	server.advanceClock(2 * time.Minute) // the cached entries have expired

	if page := server.pull("t", 0, 50); len(page.Entries) != 0 || page.CompleteTo != 0 {
		t.Errorf("during the rebuild: %d entries up to %d, want none up to 0", len(page.Entries), page.CompleteTo)
	}

	server.setViewsLost(false)
	if page := server.pull("t", 0, 50); len(page.Entries) != 3 || page.CompleteTo != 3 {
		t.Errorf("after the rebuild: %d entries up to %d, want 3 up to 3", len(page.Entries), page.CompleteTo)
	}
}

func TestWebhookPausesWhileTheViewsAreRebuilt(t *testing.T) {
	t.Parallel()

	server := newTestServer(t)
	server.subscribe("reader", nil)
	server.release("a", 1)
	eventually(t, "the entry", func() bool { return server.pull("reader", 0, 50).CompleteTo == 1 })
	server.setViewsLost(true)
	server.advanceClock(2 * time.Minute) // the cached entry has expired

	_, added := server.subscribeWebhook("t", newReceiver(t, accept).URL)
	if pause, err := server.service.DeliverNext(added.Webhook.Id); err != nil || pause <= 0 || pause > time.Minute {
		t.Errorf("pause before asking the views again = %v, %v; want some seconds", pause, err)
	}
}

func TestSubscriptionLastsUntilRevoked(t *testing.T) {
	t.Parallel()

	server, receiver := newTestServer(t), newReceiver(t, accept)
	subscription := mustSend(server, feedcall.Subscribe, &feedv1.SubscribeRequest{Token: hash("t"), UntilRevoked: true})
	if subscription.ExpiresAt != nil {
		t.Errorf("the subscription expires at %v, want no end", subscription.ExpiresAt.AsTime())
	}
	mustSend(server, feedcall.AddWebhook, &feedv1.WebhookRequest{Subscription: subscription.Id, Url: receiver.URL})

	server.advanceClock(20 * 366 * 24 * time.Hour)
	server.release("a", 1)
	eventually(t, "a delivery after twenty years", func() bool { return len(receiver.acceptedIDs()) == 1 })
	readEntries(t, server.connectReader("t", subscription.Id), subscription.Id, 0, 1)

	server.revoke(subscription.Id)
	_, err := send(server, feedcall.Pull, &feedv1.PullRequest{Token: hash("t")})
	wantCode(t, err, "feeds/token-revoked")
}

func TestTokenExpiresAndCanBeRevoked(t *testing.T) {
	t.Parallel()

	server := newTestServer(t)
	subscription := server.subscribe("t", &feedv1.FeedScope{Places: []*feedv1.FeedPlace{{Workspace: "a"}}, Outcomes: []eventv1.Outcome{eventv1.Outcome_OUTCOME_ADOPTED}})
	_, err := send(server, feedcall.Pull, &feedv1.PullRequest{Token: hash("another")})
	wantCode(t, err, "feeds/token-unknown")
	server.advanceClock(90*24*time.Hour - time.Second)
	server.pull("t", 0, 1)
	server.advanceClock(2 * time.Second)
	_, err = send(server, feedcall.Pull, &feedv1.PullRequest{Token: hash("t")})
	wantCode(t, err, "feeds/token-expired")

	server.revoke(subscription.Id)
	_, err = send(server, feedcall.Pull, &feedv1.PullRequest{Token: hash("t")})
	wantCode(t, err, "feeds/token-revoked")

	tooManyPlaces := slices.Repeat([]*feedv1.FeedPlace{{Workspace: "a"}}, 501)
	for want, request := range map[string]*feedv1.SubscribeRequest{
		"feeds/label-too-long":          {Label: strings.Repeat("x", 81)},
		"feeds/days-out-of-range":       {Days: 367},
		"feeds/days-and-until-revoked":  {Days: 30, UntilRevoked: true},
		"feeds/scope-without-workspace": {Scope: &feedv1.FeedScope{Places: []*feedv1.FeedPlace{{Initiative: "i"}}}},
		"feeds/scope-malformed":         {Scope: &feedv1.FeedScope{Areas: []eventv1.Area{77}}},
		"feeds/scope-too-large":         {Scope: &feedv1.FeedScope{Places: tooManyPlaces}},
	} {
		request.Token = hash(want)
		_, err := send(server, feedcall.Subscribe, request)
		wantCode(t, err, want)
	}
}

func TestStartRefusesAMissingOrDamagedKey(t *testing.T) {
	t.Parallel()

	server := newTestServer(t)
	server.subscribe("t", nil)
	server.stop()
	key := filepath.Join(server.dir, "key")

	content, err := os.ReadFile(key)
	if err != nil {
		t.Fatal(err)
	}

	start := func() error {
		service, err := feeds.Start(t.Context(), feeds.Options{Conn: server.connect("feeds"), Dir: server.dir})
		if err == nil {
			return service.Stop()
		}
		return err
	}

	for want, damage := range map[string]func() error{
		"feeds/key-missing":   func() error { return os.Remove(key) },
		"feeds/key-damaged":   func() error { return os.WriteFile(key, []byte("xyz"), 0o600) },
		"feeds/key-file-open": func() error { return os.Chmod(key, 0o644) },
	} {
		if err := os.WriteFile(key, content, 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.Chmod(key, 0o600); err != nil {
			t.Fatal(err)
		}
		if err := damage(); err != nil {
			t.Fatal(err)
		}
		wantCode(t, start(), want)
	}
}

func (server *testServer) subscribeWebhook(token, url string) (*feedv1.Subscription, *feedv1.WebhookAdded) {
	server.t.Helper()
	subscription := server.subscribe(token, nil)
	return subscription, mustSend(server, feedcall.AddWebhook, &feedv1.WebhookRequest{Subscription: subscription.Id, Url: url})
}

func accept(string) int { return http.StatusNoContent }

// A failing webhook retries entries in order. After the last attempt it is disabled with a reason, and continues at
// the same entry when enabled.
func TestDisabledWebhookContinuesWhereItStopped(t *testing.T) {
	t.Parallel()

	server := newTestServer(t)
	badGateway := func(string) int { return http.StatusBadGateway }
	receiver := newReceiver(t, badGateway)
	subscription, added := server.subscribeWebhook("t", receiver.URL+"/hook")
	server.release("a", 1, 2, 3)
	eventually(t, "the webhook is disabled", func() bool { return !server.webhook(subscription.Id).Enabled })

	if webhook := server.webhook(subscription.Id); webhook.Reason != "feeds/webhook-fails" || webhook.Status != http.StatusBadGateway || webhook.Cursor != 0 {
		t.Errorf("webhook = %v, want feeds/webhook-fails with status 502 at cursor 0", webhook)
	}
	if got := receiver.allAttempts(); len(got) != feed.DeliveryAttempts || slices.ContainsFunc(got, func(attempt string) bool { return attempt != "a:1 502" }) {
		t.Errorf("%d attempts: %v; want %d of a:1", len(got), got, feed.DeliveryAttempts)
	}

	receiver.setResponse(accept)
	server.release("a", 4)
	mustSend(server, feedcall.EnableWebhook, &feedv1.WebhookActRequest{Webhook: added.Webhook.Id})

	// an entry whose arrival is not stored yet would be sent again
	eventually(t, "the cursor is past all entries", func() bool { return server.webhook(subscription.Id).Cursor == 4 })
	server.stop()
	server.start()
	server.release("a", 5)
	eventually(t, "the next arrived", func() bool { return len(receiver.acceptedIDs()) == 5 })

	if got := receiver.acceptedIDs(); !slices.Equal(got, []string{"a:1", "a:2", "a:3", "a:4", "a:5"}) {
		t.Errorf("accepted entries = %v, want a:1 to a:5 in order", got)
	}
}

// An entry that the receiver rejects is retried like any failure. After the last attempt it becomes a dead letter,
// which no longer delays others and can be resent.
func TestRejectedEntryBecomesADeadLetter(t *testing.T) {
	t.Parallel()

	server := newTestServer(t)
	receiver := newReceiver(t, func(id string) int {
		if id == "a:2" {
			return http.StatusBadRequest
		}
		return http.StatusNoContent
	})

	subscription, added := server.subscribeWebhook("t", receiver.URL)
	server.release("a", 1, 2, 3)
	eventually(t, "the others arrived", func() bool { return len(receiver.acceptedIDs()) == 2 })
	act := &feedv1.WebhookActRequest{Webhook: added.Webhook.Id}

	letters := mustSend(server, feedcall.DeadLetters, act).DeadLetters
	if len(letters) != 1 || letters[0].Entry != "a:2" || letters[0].N != 2 || letters[0].Status != http.StatusBadRequest || server.webhook(subscription.Id).DeadLetters != 1 {
		t.Fatalf("dead letters = %v, want only a:2 with number 2 and status 400", letters)
	}

	// rejected again: it stays a dead letter
	mustSend(server, feedcall.Replay, act)
	// entry 2 had all its attempts and one more, the others once
	eventually(t, "the dead letter is resent", func() bool { return len(receiver.allAttempts()) == feed.DeliveryAttempts+3 })
	receiver.setResponse(accept)

	if n := mustSend(server, feedcall.Replay, &feedv1.WebhookActRequest{Webhook: added.Webhook.Id, Numbers: []uint64{2, 99}}).Replayed; n != 1 {
		t.Errorf("Replayed = %d, want 1", n)
	}

	eventually(t, "the dead letter is accepted", func() bool { return server.webhook(subscription.Id).DeadLetters == 0 })
	if got := receiver.acceptedIDs(); !slices.Equal(got, []string{"a:1", "a:3", "a:2"}) {
		t.Errorf("accepted entries = %v, want a:1, a:3, a:2", got)
	}
}

func TestWebhookStopsWhenGoneRedirectedOrRevoked(t *testing.T) {
	t.Parallel()

	for reason, status := range map[string]int{"feeds/webhook-gone": http.StatusGone, "feeds/webhook-redirects": http.StatusFound} {
		t.Run(reason, func(t *testing.T) {
			server := newTestServer(t)
			receiver := newReceiver(t, func(string) int { return status })
			subscription, _ := server.subscribeWebhook("t", receiver.URL)
			server.release("a", 1)
			eventually(t, "the webhook is disabled", func() bool { return server.webhook(subscription.Id).Reason == reason })
			if slices.ContainsFunc(receiver.allAttempts(), func(attempt string) bool { return strings.HasPrefix(attempt, " ") }) {
				t.Errorf("attempts = %v, want none that follows a redirect", receiver.allAttempts())
			}
		})
	}

	t.Run("feeds/token-revoked", func(t *testing.T) {
		server := newTestServer(t)
		receiver := newReceiver(t, accept)
		subscription, _ := server.subscribeWebhook("t", receiver.URL)
		server.revoke(subscription.Id)
		server.release("a", 1)
		eventually(t, "the webhook is disabled", func() bool { return server.webhook(subscription.Id).Reason == "feeds/token-revoked" })
		if len(receiver.allAttempts()) != 0 {
			t.Errorf("attempts after the revocation = %v, want none", receiver.allAttempts())
		}
	})
}

func TestSlowWebhookDelaysNoOther(t *testing.T) {
	t.Parallel()
	server := newTestServer(t)
	release := make(chan struct{})
	slow := newReceiver(t, func(string) int { <-release; return http.StatusNoContent })
	defer close(release)

	fast := newReceiver(t, accept)
	server.subscribeWebhook("slow", slow.URL)
	server.subscribeWebhook("fast", fast.URL)

	for n := range uint64(20) {
		server.release("a", n+1)
	}

	eventually(t, "the fast receiver has all entries", func() bool { return len(fast.acceptedIDs()) == 20 })
	server.stop() // Stop returns although the slow receiver has not responded
}

func TestTestMessageReturnsTheReceiversStatus(t *testing.T) {
	t.Parallel()

	server := newTestServer(t)
	receiver := newReceiver(t, accept)
	_, added := server.subscribeWebhook("t", receiver.URL+"/?key=secret")
	if strings.Contains(added.Webhook.Url, "secret") || !strings.HasPrefix(added.Secret, "whsec_") {
		t.Errorf("added webhook = %v, want a secret and no parameters in the address", added)
	}

	sendTest := func() *feedv1.WebhookTested {
		return mustSend(server, feedcall.TestWebhook, &feedv1.WebhookActRequest{Webhook: added.Webhook.Id})
	}

	if got := sendTest(); got.Status != http.StatusNoContent || got.Reason != "" {
		t.Errorf("test of a running receiver = %v, want status 204", got)
	}

	receiver.Close()
	if got := sendTest(); got.Status != 0 || got.Reason != "feeds/webhook-unreachable" {
		t.Errorf("test of a closed receiver = %v, want feeds/webhook-unreachable", got)
	}

	wantRefusal(server, feedcall.TestWebhook, "missing", "feeds/unknown")
}

// A client reads the newest entries page by page, each page from the last entry of the one before. An empty page
// would end this, so the service must skip any number of other entries.
func TestNarrowSubscriptionFindsOldEntriesBehindManyOthers(t *testing.T) {
	feeds.LimitScanRows(t, 3)
	server := newTestServer(t)
	server.subscribe("all", nil)
	server.subscribe("a", &feedv1.FeedScope{Places: []*feedv1.FeedPlace{{Workspace: "a"}}})
	server.release("a", 1)
	eventually(t, "the entry of a", func() bool { return server.pull("all", 0, 50).CompleteTo == 1 })
	server.release("b", 1, 2, 3, 4, 5, 6, 7)
	eventually(t, "the entries of b", func() bool { return server.pull("all", 6, 50).CompleteTo == 8 })

	page := mustSend(server, feedcall.Pull, &feedv1.PullRequest{
		Token: hash("a"), NewestFirst: true, Limit: 2,
	})
	if len(page.Entries) != 1 || page.Entries[0].N != 1 || page.More {
		t.Errorf("newest entries of a = %v, more %v; want only number 1", page.Entries, page.More)
	}
}

// A department stopped publishing after a busy week. Its entries must not push those of others off the newest page.
func TestNewestPage_HasNoGapsForPrivateEntries(t *testing.T) {
	t.Parallel()
	server := newTestServer(t)
	server.subscribe("all", nil)
	server.release("a", 1, 2, 3)
	eventually(t, "the entries of a", func() bool { return server.pull("all", 0, 50).CompleteTo == 3 })
	server.release("b", 1, 2, 3, 4)
	eventually(t, "the entries of b", func() bool { return server.pull("all", 0, 50).CompleteTo == 7 })
	server.setClosed("b", true)
	newest := &feedv1.PullRequest{Token: hash("all"), NewestFirst: true, Limit: 2}

	page := mustSend(server, feedcall.Pull, newest)
	if len(page.Entries) != 2 || page.Entries[0].N != 3 || page.Entries[1].N != 2 || !page.More {
		t.Errorf("newest two entries = %v, more %v; want numbers 3 and 2, and more", page.Entries, page.More)
	}
}
