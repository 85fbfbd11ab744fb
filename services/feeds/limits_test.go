package feeds_test

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"tavolo/pkg/sqlite"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func scopeFor(workspaces ...string) *feedv1.FeedScope {
	s := &feedv1.FeedScope{}
	for _, ws := range workspaces {
		s.Places = append(s.Places, &feedv1.FeedPlace{Workspace: ws, Initiative: "i"})
	}
	return s
}

func (h *testServer) addHook(subscription, url string) (*feedv1.WebhookAdded, error) {
	return request[feedv1.WebhookAdded](h, "add_webhook", &feedv1.WebhookRequest{Subscription: subscription, Url: url})
}

func (h *testServer) endHook(id string) error {
	_, err := request[feedv1.WebhookEnded](h, "end_webhook", &feedv1.WebhookActRequest{Webhook: id})
	return err
}

func (h *testServer) revoke(id string) {
	h.t.Helper()
	must[*feedv1.Subscription](h.t)(request[feedv1.Subscription](h, "revoke", &feedv1.SubscriptionRequest{Id: id}))
}

// countRows returns the result of a count query on the database.
func (h *testServer) countRows(query string) (n int) {
	h.t.Helper()

	db, err := sqlite.Open(filepath.Join(h.dir, "feeds.db"), sqlite.Options{})
	if err != nil {
		h.t.Fatal(err)
	}
	defer func() {
		if err := db.Close(); err != nil {
			h.t.Error(err)
		}
	}()

	if err := db.Read().QueryRow(query).Scan(&n); err != nil {
		h.t.Fatal(err)
	}

	return n
}

// A department that reaches its limit does not affect others. Revoked and expired subscriptions do not count.
func TestSubscriptionLimitIsPerDepartment(t *testing.T) {
	t.Parallel()

	h := open(t)
	token := 0

	try := func(s *feedv1.FeedScope) (*feedv1.Subscription, error) {
		token++
		return request[feedv1.Subscription](h, "subscribe", &feedv1.SubscribeRequest{
			Token: hash(fmt.Sprint("t", token)), Scope: s, Days: 30,
		})
	}

	var last *feedv1.Subscription
	for range 50 {
		last = must[*feedv1.Subscription](t)(try(scopeFor("a")))
	}

	_, err := try(scopeFor("a"))
	wantCode(t, err, "feeds/subscriptions-too-many")
	_, err = try(scopeFor("b", "a"))
	wantCode(t, err, "feeds/subscriptions-too-many")

	for _, s := range []*feedv1.FeedScope{scopeFor("b"), nil} { // another department, and a subscription to everything
		if _, err := try(s); err != nil {
			t.Errorf("%v: %v", s, err)
		}
	}

	h.revoke(last.Id)
	if _, err := try(scopeFor("a", "a")); err != nil {
		t.Errorf("one was revoked: %v", err)
	}

	_, err = try(scopeFor("a"))
	wantCode(t, err, "feeds/subscriptions-too-many")
	h.advanceClock(31 * 24 * time.Hour)

	if _, err := try(scopeFor("a")); err != nil {
		t.Errorf("all have expired: %v", err)
	}
}

func TestWebhookLimitIsPerDepartment(t *testing.T) {
	t.Parallel()

	h := open(t)
	r := receive(t, accept)
	for n := range 5 {
		s := h.subscribe(fmt.Sprint("a", n), scopeFor("a"))
		for range 10 {
			must[*feedv1.WebhookAdded](t)(h.addHook(s.Id, r.URL))
		}
		_, err := h.addHook(s.Id, r.URL)
		wantCode(t, err, "feeds/webhooks-too-many")
	}

	more := h.subscribe("more", scopeFor("a", "b"))
	_, err := h.addHook(more.Id, r.URL)
	wantCode(t, err, "feeds/webhooks-too-many-here")
	other := must[*feedv1.WebhookAdded](t)(h.addHook(h.subscribe("b", scopeFor("b")).Id, r.URL))

	full := must[*feedv1.SubscriptionsResponse](t)(request[feedv1.SubscriptionsResponse](
		h, "subscriptions", &feedv1.SubscriptionsRequest{},
	)).Subscriptions[0]
	if err := h.endHook(full.Webhooks[0].Id); err != nil {
		t.Fatal(err)
	}

	must[*feedv1.WebhookAdded](t)(h.addHook(more.Id, r.URL))
	_, err = h.addHook(more.Id, r.URL)
	wantCode(t, err, "feeds/webhooks-too-many-here")
	h.revoke(full.Id)
	must[*feedv1.WebhookAdded](t)(h.addHook(more.Id, r.URL))
	h.release("b", 1)
	eventually(t, "the other department's arrives", func() bool { return len(r.arrived()) >= 1 && h.hookOf(other).Cursor == 1 })
}

func (h *testServer) hookOf(w *feedv1.WebhookAdded) *feedv1.Webhook {
	h.t.Helper()
	for _, x := range must[*feedv1.SubscriptionsResponse](h.t)(request[feedv1.SubscriptionsResponse](
		h, "subscriptions", &feedv1.SubscriptionsRequest{Id: w.Webhook.Subscription},
	)).Subscriptions[0].Webhooks {
		if x.Id == w.Webhook.Id {
			return x
		}
	}

	return nil
}

// When end_webhook returns, no request to the webhook is in progress and its data is deleted.
func TestEndedWebhookIsDeleted(t *testing.T) {
	t.Parallel()

	h := open(t)
	asked, release := make(chan struct{}, 1), make(chan struct{})

	r := receive(t, func(id string) int {
		switch id {
		case "a:1":
			return http.StatusBadRequest
		case "a:2":
			asked <- struct{}{}
			<-release
		}
		return http.StatusNoContent
	})

	s, w := h.subscribeWebhook("t", r.URL)
	h.release("a", 1)
	eventually(t, "one is put aside", func() bool { return h.webhook(s.Id).DeadLetters == 1 })
	h.release("a", 2)
	<-asked // a request is in progress

	if err := h.endHook(w.Webhook.Id); err != nil {
		t.Fatal(err)
	}

	close(release)
	for _, table := range []string{"webhook", "dead_letter"} {
		if n := h.countRows("SELECT count(*) FROM " + table); n != 0 {
			t.Errorf("%d rows of %s are kept", n, table)
		}
	}

	for _, verb := range []string{"end_webhook", "enable", "test_webhook", "replay", "dead_letters"} {
		_, err := request[feedv1.WebhookEnded](h, verb, &feedv1.WebhookActRequest{Webhook: w.Webhook.Id})
		wantCode(t, err, "feeds/unknown")
	}

	other := receive(t, accept)
	must[*feedv1.WebhookAdded](t)(h.addHook(s.Id, other.URL))
	h.release("a", 3)
	eventually(t, "another one has all", func() bool { return len(other.arrived()) == 3 })

	for _, g := range r.all() {
		if strings.HasPrefix(g, "a:3") {
			t.Error("sent after the end")
		}
	}
}

// After the end of a subscription its webhook addresses stay listed, without secrets.
func TestEndedSubscriptionLosesItsWebhookSecrets(t *testing.T) {
	t.Parallel()

	const secrets = "SELECT count(*) FROM webhook WHERE length(secret) > 0"
	ends := map[string]func(h *testServer, s *feedv1.Subscription){
		"feeds/token-revoked": func(h *testServer, s *feedv1.Subscription) {
			h.revoke(s.Id)
			if n := h.countRows(secrets); n != 0 {
				h.t.Errorf("%d secrets are kept", n)
			}
		},
		// noticed with the next entry or at the next start
		"feeds/token-expired": func(h *testServer, _ *feedv1.Subscription) {
			h.stop()
			h.advanceClock(91 * 24 * time.Hour)
			h.start()
		},
	}

	for reason, end := range ends {
		t.Run(reason, func(t *testing.T) {
			h := open(t)
			r := receive(t, accept)
			s, w := h.subscribeWebhook("t", r.URL+"/in?key=secret")

			if n := h.countRows(secrets); n != 1 {
				t.Fatalf("%d secrets", n)
			}

			end(h, s)
			eventually(t, "it has ended", func() bool { x := h.webhook(s.Id); return !x.Enabled && x.Reason == reason })

			if x := h.webhook(s.Id); x.Url != r.URL+"/in" || h.countRows(secrets) != 0 {
				t.Errorf("%v, %d secrets", x, h.countRows(secrets))
			}

			for _, verb := range []string{"enable", "test_webhook", "replay"} {
				_, err := request[feedv1.WebhookEnded](h, verb, &feedv1.WebhookActRequest{Webhook: w.Webhook.Id})
				wantCode(t, err, "feeds/subscription-ended")
			}

			_, err := h.addHook(s.Id, r.URL)
			wantCode(t, err, "feeds/subscription-ended")

			if err := h.endHook(w.Webhook.Id); err != nil {
				t.Errorf("it cannot be removed from the list: %v", err)
			}
			if len(r.all()) != 0 {
				t.Errorf("sent: %v", r.all())
			}
		})
	}
}
