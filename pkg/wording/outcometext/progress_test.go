package outcometext

import (
	"encoding/json"
	"os"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/text/placeholder"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestProgressGivesOneDay(t *testing.T) {
	on := func(month time.Month, day int) *timestamppb.Timestamp {
		return timestamppb.New(time.Date(2027, month, day, 12, 0, 0, 0, time.UTC))
	}
	sent := &feedv1.RequestSummary{SentAt: on(time.August, 14), AnswerDue: "2027-09-13"}
	answered := func(answer string) *feedv1.RequestSummary {
		return &feedv1.RequestSummary{Answer: answer, WrittenDown: true, AnsweredAt: on(time.September, 11)}
	}

	for _, test := range []struct {
		label   string
		request *feedv1.RequestSummary
		now     *timestamppb.Timestamp
		want    string
	}{
		{"unsent", &feedv1.RequestSummary{}, nil, ""},
		{"waiting", sent, on(time.September, 13), "The answer is due by 13 September 2027."},
		{"waiting", sent, on(time.September, 14), "The request has waited for 31 days, since 14 August 2027."},
		{"waiting", sent, on(time.December, 20), "The request has waited for 4 months, since 14 August 2027."},
		{
			"waiting", &feedv1.RequestSummary{SentAt: sent.SentAt, HandedOver: true}, sent.SentAt,
			"The request has waited since 14 August 2027. The group wrote down that it handed the request over.",
		},
		{"accepted", answered("yes"), nil, "The group wrote down the answer from the management on 11 September 2027."},
		{"done", answered("yes"), nil, "The group wrote down the answer from the management. Done on 2 October 2027."},
		{
			"done", answered("in_part"), nil,
			"The answer is yes, in part. The group wrote down the answer from the management. Done on 2 October 2027.",
		},
		{"not_done", nil, nil, "Someone else stopped it."},
	} {
		summary := &feedv1.Summary{Kind: "request", Label: test.label, Request: test.request, DoneAt: on(time.October, 2)}
		if got := Progress("en", summary, test.now.AsTime()); got != test.want {
			t.Errorf("Progress(%v) = %q, want %q", summary, got, test.want)
		}
	}
}

func TestWaitLength_CountsAsTheCalendar(t *testing.T) {
	file, err := os.ReadFile("testdata/waits.json")
	if err != nil {
		t.Fatal(err)
	}
	var waits []struct {
		Name       string
		Since, Now time.Time
		N          int
		InMonths   bool
	}
	if err := json.Unmarshal(file, &waits); err != nil {
		t.Fatal(err)
	}

	for _, want := range waits {
		if n, inMonths := WaitLength(want.Since, want.Now); n != want.N || inMonths != want.InMonths {
			t.Errorf("%s: WaitLength = %d, %t, want %d, %t", want.Name, n, inMonths, want.N, want.InMonths)
		}
	}
}

func TestInListSaysOnceThatPartWasAccepted(t *testing.T) {
	for _, label := range []string{"accepted_in_part", "in_progress", "overdue", "done"} {
		words := InList("en", &feedv1.Summary{Kind: "request", Label: label, Request: &feedv1.RequestSummary{Answer: "in_part"}})
		if row := words.Label + ". " + words.Course; strings.Count(row, "in part") != 1 {
			t.Errorf(`the row of a request that is %s reads %q, want "in part" once`, label, row)
		}
	}
}

func TestFeedTranslatesTheNotesOfErasedTexts(t *testing.T) {
	for label, request := range map[string]*feedv1.RequestSummary{
		"refused":   {Answer: "no", WrittenDown: true, Reason: placeholder.Erased},
		"passed_on": {Body: placeholder.Erased, PassedOnAt: &timestamppb.Timestamp{}},
	} {
		summary := &feedv1.Summary{Kind: "request", Label: label, Request: request}
		got := AsPublished("it", summary, Names{}).Label + " " + InFeed("it", summary)
		if want := placeholder.Wording("it", placeholder.Erased); !strings.Contains(got, want) || strings.Contains(got, placeholder.Erased) {
			t.Errorf("%s reads %q, want only %q for the erased text", label, got, want)
		}
	}
}
