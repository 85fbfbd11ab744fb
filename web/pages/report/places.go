package report

import (
	"slices"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/wording/overviewtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/files"
	"tavolo/web/pages/internal/tabs"
)

// places folds the links to the regions that have departments and, for the country, to such areas.
func (r report) places(whole *files.Territory, departments []overviewtext.Department) doc.Block {
	fact := func(title string, codes []string) doc.Fact {
		var links []doc.Piece
		for _, code := range codes {
			if part := whole.Part(code); hasAnyOf(part, departments) {
				address := r.input.links.InTerritory(code).Page(tabs.Overview)
				links = append(links, doc.Piece{Text: r.InLanguage(part.It, part.En), Href: address})
			}
		}
		return doc.Fact{Name: title, Values: doc.OptionalLine(joinLinks(links))}
	}

	var regions []string
	for _, region := range r.byRegion(departments) {
		regions = append(regions, "region/"+region.code)
	}
	facts := []doc.Fact{fact(r.Say("page/places-regions"), regions)}
	if whole.Code == "" {
		for _, partition := range whole.Partitions {
			var codes []string
			for _, area := range partition.Areas {
				codes = append(codes, partition.List+"/"+area.Code)
			}
			facts = append(facts, fact(r.Say("page/places-areas", "n", len(codes)), append(codes, partition.List+"/unknown")))
		}
	}
	return doc.Block{Fold: &doc.Collapsible{Title: r.Say("page/overview-places"), Blocks: []doc.Block{doc.Facts(facts...)}}}
}

func hasAnyOf(place *files.Territory, departments []overviewtext.Department) bool {
	return slices.ContainsFunc(departments, func(d overviewtext.Department) bool {
		return slices.ContainsFunc(place.Departments, func(view *apiv1.WorkspaceView) bool { return view.Id == d.ID })
	})
}
