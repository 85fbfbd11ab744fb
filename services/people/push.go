package people

import (
	"context"
	"crypto/ecdh"
	"database/sql"
	"encoding/base64"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"

	"github.com/SherClockHolmes/webpush-go"

	"tavolo/pkg/decider"
	"tavolo/pkg/outside"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Browser notifications go through the push service of the browser's vendor. This external service learns that a
// message was sent, but cannot read it (RFC 8291). The installation signs messages with its own key (RFC 8292),
// which is created when it is first needed.

// pusher sends browser notifications. If post is nil, they are disabled.
type pusher struct {
	public, private string
	loopback        bool
	post            webpush.HTTPClient
}

// authBytes is the length of a browser's authentication secret.
const authBytes = 16

// pushTTL is how long, in seconds, a push service keeps a message for an offline browser: a day, after which urgent
// news is obsolete.
const pushTTL = 24 * 60 * 60

// pushKey reads or creates the installation's key.
func (n *news) pushKey() error {
	return n.a.db.Write(context.Background(), func(tx *sql.Tx) error {
		var sealed []byte
		err := tx.QueryRow(`SELECT public, private FROM push_key`).Scan(&n.push.public, &sealed)
		if err == nil {
			n.push.private, err = n.a.decrypt("", "push", sealed)
			return err
		}

		if !errors.Is(err, sql.ErrNoRows) {
			return err
		}
		if n.push.private, n.push.public, err = webpush.GenerateVAPIDKeys(); err != nil {
			return err
		}
		if sealed, err = n.a.encrypt("", "push", n.push.private); err != nil {
			return err
		}

		_, err = tx.Exec(`INSERT INTO push_key (only, public, private) VALUES (1, ?, ?)`, n.push.public, sealed)
		return err
	})
}

// address encodes a browser's subscription as a text. It refuses internal addresses and invalid keys
// (account/browser-malformed).
func (p pusher) address(b *apiv1.PushBrowser) (string, error) {
	malformed, inside := outside.Check(b.Endpoint, p.loopback)
	point, err := base64.RawURLEncoding.DecodeString(strings.TrimRight(b.P256Dh, "="))
	if err == nil {
		_, err = ecdh.P256().NewPublicKey(point)
	}

	secret, wrong := base64.RawURLEncoding.DecodeString(strings.TrimRight(b.Auth, "="))
	if malformed || inside || err != nil || wrong != nil || len(secret) != authBytes {
		return "", decider.Refuse("account/browser-malformed")
	}

	if b.Worker != "" && !isUUID(b.Worker) {
		return "", decider.Refuse("account/browser-malformed")
	}

	text, err := json.Marshal(pushAddress{
		webpush.Subscription{Endpoint: b.Endpoint, Keys: webpush.Keys{Auth: b.Auth, P256dh: b.P256Dh}}, b.Worker,
	})

	return string(text), err
}

// pushAddress is a browser's subscription, stored encrypted.
type pushAddress struct {
	webpush.Subscription
	// Worker is the id that the page gave to its service worker. It may be empty.
	Worker string `json:"worker,omitempty"`
}

// sameBrowser reports whether two addresses belong to the same subscription.
func sameBrowser(one, other string) bool {
	var a, b pushAddress
	return json.Unmarshal([]byte(one), &a) == nil && json.Unmarshal([]byte(other), &b) == nil && a.Endpoint == b.Endpoint
}

// hasName reports whether name identifies this address: by its endpoint or by the id of its worker.
func (a pushAddress) hasName(name string) bool {
	return name != "" && (a.Endpoint == name || a.Worker == name)
}

// renew replaces a subscription that the browser has renewed by itself. The service does not send earlier news
// again. If the earlier one no longer exists, renew does nothing: the person may have ended the notifications.
func (n *news) renew(ctx context.Context, account, earlier string, sealed []byte) error {
	return n.a.db.Write(ctx, func(tx *sql.Tx) error {
		var id string
		err := each(ctx, tx, func(rows *sql.Rows) error {
			var candidate string
			var kept []byte
			if err := rows.Scan(&candidate, &kept); err != nil {
				return err
			}

			var was pushAddress
			if text, err := n.a.decrypt(account, "way", kept); err == nil && json.Unmarshal([]byte(text), &was) == nil &&
				was.hasName(earlier) {
				id = candidate
			}

			return nil
		}, `SELECT id, address FROM way WHERE account = ? AND browser = 1`, account)
		if err != nil || id == "" {
			return err
		}

		_, err = tx.Exec(`UPDATE way SET address = ?, failures = 0 WHERE id = ?`, sealed, id)
		return err
	})
}

// notifyingClient is an HTTP client that calls leaving before each request.
type notifyingClient struct {
	webpush.HTTPClient
	leaving func() error
}

func (a notifyingClient) Do(r *http.Request) (*http.Response, error) {
	if err := a.leaving(); err != nil {
		return nil, err
	}
	return a.HTTPClient.Do(r)
}

func (p pusher) send(ctx context.Context, base, address string, what message, leaving func() error) (outcome, error) {
	var to webpush.Subscription
	if err := json.Unmarshal([]byte(address), &to); err != nil {
		return channelGone, nil
	}

	text, err := json.Marshal(map[string]string{"title": what.title, "body": what.short, "page": what.page})
	if err != nil {
		return later, err
	}

	if !strings.HasPrefix(base, "https:") { // the signed message names a contact for the operator of the push service
		base = "https://localhost"
	}

	ctx, cancel := context.WithTimeout(ctx, outside.Within)
	defer cancel()

	answer, err := webpush.SendNotificationWithContext(ctx, text, &to, &webpush.Options{HTTPClient: notifyingClient{
		p.post, leaving,
	}, Subscriber: base, TTL: pushTTL, Urgency: webpush.UrgencyNormal,
		VAPIDPublicKey: p.public, VAPIDPrivateKey: p.private})
	if err != nil {
		var op *net.OpError
		if decider.CodeOf(err) != "" || errors.As(err, &op) && op.Op == "dial" {
			return later, errors.New("people: a push service cannot be reached")
		}
		return sent, errors.New("people: a push service did not answer") // the original error quotes the address
	}

	_, _ = io.CopyN(io.Discard, answer.Body, outside.AnswerMost) // read the body, so that the connection can be reused
	_ = answer.Body.Close()
	r := serverRefusal{server: "a push service", answer: strconv.Itoa(answer.StatusCode)}
	switch status := answer.StatusCode; {
	case status < 300:
		return sent, nil
	// only these two status codes concern the browser itself
	case status == http.StatusNotFound, status == http.StatusGone:
		return channelGone, nil
	default:
		r.permanent = status != http.StatusTooManyRequests && status < 500
	}

	return later, r
}
