package feeds_test

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/internal/transport/call/feedcall"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// noticeCounts returns how often each kind of notice was recorded for a subscription. Keys have the number of the day,
// counted from 0 for today, and the kind.
func (server *testServer) noticeCounts(id string) (counts map[string]uint64) {
	server.t.Helper()
	response := mustSend(server, feedcall.ListSubscriptions, &feedv1.SubscriptionsRequest{Id: id})
	counts = map[string]uint64{}

	for _, notice := range response.Subscriptions[0].Notices {
		counts[fmt.Sprint(int(notice.At.AsTime().Sub(today()).Hours()/24), " ", notice.Kind.String()[len("NOTICE_KIND_"):])] += notice.Times
	}

	return counts
}

func (server *testServer) wantNotices(id string, want map[string]uint64) {
	server.t.Helper()
	if got := server.noticeCounts(id); !maps.Equal(got, want) {
		server.t.Errorf("notices = %v, want %v", got, want)
	}
}

func (server *testServer) pullFrom(token, network string) error {
	_, err := send(server, feedcall.Pull, &feedv1.PullRequest{Token: hash(token), Limit: 1, Network: network})
	return err
}

// Unusual uses of a token are a new network, too many requests, and attempts after its end. No file may contain a
// network address.
func TestUnusualTokenUsesAreRecorded(t *testing.T) {
	t.Parallel()

	server := newTestServer(t)
	subscription, other := server.subscribe("t", nil), server.subscribe("other", nil)

	for range 3 { // the first network does not count as new
		if err := server.pullFrom("t", "198.51.0.0/16"); err != nil {
			t.Fatal(err)
		}
	}

	server.wantNotices(subscription.Id, nil)
	for range 3 {
		if err := server.pullFrom("t", "203.0.0.0/16"); err != nil {
			t.Fatal(err)
		}
	}

	server.wantNotices(subscription.Id, map[string]uint64{"0 NEW_NETWORK": 1})
	server.stop()
	server.start() // the networks are stored
	server.advanceClock(24 * time.Hour)

	for _, network := range []string{"203.0.0.0/16", "198.51.0.0/16", ""} {
		if err := server.pullFrom("t", network); err != nil {
			t.Fatal(err)
		}
	}

	mustSend(server, feedcall.RecordRefusal, &feedv1.RefusedRequest{Token: hash("t")})
	mustSend(server, feedcall.RecordRefusal, &feedv1.RefusedRequest{Token: hash("unknown")})
	server.wantNotices(subscription.Id, map[string]uint64{"0 NEW_NETWORK": 1, "1 TOO_FAST": 1})

	server.connectReader("t", subscription.Id) // connects from 127.0.0.1
	server.noticeCounts(subscription.Id)       // writes the pending notices
	server.advanceClock(100 * 24 * time.Hour)
	wantCode(t, server.pullFrom("t", "203.0.0.0/16"), "feeds/token-expired")

	// an open stream that notices the end is no attempt to use the token
	_, err := send(server, feedcall.Pull, &feedv1.PullRequest{Token: hash("t"), Uncounted: true})
	wantCode(t, err, "feeds/token-expired")

	if again, err := nats.Connect(server.bus.URL(), nats.Token("t"), nats.Timeout(timeout)); err == nil {
		again.Close()
		t.Error("connecting with an expired token succeeded, want a refusal")
	}

	server.wantNotices(subscription.Id, map[string]uint64{"0 NEW_NETWORK": 1, "1 TOO_FAST": 1, "1 NEW_NETWORK": 1, "101 AFTER_END": 2})
	server.wantNotices(other.Id, nil)
	server.stop()

	files, err := filepath.Glob(filepath.Join(server.dir, "*"))
	if err != nil || !slices.ContainsFunc(files, func(file string) bool { return filepath.Base(file) == "notices.db" }) {
		t.Fatalf("files = %v (%v), want notices.db among them", files, err)
	}

	for _, file := range files {
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, network := range []string{"203.0", "198.51", "127.0.0.1"} {
			if bytes.Contains(content, []byte(network)) {
				t.Errorf("found %s in %s, want no network address", network, file)
			}
		}
	}
}

// Uses are many from ten times the busiest earlier day, and at least a thousand. The service records them once a day.
func TestSuddenRiseInTokenUsesIsRecorded(t *testing.T) {
	t.Parallel()

	server := newTestServer(t)
	subscription := server.subscribe("t", nil)

	use := func(times int) {
		t.Helper()
		for range times {
			server.pull("t", 0, 1)
		}
	}

	use(1200) // there is no earlier day to compare with
	server.wantNotices(subscription.Id, nil)
	quiet := server.subscribe("quiet", nil)
	server.pull("quiet", 0, 1)
	server.noticeCounts(quiet.Id) // writes the pending uses
	server.advanceClock(24 * time.Hour)
	use(1200)

	for range 999 {
		server.pull("quiet", 0, 1)
	}

	server.wantNotices(subscription.Id, nil)
	server.wantNotices(quiet.Id, nil)

	for range 2 {
		server.pull("quiet", 0, 1)
		server.wantNotices(quiet.Id, map[string]uint64{"1 MANY_USES": 1})
	}
}
