package feeds_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
	"tavolo/pkg/feed"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/feeds"
)

// timeout is a timeout that must never be reached.
const timeout = 2 * time.Minute

// connectReader connects a reader as an association does.
func (h *testServer) connectReader(token, id string, o ...nats.Option) *nats.Conn {
	h.t.Helper()
	nc, err := nats.Connect(h.server.URL(), append(
		o, nats.Token(token), nats.CustomInboxPrefix("feed."+id), nats.Timeout(timeout),
	)...)
	if err != nil {
		h.t.Fatal(err)
	}
	h.t.Cleanup(nc.Close)

	return nc
}

// feedMessage is a message that a reader received.
type feedMessage struct {
	id, completeTo, code string
	n                    uint64
}

func nextMessage(t testing.TB, sub *nats.Subscription) (x feedMessage) {
	t.Helper()

	m, err := sub.NextMsg(timeout)
	if err != nil {
		t.Fatal(err)
	}

	x.completeTo, x.code = m.Header.Get("Tavolo-Complete-To"), m.Header.Get("Nats-Service-Error-Code")
	if len(m.Data) == 0 {
		return x
	}

	var e struct {
		SpecVersion, ID, Sequence string
		Data                      struct {
			N     string
			Entry struct{ ID string }
		}
	}
	if err := json.Unmarshal(m.Data, &e); err != nil || e.SpecVersion != "1.0" || e.ID != e.Data.Entry.ID || m.Header.Get("content-type") != feed.CloudEventType || x.completeTo != "" {
		t.Fatalf("%s %v %v", m.Data, m.Header, err)
	}

	x.id = e.ID
	if x.n, err = strconv.ParseUint(e.Data.N, 10, 64); err != nil || fmt.Sprintf("%020d", x.n) != e.Sequence {
		t.Fatalf("%s %v", m.Data, err)
	}

	return x
}

// requestEntries sends one request. An empty reply subject means the default one.
func requestEntries(t testing.TB, nc *nats.Conn, id, to string, after uint64) {
	t.Helper()
	m := &nats.Msg{Subject: "ask." + id, Reply: to, Data: []byte(`{"after":"` + strconv.FormatUint(after, 10) + `"}`)}
	if err := nc.PublishMsg(m); err != nil {
		t.Fatal(err)
	}
}

// readEntries reads the given number of entries and sends a new request whenever one ends.
func readEntries(t testing.TB, nc *nats.Conn, id string, after uint64, many int) (ids []string, last uint64) {
	t.Helper()

	to := nc.NewInbox()
	sub, err := nc.SubscribeSync(to)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = sub.Unsubscribe() }()

	requestEntries(t, nc, id, to, after)
	for len(ids) < many {
		switch x := nextMessage(t, sub); {
		case x.code != "":
			t.Fatalf("after %d entries: %s", len(ids), x.code)
		case x.id != "":
			if x.n <= after {
				t.Fatalf("entry %d after %d", x.n, after)
			}
			ids, after = append(ids, x.id), x.n
		default:
			requestEntries(t, nc, id, to, after)
		}
	}

	return ids, after
}

// A reader on NATS gets the same entries as other readers. It continues from its last number after its own crash
// and after restarts of the service.
func TestNATSReaderMissesNoEntry(t *testing.T) {
	t.Parallel()

	h := open(t)
	s := h.subscribe("secret", nil)
	var want []string

	release := func(from, to uint64) {
		var all []uint64
		for n := from; n <= to; n++ {
			all = append(all, n)
			want = append(want, feed.Tag("tavolo.example.it", feed.ID("w", n)))
		}
		h.release("w", all...)
	}

	release(1, 450)
	nc := h.connectReader("secret", s.Id)
	ids, last := readEntries(t, nc, s.Id, 0, 230)
	nc.Close()
	release(451, 470)
	h.stop()
	h.start()
	nc = h.connectReader("secret", s.Id)
	rest, last := readEntries(t, nc, s.Id, last, 240)
	ids = append(ids, rest...)
	released := make(chan struct{})

	go func() { // while the reader waits
		defer close(released)
		for n := range uint64(30) {
			h.release("w", 471+n)
		}
	}()

	rest, _ = readEntries(t, nc, s.Id, last, 30)
	<-released

	for n := range uint64(30) {
		want = append(want, feed.Tag("tavolo.example.it", feed.ID("w", 471+n)))
	}

	if ids = append(ids, rest...); !slices.Equal(ids, want) {
		t.Errorf("%d entries %v, want %d", len(ids), ids, len(want))
	}

	all := must[*feedv1.SubscriptionsResponse](t)(request[feedv1.SubscriptionsResponse](
		h, "subscriptions", &feedv1.SubscriptionsRequest{Id: s.Id},
	))
	if all.Subscriptions[0].Uses < 3 {
		t.Errorf("%d uses are counted", all.Subscriptions[0].Uses)
	}
}

// A reader asks again only after the last message of its request, so that must come also when sending fails.
func TestNATSRequestEndsAfterFailureToSend(t *testing.T) {
	feeds.EndRequestsAfter(t, time.Second)
	h := open(t)
	s := h.subscribe("secret", nil)
	tooLong := strings.Repeat("\x01", bus.MaxPayload/5) // JSON needs six bytes for each

	h.mu.Lock()
	h.entries["w"] = []*feedv1.ReleasedEntry{{Released: 1, Entry: &feedv1.Entry{
		Id: feed.ID("w", 1), Kind: feedv1.EntryKind_ENTRY_KIND_RECORDED, Workspace: "w", Initiative: "i", Question: tooLong,
	}}}
	h.mu.Unlock()

	h.release("w")
	eventually(t, "the entry", func() bool { return len(h.pull("secret", 0, 1).Entries) == 1 })
	nc := h.connectReader("secret", s.Id)
	sub := must[*nats.Subscription](t)(nc.SubscribeSync(nc.NewInbox()))
	requestEntries(t, nc, s.Id, sub.Subject, 0)

	if got, want := nextMessage(t, sub), (feedMessage{completeTo: "0"}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

// A request returns only entries of the subscription's scope, and ends with the number after which to continue.
func TestNATSRequestEndsWithACursor(t *testing.T) {
	t.Parallel()

	h := open(t)
	s := h.subscribe("secret", &feedv1.FeedScope{Places: []*feedv1.FeedPlace{{Workspace: "w"}}})

	for n := range uint64(300) {
		h.release("w", n+1)
	}

	h.release("other", 1, 2, 3)
	h.subscribe("everything", nil)
	eventually(t, "all are there", func() bool { return h.pull("everything", 302, 1).CompleteTo == 303 })
	nc := h.connectReader("secret", s.Id)

	sub, err := nc.SubscribeSync("feed." + s.Id + ".>")
	if err != nil {
		t.Fatal(err)
	}

	if err := nc.Publish("ask."+s.Id, nil); err != nil { // from the beginning, to the default subject
		t.Fatal(err)
	}

	var last uint64
	for range 200 {
		x := nextMessage(t, sub)
		if x.id == "" || x.n <= last {
			t.Fatalf("%+v after %d", x, last)
		}
		last = x.n
	}

	if x := nextMessage(t, sub); x.id != "" || x.code != "" || x.completeTo != strconv.FormatUint(last, 10) {
		t.Errorf("the asking ends with %+v, want %d", x, last)
	}

	for _, bad := range []string{"17", "{", `{"after":"-1"}`, `{"after":"x"}`} {
		if err := nc.Publish("ask."+s.Id, []byte(bad)); err != nil {
			t.Fatal(err)
		}
		if x := nextMessage(t, sub); x.code != "query/unreadable" {
			t.Errorf("%s: %+v", bad, x)
		}
	}
}

func TestNATSReaderCannotRedirectEntriesToAnother(t *testing.T) {
	t.Parallel()

	h := open(t)
	a, b := h.subscribe("a", nil), h.subscribe("b", &feedv1.FeedScope{Places: []*feedv1.FeedPlace{{Workspace: "v"}}})
	h.release("w", 1)
	h.release("v", 1)
	other := h.connectReader("b", b.Id)

	sub, err := other.SubscribeSync("feed." + b.Id + ".>")
	if err != nil {
		t.Fatal(err)
	}

	if err := other.FlushTimeout(timeout); err != nil {
		t.Fatal(err)
	}

	nc := h.connectReader("a", a.Id)
	for _, to := range []string{"feed." + b.Id + ".entries", "feed." + b.Id + ".x", "feed." + a.Id + "." + b.Id, "ask." + b.Id} {
		requestEntries(t, nc, a.Id, to, 0)
	}

	readEntries(t, nc, a.Id, 0, 2) // the service has handled the earlier requests by then
	requestEntries(t, other, b.Id, "", 0)

	if x := nextMessage(t, sub); x.id != feed.Tag("tavolo.example.it", feed.ID("v", 1)) {
		t.Errorf("the other reader was told %+v", x)
	}
	if n, _, err := sub.Pending(); err != nil || n != 0 {
		t.Errorf("%d more, %v", n, err)
	}
}

// When a subscription ends, the service closes its reader's connections and refuses new ones.
func TestEndedSubscriptionDisconnectsItsNATSReader(t *testing.T) {
	t.Parallel()

	h := open(t)
	h.release("w", 1)

	for what, finish := range map[string]func(*feedv1.Subscription){
		"feeds/token-revoked": func(s *feedv1.Subscription) {
			must[*feedv1.Subscription](t)(request[feedv1.Subscription](h, "revoke", &feedv1.SubscriptionRequest{Id: s.Id}))
		},
		"feeds/token-expired": func(*feedv1.Subscription) { h.advanceClock(91 * 24 * time.Hour) },
	} {
		s := h.subscribe(what, nil)
		closed := make(chan struct{})
		nc := h.connectReader(what, s.Id, nats.NoReconnect(), nats.ClosedHandler(func(*nats.Conn) { close(closed) }))
		readEntries(t, nc, s.Id, 0, 1)

		if what == "feeds/token-revoked" {
			finish(s)
			select {
			case <-closed:
			case <-time.After(timeout):
				t.Error("a revoked reader stays connected")
			}
		} else { // the server uses the real clock and keeps the connection open; the service must refuse the request
			sub, err := nc.SubscribeSync("feed." + s.Id + ".>")
			if err != nil {
				t.Fatal(err)
			}
			finish(s)
			requestEntries(t, nc, s.Id, "", 0)
			if x := nextMessage(t, sub); x.code != what {
				t.Errorf("%+v", x)
			}
		}

		if again, err := nats.Connect(h.server.URL(), nats.Token(what), nats.Timeout(timeout)); err == nil {
			again.Close()
			t.Errorf("%s: it came back", what)
		}
	}

	// After a restart, the service no longer knows about an open connection. It must refuse its requests too.
	s := h.subscribe("kept", nil)
	nc := h.connectReader("kept", s.Id)
	sub, err := nc.SubscribeSync("feed." + s.Id + ".>")
	if err != nil {
		t.Fatal(err)
	}

	h.stop()
	h.start()
	must[*feedv1.Subscription](t)(request[feedv1.Subscription](h, "revoke", &feedv1.SubscriptionRequest{Id: s.Id}))
	requestEntries(t, nc, s.Id, "", 0)

	if x := nextMessage(t, sub); x.code != "feeds/token-revoked" {
		t.Errorf("%+v", x)
	}
}

// The service limits a reader that floods it with requests, and a reader that never reads delays no other.
func TestNATSReaderIsRateLimited(t *testing.T) {
	t.Parallel()

	h := open(t)
	for n := range uint64(200) {
		h.release("w", n+1)
	}

	bad, good := h.subscribe("bad", nil), h.subscribe("good", nil)
	nc := h.connectReader("bad", bad.Id)
	sub, err := nc.SubscribeSync("feed." + bad.Id + ".code")
	if err != nil {
		t.Fatal(err)
	}

	for i := range 30 { // each with a reply subject without a subscriber
		requestEntries(t, nc, bad.Id, "feed."+bad.Id+"."+strconv.Itoa(i), 1<<40)
	}

	requestEntries(t, nc, bad.Id, "feed."+bad.Id+".code", 1<<40)
	if x := nextMessage(t, sub); x.code != "feeds/too-many-streams" {
		t.Errorf("%+v", x)
	}

	for range 200 {
		requestEntries(t, nc, bad.Id, "feed."+bad.Id+".code", 1<<40)
	}

	for {
		if x := nextMessage(t, sub); x.code == "feeds/too-fast" {
			break
		}
	}

	if ids, _ := readEntries(t, h.connectReader("good", good.Id), good.Id, 0, 200); len(ids) != 200 {
		t.Errorf("%d entries", len(ids))
	}
}
