package feed_test

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/feed"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestEntryReadsTheSameBeforeAndAfterTheSending(t *testing.T) {
	t.Parallel()

	inMarch := timestamppb.New(time.Date(2027, time.March, 4, 12, 0, 0, 0, time.UTC))
	for kind, headline := range map[feedv1.EntryKind]string{
		feedv1.EntryKind_ENTRY_KIND_RECORDED:    "Request",
		feedv1.EntryKind_ENTRY_KIND_FOLLOWED_UP: "No answer yet",
		feedv1.EntryKind_ENTRY_KIND_CORRECTED:   "Correction (No answer yet)",
	} {
		for label, request := range map[string]*feedv1.RequestSummary{
			"unsent": {}, "waiting": {SentAt: inMarch, AnswerDue: "2027-04-03", HandedOver: true},
		} {
			entry := &feedv1.Entry{
				Kind: kind, Question: "Bus", ClosedAt: inMarch, OccurredAt: timestamppb.New(inMarch.AsTime().AddDate(0, 0, 56)),
				Summary: &feedv1.Summary{Kind: "request", Label: label, Request: request},
			}

			got := feed.Title("en", entry) + ". " + strings.Join(feed.Lines("en", entry), " ")
			want := headline + ": Bus. Request or opinion of the group, for the management. From the minutes of 4 March 2027."
			if got != want {
				t.Errorf("%v, %s = %q, want %q", kind, label, got, want)
			}
		}
	}
}

func TestStruckEntryIsNamedByItsMeeting(t *testing.T) {
	t.Parallel()

	entry := &feedv1.Entry{Kind: feedv1.EntryKind_ENTRY_KIND_STRUCK, Group: "Girasole", Summary: &feedv1.Summary{
		Label: "struck", DecidedAt: timestamppb.New(time.Date(2027, time.March, 4, 12, 0, 0, 0, time.UTC)),
	}}
	want := "Removed from the minutes: An outcome of the meeting of 4 March 2027 – Girasole"
	if got := feed.Title("en", entry); got != want {
		t.Errorf("Title = %q, want %q", got, want)
	}
}

func TestCorrectedAnswerIsOneEntry(t *testing.T) {
	t.Parallel()

	const day, soon = 24 * time.Hour, 20 * time.Second
	start := time.Date(2027, time.March, 4, 12, 0, 0, 0, time.UTC)
	for name, test := range map[string]struct {
		answered, corrected time.Duration
		posedAnew           bool
		want                []string
	}{
		"later":             {day, 2 * day, false, []string{"d:3 Correction (Accepted)", "d:1 Request"}},
		"at once":           {day, day + soon, false, []string{"d:2 Accepted", "d:1 Request"}},
		"all at once":       {soon, 2 * soon, false, []string{"d:1 Accepted"}},
		"on the spot":       {soon, day, false, []string{"d:3 Correction (Accepted)", "d:1 Accepted"}},
		"with the decision": {soon, day, true, []string{"d:3 Correction (Accepted)", "d:1 Correction (Accepted)"}},
	} {
		page := &feedv1.PullResponse{}
		add := func(id string, kind feedv1.EntryKind, label string, after time.Duration, became ...*feedv1.Became) {
			page.Entries = slices.Insert(page.Entries, 0, &feedv1.NumberedEntry{Entry: &feedv1.Entry{
				Id: id, About: "d:1", Kind: kind, Question: "Bus", Became: became, Proof: []uint64{1},
				RecordedAt: timestamppb.New(start.Add(after)),
				Summary:    &feedv1.Summary{Kind: "request", Label: label, Request: &feedv1.RequestSummary{}},
			}})
		}
		const answer = eventv1.ActKind_ACT_KIND_FINAL_ACT
		add("d:1", feedv1.EntryKind_ENTRY_KIND_RECORDED, "waiting", 0)
		add("d:2", feedv1.EntryKind_ENTRY_KIND_REVERSED, "refused", test.answered, &feedv1.Became{Kind: answer})
		add("d:3", feedv1.EntryKind_ENTRY_KIND_CORRECTED, "accepted", test.corrected,
			&feedv1.Became{Kind: answer, SameAsOutcome: true})
		if test.posedAnew {
			page.Entries[0].Entry.Proof = []uint64{3}
		}

		data, err := feed.JSONFeed(feed.Site{}, "en", page, 0, 0)
		var list struct{ Items []struct{ ID, Title string } }
		if err := errors.Join(err, json.Unmarshal(data, &list)); err != nil {
			t.Fatal(err)
		}

		var got []string
		for _, item := range list.Items {
			got = append(got, item.ID+" "+strings.TrimSuffix(item.Title, ": Bus"))
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("%s: entries = %q, want %q", name, got, test.want)
		}
	}
}
