package report

import (
	"cmp"
	"maps"
	"slices"

	"tavolo/internal/locale/alphabet"
	"tavolo/internal/wording/firstpagetext"
	"tavolo/pkg/domain/territory"
	"tavolo/pkg/export"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// region has no code if it stands for all departments of the territory.
type region struct {
	code        string
	departments []firstpagetext.Department
}

// departments returns the departments of the period by name, also those whose files do not cover it.
func (r report) departments() (departments []firstpagetext.Department) {
	add := func(d firstpagetext.Department) {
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
		d := firstpagetext.Department{ID: h.Workspace, Name: h.Name, Headline: h}
		if h.FirstPage == nil {
			d.Headline, d.Gap = nil, firstpagetext.WithoutMatters
		}
		add(d)
	}
	for _, leftOut := range r.input.counts().GetLeftOut() {
		add(firstpagetext.Department{ID: leftOut.Id, Name: leftOut.Name, Gap: r.gap(leftOut)})
	}

	slices.SortFunc(departments, func(a, b firstpagetext.Department) int {
		return cmp.Or(alphabet.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID))
	})
	return departments
}

func (r report) gap(leftOut *apiv1.ReceivedDepartment) firstpagetext.Gap {
	switch from := r.input.Filter.GetPeriod().GetFrom(); {
	case from != nil && leftOut.AsOf.AsTime().Before(from.AsTime()):
		return firstpagetext.SignedEarlier
	case leftOut.SummaryOnly:
		return firstpagetext.WithoutMatters
	}
	return firstpagetext.NotInFile
}

func (r report) view(id string) *apiv1.WorkspaceView {
	if i := slices.IndexFunc(r.input.Departments, func(d *apiv1.WorkspaceView) bool { return d.Id == id }); i >= 0 {
		return r.input.Departments[i]
	}
	return nil
}

func (r report) regions(departments []firstpagetext.Department) []region {
	var codes []string
	for _, d := range departments {
		codes = append(codes, r.view(d.ID).GetRegionCode())
	}

	if territory.IsListedByRegion(codes) {
		return r.byRegion(departments)
	}
	return []region{{departments: departments}}
}

func (r report) byRegion(departments []firstpagetext.Department) (regions []region) {
	byCode := map[string][]firstpagetext.Department{}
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

func nameOf(d firstpagetext.Department) string { return typed.Isolate(typed.Line(d.Name)) }
