package gateway_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// A department decided 130 times in a month. A feed reader that loads the newest page once a month gets all of it.
func TestPublicFeed_CoversThirtyDays(t *testing.T) {
	t.Parallel()

	const recent, old = 130, 200
	h := open(t)

	h.serve(bus.Feeds, map[string]bus.Handler{"feeds.entries": func(_ context.Context, data []byte) ([]byte, error) {
		q, page := &feedv1.EntriesRequest{}, &feedv1.PullResponse{Authority: "localhost"}
		if err := proto.Unmarshal(data, q); err != nil {
			return nil, err
		}

		from := uint64(recent + old)
		if q.After > 0 {
			from = q.After - 1
		}

		for n := from; n > 0 && len(page.Entries) < int(q.Limit); n-- {
			at := time.Now().Add(-time.Duration(recent+old-n) * 5 * time.Hour)
			if n <= old {
				at = at.Add(-60 * 24 * time.Hour)
			}
			id := fmt.Sprint("dsm:", n)
			page.Entries = append(page.Entries, &feedv1.NumberedEntry{N: n, Entry: &feedv1.Entry{
				Id: id, About: id, RecordedAt: timestamppb.New(at),
			}})
			page.More = n > 1
		}

		return proto.Marshal(page)
	}})

	for path, want := range map[string]int{
		"/public/feed.atom": 200, "/public/feed.atom?limit=10": 10, "/public/feed.atom?before=100": 50,
	} {
		r := h.do(http.MethodGet, path, "")
		if got := strings.Count(r.body, "<entry>"); r.status != http.StatusOK || got != want {
			t.Errorf("%s: %d with %d entries, want %d", path, r.status, got, want)
		}
	}
}
