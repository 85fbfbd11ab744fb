package report

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// departmentWith returns a department whose rows have parts of the given kinds, all with the same wording.
func departmentWith(wording string, visits int, kinds ...string) Input {
	quote := &apiv1.Quote{Decision: "csm:s:d1", Wording: wording, At: march, Label: "rejected"}
	quote.Tally = &eventv1.Tally{For: 2, Against: 8}
	page := &apiv1.FirstPage{
		MatterAssumed: 4, LongestWaits: []*apiv1.Quote{quote, quote, quote},
		Requests: &apiv1.RequestCounts{Sent: 17, Yes: 5, InPart: 3, No: 4, Waiting: 5, Done: 6},
		Proposals: &apiv1.UsersProposals{Raised: 9, Passed: 3, Failed: 2, Listed: []*apiv1.OwnProposal{
			{Item: "csm:seats", Title: "Two seats for us", Postponements: 4},
		}},
	}
	for _, matter := range decision.Matters() {
		row := &apiv1.MatterRow{Matter: matter, Word: kinds[0], Decisions: uint32(6 * len(kinds))}
		row.Progress = &apiv1.RowProgress{InForce: 5, Done: 2}
		for _, kind := range kinds {
			part := &apiv1.RowPart{Kind: kind, Decisions: 6, Latest: []*apiv1.Quote{quote, quote}}
			if kind == "decisive" || kind == "consultative" {
				part.Confirmed = proto.Uint32(4)
			}
			row.Parts = append(row.Parts, part)
		}
		page.Rows = append(page.Rows, row)
	}
	for n := range visits {
		page.Visits = append(page.Visits, &apiv1.VisitView{
			Initiative: "csm", Day: "2026-03-0" + doc.Itoa(9-n), Asked: proto.Uint32(4), Evaluator: "Paola Neri",
			Organisation: "Regione Umbria", RightGivenBy: "Rita Bianchi", DecidedWithoutThem: n == visits-1,
			Confirmed: []eventv1.Matter{eventv1.Matter_MATTER_PLANS},
		})
	}

	input := reportWith(&apiv1.Headline{FirstPage: page, Basis: &apiv1.Basis{Decisions: 36, Users: proto.Uint32(14)}})
	input.Workspace.Initiatives = []*apiv1.InitiativeSummary{{Id: "csm", Title: "Consulta"}}
	return input
}

func TestReportCountsAndConcludesNothing(t *testing.T) {
	t.Parallel()

	input := departmentWith("Open on Saturdays", 1, "consultative", "none")
	file := doctest.Markdown(t, departmentReport("en", input))

	for name, page := range map[string]string{"paper": reportIn(t, "en", input), "file": file} {
		doctest.WantTexts(t, name, page, "consultative in 6 of 12 decisions and “no say” in 6", "Consultative in 6, No say in 6",
			"12 of 17 requests", "“Close", "2 for, 8 against", "Paola Neri", "For 4 of 36 decisions, Tavolo assumes", "confirmed 12 decisions")
		doctest.WantNoTexts(t, name, page, "gave opinions", "To do now", "Done:", "Two seats for us", "«")
	}
}

func TestPaperKeepsTheVisitThatContradicts(t *testing.T) {
	t.Parallel()

	first, annexes, _ := strings.Cut(reportIn(t, "en", departmentWith("Open", 4, "decisive")), `id="conclusions"`)
	doctest.WantTexts(t, "overview", first, "6 March 2026")
	doctest.WantNoTexts(t, "overview", first, "8 March 2026")
	doctest.WantTexts(t, "annexes", annexes, "8 March 2026", "It takes a visit")
}
