package report

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func headlineOf(id, kind string) *apiv1.Headline {
	headline := departmentWith("Not for the region", 1, kind).facts.Counts.Headlines[0]
	headline.Workspace, headline.Name = id, id
	return headline
}

func TestTerritoryHasOneTableInEveryForm(t *testing.T) {
	t.Parallel()

	input := sampleTerritory()
	quoted := headlineOf("èboli", "consultative")
	quoted.PublicPlans = []*apiv1.Quote{{Wording: "A <b>coffee</b> machine", At: march}}
	input.Filter = &apiv1.ListRoleLedgerRequest{Period: &apiv1.EvidencePeriod{From: march}}
	input.facts = factsWith(&apiv1.ListHeadlinesResponse{
		Headlines: []*apiv1.Headline{headlineOf("Zocca", "decisive"), quoted, {Workspace: "old", Name: "Fermo"}},
		LeftOut:   []*apiv1.ReceivedDepartment{{Id: "silent", Name: "Alba", AsOf: &timestamppb.Timestamp{}}},
	})

	r := report{"en", input}
	screen := doctest.HTML(t, "en", doc.Document{Blocks: append(r.overview(r.departments(), decision.Matters()[0]), r.plansSection())})
	doctest.WantTexts(t, "screen", screen, "“A &lt;b&gt;coffee", `href="/w/Zocca/audit"`)
	var terminal strings.Builder
	doctest.Want(t, "error", doc.Text(&terminal, TerritoryOverview("en", input)), nil)

	doctest.WantTexts(t, "terminal", terminal.String(), "14 (total withheld)")
	doctest.WantNoTexts(t, "screen", screen, "14 (total withheld)")

	for name, page := range map[string]string{"screen": screen, "terminal": terminal.String()} {
		doctest.WantTexts(t, name, page, "Consultative in 6", "5 requests", "made a request or gave a view",
			"Contradicted at a visit", "not in the file", "File without matters",
			"It has sent nothing", "Decisions listed: 1 of 6")
		doctest.WantNoTexts(t, name, page, "Confirmed", "Not for the region", "Paola Neri", "Two seats")
		positions := []int{strings.Index(page, "Alba"), strings.Index(page, "èboli"), strings.Index(page, "Zocca")}
		doctest.Want(t, name+" sorts by name", slices.IsSorted(positions), true)
	}
}

func TestTerminalWithholdsAllProposalsOrNone(t *testing.T) {
	t.Parallel()

	printed := func(raised uint32) string {
		headline := headlineOf("Zocca", "decisive")
		headline.FirstPage.Proposals = &apiv1.UsersProposals{AllItems: 23, Raised: raised, Passed: raised}
		input := sampleTerritory()
		input.Filter = &apiv1.ListRoleLedgerRequest{Period: &apiv1.EvidencePeriod{From: march}}
		input.facts = factsWith(&apiv1.ListHeadlinesResponse{Headlines: []*apiv1.Headline{headline}})

		var terminal strings.Builder
		doctest.Want(t, "error", doc.Text(&terminal, TerritoryOverview("en", input)), nil)
		return terminal.String()
	}

	doctest.WantTexts(t, "a share", printed(9), "9 of 23", "Passed: 9")
	for _, raised := range []uint32{1, 22, 23} {
		doctest.Want(t, fmt.Sprint(raised, " items read as none"), printed(raised), printed(0))
	}
}

func TestCountryFoldsItsDepartmentsByRegion(t *testing.T) {
	t.Parallel()

	input := sampleTerritory()
	input.links.Place, input.Departments, input.facts = "", nil, factsWith(&apiv1.ListHeadlinesResponse{})
	for n := range 135 {
		id := fmt.Sprint("DSM ", n)
		input.Departments = append(input.Departments, &apiv1.WorkspaceView{Id: id, RegionCode: fmt.Sprintf("%02d", n%20+1)})
		input.facts.Counts.Headlines = append(input.facts.Counts.Headlines, headlineOf(id, "consultative"))
	}

	r := report{"en", input}
	screen := doctest.HTML(t, "en", doc.Document{Blocks: r.overview(r.departments(), decision.Matters()[0])})
	doctest.WantTexts(t, "screen", screen, "135 departments", "Umbria: 7 departments", "DSM 134")
	doctest.Want(t, "folded regions", strings.Count(screen, `<details class="rest">`), 20)
	doctest.Want(t, "regions on paper", strings.Count(doctest.HTML(t, "en", TerritoryDocument("en", input)), `<h3 id="years-`), 20)
}

func TestReceivedDepartmentHasItsOwnOverview(t *testing.T) {
	t.Parallel()

	headline := headlineOf("a", "consultative")
	headline.PublicPlans = []*apiv1.Quote{{Wording: "First plan", At: march}, {Wording: "Second plan", At: march}}
	input := sampleTerritory()
	input.isOneDepartment, input.facts = true, factsWith(&apiv1.ListHeadlinesResponse{Headlines: []*apiv1.Headline{headline}})

	page := doctest.HTML(t, "en", TerritoryDocument("en", input))
	doctest.WantTexts(t, "report", page, "consultative in 6 of 6", "“Second plan”")
	doctest.WantNoTexts(t, "report", page, "national survey")
}
