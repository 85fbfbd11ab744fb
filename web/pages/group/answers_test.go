package group

import (
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

var (
	inMarch    = timestamppb.New(time.Date(2027, time.March, 4, 15, 0, 0, 0, time.UTC))
	inDecember = pageState{Locale: "en", now: time.Date(2027, time.December, 2, 9, 0, 0, 0, time.UTC)}
)

func listed(wording, kind, label string, request *feedv1.RequestSummary) *apiv1.ListedOutcome {
	return &apiv1.ListedOutcome{
		Summary: &feedv1.Summary{Wording: wording, Kind: kind, Label: label, Request: request, DecidedAt: inMarch},
	}
}

func TestAnswersPage_TellsAnswersFromWaitsAndOwnDecisions(t *testing.T) {
	t.Parallel()

	page := inDecember.newAnswersPage(2027, []*apiv1.ListedOutcome{
		listed("Lockers", "request", "done", &feedv1.RequestSummary{Answer: "yes"}),
		listed("A shuttle", "member_request", "accepted_in_part",
			&feedv1.RequestSummary{Answer: "in_part", Reason: "One <driver>", WrittenDown: true, SentAt: inMarch}),
		listed("Sundays", "request", "unanswered", &feedv1.RequestSummary{StoppedAt: inMarch}),
		listed("A bench", "request", "waiting", &feedv1.RequestSummary{SentAt: inMarch, ToOtherBody: true, Body: "the town"}),
		listed("A fountain", "request", "unsent", &feedv1.RequestSummary{}),
		listed("A pond", "request", "called_off", &feedv1.RequestSummary{}),
		listed("The lake", "decision", "decided", nil),
	})

	doctest.Want(t, "outcomes", page.Outcomes, "We took 1 decision ourselves. We made 4 requests.")
	doctest.Want(t, "summary", page.Summary,
		"1 request was accepted. 1 request was accepted in part. 2 requests are without an answer.")
	doctest.Want(t, "answered, waiting, unsent and decided",
		[]int{len(page.Answered), len(page.Waiting), len(page.Unsent), len(page.Decided)}, []int{4, 1, 1, 1})
	doctest.Want(t, "result of a decision without a day", page.Decided[0].Result, "")

	html := doctest.HTML(t, "en", page)
	doctest.WantTexts(t, "page", html, "one member asked the management", "One &lt;driver&gt;", "The group wrote down this answer",
		"for the town", "since 4 Mar 2027: <b>9 months", "No answer recorded", "Not recorded as done", "not recorded as sent")
	doctest.WantNoTexts(t, "page", html, "Others decided")
}

func TestAnswersPage_ListsWhatOthersDecided(t *testing.T) {
	t.Parallel()

	told := listed("The bus ends", "outside", "decided_by_others", nil)
	told.Summary.Way, told.Summary.Outside = "elsewhere", &feedv1.OutsideSummary{ByManagement: true}
	page := inDecember.newAnswersPage(2027, []*apiv1.ListedOutcome{
		told, listed("New hours", "outside", "done", nil), listed("A fence", "outside", "replaced", nil),
	})

	html := doctest.HTML(t, "en", page)
	doctest.WantTexts(t, "page", html, "Others decided", "The bus ends", "The management only told us.",
		"New hours", "<b>Done</b>")
	doctest.WantNoTexts(t, "page", html, "A fence", "We decided", "We took", "Decided by others")
}

func TestAnswersPage_SaysThatAResultIsUnknown(t *testing.T) {
	t.Parallel()

	row := inDecember.answersRow(listed("A shuttle", "request", "accepted_in_part", &feedv1.RequestSummary{Answer: "in_part"}).Summary)
	doctest.Want(t, "result without a day or a sending", row.Result, "No news")
}

func TestAnswersPage_LongYearCountsItsOwnDecisions(t *testing.T) {
	t.Parallel()

	page := inDecember.newAnswersPage(2027, slices.Concat(
		slices.Repeat([]*apiv1.ListedOutcome{listed("Lockers", "request", "refused", &feedv1.RequestSummary{Answer: "no"})}, 16),
		[]*apiv1.ListedOutcome{listed("The lake", "decision", "done", nil), listed("A garden", "decision", "decided", nil)},
	))

	doctest.Want(t, "rows of requests and of decisions", []int{len(page.Answered), len(page.Decided)}, []int{16, 0})
	doctest.Want(t, "count", page.Outcomes, "1 of our own 2 decisions is recorded as done. We made 16 requests.")
}

func TestAnswersPage_TellsPassingOnAndADoubt(t *testing.T) {
	t.Parallel()

	summary := listed("A bench", "request", "done", &feedv1.RequestSummary{PassedOnAt: inMarch, Body: "the town"}).Summary
	summary.Doubted = true
	row := inDecember.answersRow(summary)
	doctest.WantTexts(t, "row", row.Origin+row.Result, "for the management", "the town", "Someone doubts")
}
