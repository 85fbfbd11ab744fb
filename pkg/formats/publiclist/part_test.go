package publiclist

import (
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestPartOf_ListsEachOutcomeAtMostOnce(t *testing.T) {
	t.Parallel()

	day := func(n int) time.Time { return time.Date(2026, 3, n, 12, 0, 0, 0, time.UTC) }
	decidedAt, sentAt, answeredAt, never := day(1), day(2), day(3), time.Time{}
	sent := &feedv1.RequestSummary{SentAt: timestamppb.New(sentAt)}
	answered := func(answer string) *feedv1.RequestSummary {
		return &feedv1.RequestSummary{SentAt: sent.SentAt, Answer: answer, AnsweredAt: timestamppb.New(answeredAt)}
	}

	for name, test := range map[string]struct {
		kind, label string
		request     *feedv1.RequestSummary
		want        Part
		wantDay     time.Time
	}{
		"a request waits since it was sent":      {"request", "waiting", sent, Waiting, sentAt},
		"or else since it was decided":           {"request", "waiting", nil, Waiting, decidedAt},
		"a request that was passed on waits":     {"member_request", "passed_on", sent, Waiting, sentAt},
		"an unsent request does not":             {"request", "unsent", nil, "", never},
		"nor does a questioned one":              {"request", "questioned", sent, "", never},
		"nor one that was called off":            {"request", "called_off", sent, "", never},
		"a request that the group rejected":      {"request", "rejected", nil, "", never},
		"a granted request":                      {"request", "accepted", answered("accepted"), Answered, answeredAt},
		"it stays an answer once it is done":     {"request", "done", answered("accepted"), Answered, answeredAt},
		"an answer stays although questioned":    {"request", "questioned", answered("refused"), Answered, answeredAt},
		"an answer goes with a replaced request": {"request", "replaced", answered("refused"), "", never},
		"the group's own decision":               {"decision", "decided", nil, Decided, decidedAt},
		"its own decision, late":                 {"decision", "overdue", nil, Decided, decidedAt},
		"its own decision, done":                 {"decision", "done", nil, Decided, decidedAt},
		"its own decision, questioned":           {"decision", "questioned", nil, "", never},
		"its own decision, reversed":             {"decision", "reversed", nil, "", never},
		"what others decided":                    {"outside", "decided_by_others", nil, "", never},
	} {
		summary := &feedv1.Summary{Kind: test.kind, Label: test.label, DecidedAt: timestamppb.New(decidedAt), Request: test.request}
		if got, gotDay := PartOf(summary); got != test.want || !gotDay.Equal(test.wantDay) {
			t.Errorf("%s: PartOf = %q, %v; want %q, %v", name, got, gotDay, test.want, test.wantDay)
		}
	}
}
