package overviewtext

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	now     = time.Date(2026, 12, 27, 12, 0, 0, 0, time.UTC)
	english = Writer{Language: "en", Now: now, Groups: map[string]string{"council": "Council"}}
)

func marked(text Text) (s string) {
	for _, span := range text {
		if span.Strong {
			span.Text = "*" + span.Text + "*"
		}
		s += span.Text
	}
	return s
}

func TestQuotesAreShortenedAndDated(t *testing.T) {
	w := english
	w.MaxQuote = 10
	got := w.Quote(&apiv1.Quote{Wording: "Open *the*\nkitchen", At: timestamppb.New(now.AddDate(-1, 0, 0))})
	if want := (Quote{Text: "“Open *the…”", Day: "27 Dec 2025", Outcome: "outcome not known"}); got != want {
		t.Errorf("Quote = %+v, want %+v", got, want)
	}
}

func TestVisitNamesTheEvaluatorAndStressesContradictions(t *testing.T) {
	got := marked(english.Visit(&apiv1.VisitView{
		Initiative: "council", Day: "2026-11-05", Asked: proto.Uint32(4), Evaluator: "Paola", Organisation: "Region",
		RightGivenBy: "Rita", Confirmed: []eventv1.Matter{eventv1.Matter_MATTER_GROUP},
		Denied: []eventv1.Matter{eventv1.Matter_MATTER_PLANS},
	}))
	want := "*Visit of 5 November 2026.* Paola (Region) asked 4 service users of “Council”. They confirm the record on " +
		"the group's activities. *They say that the record is wrong on the department's plans.* Rita gave the right to evaluate."
	if got != want {
		t.Errorf("Visit = %q, want %q", got, want)
	}
}
