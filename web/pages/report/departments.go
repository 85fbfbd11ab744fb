package report

import (
	"cmp"
	"maps"
	"slices"

	"tavolo/pkg/domain/territory"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/text/alphabet"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/overviewtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// region has no code if it stands for all departments of the territory.
type region struct {
	code        string
	departments []overviewtext.Department
}

// departments returns the departments of the period by name, also those whose files do not cover it.
func (r report) departments() (departments []overviewtext.Department) {
	add := func(d overviewtext.Department) {
		if view := r.view(d.ID); view != nil {
			d.Name = export.DepartmentName(view)
			if view.SignedAt != nil {
				d.SignedAt = view.SignedAt.AsTime()
			}
		}
		d.Name = cmp.Or(d.Name, d.ID)
		departments = append(departments, d)
	}

	for _, h := range r.input.counts().GetHeadlines() {
		d := overviewtext.Department{ID: h.Workspace, Name: h.Name, Headline: h}
		if h.FirstPage == nil {
			d.Headline, d.Gap = nil, overviewtext.WithoutMatters
		}
		add(d)
	}
	for _, leftOut := range r.input.counts().GetLeftOut() {
		add(overviewtext.Department{ID: leftOut.Id, Name: leftOut.Name, Gap: r.gap(leftOut)})
	}

	slices.SortFunc(departments, func(a, b overviewtext.Department) int {
		return cmp.Or(alphabet.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID))
	})
	return departments
}

func (r report) gap(leftOut *apiv1.ReceivedDepartment) overviewtext.Gap {
	switch from := r.input.Filter.GetPeriod().GetFrom(); {
	case from != nil && leftOut.AsOf.AsTime().Before(from.AsTime()):
		return overviewtext.SignedEarlier
	case leftOut.SummaryOnly:
		return overviewtext.WithoutMatters
	}
	return overviewtext.NotInFile
}

func (r report) view(id string) *apiv1.WorkspaceView {
	if i := slices.IndexFunc(r.input.Departments, func(d *apiv1.WorkspaceView) bool { return d.Id == id }); i >= 0 {
		return r.input.Departments[i]
	}
	return nil
}

func (r report) regions(departments []overviewtext.Department) []region {
	var codes []string
	for _, d := range departments {
		codes = append(codes, r.view(d.ID).GetRegionCode())
	}

	if territory.IsListedByRegion(codes) {
		return r.byRegion(departments)
	}
	return []region{{departments: departments}}
}

func (r report) byRegion(departments []overviewtext.Department) (regions []region) {
	byCode := map[string][]overviewtext.Department{}
	for _, d := range departments {
		code := cmp.Or(r.view(d.ID).GetRegionCode(), "unknown")
		byCode[code] = append(byCode[code], d)
	}

	byName := func(a, b string) int { return alphabet.Compare(r.regionName(a), r.regionName(b)) }
	for _, code := range slices.SortedFunc(maps.Keys(byCode), byName) {
		regions = append(regions, region{code, byCode[code]})
	}
	return regions
}

func (r report) regionTitle(region region) string {
	if region.code == "" {
		return r.Say("page/territory-departments")
	}
	return r.regionName(region.code) + ": " + r.Say("page/region-n-departments", "n", len(region.departments))
}

func nameOf(d overviewtext.Department) string { return usertext.Isolate(usertext.Line(d.Name)) }
