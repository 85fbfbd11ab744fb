package publishing

import (
	"crypto/tls"
	"io"
	"net/http"
	"path/filepath"
	"slices"
	"testing"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	. "tavolo/tests/systemtest"
)

// httpsReceiver is the receiver of one webhook.
type httpsReceiver struct {
	*HTTPSServer
	webhook *feedv1.WebhookAdded
	// first holds the first request.
	first chan receivedRequest
}

type receivedRequest struct {
	header http.Header
	body   []byte
}

func startHTTPSReceiver(t *testing.T, certificate *tls.Certificate) *httpsReceiver {
	receiver := &httpsReceiver{webhook: &feedv1.WebhookAdded{}, first: make(chan receivedRequest, 1)}
	receiver.HTTPSServer = StartHTTPS(t, certificate, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // a broken body fails the signature
		select {
		case receiver.first <- receivedRequest{r.Header, body}:
		default:
		}
	}))
	return receiver
}

// awaitSignedEntry returns the id of the first message.
func (r *httpsReceiver) awaitSignedEntry(t *testing.T) string {
	t.Helper()
	Until(t, "an entry arrives", func() bool { return len(r.first) > 0 })
	request := <-r.first

	verifier, err := standardwebhooks.NewWebhook(r.webhook.Secret)
	if err != nil {
		t.Fatal(err)
	}
	if err := verifier.Verify(request.body, request.header); err != nil {
		t.Errorf("verify the signature of %s: %v", request.body, err)
	}

	ExpectTexts(t, "the entry", string(request.body), Orari)
	return request.header.Get("Webhook-Id")
}

func TestWebhook_IsSentOnlyToAValidCertificate(t *testing.T) {
	t.Parallel()

	authority := NewAuthority(t)
	certificates := authority.InvalidCertificates("127.0.0.1")
	certificates["valid"] = authority.Issue("127.0.0.1")

	data := filepath.Join(t.TempDir(), "data")
	serve := Program(t, "serve", "--data", data, "--listen", "127.0.0.1:0", "--demo")
	receivers := map[string]*httpsReceiver{}
	for name, certificate := range certificates {
		receivers[name] = startHTTPSReceiver(t, certificate)
		serve.Args = append(serve.Args, "--webhook-receiver", receivers[name].Addr)
	}
	_, base := authority.StartTrusting(serve)

	operator := OperatorClient(t, data)
	for name, receiver := range receivers {
		made := &apiv1.SubscriptionMade{}
		scope := &feedv1.FeedScope{Places: []*feedv1.FeedPlace{{Workspace: DSM}}}
		MustCall(t, operator, base, &apiv1.CreateSubscriptionRequest{Label: name, Scope: scope}, made)
		MustCall(t, operator, base,
			&apiv1.AddWebhookRequest{Subscription: made.Subscription.Id, Url: receiver.URL}, receiver.webhook)
	}
	MustCall(t, operator, base,
		&commandv1.SetPublication{Workspace: DSM, Initiative: Orari, Public: true, WithPast: true}, &commandv1.Receipt{})

	firstEntry := receivers["valid"].awaitSignedEntry(t)
	delete(receivers, "valid")

	Until(t, "Tavolo has tried every receiver", func() bool {
		list := &apiv1.ListSubscriptionsResponse{}
		MustCall(t, operator, base, &apiv1.ListSubscriptionsRequest{}, list)
		return !slices.ContainsFunc(list.Subscriptions, func(s *feedv1.Subscription) bool {
			return s.Webhooks[0].Failures == 0 && s.Webhooks[0].Cursor == 0
		})
	})
	for fault, receiver := range receivers {
		if len(receiver.first) > 0 {
			t.Fatalf("%s: the receiver got %s, want no request", fault, (<-receiver.first).body)
		}
		receiver.Certificate.Store(certificates["valid"])
	}

	for fault, receiver := range receivers {
		if got := receiver.awaitSignedEntry(t); got != firstEntry {
			t.Errorf("%s: with a new certificate the retry brought %s, want the first entry %s", fault, got, firstEntry)
		}
	}
}
