package feeds_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// noticeCounts returns how often each kind of notice was recorded for a subscription. Keys have the number of the day,
// counted from 0 for today, and the kind.
func (h *testServer) noticeCounts(id string) (all map[string]uint64) {
	h.t.Helper()
	found := must[*feedv1.SubscriptionsResponse](h.t)(request[feedv1.SubscriptionsResponse](
		h, "subscriptions", &feedv1.SubscriptionsRequest{Id: id},
	))
	all = map[string]uint64{}

	for _, n := range found.Subscriptions[0].Notices {
		all[fmt.Sprint(int(n.At.AsTime().Sub(today()).Hours()/24), " ", n.Kind.String()[len("NOTICE_KIND_"):])] += n.Times
	}

	return all
}

func (h *testServer) wantNoticed(id string, want map[string]uint64) {
	h.t.Helper()
	got := h.noticeCounts(id)
	same := len(got) == len(want)
	for what, n := range want {
		same = same && got[what] == n
	}

	if !same {
		h.t.Errorf("noticed %v, want %v", got, want)
	}
}

func (h *testServer) pullFrom(token, network string) error {
	_, err := request[feedv1.PullResponse](h, "pull", &feedv1.PullRequest{Token: hash(token), Limit: 1, Network: network})
	return err
}

// Unusual uses of a token are a new network, too many requests, and
// attempts after its end. No file may contain a network address.
func TestUnusualTokenUsesAreRecorded(t *testing.T) {
	t.Parallel()

	h := open(t)
	s, other := h.subscribe("t", nil), h.subscribe("other", nil)

	for range 3 { // the first network does not count as new
		if err := h.pullFrom("t", "198.51.0.0/16"); err != nil {
			t.Fatal(err)
		}
	}

	h.wantNoticed(s.Id, nil)
	for range 3 {
		if err := h.pullFrom("t", "203.0.0.0/16"); err != nil {
			t.Fatal(err)
		}
	}

	h.wantNoticed(s.Id, map[string]uint64{"0 NEW_NETWORK": 1})
	h.stop()
	h.start() // the networks are stored
	h.advanceClock(24 * time.Hour)

	for _, network := range []string{"203.0.0.0/16", "198.51.0.0/16", ""} {
		if err := h.pullFrom("t", network); err != nil {
			t.Fatal(err)
		}
	}

	must[*feedv1.RefusedResponse](t)(request[feedv1.RefusedResponse](
		h, "refused", &feedv1.RefusedRequest{Token: hash("t")},
	))
	must[*feedv1.RefusedResponse](t)(request[feedv1.RefusedResponse](
		h, "refused", &feedv1.RefusedRequest{Token: hash("nobody's")},
	))
	h.wantNoticed(s.Id, map[string]uint64{"0 NEW_NETWORK": 1, "1 TOO_FAST": 1})

	h.connectReader("t", s.Id) // connects from 127.0.0.1
	h.noticeCounts(s.Id)       // writes the pending notices
	h.advanceClock(100 * 24 * time.Hour)
	wantCode(t, h.pullFrom("t", "203.0.0.0/16"), "feeds/token-expired")

	// an open stream that notices the end is no attempt to use the token
	_, err := request[feedv1.PullResponse](h, "pull", &feedv1.PullRequest{Token: hash("t"), Uncounted: true})
	wantCode(t, err, "feeds/token-expired")

	if again, err := nats.Connect(h.server.URL(), nats.Token("t"), nats.Timeout(timeout)); err == nil {
		again.Close()
		t.Error("it came in")
	}

	h.wantNoticed(s.Id, map[string]uint64{"0 NEW_NETWORK": 1, "1 TOO_FAST": 1, "1 NEW_NETWORK": 1, "101 AFTER_END": 2})
	h.wantNoticed(other.Id, nil)
	h.stop()

	files, err := filepath.Glob(filepath.Join(h.dir, "*"))
	if err != nil || !slices.ContainsFunc(files, func(f string) bool { return filepath.Base(f) == "notices.db" }) {
		t.Fatalf("%v %v", files, err)
	}

	for _, f := range files {
		content, err := os.ReadFile(f)
		if err != nil {
			t.Fatal(err)
		}
		for _, network := range []string{"203.0", "198.51", "127.0.0.1"} {
			if bytes.Contains(content, []byte(network)) {
				t.Errorf("%s is in %s", network, f)
			}
		}
	}
}

// Uses are many from ten times the busiest earlier day, and at least a thousand. The service records them once a day.
func TestSuddenRiseInTokenUsesIsRecorded(t *testing.T) {
	t.Parallel()

	h := open(t)
	s := h.subscribe("t", nil)

	use := func(times int) {
		t.Helper()
		for range times {
			h.pull("t", 0, 1)
		}
	}

	use(1200) // there is no earlier day to compare with
	h.wantNoticed(s.Id, nil)
	quiet := h.subscribe("quiet", nil)
	h.pull("quiet", 0, 1)
	h.noticeCounts(quiet.Id) // writes the pending uses
	h.advanceClock(24 * time.Hour)
	use(1200)

	for range 999 {
		h.pull("quiet", 0, 1)
	}

	h.wantNoticed(s.Id, nil)
	h.wantNoticed(quiet.Id, nil)

	for range 2 {
		h.pull("quiet", 0, 1)
		h.wantNoticed(quiet.Id, map[string]uint64{"1 MANY_USES": 1})
	}
}
