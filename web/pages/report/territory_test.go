package report

import (
	"testing"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/web/pages/internal/tabs"
)

func sampleTerritory() Input {
	input := sampleReport()
	input.links = tabs.Links{Place: "region/10"}
	input.Name, input.Departments = "Umbria", []*apiv1.WorkspaceView{
		{Id: "a", Name: "DSM", Apart: "Perugia", RegionCode: "10"}, {Id: "b", Name: "DSM", Apart: "Terni", SignedAt: march},
	}
	return input
}

func TestTerritoryCautionsLeadToTheirDepartments(t *testing.T) {
	t.Parallel()

	input := sampleTerritory()
	outvoted := []*apiv1.Caution{{Code: "outvoted"}}
	input.facts = factsWith(&apiv1.ListHeadlinesResponse{
		Headlines: []*apiv1.Headline{{Workspace: "b", Cautions: outvoted}, {Workspace: "a", Cautions: outvoted}},
	})
	list := doc.Document{Blocks: report{"en", input}.territoryCautions().Blocks}
	doctest.WantTexts(t, "list", doctest.HTML(t, "en", list), "Regularly outvoted",
		`"/w/a/audit/decisions?cautions=open#cautions">DSM (Perugia)`, `"/report?departments=b&amp;place=nation#cautions">DSM (Terni)`)
}

func TestCautionsOfOtherMachinesAreUnknownNotAbsent(t *testing.T) {
	t.Parallel()

	input := sampleTerritory()
	input.facts = factsWith(&apiv1.ListHeadlinesResponse{ReceivedLeftOut: 1, LeftOut: []*apiv1.ReceivedDepartment{{Id: "b"}}})
	html := doctest.HTML(t, "en", TerritoryDocument("en", input))
	doctest.WantTexts(t, "report", html, "are not known here")
	doctest.WantNoTexts(t, "report", html, "no cautions")
}
