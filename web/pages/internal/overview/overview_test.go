package overview

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
	"tavolo/pkg/wording/overviewtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

const plans, service = eventv1.Matter_MATTER_PLANS, eventv1.Matter_MATTER_SERVICE

var (
	may      = timestamppb.New(time.Date(2026, time.May, 14, 15, 0, 0, 0, time.UTC))
	december = time.Date(2026, time.December, 20, 12, 0, 0, 0, time.UTC)
)

func decided(id string, matter eventv1.Matter, kind string, summary *feedv1.Summary) *apiv1.EvaluatedDecision {
	summary.Wording = id
	return &apiv1.EvaluatedDecision{Kind: kind, Decision: &apiv1.DecisionRoles{
		Initiative: "g", Session: "s", Id: id, Matter: matter, ClosedAt: may, Summary: summary,
	}}
}

// figuresOf counts the decisions in a first page, which quotes none of them.
func figuresOf(decisions ...*apiv1.EvaluatedDecision) Figures {
	rows := []*apiv1.MatterRow{{Matter: plans}, {Matter: service}}
	for _, row := range rows {
		for _, d := range decisions {
			if d.Decision.Matter != row.Matter {
				continue
			}
			if n := len(row.Parts); n == 0 || row.Parts[n-1].Kind != d.Kind {
				row.Parts = append(row.Parts, &apiv1.RowPart{Kind: d.Kind})
			}
			row.Decisions++
			row.Parts[len(row.Parts)-1].Decisions++
		}
	}

	return Figures{
		Words: overviewtext.Writer{Language: "en", Now: december}, Decisions: decisions,
		Headline: &apiv1.Headline{FirstPage: &apiv1.FirstPage{Rows: rows}},
		Links:    Links{Decision: doc.FullID, Matter: eventv1.Matter.String},
	}
}

func TestRowsTellRoleWordingAndOutcome(t *testing.T) {
	t.Parallel()

	overview := figuresOf(
		decided("Hiring", plans, "consultative", &feedv1.Summary{
			Label: "refused", Request: &feedv1.RequestSummary{Answer: "no", Reason: "It is frozen."},
		}),
		decided("Draft", plans, "consultative", &feedv1.Summary{Label: "waiting", Request: &feedv1.RequestSummary{SentAt: may}}),
		decided("Lunch", plans, "consultative", &feedv1.Summary{
			Label: "accepted", Request: &feedv1.RequestSummary{SentAt: may, Answer: "yes", Reason: "Soon.", WrittenDown: true},
		}),
		decided("Grants", plans, "consultative", &feedv1.Summary{Label: "done", Request: &feedv1.RequestSummary{Answer: "in_part"}}),
		decided("Closing", plans, "none", &feedv1.Summary{Label: "decided_by_others", Outside: &feedv1.OutsideSummary{ByManagement: true}}),
	).Overview()

	var got []string
	for _, matter := range overview.Matters {
		got = append(got, matter.Counts)
		for _, row := range matter.Rows {
			got = append(got, strings.Join([]string{row.Role, row.Wording.Text, row.Outcome + row.Detail, row.Note}, " | "))
		}
	}
	doctest.Want(t, "counts and rows", got, []string{
		"Consultative in 4 decisions of 5 · No say in 1 decision",
		"Consultative | “Hiring” | Refused | The management: “It is frozen.”",
		"Consultative | “Draft” | Waiting for management for 7 months | ",
		"Consultative | “Lunch” | Accepted, not recorded as done | The answer, as written down: “Soon.”",
		"Consultative | “Grants” | Accepted in part, and that part is done | ",
		"No say | “Closing” | Decided by others | The management decided.",
		"No decision counted",
	})
}

func TestMattersListOnlyTheirLatestDecisions(t *testing.T) {
	t.Parallel()

	for each, want := range map[int]string{5: "5 , 5 ", 11: "10 All 11 decisions on the department's plans, 5 All 11 decisions on the services"} {
		var decisions []*apiv1.EvaluatedDecision
		for n := range 2 * each {
			decisions = append(decisions, decided(doc.Itoa(n), []eventv1.Matter{plans, service}[n%2], "decisive", &feedv1.Summary{}))
		}

		matters := figuresOf(decisions...).Overview().Matters
		got := fmt.Sprintf("%d %s, %d %s", len(matters[0].Rows), matters[0].More.Text, len(matters[1].Rows), matters[1].More.Text)
		doctest.Want(t, "rows and links", got, want)
	}
}

func TestDenialAmongFewIsOnlyCounted(t *testing.T) {
	t.Parallel()

	figures := figuresOf(decided("many", plans, "questioned", &feedv1.Summary{}), decided("few", plans, "questioned", &feedv1.Summary{}))
	figures.Headline.FirstPage.Rows[0].Parts[0].Latest = []*apiv1.Quote{{Decision: "g:s:many"}}

	matter := figures.Overview().Matters[0]
	doctest.Want(t, "counts", matter.Counts, "Questioned in 2 decisions of 2")
	if len(matter.Rows) != 1 || matter.Rows[0].Wording.Text != "“many”" {
		t.Errorf("rows = %+v, want only the agreement that the first page quotes", matter.Rows)
	}
}

func TestSidesNeedRowsAndStayOffTheTerminal(t *testing.T) {
	t.Parallel()

	rejected := func(id string) *apiv1.EvaluatedDecision {
		return decided(id, plans, "decisive", &feedv1.Summary{Label: "rejected", Tally: &eventv1.Tally{For: 4, Against: 7}})
	}
	figures := figuresOf(rejected("dogs"), rejected("amendment"), rejected("staff"))
	document := func() doc.Document { return doc.Document{Blocks: []doc.Block{{Overview: figures.Overview()}}} }
	doctest.WantNoTexts(t, "page without rows", doctest.HTML(t, "en", document()), "service user.")

	for _, id := range []string{"dogs", "amendment", "staff"} {
		figures.Headline.Votes = append(figures.Headline.Votes, &apiv1.VoteRow{Decision: "g:s:" + id, Item: id})
	}
	figures.Headline.Proposals = []*apiv1.ProposalRow{
		{Item: "dogs", ByUser: true, Result: "failed"}, {Item: "amendment", ByUser: true, Result: "passed"}, {Item: "staff", Result: "failed"},
	}

	figures.Decisions[2].Deciders = &apiv1.Deciders{Users: 4, People: 11, SufficientSide: "professional"}

	var got []string
	for _, row := range figures.Overview().Matters[0].Rows {
		got = append(got, row.Tone+": "+row.Sides)
	}
	doctest.Want(t, "tones and sides", got, []string{
		"mild: Proposed by a service user.", "mild: Proposed by a service user.",
		"mild: Service users were 4 of the 11 people who decided. One side had enough votes to carry it alone: Professionals.",
	})

	var text strings.Builder
	doctest.Want(t, "error", doc.Text(&text, document()), nil)
	doctest.WantTexts(t, "terminal", text.String(), "dogs", "4 for, 7 against")
	doctest.WantNoTexts(t, "terminal", text.String(), "Proposed by", "of the 11", "One side")
}

func TestContradictingVisitsStandAtTheTop(t *testing.T) {
	t.Parallel()

	figures := figuresOf()
	page := figures.Headline.FirstPage
	page.Visits = []*apiv1.VisitView{{Day: "2026-09-01"}}
	doctest.Want(t, "warnings after a visit that agrees", len(figures.Overview().Warnings), 0)

	for _, day := range []string{"2026-08-01", "2026-07-01", "2026-06-01"} {
		page.Visits = append(page.Visits, &apiv1.VisitView{Day: day, Denied: []eventv1.Matter{plans}})
	}
	top, rest, _ := strings.Cut(doctest.HTML(t, "en", doc.Document{Blocks: []doc.Block{{Overview: figures.Overview()}}}), `class="answer"`)
	doctest.WantTexts(t, "top", top, "1 August", "1 July", "1 more visit contradicts")
	doctest.WantTexts(t, "fold", rest, "1 September", "1 June")
}

func TestLostVotesAndPeersAreFurtherLines(t *testing.T) {
	t.Parallel()

	figures := figuresOf(decided("a", plans, "decisive", &feedv1.Summary{}))
	doctest.Want(t, "lines without facts", len(figures.Overview().Facts), 0)

	row := figures.Headline.FirstPage.Rows[0]
	row.PeersDecided, row.Parts[0].Confirmed, figures.Cautions = 2, proto.Uint32(1), []*apiv1.Caution{{Code: "outvoted"}}
	doctest.WantTexts(t, "page", doctest.HTML(t, "en", doc.Document{Blocks: []doc.Block{{Overview: figures.Overview()}}}),
		"lost more than two thirds", "In 2 decisions on the department", "confirmed 1 decision themselves")
}
