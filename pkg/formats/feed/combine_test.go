package feed_test

import (
	"encoding/json"
	"encoding/xml"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/feed"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// A follow-up that was recorded immediately is merged into the decision's entry. Later follow-ups and
// contestations stay separate.
func TestAtom_CombinesImmediateFollowUps(t *testing.T) {
	t.Parallel()

	start := time.Date(2026, 12, 1, 9, 0, 0, 0, time.UTC)
	entry := func(n uint64, id, about string, kind feedv1.EntryKind, after time.Duration, became ...eventv1.ActKind) *feedv1.NumberedEntry {
		e := &feedv1.Entry{Id: id, About: about, Kind: kind, Question: "Apriamo il sabato?", Summary: &feedv1.Summary{Kind: "decision", Label: "decided"}, RecordedAt: timestamppb.New(start.Add(after)), OccurredAt: timestamppb.New(start)}
		for _, k := range became {
			e.Became = append(e.Became, &feedv1.Became{Kind: k, At: timestamppb.New(start)})
		}
		return &feedv1.NumberedEntry{N: n, Entry: e}
	}

	due, done := eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE, eventv1.ActKind_ACT_KIND_IMPLEMENTED
	page := &feedv1.PullResponse{Authority: "tavolo.example.org", Entries: []*feedv1.NumberedEntry{
		entry(5, "d:5", "d:1", feedv1.EntryKind_ENTRY_KIND_FOLLOWED_UP, 48*time.Hour, due, done),
		entry(4, "d:4", "d:1", feedv1.EntryKind_ENTRY_KIND_CONTESTED, 20*time.Second),
		// about a decision on another page
		entry(3, "d:3", "d:0", feedv1.EntryKind_ENTRY_KIND_FOLLOWED_UP, 15*time.Second, due),
		entry(2, "d:2", "d:1", feedv1.EntryKind_ENTRY_KIND_FOLLOWED_UP, 10*time.Second, due),
		entry(1, "d:1", "d:1", feedv1.EntryKind_ENTRY_KIND_RECORDED, 0),
	}}

	data, err := feed.Atom(feed.Site{}, "en", page, 0, 0)
	if err != nil {
		t.Fatal(err)
	}

	var atom struct {
		Entry []struct {
			ID        string `xml:"id"`
			Title     string `xml:"title"`
			Published string `xml:"published"`
			Updated   string `xml:"updated"`
		} `xml:"entry"`
	}
	if err := xml.Unmarshal(data, &atom); err != nil {
		t.Fatal(err)
	}
	if len(atom.Entry) != 4 || atom.Entry[0].ID != "d:5" || atom.Entry[3].ID != "d:1" || atom.Entry[3].Updated != "2026-12-01T09:00:10.000Z" || atom.Entry[3].Published != "2026-12-01T09:00:00.000Z" || atom.Entry[3].Title != "Decided: Apriamo il sabato?" {
		t.Errorf("Atom entries = %+v, want 4, the last being d:1 with the time of its follow-up as update", atom.Entry)
	}

	// Entries that one commit releases get its time, and merge as before.
	released := &feedv1.PullResponse{Entries: page.Entries, ReleasedAt: map[uint64]*timestamppb.Timestamp{}}
	for _, e := range page.Entries {
		released.ReleasedAt[e.N] = timestamppb.New(start.Add(72 * time.Hour))
	}
	data, err = feed.Atom(feed.Site{}, "en", released, 0, 0)
	if err != nil || strings.Count(string(data), ">2026-12-04T09:00:00.000Z<") != 1+4*2 {
		t.Errorf("Atom = %s, %v; want the time of the release on the feed, and twice on each of 4 entries", data, err)
	}

	if data, err = feed.JSONFeed(feed.Site{Path: "/public/dsm/feed", Home: "/public/dsm", Of: "DSM"}, "en", page, 0, 0); err != nil {
		t.Fatal(err)
	}

	var list struct {
		Title    string
		FeedURL  string `json:"feed_url"`
		HomePage string `json:"home_page_url"`
		Items    []struct {
			ID       string
			Modified string `json:"date_modified"`
		}
	}
	if err := json.Unmarshal(data, &list); err != nil {
		t.Fatal(err)
	}

	if len(list.Items) != 4 || list.Items[3].Modified == "" || list.Items[0].Modified != "" || list.Title != "Decisions of DSM" || list.FeedURL != "/public/dsm/feed.json?lang=en" || list.HomePage != "/public/dsm" {
		t.Errorf("JSON feed = %+v, want the department's title and addresses, and 4 items of which the last is modified", list)
	}
	if page.Entries[4].Entry.Became != nil {
		t.Error("Atom or JSONFeed changed the entries that it was given")
	}
}

// A decision that was corrected or struck says so in its own entry, so that a reader who finds only that one is not
// misled. The entry about the change names the decision.
func TestAtom_DecisionSaysThatItWasCorrectedOrStruck(t *testing.T) {
	t.Parallel()

	start := time.Date(2026, 12, 1, 9, 0, 0, 0, time.UTC)
	entry := func(
		n uint64, id, about string, kind feedv1.EntryKind, question, label string,
	) *feedv1.NumberedEntry {
		return &feedv1.NumberedEntry{N: n, Entry: &feedv1.Entry{
			Id: id, About: about, Kind: kind, Question: question, Summary: &feedv1.Summary{Kind: "decision", Label: label},
			RecordedAt: timestamppb.New(start.Add(time.Duration(n) * time.Hour)),
		}}
	}

	const struck, adopted = feedv1.EntryKind_ENTRY_KIND_STRUCK, "decided"
	page := &feedv1.PullResponse{Authority: "tavolo.example.org", Entries: []*feedv1.NumberedEntry{
		entry(4, "d:4", "d:2", struck, "Chiudiamo?", "struck"),
		entry(3, "d:3", "d:1", feedv1.EntryKind_ENTRY_KIND_CORRECTED, "Apriamo?", "rejected"),
		entry(2, "d:2", "d:2", feedv1.EntryKind_ENTRY_KIND_RECORDED, "Chiudiamo?", adopted),
		entry(1, "d:1", "d:1", feedv1.EntryKind_ENTRY_KIND_RECORDED, "Apriamo?", adopted),
	}}

	data, err := feed.Atom(feed.Site{}, "en", page, 0, 0)
	if err != nil {
		t.Fatal(err)
	}

	var atom struct {
		Entry []struct {
			ID      string `xml:"id"`
			Title   string `xml:"title"`
			Updated string `xml:"updated"`
			Content string `xml:"content"`
		} `xml:"entry"`
	}
	if err := xml.Unmarshal(data, &atom); err != nil {
		t.Fatal(err)
	}
	if len(atom.Entry) != 4 {
		t.Fatalf("Atom entries = %+v, want 4", atom.Entry)
	}

	for i, want := range []string{
		"Removed from the minutes: Chiudiamo?", "Minutes corrected: Apriamo?",
		"Removed from the minutes: Chiudiamo?", "Minutes corrected: Apriamo?",
	} {
		if got := atom.Entry[i]; got.Title != want || strings.Contains(strings.ToLower(got.Content), "adopted") {
			t.Errorf("%s is %q with %q, want %q", got.ID, got.Title, got.Content, want)
		}
	}

	if atom.Entry[2].ID != "d:2" || atom.Entry[2].Updated != atom.Entry[0].Updated {
		t.Errorf("struck entry = %+v, want d:2, updated when it was struck", atom.Entry[2])
	}
}

func TestJSONFeed_TellsOnlyALaterSendingApart(t *testing.T) {
	t.Parallel()

	start := time.Date(2026, 12, 1, 9, 0, 0, 0, time.UTC)
	entry := func(n uint64, kind feedv1.EntryKind, label string, after time.Duration) *feedv1.NumberedEntry {
		return &feedv1.NumberedEntry{N: n, Entry: &feedv1.Entry{
			Id: fmt.Sprint("d:", n), About: "d:1", Kind: kind, RecordedAt: timestamppb.New(start.Add(after)),
			Question: "A bus", Summary: &feedv1.Summary{Kind: "request", Label: label, Request: &feedv1.RequestSummary{}},
		}}
	}
	page := &feedv1.PullResponse{Entries: []*feedv1.NumberedEntry{
		entry(4, feedv1.EntryKind_ENTRY_KIND_SENT, "waiting", 48*time.Hour),
		entry(3, feedv1.EntryKind_ENTRY_KIND_SENDING_TAKEN_BACK, "unsent", time.Hour),
		entry(2, feedv1.EntryKind_ENTRY_KIND_SENT, "waiting", time.Second),
		entry(1, feedv1.EntryKind_ENTRY_KIND_RECORDED, "unsent", 0),
	}}

	data, err := feed.JSONFeed(feed.Site{}, "en", page, 0, 0)
	if err != nil {
		t.Fatal(err)
	}
	var list struct{ Items []struct{ Title string } }
	if err := json.Unmarshal(data, &list); err != nil {
		t.Fatal(err)
	}

	var got []string
	for _, item := range list.Items {
		got = append(got, item.Title)
	}
	if want := []string{"Request sent: A bus", "Sending taken back: A bus", "Request: A bus"}; !slices.Equal(got, want) {
		t.Errorf("titles = %q, want %q", got, want)
	}
}
