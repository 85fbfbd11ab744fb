package feeds_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/bus/call/feedcall"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/feeds/internal/summary"
)

const day = 24 * time.Hour

// serverWithNews has the entries 1 and 2 from eight days ago, and 3 and 4 from today.
func serverWithNews(t *testing.T) *testServer {
	server := newTestServer(t)
	server.release("w", 1, 2)
	server.advanceClock(8 * day)
	server.release("w", 3, 4)

	server.subscribe("t", nil)
	eventually(t, "the entries", func() bool { return len(server.pull("t", 0, 50).Entries) == 4 })
	return server
}

func TestSummary_CoversEachEntryOnce(t *testing.T) {
	t.Parallel()

	type coverage struct {
		Period  time.Duration
		Entries []uint64
	}
	server, group := serverWithNews(t), &feedv1.PublicFilter{Workspace: "w", Initiative: "i"}
	yesterday := server.clock().Add(-day).Unix()

	for name, test := range map[string]struct {
		checked        int64
		cursor, newest uint64
		want           coverage
	}{
		"the first has the past week":         {0, 0, 4, coverage{7 * day, []uint64{4, 3}}},
		"an old entry that was released late": {yesterday, 1, 4, coverage{day, []uint64{4, 3, 2}}},
		"an entry that arrives meanwhile":     {yesterday, 2, 3, coverage{day, []uint64{3}}},
		"nothing new":                         {yesterday, 4, 4, coverage{day, nil}},
	} {
		news := must[summary.News](t)(server.service.GatherNews(group, test.checked, test.cursor, test.newest))
		got := coverage{Period: news.Now.Sub(news.Since)}
		for _, entry := range news.Entries {
			got.Entries = append(got.Entries, entry.Sequence)
		}
		if d := cmp.Diff(test.want, got); d != "" {
			t.Errorf("%s (-want +got):\n%s", name, d)
		}
	}
}

func TestSummary_HasWhatWaitedWhileItsGroupWasPrivate(t *testing.T) {
	t.Parallel()

	s := newFollowerServer(t)
	s.subscribe("t", nil)
	release := func(sequence uint64) {
		s.release("w", sequence)
		eventually(t, "the entry", func() bool { return s.pull("t", 0, 50).CompleteTo == sequence })
	}
	release(1)
	s.advanceClock(8 * day)
	release(2)

	mustSend(s.testServer, feedcall.Follow, &feedv1.FollowRequest{Follower: &feedv1.Follower{
		Address: ada, Filter: &feedv1.PublicFilter{Workspace: "w", Initiative: "i"}, Language: "it",
		Frequency: feedv1.Frequency_FREQUENCY_WEEKLY,
	}})
	link := s.nextLink()
	s.setClosed("w", true)
	s.confirmAll(link)
	eventually(t, "the first summary, which the confirmation starts", func() bool {
		return must[bool](t)(s.service.HasSentSummary())
	})

	for i, step := range []struct {
		isPrivate bool
		want      []uint64
	}{
		{true, nil}, {false, []uint64{4, 3, 2}}, // the first entry is older than the first summary's week
		{true, nil}, {false, []uint64{6, 5}},
		{false, []uint64{7}},
	} {
		release(uint64(i + 3))
		s.setClosed("w", step.isPrivate)

		if d := cmp.Diff(step.want, must[[]uint64](t)(s.service.SendSummary())); d != "" {
			t.Errorf("entries of summary %d (-want +got):\n%s", i+2, d)
		}
	}
}

func TestSummary_RemindsOnlyOfWhatTheListSelects(t *testing.T) {
	t.Parallel()

	server := serverWithNews(t)
	for filter, want := range map[*feedv1.PublicFilter][]string{
		{}:                     {"overdue/", "/waiting"},
		{Label: "overdue"}:     {"overdue/", "overdue/waiting"},
		{Label: "done"}:        {"done/waiting"},
		{Part: "waiting"}:      {"overdue/waiting", "/waiting"},
		{Part: "decided"}:      {"overdue/decided"},
		{Initiative: "hidden"}: nil,
	} {
		news := must[summary.News](t)(server.service.GatherNews(filter, 0, 0, 4))
		var got []string
		for _, row := range append(news.Overdue, news.Waiting...) {
			got = append(got, row.Decision.Id)
		}
		if d := cmp.Diff(want, got); d != "" {
			t.Errorf("label and part of the reminders for {%v} (-want +got):\n%s", filter, d)
		}
	}
}
