package signedfigures_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/signedfigures"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var someDay = &timestamppb.Timestamp{Seconds: 1_750_000_000}

func firstPage() *apiv1.FirstPage {
	return &apiv1.FirstPage{
		Rows: []*apiv1.MatterRow{
			{Matter: eventv1.Matter_MATTER_PLANS, Word: "consultative", Role: "consultative", Decisions: 5, Parts: []*apiv1.RowPart{
				{Kind: "consultative", Decisions: 4, Confirmed: proto.Uint32(0), Results: []*apiv1.ResultCount{{Code: "done", Decisions: 4}}},
				{Kind: "questioned", Decisions: 1},
			}},
			{Matter: eventv1.Matter_MATTER_SERVICE, Word: "nothing"}, {Matter: eventv1.Matter_MATTER_GROUP, Word: "nothing"},
		},
		Requests: &apiv1.RequestCounts{Sent: 4, Yes: 1, Waiting: 3, Done: 1}, LongestWaits: []*apiv1.Quote{{At: someDay}},
		Proposals: &apiv1.UsersProposals{Raised: 6, Passed: 2},
		Visits:    []*apiv1.VisitView{{Day: "2025-10-03", Denied: []eventv1.Matter{eventv1.Matter_MATTER_PLANS}}},
		NextSteps: []*apiv1.NextStep{{Code: "answer"}},
	}
}

// sendYear returns what a region reads of a year with a first page, after change has changed it.
func sendYear(t *testing.T, change func(*apiv1.SignedYear)) (*apiv1.SignedYear, error) {
	t.Helper()
	file, view := openVersion2(t)
	view.Years[0].Headline.FirstPage = firstPage()
	change(view.Years[0])

	text, err := signedfigures.Sign(file, newKey(t))
	if err != nil || strings.Contains(text, "private") {
		t.Fatalf("Sign() = %s, %v; want nothing private", text, err)
	}
	if file, err = signedfigures.Open(text); err != nil {
		return nil, err
	}
	return file.Departments[0].Detail.Views[0].Years[0], nil
}

func TestSign_KeepsOnlyTheCountsOfAFirstPage(t *testing.T) {
	t.Parallel()

	year, err := sendYear(t, func(year *apiv1.SignedYear) {
		page, quote := year.Headline.FirstPage, &apiv1.Quote{Decision: "private", Wording: "private", At: someDay}
		page.Rows[0].Parts[0].Latest, page.LongestWaits = []*apiv1.Quote{quote}, []*apiv1.Quote{quote, quote}
		page.NextSteps[0].Initiative, page.NextSteps[0].Decision = "private", quote
		page.Proposals.Listed = []*apiv1.OwnProposal{{Title: "private", Postponements: 2}}
		page.Visits[0].Number, page.Visits[0].Evaluator, page.Visits[0].Organisation = 3, "private", "private"
	})
	if err != nil {
		t.Fatal(err)
	}
	if d := cmp.Diff(firstPage(), year.Headline.FirstPage, protocmp.Transform()); d != "" {
		t.Errorf("first page (-want +got):\n%s", d)
	}
}

func TestSign_CarriesAFewShortPublicPlans(t *testing.T) {
	t.Parallel()

	year, err := sendYear(t, func(year *apiv1.SignedYear) {
		for _, wording := range []string{"", "Due\nrighe\x1b", strings.Repeat("è", 600), "<b>Terza</b>", "private"} {
			year.Headline.PublicPlans = append(year.Headline.PublicPlans, &apiv1.Quote{Decision: "private", Wording: wording, At: someDay})
		}
	})
	if err != nil {
		t.Fatal(err)
	}

	want := []*apiv1.Quote{
		{Wording: "Due righe", At: someDay}, {Wording: strings.Repeat("è", 499) + "…", At: someDay},
		{Wording: "<b>Terza</b>", At: someDay},
	}
	if d := cmp.Diff(want, year.Headline.PublicPlans, protocmp.Transform()); d != "" {
		t.Errorf("public plans (-want +got):\n%s", d)
	}
}

func TestOpen_RefusesImpossibleFirstPages(t *testing.T) {
	t.Parallel()

	for name, spoil := range map[string]func(*apiv1.FirstPage){
		"no rows":                func(p *apiv1.FirstPage) { p.Rows = nil },
		"plans last":             func(p *apiv1.FirstPage) { p.Rows[0], p.Rows[2] = p.Rows[2], p.Rows[0] },
		"an unknown word":        func(p *apiv1.FirstPage) { p.Rows[0].Word = "excellent" },
		"a word without cases":   func(p *apiv1.FirstPage) { p.Rows[1].Word = "decisive" },
		"an unknown part":        func(p *apiv1.FirstPage) { p.Rows[0].Parts[1].Kind = "new" },
		"a repeated part":        func(p *apiv1.FirstPage) { p.Rows[0].Parts[1].Kind = "consultative" },
		"parts that do not add":  func(p *apiv1.FirstPage) { p.Rows[0].Decisions++ },
		"an unknown result":      func(p *apiv1.FirstPage) { p.Rows[0].Parts[0].Results[0].Code = "new" },
		"too few results":        func(p *apiv1.FirstPage) { p.Rows[0].Parts[0].Results[0].Decisions-- },
		"results without a say":  func(p *apiv1.FirstPage) { p.Rows[0].Parts[0].Kind = "none" },
		"too many confirmed":     func(p *apiv1.FirstPage) { p.Rows[0].Parts[0].Confirmed = proto.Uint32(5) },
		"more answers than sent": func(p *apiv1.FirstPage) { p.Requests.No = 1 },
		"a wait without a day":   func(p *apiv1.FirstPage) { p.LongestWaits[0].At = nil },
		"a visit without a day":  func(p *apiv1.FirstPage) { p.Visits[0].Day = "2025-02-30" },
		"an unknown matter":      func(p *apiv1.FirstPage) { p.Visits[0].Denied[0] = 9 },
		"an unknown step":        func(p *apiv1.FirstPage) { p.NextSteps[0].Code = "new" },
		"more done than passed":  func(p *apiv1.FirstPage) { p.Rows[0].Progress = &apiv1.RowProgress{Done: 1} },
		"too many by peers":      func(p *apiv1.FirstPage) { p.Rows[0].PeersDecided = 6 },
		"answers due on no day":  func(p *apiv1.FirstPage) { p.Rows[0].AnswersDue = &apiv1.AnswersDue{Day: "soon"} },
		"too few items":          func(p *apiv1.FirstPage) { p.Proposals.AllItems = 5 },
	} {
		_, err := sendYear(t, func(year *apiv1.SignedYear) { spoil(year.Headline.FirstPage) })
		if decider.CodeOf(err) != "figures/unreadable" {
			t.Errorf("%s: got %v, want figures/unreadable", name, err)
		}
	}
}
