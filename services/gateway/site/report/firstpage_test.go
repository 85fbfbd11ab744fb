package report

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/internal/doctest"
	"tavolo/services/gateway/site/doc"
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
		NextSteps: []*apiv1.NextStep{
			{Code: "answer", Initiative: "csm", Decision: quote}, {Code: "hear", Initiative: "csm", Decision: quote},
			{Code: "visit", Initiative: "csm"},
		},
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

func TestPaperAndTerminalTellTheFirstPageOfTheScreen(t *testing.T) {
	t.Parallel()

	input := departmentWith("Open on Saturdays", 1, "consultative", "none")
	screen := overviewHTML(t, report{"en", input}.overview())
	paper, _, _ := strings.Cut(reportIn(t, "en", input), `<details class="rest"`)
	word, _, _ := strings.Cut(doctest.Markdown(t, departmentReport("en", input).Document), "\n---\n")
	var terminal strings.Builder
	doctest.Want(t, "error", doc.Text(&terminal, DepartmentFirstPage("en", input)), nil)

	for name, page := range map[string]string{"screen": screen, "paper": paper, "file": word, "terminal": terminal.String()} {
		doctest.WantTexts(t, name, page, "gave opinions on the department", "answered 12 of 17", "4 confirmed by them",
			"«Open on Saturdays»", "Paola Neri", "4 decisions state no matter", "14 different", "9 proposals: 3 passed",
			"5 are still waiting", "Management: hear «Consulta»", "(Rejected; 2 for, 8 against)", "Done: 2 of 5")
		doctest.WantNoTexts(t, name, page, "half of the decisions", "approved minutes", "interval")
		doctest.Want(t, name+" names a proposal", strings.Contains(page, "Two seats for us"), name == "screen")
	}
}

func TestFullFirstPageShrinksToOneSheet(t *testing.T) {
	t.Parallel()

	_, points := report{"it", departmentWith("Aprire il sabato", 0, "consultative", "none")}.fittedFirstPage()
	doctest.Want(t, "type of an ordinary page is at least 11 points", points >= 11, true)

	long := strings.Repeat("Aprire il Centro diurno anche il sabato. ", 20)
	for _, lang := range doctest.Locales() {
		builder := report{lang, departmentWith(long, 5, "decisive", "consultative", "none", "other", "questioned")}
		page, points := builder.fittedFirstPage()
		doctest.Want(t, "type of the fullest page", points, 9)
		if height := page.height(builder.subtitle("page/report"), float64(points)); height > sheetHeight {
			t.Errorf("the fullest page in %s is %.0f points high, want at most %d", lang, height, sheetHeight)
		}
	}
}

func TestPaperKeepsTheVisitThatContradicts(t *testing.T) {
	t.Parallel()

	first, annexes, _ := strings.Cut(reportIn(t, "en", departmentWith("Open", 4, "decisive")), `<details class="rest"`)
	doctest.WantTexts(t, "first page", first, "6 March 2026", "9 March 2026", "all 4 visits")
	doctest.WantNoTexts(t, "first page", first, "8 March 2026")
	doctest.WantTexts(t, "annexes", annexes, "8 March 2026", "No software can know")
}
