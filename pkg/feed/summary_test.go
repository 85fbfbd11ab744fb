package feed_test

import (
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/feed"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestEarlierEntriesAreWordedByTheirRule(t *testing.T) {
	t.Parallel()

	forManagement := &feedv1.DecisionRule{Ratification: eventv1.Ratification_RATIFICATION_MERIT}
	granted := []*feedv1.Became{{Kind: eventv1.ActKind_ACT_KIND_FINAL_ACT, SameAsOutcome: true}}
	for _, test := range []struct {
		rule                *feedv1.DecisionRule
		became              []*feedv1.Became
		state, label, whose string
	}{
		{nil, nil, "adopted", "Decided", "The group decided."},
		{
			&feedv1.DecisionRule{Method: eventv1.Method_METHOD_ELSEWHERE, ByManagement: true}, nil,
			"adopted", "Decided by others", "The management decided.",
		},
		{&feedv1.DecisionRule{OnlyAdvises: true}, nil, "adopted", "Not sent yet", "Request or opinion"},
		{forManagement, nil, "awaiting_management", "Waiting for management", "Request or opinion"},
		{forManagement, granted, "adopted", "Accepted", "Request or opinion"},
		{forManagement, nil, "refused", "Refused", "Request or opinion"},
	} {
		entry := &feedv1.Entry{
			Kind: feedv1.EntryKind_ENTRY_KIND_RECORDED, Outcome: eventv1.Outcome_OUTCOME_ADOPTED, Rule: test.rule,
			Question: "Bus", Group: "Girasole", Summary: &feedv1.Summary{State: test.state}, Became: test.became,
			ClosedAt: timestamppb.New(time.Date(2027, time.March, 4, 12, 0, 0, 0, time.UTC)),
		}

		if got, want := feed.Title("en", entry), test.label+": Bus – Girasole"; got != want {
			t.Errorf("Title under %v = %q, want %q", test.rule, got, want)
		}
		if got := feed.Lines("en", entry)[1]; !strings.HasPrefix(got, test.whose) {
			t.Errorf("origin under %v = %q, want it to begin with %q", test.rule, got, test.whose)
		}
	}
}

func TestCorrectionReplacesTheAnswerThatItTakesBack(t *testing.T) {
	t.Parallel()

	start := time.Date(2027, time.March, 4, 12, 0, 0, 0, time.UTC)
	page := &feedv1.PullResponse{}
	add := func(id string, kind feedv1.EntryKind, label string, became ...*feedv1.Became) {
		n := len(page.Entries)
		page.Entries = append([]*feedv1.NumberedEntry{{N: uint64(n), Entry: &feedv1.Entry{
			Id: id, About: "d:1", Kind: kind, Question: "Bus", Became: became, RecordedAt: timestamppb.New(start.AddDate(0, n, 0)),
			Summary: &feedv1.Summary{Kind: "request", Label: label, Request: &feedv1.RequestSummary{}},
		}}}, page.Entries...)
	}
	add("d:1", feedv1.EntryKind_ENTRY_KIND_RECORDED, "waiting")
	add("d:2", feedv1.EntryKind_ENTRY_KIND_REVERSED, "refused", &feedv1.Became{Kind: eventv1.ActKind_ACT_KIND_FINAL_ACT})
	add("d:3", feedv1.EntryKind_ENTRY_KIND_CORRECTED, "waiting")

	atom, err := feed.Atom(feed.Site{}, "en", page, 0, 0)
	if text := string(atom); err != nil || strings.Contains(text, "Refused") || !strings.Contains(text, "Correction (Waiting") {
		t.Errorf("Atom = %s, %v; want a correction, and no refusal", atom, err)
	}
}
