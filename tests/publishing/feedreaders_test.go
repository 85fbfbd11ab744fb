package publishing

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

	. "tavolo/tests/systemtest"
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
	duplicates  int    // number of entries received again
	missedEntry bool

	onStore func() // called after each new entry; may be nil
}

func (s *readerStore) notifyAfter(n int, done func()) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.onStore = func() {
		if len(s.ids) >= n {
			done()
		}
	}

	s.onStore()
}

func (s *readerStore) store(n FeedEntry) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.seen == nil {
		s.seen = map[string]bool{}
	}
	if rand.IntN(4) > 0 {
		s.saved = max(s.saved, n.Number())
	}

	if s.seen[n.Entry.ID] {
		s.duplicates++
		return
	}

	if n.Number() <= s.last {
		s.missedEntry = true // an earlier entry came later, so the reader had missed it
	}

	s.seen[n.Entry.ID], s.last = true, n.Number()
	s.ids = append(s.ids, n.Entry.ID)
	if s.onStore != nil {
		s.onStore()
	}
}

func (s *readerStore) count() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.ids)
}

func (s *readerStore) cursor() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.saved
}

// serverEvent is one server-sent event.
type serverEvent struct{ kind, id, data string }

// readEvents parses a stream as the HTML standard (9.2.6) defines: fields, comments, dispatch at an empty line.
func readEvents(r io.Reader, dispatch func(serverEvent) bool) error {
	lines := bufio.NewScanner(r)
	lines.Buffer(nil, 1<<20)
	e := serverEvent{}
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
			e, data = serverEvent{id: e.id}, nil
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

func followEvents(ctx context.Context, url, token string, reader *readerStore) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, url+"/v1/feeds/events", nil)
	if err != nil {
		return err
	}

	r.Header.Set("Authorization", "Bearer "+token)
	if n := reader.cursor(); n > 0 {
		r.Header.Set("Last-Event-ID", strconv.FormatUint(n, 10))
	}

	response, err := http.DefaultClient.Do(r)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()

	if response.StatusCode != http.StatusOK || response.Header.Get("Content-Type") != "text/event-stream" ||
		response.Header.Get("X-Accel-Buffering") != "no" {
		return fmt.Errorf("open event stream: %s, headers %v", response.Status, response.Header)
	}

	var malformed error
	err = readEvents(response.Body, func(e serverEvent) bool {
		var n FeedEntry
		if err := json.Unmarshal([]byte(e.data), &n); err != nil || e.kind != "" || e.id != n.N {
			malformed = fmt.Errorf("malformed event %q %q: %s %v", e.kind, e.id, e.data, err)
			return false
		}
		reader.store(n)
		return true
	})

	return errors.Join(malformed, err)
}

// verifyWebhook checks both signatures: v1 with the library of Standard Webhooks, v1a as the text of the standard
// defines it.
func verifyWebhook(body []byte, h http.Header, secret, public string) error {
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

	for s := range strings.FieldsSeq(h.Get("webhook-signature")) {
		if version, signature, _ := strings.Cut(s, ","); version == "v1a" {
			raw, err := base64.StdEncoding.DecodeString(signature)
			if err != nil ||
				!ed25519.Verify(key, []byte(h.Get("webhook-id")+"."+h.Get("webhook-timestamp")+"."+string(body)), raw) {
				return errors.New("v1a does not verify")
			}
			return nil
		}
	}

	return errors.New("no v1a signature")
}

func followSocket(ctx context.Context, url, token string, reader *readerStore, total int) error {
	conn, response, err := websocket.DefaultDialer.DialContext(ctx,
		"ws"+strings.TrimPrefix(url, "http")+"/v1/feeds/live", http.Header{"Authorization": {"Bearer " + token}})
	if err != nil {
		return err
	}

	_ = response.Body.Close()
	defer func() { _ = conn.Close() }()

	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	defer stop()

	if err := conn.WriteJSON(map[string]string{"after": strconv.FormatUint(reader.cursor(), 10)}); err != nil {
		return err
	}

	for reader.count() < total {
		var n FeedEntry
		if err := conn.ReadJSON(&n); err != nil {
			return err
		}
		reader.store(n)
	}

	return nil
}

// followNATS reads over NATS as an association does: it requests the entries after its cursor, and again whenever a
// request is complete, until total entries are stored.
func followNATS(ctx context.Context, url string, s Subscription, reader *readerStore, total int) error {
	inbox := "feed." + s.Subscription.ID
	nc, err := nats.Connect(url, nats.Token(s.Token), nats.CustomInboxPrefix(inbox), nats.Timeout(TestTimeout))
	if err != nil {
		return err
	}
	defer nc.Close()

	sub, err := nc.SubscribeSync(inbox + ".entries")
	if err != nil {
		return err
	}

	requestEntries := func() error {
		return nc.PublishRequest("ask."+s.Subscription.ID, sub.Subject, fmt.Appendf(nil, `{"after":"%d"}`, reader.cursor()))
	}

	if err := requestEntries(); err != nil {
		return err
	}

	for reader.count() < total {
		message, err := sub.NextMsgWithContext(ctx)
		if err != nil {
			return err
		}

		if code := message.Header.Get("Nats-Service-Error-Code"); code != "" {
			return errors.New(code)
		}

		if len(message.Data) == 0 { // the request is complete
			if err := requestEntries(); err != nil {
				return err
			}
			continue
		}

		var c struct {
			ID   string
			Data FeedEntry
		}
		if err := json.Unmarshal(message.Data, &c); err != nil || c.ID != c.Data.Entry.ID {
			return fmt.Errorf("malformed message %s: %w", message.Data, err)
		}

		reader.store(c.Data)
	}

	return nil
}

func readOverNATS(srv *NodeServer, s Subscription, count int) (text string) {
	srv.T.Helper()

	nc, err := nats.Connect(srv.Node.Server.URL(), nats.UserInfo("association", s.Token), nats.Timeout(TestTimeout))
	if err != nil {
		srv.T.Fatal(err)
	}
	defer nc.Close()

	sub, err := nc.SubscribeSync("feed." + s.Subscription.ID + ".>")
	if err != nil {
		srv.T.Fatal(err)
	}

	if err := nc.Publish("ask."+s.Subscription.ID, nil); err != nil {
		srv.T.Fatal(err)
	}

	for range count {
		m, err := sub.NextMsg(TestTimeout)
		if err != nil {
			srv.T.Fatal(err)
		}
		text += fmt.Sprintln(m.Subject, m.Header, string(m.Data))
	}

	if !strings.Contains(text, "zzquestion") {
		srv.T.Error("NATS does not have the question: the search below proves nothing")
	}

	return text
}

func readEntries(reader *readerStore, data []byte) error {
	var p struct{ Entries []FeedEntry }
	if err := json.Unmarshal(data, &p); err != nil {
		return err
	}

	for _, e := range p.Entries {
		reader.store(e)
	}

	return nil
}

func readJSONFeed(reader *readerStore, data []byte) error {
	var p struct {
		Items []struct {
			Tavolo FeedEntry `json:"_tavolo"`
		}
	}
	if err := json.Unmarshal(data, &p); err != nil {
		return err
	}

	for _, e := range slices.Backward(p.Items) {
		reader.store(e.Tavolo)
	}

	return nil
}

// readAtom reads the ids of an Atom feed. Atom has no numbers, so the order of the document replaces them.
func readAtom(reader *readerStore, data []byte) error {
	var p struct {
		Entries []struct {
			ID string `xml:"id"`
		} `xml:"entry"`
	}
	if err := xml.Unmarshal(data, &p); err != nil {
		return err
	}

	for i, e := range slices.Backward(p.Entries) {
		var n FeedEntry
		n.N = strconv.Itoa(len(p.Entries) - i)
		n.Entry.ID = e.ID
		reader.store(n)
	}

	return nil
}
