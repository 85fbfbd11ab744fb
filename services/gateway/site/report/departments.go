package report

import (
	"cmp"
	"maps"
	"slices"

	"tavolo/internal/locale/alphabet"
	"tavolo/internal/wording/firstpagetext"
	"tavolo/pkg/export"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
)

// maxInOneList is the number of departments above which those of several regions are listed by region.
const maxInOneList = 12

// region has no code if it stands for all departments of the territory.
type region struct {
	code        string
	departments []firstpagetext.Department
}

func newTerritoryReport(loc doc.Locale, input TerritoryInput) territoryReport {
	return territoryReport{report: report{loc, input.Input}, input: input}
}

// unworded lets a loader use what a report derives from the input so far. It has no language.
func (in *TerritoryInput) unworded() territoryReport { return newTerritoryReport("", *in) }

// departments returns the departments of the period by name, also those whose files do not cover it.
func (r territoryReport) departments() (departments []firstpagetext.Department) {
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

	for _, h := range r.input.MainResults.GetHeadlines() {
		d := firstpagetext.Department{ID: h.Workspace, Name: h.Name, Headline: h}
		if h.FirstPage == nil {
			d.Headline, d.Gap = nil, firstpagetext.WithoutMatters
		}
		add(d)
	}
	for _, leftOut := range r.input.MainResults.GetLeftOut() {
		add(firstpagetext.Department{ID: leftOut.Id, Name: leftOut.Name, Gap: r.gap(leftOut)})
	}

	slices.SortFunc(departments, func(a, b firstpagetext.Department) int {
		return cmp.Or(alphabet.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID))
	})
	return departments
}

func (r territoryReport) gap(leftOut *apiv1.ReceivedDepartment) firstpagetext.Gap {
	switch from := r.input.Filter.GetPeriod().GetFrom(); {
	case from != nil && leftOut.AsOf.AsTime().Before(from.AsTime()):
		return firstpagetext.SignedEarlier
	case leftOut.SummaryOnly:
		return firstpagetext.WithoutMatters
	}
	return firstpagetext.NotInFile
}

func (r territoryReport) view(id string) *apiv1.WorkspaceView {
	if i := slices.IndexFunc(r.input.Departments, func(d *apiv1.WorkspaceView) bool { return d.Id == id }); i >= 0 {
		return r.input.Departments[i]
	}
	return nil
}

func (r territoryReport) regions(departments []firstpagetext.Department) []region {
	if regions := r.byRegion(departments); len(departments) > maxInOneList && len(regions) > 1 {
		return regions
	}
	return []region{{departments: departments}}
}

func (r territoryReport) byRegion(departments []firstpagetext.Department) (regions []region) {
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

func (r territoryReport) regionTitle(region region) string {
	if region.code == "" {
		return r.Say("page/territory-departments")
	}
	return r.regionName(region.code) + ": " + r.Say("page/region-n-departments", "n", len(region.departments))
}

func nameOf(d firstpagetext.Department) string { return typed.Isolate(typed.Line(d.Name)) }
