package requestanswers

import (
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestEachPageGivesTheDeadlineOnce(t *testing.T) {
	now := time.Date(2027, time.January, 12, 23, 59, 0, 0, doc.Rome)
	for _, c := range []struct {
		label, due, text string
		want             int
	}{
		{"waiting", "2027-01-12", "Risposta attesa entro il 12 gennaio 2027.", 1},
		{"waiting", "2027-01-10", "La risposta era attesa entro il 10 gennaio 2027.", 1},
		{"waiting", "", "attesa entro", 0},
		{"refused", "2027-01-12", "attesa entro", 0},
	} {
		for _, waitsFor := range []string{"", decision.NextStepConfirmation} {
			view := &apiv1.DecisionView{Id: "g:s:d", Summary: &feedv1.Summary{
				Kind: "request", Label: c.label, WaitsFor: waitsFor,
				Request: &feedv1.RequestSummary{SentAt: timestamppb.New(now.AddDate(0, -1, 0)), AnswerDue: c.due},
			}}
			box := inbox{now: now, link: "secret", isAddressee: true, requests: []*apiv1.ListedOutcome{listed(view)}}

			pages := map[string]answerPage{"list": buildAnswerPage("it", box, "", nil)}
			pages["receipt"], _ = buildReceiptPage("it", box, []string{view.Id}, "/")
			box.decision = view
			pages["single page"] = buildAnswerPage("it", box, "", nil)

			for name, page := range pages {
				for _, text := range []string{c.text, "attesa entro"} {
					if got := strings.Count(doctest.HTML(t, "it", page), text); got != c.want {
						t.Errorf("%s of %v has %q %d times, want %d", name, view.Summary, text, got, c.want)
					}
				}
			}
		}
	}
}
