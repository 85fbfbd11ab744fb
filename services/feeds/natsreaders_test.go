package feeds_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/feedcall"
	"tavolo/pkg/formats/feed"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/feeds"
)

// timeout is a timeout that must never be reached.
const timeout = 2 * time.Minute

func (server *testServer) connectReader(token, id string, options ...nats.Option) *nats.Conn {
	server.t.Helper()
	nc, err := nats.Connect(server.bus.URL(), append(
		options, nats.Token(token), nats.CustomInboxPrefix("feed."+id), nats.Timeout(timeout),
	)...)
	if err != nil {
		server.t.Fatal(err)
	}
	server.t.Cleanup(nc.Close)

	return nc
}

// feedMessage is a message that a reader received.
type feedMessage struct {
	id, completeTo, code string
	n                    uint64
}

func nextMessage(t testing.TB, sub *nats.Subscription) (msg feedMessage) {
	t.Helper()

	raw, err := sub.NextMsg(timeout)
	if err != nil {
		t.Fatal(err)
	}

	msg.completeTo, msg.code = raw.Header.Get("Tavolo-Complete-To"), raw.Header.Get("Nats-Service-Error-Code")
	if len(raw.Data) == 0 {
		return msg
	}

	var event struct {
		SpecVersion, ID, Sequence string
		Data                      struct {
			N     string
			Entry struct{ ID string }
		}
	}
	if err := json.Unmarshal(raw.Data, &event); err != nil || event.SpecVersion != "1.0" || event.ID != event.Data.Entry.ID || raw.Header.Get("content-type") != feed.CloudEventType || msg.completeTo != "" {
		t.Fatalf("message = %s with header %v (%v), want a CloudEvent of an entry", raw.Data, raw.Header, err)
	}

	msg.id = event.ID
	if msg.n, err = strconv.ParseUint(event.Data.N, 10, 64); err != nil || fmt.Sprintf("%020d", msg.n) != event.Sequence {
		t.Fatalf("message = %s (%v), want its number as the sequence", raw.Data, err)
	}

	return msg
}

// requestEntries sends one request. An empty reply subject means the default one.
func requestEntries(t testing.TB, nc *nats.Conn, id, replySubject string, after uint64) {
	t.Helper()
	raw := &nats.Msg{Subject: "ask." + id, Reply: replySubject, Data: []byte(`{"after":"` + strconv.FormatUint(after, 10) + `"}`)}
	if err := nc.PublishMsg(raw); err != nil {
		t.Fatal(err)
	}
}

func readEntries(t testing.TB, nc *nats.Conn, id string, after uint64, count int) (ids []string, last uint64) {
	t.Helper()

	replySubject := nc.NewInbox()
	sub, err := nc.SubscribeSync(replySubject)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = sub.Unsubscribe() }()

	requestEntries(t, nc, id, replySubject, after)
	for len(ids) < count {
		switch msg := nextMessage(t, sub); {
		case msg.code != "":
			t.Fatalf("request refused after %d entries with %s, want more entries", len(ids), msg.code)
		case msg.id != "":
			if msg.n <= after {
				t.Fatalf("got entry %d, want one after %d", msg.n, after)
			}
			ids, after = append(ids, msg.id), msg.n
		default:
			requestEntries(t, nc, id, replySubject, after)
		}
	}

	return ids, after
}

// A reader on NATS gets the same entries as other readers. It continues from its last number after its own crash
// and after restarts of the service.
func TestNATSReaderMissesNoEntry(t *testing.T) {
	t.Parallel()

	server := newTestServer(t)
	subscription := server.subscribe("secret", nil)
	var want []string

	release := func(from, replySubject uint64) {
		var sequences []uint64
		for n := from; n <= replySubject; n++ {
			sequences = append(sequences, n)
			want = append(want, feed.Tag("tavolo.example.it", feed.ID("w", n)))
		}
		server.release("w", sequences...)
	}

	release(1, 450)
	nc := server.connectReader("secret", subscription.Id)
	ids, last := readEntries(t, nc, subscription.Id, 0, 230)
	nc.Close()
	release(451, 470)
	server.stop()
	server.start()
	nc = server.connectReader("secret", subscription.Id)
	rest, last := readEntries(t, nc, subscription.Id, last, 240)
	ids = append(ids, rest...)
	released := make(chan struct{})

	go func() { // while the reader waits
		defer close(released)
		for n := range uint64(30) {
			server.release("w", 471+n)
		}
	}()

	rest, _ = readEntries(t, nc, subscription.Id, last, 30)
	<-released

	for n := range uint64(30) {
		want = append(want, feed.Tag("tavolo.example.it", feed.ID("w", 471+n)))
	}

	if ids = append(ids, rest...); !slices.Equal(ids, want) {
		t.Errorf("entries (-want +got):\n%s", cmp.Diff(want, ids))
	}

	response := mustSend(server, feedcall.ListSubscriptions, &feedv1.SubscriptionsRequest{Id: subscription.Id})
	if response.Subscriptions[0].Uses < 3 {
		t.Errorf("Uses = %d, want at least 3", response.Subscriptions[0].Uses)
	}
}

// A reader asks again only after the last message of its request, so that must come also when sending fails.
func TestNATSRequestEndsAfterFailureToSend(t *testing.T) {
	feeds.EndRequestsAfter(t, time.Second)
	server := newTestServer(t)
	subscription := server.subscribe("secret", nil)
	tooLong := strings.Repeat("\x01", bus.MaxPayload/5) // JSON needs six bytes for each

	server.mu.Lock()
	server.entries["w"] = []*feedv1.ReleasedEntry{{Released: 1, Entry: &feedv1.Entry{
		Id: feed.ID("w", 1), Kind: feedv1.EntryKind_ENTRY_KIND_RECORDED, Workspace: "w", Initiative: "i", Question: tooLong,
	}}}
	server.mu.Unlock()

	server.release("w")
	eventually(t, "the entry", func() bool { return len(server.pull("secret", 0, 1).Entries) == 1 })
	nc := server.connectReader("secret", subscription.Id)
	sub := must[*nats.Subscription](t)(nc.SubscribeSync(nc.NewInbox()))
	requestEntries(t, nc, subscription.Id, sub.Subject, 0)

	if got, want := nextMessage(t, sub), (feedMessage{completeTo: "0"}); got != want {
		t.Errorf("last message = %+v, want %+v", got, want)
	}
}

// A request returns only entries of the subscription's scope, and ends with the number after which to continue.
func TestNATSRequestEndsWithACursor(t *testing.T) {
	t.Parallel()

	server := newTestServer(t)
	subscription := server.subscribe("secret", &feedv1.FeedScope{Places: []*feedv1.FeedPlace{{Workspace: "w"}}})

	for n := range uint64(300) {
		server.release("w", n+1)
	}

	server.release("other", 1, 2, 3)
	server.subscribe("everything", nil)
	eventually(t, "all are there", func() bool { return server.pull("everything", 302, 1).CompleteTo == 303 })
	nc := server.connectReader("secret", subscription.Id)

	sub, err := nc.SubscribeSync("feed." + subscription.Id + ".>")
	if err != nil {
		t.Fatal(err)
	}

	if err := nc.Publish("ask."+subscription.Id, nil); err != nil { // from the beginning, to the default subject
		t.Fatal(err)
	}

	var last uint64
	for range 200 {
		msg := nextMessage(t, sub)
		if msg.id == "" || msg.n <= last {
			t.Fatalf("message = %+v, want an entry after %d", msg, last)
		}
		last = msg.n
	}

	if msg := nextMessage(t, sub); msg.id != "" || msg.code != "" || msg.completeTo != strconv.FormatUint(last, 10) {
		t.Errorf("last message = %+v, want the cursor %d", msg, last)
	}

	for _, bad := range []string{"17", "{", `{"after":"-1"}`, `{"after":"x"}`} {
		if err := nc.Publish("ask."+subscription.Id, []byte(bad)); err != nil {
			t.Fatal(err)
		}
		if msg := nextMessage(t, sub); msg.code != "query/unreadable" {
			t.Errorf("response to %s = %+v, want query/unreadable", bad, msg)
		}
	}
}

func TestNATSReaderCannotRedirectEntriesToAnother(t *testing.T) {
	t.Parallel()

	server := newTestServer(t)
	a, b := server.subscribe("a", nil), server.subscribe("b", &feedv1.FeedScope{Places: []*feedv1.FeedPlace{{Workspace: "v"}}})
	server.release("w", 1)
	server.release("v", 1)
	other := server.connectReader("b", b.Id)

	sub, err := other.SubscribeSync("feed." + b.Id + ".>")
	if err != nil {
		t.Fatal(err)
	}

	if err := other.FlushTimeout(timeout); err != nil {
		t.Fatal(err)
	}

	nc := server.connectReader("a", a.Id)
	for _, replySubject := range []string{"feed." + b.Id + ".entries", "feed." + b.Id + ".x", "feed." + a.Id + "." + b.Id, "ask." + b.Id} {
		requestEntries(t, nc, a.Id, replySubject, 0)
	}

	readEntries(t, nc, a.Id, 0, 2) // the service has handled the earlier requests by then
	requestEntries(t, other, b.Id, "", 0)

	if msg := nextMessage(t, sub); msg.id != feed.Tag("tavolo.example.it", feed.ID("v", 1)) {
		t.Errorf("the other reader got %+v, want only its own entry v:1", msg)
	}
	if n, _, err := sub.Pending(); err != nil || n != 0 {
		t.Errorf("the other reader has %d more messages (%v), want 0", n, err)
	}
}

// When a subscription ends, the service closes its reader's connections and refuses new ones.
func TestEndedSubscriptionDisconnectsItsNATSReader(t *testing.T) {
	t.Parallel()

	server := newTestServer(t)
	server.release("w", 1)

	for code, endSubscription := range map[string]func(*feedv1.Subscription){
		"feeds/token-revoked": func(subscription *feedv1.Subscription) {
			server.revoke(subscription.Id)
		},
		"feeds/token-expired": func(*feedv1.Subscription) { server.advanceClock(91 * 24 * time.Hour) },
	} {
		subscription := server.subscribe(code, nil)
		closed := make(chan struct{})
		nc := server.connectReader(code, subscription.Id, nats.NoReconnect(), nats.ClosedHandler(func(*nats.Conn) { close(closed) }))
		readEntries(t, nc, subscription.Id, 0, 1)

		if code == "feeds/token-revoked" {
			endSubscription(subscription)
			select {
			case <-closed:
			case <-time.After(timeout):
				t.Error("the revoked reader is still connected, want it disconnected")
			}
		} else { // the server uses the real clock and keeps the connection open; the service must refuse the request
			sub, err := nc.SubscribeSync("feed." + subscription.Id + ".>")
			if err != nil {
				t.Fatal(err)
			}
			endSubscription(subscription)
			requestEntries(t, nc, subscription.Id, "", 0)
			if msg := nextMessage(t, sub); msg.code != code {
				t.Errorf("response = %+v, want %s", msg, code)
			}
		}

		if again, err := nats.Connect(server.bus.URL(), nats.Token(code), nats.Timeout(timeout)); err == nil {
			again.Close()
			t.Errorf("connecting after %s succeeded, want a refusal", code)
		}
	}

	// After a restart, the service no longer knows about an open connection. It must refuse its requests too.
	subscription := server.subscribe("old-connection", nil)
	nc := server.connectReader("old-connection", subscription.Id)
	sub, err := nc.SubscribeSync("feed." + subscription.Id + ".>")
	if err != nil {
		t.Fatal(err)
	}

	server.stop()
	server.start()
	server.revoke(subscription.Id)
	requestEntries(t, nc, subscription.Id, "", 0)

	if msg := nextMessage(t, sub); msg.code != "feeds/token-revoked" {
		t.Errorf("response after the restart = %+v, want feeds/token-revoked", msg)
	}
}

// The service limits a reader that floods it with requests, and a reader that never reads delays no other.
func TestNATSReaderIsRateLimited(t *testing.T) {
	t.Parallel()

	server := newTestServer(t)
	for n := range uint64(200) {
		server.release("w", n+1)
	}

	bad, good := server.subscribe("bad", nil), server.subscribe("good", nil)
	nc := server.connectReader("bad", bad.Id)
	sub, err := nc.SubscribeSync("feed." + bad.Id + ".code")
	if err != nil {
		t.Fatal(err)
	}

	for i := range 30 { // each with a reply subject without a subscriber
		requestEntries(t, nc, bad.Id, "feed."+bad.Id+"."+strconv.Itoa(i), 1<<40)
	}

	requestEntries(t, nc, bad.Id, "feed."+bad.Id+".code", 1<<40)
	if msg := nextMessage(t, sub); msg.code != "feeds/too-many-streams" {
		t.Errorf("response = %+v, want feeds/too-many-streams", msg)
	}

	for range 200 {
		requestEntries(t, nc, bad.Id, "feed."+bad.Id+".code", 1<<40)
	}

	for {
		if msg := nextMessage(t, sub); msg.code == "feeds/too-fast" {
			break
		}
	}

	if ids, _ := readEntries(t, server.connectReader("good", good.Id), good.Id, 0, 200); len(ids) != 200 {
		t.Errorf("the other reader got %d entries, want 200", len(ids))
	}
}
