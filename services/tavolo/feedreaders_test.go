package main

import (
	"bufio"
	"context"
	"crypto/ed25519"
	"encoding/base64"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/gorilla/websocket"
	"github.com/nats-io/nats.go"
	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"
)

// One reader for each channel by which associations can read the feeds: pages, server-sent events, WebSockets,
// webhooks, NATS, Atom and JSON Feed. Each stores what it has read.

// readerStore is the store of a reader: the ids of its entries in order, and its cursor.
type readerStore struct {
	mu          sync.Mutex
	ids         []string
	seen        map[string]bool
	last        uint64
	saved       uint64 // cursor to continue from; it sometimes lags, as if the reader had died before it saved it
	twice       int    // number of entries received again
	missedEntry bool

	stored func() // called after each new entry; may be nil
}

// notifyAfter calls done as soon as n entries are stored.
func (m *readerStore) notifyAfter(n int, done func()) {
	m.mu.Lock()
	defer m.mu.Unlock()

	m.stored = func() {
		if len(m.ids) >= n {
			done()
		}
	}

	m.stored()
}

// take stores an entry, once.
func (m *readerStore) take(n numbered) {
	m.mu.Lock()
	defer m.mu.Unlock()

	if m.seen == nil {
		m.seen = map[string]bool{}
	}
	if rand.IntN(4) > 0 {
		m.saved = max(m.saved, n.number())
	}

	if m.seen[n.Entry.ID] {
		m.twice++
		return
	}

	if n.number() <= m.last {
		m.missedEntry = true // an earlier entry came later, so the reader had missed it
	}

	m.seen[n.Entry.ID], m.last = true, n.number()
	m.ids = append(m.ids, n.Entry.ID)
	if m.stored != nil {
		m.stored()
	}
}

func (m *readerStore) has() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.ids)
}

func (m *readerStore) cursor() uint64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.saved
}

// event is one server-sent event.
type event struct{ kind, id, data string }

// readEvents parses a stream as the HTML standard (9.2.6) defines: fields, comments, dispatch at an empty line.
func readEvents(r io.Reader, dispatch func(event) bool) error {
	lines := bufio.NewScanner(r)
	lines.Buffer(nil, 1<<20)
	e := event{}
	var data []string

	for lines.Scan() {
		line := lines.Text()
		if line == "" {
			if len(data) > 0 {
				e.data = strings.Join(data, "\n")
				if !dispatch(e) {
					return nil
				}
			}
			e, data = event{id: e.id}, nil
			continue
		}

		field, value, _ := strings.Cut(line, ":")
		value = strings.TrimPrefix(value, " ")
		switch field {
		case "", "retry": // a comment
		case "event":
			e.kind = value
		case "id":
			e.id = value
		case "data":
			data = append(data, value)
		default:
			return fmt.Errorf("unknown field %q", field)
		}
	}

	return lines.Err()
}

// follow reads events from the cursor on, until ctx or the stream ends.
func follow(ctx context.Context, url, token string, m *readerStore) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, url+"/v1/feeds/events", nil)
	if err != nil {
		return err
	}

	r.Header.Set("Authorization", "Bearer "+token)
	if n := m.cursor(); n > 0 {
		r.Header.Set("Last-Event-ID", strconv.FormatUint(n, 10))
	}

	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		return err
	}
	defer func() { _ = answer.Body.Close() }()

	if answer.StatusCode != http.StatusOK || answer.Header.Get("Content-Type") != "text/event-stream" || answer.Header.Get("X-Accel-Buffering") != "no" {
		return fmt.Errorf("open event stream: %s, headers %v", answer.Status, answer.Header)
	}

	var wrong error
	err = readEvents(answer.Body, func(e event) bool {
		var n numbered
		if err := json.Unmarshal([]byte(e.data), &n); err != nil || e.kind != "" || e.id != n.N {
			wrong = fmt.Errorf("malformed event %q %q: %s %v", e.kind, e.id, e.data, err)
			return false
		}
		m.take(n)
		return true
	})

	return errors.Join(wrong, err)
}

// verify checks both signatures: v1 with the library of Standard Webhooks, v1a as the text of the standard defines
// it.
func verify(body []byte, h http.Header, secret, public string) error {
	w, err := standardwebhooks.NewWebhook(secret)
	if err != nil {
		return err
	}

	if err := w.Verify(body, h); err != nil {
		return err
	}

	key, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(public, "whpk_"))
	if err != nil || len(key) != ed25519.PublicKeySize {
		return fmt.Errorf("public key %q: %w", public, err)
	}

	for _, s := range strings.Fields(h.Get("webhook-signature")) {
		if version, signature, _ := strings.Cut(s, ","); version == "v1a" {
			raw, err := base64.StdEncoding.DecodeString(signature)
			if err != nil || !ed25519.Verify(key, []byte(h.Get("webhook-id")+"."+h.Get("webhook-timestamp")+"."+string(body)), raw) {
				return errors.New("v1a does not verify")
			}
			return nil
		}
	}

	return errors.New("no v1a signature")
}

// followSocket reads a WebSocket until total entries are stored.
func followSocket(ctx context.Context, url, token string, m *readerStore, total int) error {
	conn, answer, err := websocket.DefaultDialer.DialContext(ctx, "ws"+strings.TrimPrefix(url, "http")+"/v1/feeds/live", http.Header{"Authorization": {"Bearer " + token}})
	if err != nil {
		return err
	}

	_ = answer.Body.Close()
	defer func() { _ = conn.Close() }()

	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	defer stop()

	if err := conn.WriteJSON(map[string]string{"after": strconv.FormatUint(m.cursor(), 10)}); err != nil {
		return err
	}

	for m.has() < total {
		var n numbered
		if err := conn.ReadJSON(&n); err != nil {
			return err
		}
		m.take(n)
	}

	return nil
}

// followNATS reads over NATS as an association does: it requests the entries after its cursor, and again whenever a
// request is complete, until total entries are stored.
func followNATS(ctx context.Context, url string, s subscribed, m *readerStore, total int) error {
	own := "feed." + s.Subscription.ID
	nc, err := nats.Connect(url, nats.Token(s.Token), nats.CustomInboxPrefix(own), nats.Timeout(testTimeout))
	if err != nil {
		return err
	}
	defer nc.Close()

	sub, err := nc.SubscribeSync(own + ".entries")
	if err != nil {
		return err
	}

	ask := func() error {
		return nc.PublishRequest("ask."+s.Subscription.ID, sub.Subject, fmt.Appendf(nil, `{"after":"%d"}`, m.cursor()))
	}

	if err := ask(); err != nil {
		return err
	}

	for m.has() < total {
		message, err := sub.NextMsgWithContext(ctx)
		if err != nil {
			return err
		}

		if why := message.Header.Get("Nats-Service-Error-Code"); why != "" {
			return errors.New(why)
		}

		if len(message.Data) == 0 { // the request is complete
			if err := ask(); err != nil {
				return err
			}
			continue
		}

		var c struct {
			ID   string
			Data numbered
		}
		if err := json.Unmarshal(message.Data, &c); err != nil || c.ID != c.Data.Entry.ID {
			return fmt.Errorf("malformed message %s: %w", message.Data, err)
		}

		m.take(c.Data)
	}

	return nil
}

// onNATS returns the first messages of a subscription as text.
func (f *feedTestServer) onNATS(s subscribed, many int) (all string) {
	f.t.Helper()

	nc, err := nats.Connect(f.h.Server.URL(), nats.UserInfo("association", s.Token), nats.Timeout(testTimeout))
	if err != nil {
		f.t.Fatal(err)
	}
	defer nc.Close()

	sub, err := nc.SubscribeSync("feed." + s.Subscription.ID + ".>")
	if err != nil {
		f.t.Fatal(err)
	}

	if err := nc.Publish("ask."+s.Subscription.ID, nil); err != nil {
		f.t.Fatal(err)
	}

	for range many {
		m, err := sub.NextMsg(testTimeout)
		if err != nil {
			f.t.Fatal(err)
		}
		all += fmt.Sprintln(m.Subject, m.Header, string(m.Data))
	}

	if !strings.Contains(all, "zzquestion") {
		f.t.Error("NATS does not have the question: the search below proves nothing")
	}

	return all
}

func readEntries(m *readerStore, data []byte) error {
	var p struct{ Entries []numbered }
	if err := json.Unmarshal(data, &p); err != nil {
		return err
	}

	for _, e := range p.Entries {
		m.take(e)
	}

	return nil
}

func readJSONFeed(m *readerStore, data []byte) error {
	var p struct {
		Items []struct {
			Tavolo numbered `json:"_tavolo"`
		}
	}
	if err := json.Unmarshal(data, &p); err != nil {
		return err
	}

	for _, e := range slices.Backward(p.Items) {
		m.take(e.Tavolo)
	}

	return nil
}

// readAtom reads the ids of an Atom feed. Atom has no numbers, so the order of the document replaces them.
func readAtom(m *readerStore, data []byte) error {
	var p struct {
		Entries []struct {
			ID string `xml:"id"`
		} `xml:"entry"`
	}
	if err := xml.Unmarshal(data, &p); err != nil {
		return err
	}

	for i, e := range slices.Backward(p.Entries) {
		var n numbered
		n.N = strconv.Itoa(len(p.Entries) - i)
		n.Entry.ID = e.ID
		m.take(n)
	}

	return nil
}
