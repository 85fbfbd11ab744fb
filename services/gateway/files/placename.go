package files

import (
	"slices"

	"tavolo/pkg/domain/territory"
	"tavolo/pkg/formats/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// DisplayName returns the name for pages, reports and citations.
func (p *Territory) DisplayName() export.Labels {
	if p.Code == "" {
		return SmallestPlace(p.Departments)
	}
	return export.Labels{It: p.It, En: p.En}
}

// SmallestPlace names the smallest region or built-in area that contains all the departments, or else the country.
func SmallestPlace(departments []*apiv1.WorkspaceView) export.Labels {
	if len(departments) == 0 {
		return export.LabelsFor("place/country")
	}

	containsAll := func(regions ...string) bool {
		return !slices.ContainsFunc(departments, func(d *apiv1.WorkspaceView) bool {
			return !slices.Contains(regions, d.RegionCode) && !slices.Contains(regions, parentRegion(d.RegionCode))
		})
	}
	for _, code := range []string{departments[0].RegionCode, parentRegion(departments[0].RegionCode)} {
		if region, isKnown := territory.Find(code); isKnown && containsAll(region.Code) {
			return export.Labels{It: region.It, En: region.En}
		}
	}

	builtIn, _ := territory.PartitionsWith() // the five areas come first, and each lies within one of the three
	for _, partition := range builtIn {
		for _, area := range partition.Areas {
			if containsAll(area.Regions...) {
				return export.Labels{It: area.It, En: area.En}
			}
		}
	}
	return export.LabelsFor("place/country")
}
