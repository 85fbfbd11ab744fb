package notify

import (
	"context"
	"crypto/ecdh"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	webpush "github.com/SherClockHolmes/webpush-go"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/ops/outgoing"
	"tavolo/pkg/ops/safehttp"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/valid"
)

const (
	// authSecretBytes is the length of a browser's authentication secret.
	authSecretBytes = 16
	// pushTTLSeconds is how long a push service keeps a message for an offline browser. After a day, urgent notices are
	// obsolete.
	pushTTLSeconds = 24 * 60 * 60
	// pushRecordSize is the size to which every message is padded. The standard allows 4,096 bytes, but Firefox on
	// Android is reported to refuse that much.
	pushRecordSize = 2048
)

// pusher sends browser notifications through the push service of the browser's vendor. This external service learns
// that a message was sent, but cannot read it (RFC 8291). The installation signs messages with its own key (RFC 8292).
type pusher struct {
	publicKey, privateKey string
	contact               string // a URL at which the push service can contact this installation
	client                *http.Client
}

func openPusher(ctx context.Context, db *accountdb.DB, o Options) (*pusher, error) {
	// This HTTP client calls the browsers' push services. It fails with the given error for a private address.
	client := safehttp.NewClient(o.AllowLoopback, decider.Refuse("account/browser-malformed"))
	p := &pusher{contact: o.PublicURL, client: o.Hold.Guard(safehttp.WithProxy(client, o.Proxy))}
	if !strings.HasPrefix(p.contact, "https:") { // the contact must be an https URL
		p.contact = "https://localhost"
	}

	const noOwner = "" // the key belongs to the installation, not to an account
	return p, db.Write(ctx, func(tx accountdb.Conn) error {
		var encryptedKey []byte
		found, err := tx.Query(`SELECT public, private FROM push_key`).Find(&p.publicKey, &encryptedKey)
		if err != nil {
			return err
		}
		if found {
			p.privateKey, err = db.Decrypt(noOwner, accountdb.FieldPushKey, encryptedKey)
			return err
		}

		if p.privateKey, p.publicKey, err = webpush.GenerateVAPIDKeys(); err != nil {
			return fmt.Errorf("generate the VAPID key pair that signs browser notifications: %w", err)
		}
		if encryptedKey, err = db.Encrypt(noOwner, accountdb.FieldPushKey, p.privateKey); err != nil {
			return err
		}

		return tx.Exec(`INSERT INTO push_key (only, public, private) VALUES (1, ?, ?)`, p.publicKey, encryptedKey)
	})
}

// subscription is a browser's push endpoint with its encryption keys. It is stored as encrypted JSON.
type subscription struct {
	webpush.Subscription
	// Worker is an optional id of the browser's service worker. It identifies the browser when it renews its
	// subscription.
	Worker string `json:"worker,omitempty"`
}

// encodeSubscription fails with account/browser-malformed if the endpoint is malformed or in a private network, or if
// the keys are invalid. allowLoopback permits an endpoint on localhost, for tests.
func encodeSubscription(browser *apiv1.PushBrowser, allowLoopback bool) (string, error) {
	isMalformed, isPrivateAddress := safehttp.Check(browser.Endpoint, allowLoopback)
	secret, secretErr := base64.RawURLEncoding.DecodeString(strings.TrimRight(browser.Auth, "="))
	publicKey, keyErr := base64.RawURLEncoding.DecodeString(strings.TrimRight(browser.P256Dh, "="))
	if keyErr == nil {
		_, keyErr = ecdh.P256().NewPublicKey(publicKey)
	}

	hasValidKeys := keyErr == nil && secretErr == nil && len(secret) == authSecretBytes
	hasValidWorkerID := browser.Worker == "" || valid.UUID(browser.Worker) // the service worker's id is optional
	if isMalformed || isPrivateAddress || !hasValidKeys || !hasValidWorkerID {
		return "", decider.Refuse("account/browser-malformed")
	}

	keys := webpush.Keys{Auth: browser.Auth, P256dh: browser.P256Dh}
	encoded, err := json.Marshal(subscription{
		Endpoint: browser.Endpoint, Keys: keys, Worker: browser.Worker,
	})
	return string(encoded), err
}

func decodeSubscription(address string) (s subscription, ok bool) {
	err := json.Unmarshal([]byte(address), &s)
	return s, err == nil
}

func sameBrowser(first, second string) bool {
	a, okA := decodeSubscription(first)
	b, okB := decodeSubscription(second)
	return okA && okB && a.Endpoint == b.Endpoint
}

// renewSubscription finds the channel by the old endpoint or by the service worker's id. If no channel matches, it does
// nothing, because the person may have unsubscribed.
func renewSubscription(
	tx accountdb.Conn, channels []channel, oldEndpointOrWorker string, encryptedAddress []byte,
) error {
	for _, c := range slices.Backward(channels) {
		old, ok := decodeSubscription(c.address)
		if ok && (old.Endpoint == oldEndpointOrWorker || old.Worker == oldEndpointOrWorker) {
			// Keep the channel's row, so that earlier notices are not sent again.
			return tx.Exec(`UPDATE way SET address = ?, failures = 0 WHERE id = ?`, encryptedAddress, c.id)
		}
	}
	return nil
}

// markingClient is an HTTP client that calls markSent before each request.
type markingClient struct {
	client   *http.Client
	markSent func() error
}

// Do marks the notification as sent and then sends the request. In this order, a crash cannot cause a duplicate.
func (c markingClient) Do(r *http.Request) (*http.Response, error) {
	if err := c.markSent(); err != nil {
		return nil, err
	}
	return c.client.Do(r)
}

// send calls markSent just before the HTTP request. The outcome sentOrUnknown means that the notification must not be
// sent again, because it was or may have been delivered.
func (p *pusher) send(ctx context.Context, address string, content message, markSent func() error) (outcome, error) {
	recipient, ok := decodeSubscription(address)
	if !ok {
		return channelGone, nil
	}
	fields := map[string]string{"title": content.title, "body": content.lockScreenText, "page": content.page}
	payload, err := json.Marshal(fields)
	if err != nil {
		return retryLater, err
	}

	const timeout, maxResponseBytes = safehttp.Within, safehttp.AnswerMost // the limits for all outgoing HTTP requests
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	var wasConnected atomic.Bool // over HTTPS, only after the handshake
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { wasConnected.Store(true) }})

	resp, err := webpush.SendNotificationWithContext(ctx, payload, &recipient.Subscription, &webpush.Options{
		HTTPClient: markingClient{client: p.client, markSent: markSent},
		Subscriber: p.contact, TTL: pushTTLSeconds, RecordSize: pushRecordSize,
		Urgency: webpush.UrgencyNormal, VAPIDPublicKey: p.publicKey, VAPIDPrivateKey: p.privateKey,
	})
	if err != nil {
		return classifyPushError(err, wasConnected.Load())
	}

	_, _ = io.CopyN(io.Discard, resp.Body, maxResponseBytes) // drain the body, so that the connection can be reused
	_ = resp.Body.Close()

	status := resp.StatusCode
	switch {
	case status < 300:
		return sentOrUnknown, nil
	case status == http.StatusNotFound, status == http.StatusGone:
		return channelGone, nil
	default:
		permanent := status != http.StatusTooManyRequests && status < 500
		return retryLater, rejectionError{server: "a push service", codes: strconv.Itoa(status), needsOperator: permanent}
	}
}

// classifyPushError returns a new error, because err contains the browser's endpoint, which must not be logged.
func classifyPushError(err error, wasConnected bool) (outcome, error) {
	netErr, isNetErr := errors.AsType[*net.OpError](err)
	switch {
	case errors.Is(err, outgoing.ErrHeld):
		return retryLater, outgoing.ErrHeld
	case isNetErr && netErr.Op == "proxyconnect": // safe to wrap, because it names only the proxy
		return retryLater, fmt.Errorf("people: failed to connect to a push service: %w", netErr)
	case !wasConnected:
		return retryLater, errors.New("people: failed to connect to a push service")
	default: // the request may have arrived
		return sentOrUnknown, errors.New("people: no response from a push service")
	}
}
