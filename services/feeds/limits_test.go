package feeds_test

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"tavolo/pkg/bus/call/feedcall"
	"tavolo/pkg/storage/sqlite"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func scopeFor(workspaces ...string) *feedv1.FeedScope {
	scope := &feedv1.FeedScope{}
	for _, ws := range workspaces {
		scope.Places = append(scope.Places, &feedv1.FeedPlace{Workspace: ws, Initiative: "i"})
	}
	return scope
}

func (server *testServer) addWebhook(subscription, url string) (*feedv1.WebhookAdded, error) {
	return send(server, feedcall.AddWebhook, &feedv1.WebhookRequest{Subscription: subscription, Url: url})
}

func (server *testServer) endWebhook(id string) error {
	_, err := send(server, feedcall.EndWebhook, &feedv1.WebhookActRequest{Webhook: id})
	return err
}

func (server *testServer) revoke(id string) {
	server.t.Helper()
	mustSend(server, feedcall.Revoke, &feedv1.SubscriptionRequest{Id: id})
}

func (server *testServer) countRows(query string) (n int) {
	server.t.Helper()

	db, err := sqlite.Open(filepath.Join(server.dir, "feeds.db"), sqlite.Options{})
	if err != nil {
		server.t.Fatal(err)
	}
	defer func() {
		if err := db.Close(); err != nil {
			server.t.Error(err)
		}
	}()

	if err := db.Read().QueryRow(query).Scan(&n); err != nil {
		server.t.Fatal(err)
	}

	return n
}

// A department that reaches its limit does not affect others. Revoked and expired subscriptions do not count.
func TestSubscriptionLimitIsPerDepartment(t *testing.T) {
	t.Parallel()

	server := newTestServer(t)
	token := 0

	subscribe := func(scope *feedv1.FeedScope) (*feedv1.Subscription, error) {
		token++
		return send(server, feedcall.Subscribe, &feedv1.SubscribeRequest{
			Token: hash(fmt.Sprint("t", token)), Scope: scope, Days: 30,
		})
	}

	var last *feedv1.Subscription
	for range 50 {
		last = must[*feedv1.Subscription](t)(subscribe(scopeFor("a")))
	}

	_, err := subscribe(scopeFor("a"))
	wantCode(t, err, "feeds/subscriptions-too-many")
	_, err = subscribe(scopeFor("b", "a"))
	wantCode(t, err, "feeds/subscriptions-too-many")

	for _, scope := range []*feedv1.FeedScope{scopeFor("b"), nil} { // another department, and a subscription to everything
		if _, err := subscribe(scope); err != nil {
			t.Errorf("subscribing to %v = %v, want success", scope, err)
		}
	}

	server.revoke(last.Id)
	if _, err := subscribe(scopeFor("a", "a")); err != nil {
		t.Errorf("subscribing after a revocation = %v, want success", err)
	}

	_, err = subscribe(scopeFor("a"))
	wantCode(t, err, "feeds/subscriptions-too-many")
	server.advanceClock(31 * 24 * time.Hour)

	if _, err := subscribe(scopeFor("a")); err != nil {
		t.Errorf("subscribing after all have expired = %v, want success", err)
	}
}

func TestWebhookLimitIsPerDepartment(t *testing.T) {
	t.Parallel()

	server := newTestServer(t)
	receiver := newReceiver(t, accept)
	for n := range 5 {
		subscription := server.subscribe(fmt.Sprint("a", n), scopeFor("a"))
		for range 10 {
			must[*feedv1.WebhookAdded](t)(server.addWebhook(subscription.Id, receiver.URL))
		}
		_, err := server.addWebhook(subscription.Id, receiver.URL)
		wantCode(t, err, "feeds/webhooks-too-many")
	}

	shared := server.subscribe("more", scopeFor("a", "b"))
	_, err := server.addWebhook(shared.Id, receiver.URL)
	wantCode(t, err, "feeds/webhooks-too-many-here")
	other := must[*feedv1.WebhookAdded](t)(server.addWebhook(server.subscribe("b", scopeFor("b")).Id, receiver.URL))

	full := mustSend(server, feedcall.ListSubscriptions, &feedv1.SubscriptionsRequest{}).Subscriptions[0]
	if err := server.endWebhook(full.Webhooks[0].Id); err != nil {
		t.Fatal(err)
	}

	must[*feedv1.WebhookAdded](t)(server.addWebhook(shared.Id, receiver.URL))
	_, err = server.addWebhook(shared.Id, receiver.URL)
	wantCode(t, err, "feeds/webhooks-too-many-here")
	server.revoke(full.Id)
	must[*feedv1.WebhookAdded](t)(server.addWebhook(shared.Id, receiver.URL))
	server.release("b", 1)
	eventually(t, "the other department's entry", func() bool { return len(receiver.acceptedIDs()) >= 1 && server.currentWebhook(other).Cursor == 1 })
}

func (server *testServer) currentWebhook(added *feedv1.WebhookAdded) *feedv1.Webhook {
	server.t.Helper()
	for _, webhook := range mustSend(server, feedcall.ListSubscriptions, &feedv1.SubscriptionsRequest{Id: added.Webhook.Subscription}).Subscriptions[0].Webhooks {
		if webhook.Id == added.Webhook.Id {
			return webhook
		}
	}

	return nil
}

// When end_webhook returns, no request to the webhook is in progress and its data is deleted.
func TestEndedWebhookIsDeleted(t *testing.T) {
	t.Parallel()

	server := newTestServer(t)
	requestStarted, release := make(chan struct{}, 1), make(chan struct{})

	receiver := newReceiver(t, func(id string) int {
		switch id {
		case "a:1":
			return http.StatusBadRequest
		case "a:2":
			requestStarted <- struct{}{}
			<-release
		}
		return http.StatusNoContent
	})

	subscription, added := server.subscribeWebhook("t", receiver.URL)
	server.release("a", 1)
	eventually(t, "the dead letter", func() bool { return server.webhook(subscription.Id).DeadLetters == 1 })
	server.release("a", 2)
	<-requestStarted // a request is in progress

	if err := server.endWebhook(added.Webhook.Id); err != nil {
		t.Fatal(err)
	}

	close(release)
	for _, table := range []string{"webhook", "dead_letter"} {
		if n := server.countRows("SELECT count(*) FROM " + table); n != 0 {
			t.Errorf("%d rows in %s, want 0", n, table)
		}
	}

	id := added.Webhook.Id
	wantRefusal(server, feedcall.EndWebhook, id, "feeds/unknown")
	wantRefusal(server, feedcall.EnableWebhook, id, "feeds/unknown")
	wantRefusal(server, feedcall.TestWebhook, id, "feeds/unknown")
	wantRefusal(server, feedcall.Replay, id, "feeds/unknown")
	wantRefusal(server, feedcall.DeadLetters, id, "feeds/unknown")

	other := newReceiver(t, accept)
	must[*feedv1.WebhookAdded](t)(server.addWebhook(subscription.Id, other.URL))
	server.release("a", 3)
	eventually(t, "a new webhook has all entries", func() bool { return len(other.acceptedIDs()) == 3 })

	for _, attempt := range receiver.allAttempts() {
		if strings.HasPrefix(attempt, "a:3") {
			t.Errorf("attempt %s after the end of the webhook, want none", attempt)
		}
	}
}

// After the end of a subscription its webhook addresses stay listed, without secrets.
func TestEndedSubscriptionLosesItsWebhookSecrets(t *testing.T) {
	t.Parallel()

	const secrets = "SELECT count(*) FROM webhook WHERE length(secret) > 0"
	ends := map[string]func(server *testServer, subscription *feedv1.Subscription){
		"feeds/token-revoked": func(server *testServer, subscription *feedv1.Subscription) {
			server.revoke(subscription.Id)
			if n := server.countRows(secrets); n != 0 {
				server.t.Errorf("%d secrets after the revocation, want 0", n)
			}
		},
		// noticed with the next entry or at the next start
		"feeds/token-expired": func(server *testServer, _ *feedv1.Subscription) {
			server.stop()
			server.advanceClock(91 * 24 * time.Hour)
			server.start()
		},
	}

	for reason, end := range ends {
		t.Run(reason, func(t *testing.T) {
			server := newTestServer(t)
			receiver := newReceiver(t, accept)
			subscription, added := server.subscribeWebhook("t", receiver.URL+"/in?key=secret")

			if n := server.countRows(secrets); n != 1 {
				t.Fatalf("%d secrets before the end, want 1", n)
			}

			end(server, subscription)
			eventually(t, "the webhook is disabled", func() bool {
				webhook := server.webhook(subscription.Id)
				return !webhook.Enabled && webhook.Reason == reason
			})

			if webhook := server.webhook(subscription.Id); webhook.Url != receiver.URL+"/in" || server.countRows(secrets) != 0 {
				t.Errorf("webhook = %v with %d secrets, want no parameters and no secret", webhook, server.countRows(secrets))
			}

			wantRefusal(server, feedcall.EnableWebhook, added.Webhook.Id, "feeds/subscription-ended")
			wantRefusal(server, feedcall.TestWebhook, added.Webhook.Id, "feeds/subscription-ended")
			wantRefusal(server, feedcall.Replay, added.Webhook.Id, "feeds/subscription-ended")

			_, err := server.addWebhook(subscription.Id, receiver.URL)
			wantCode(t, err, "feeds/subscription-ended")

			if err := server.endWebhook(added.Webhook.Id); err != nil {
				t.Errorf("ending the disabled webhook = %v, want success", err)
			}
			if len(receiver.allAttempts()) != 0 {
				t.Errorf("attempts = %v, want none", receiver.allAttempts())
			}
		})
	}
}
