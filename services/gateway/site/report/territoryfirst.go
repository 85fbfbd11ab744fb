package report

import (
	"cmp"
	"maps"
	"slices"

	"tavolo/internal/alphabet"
	"tavolo/internal/firstpagetext"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
)

// This file builds the first page about a territory, which its screen, its report and the terminal share.

const (
	// maxInOneList is the number of departments above which those of several regions are listed by region.
	maxInOneList = 12
	// maxPlanLength keeps a quoted wording within two lines.
	maxPlanLength = 160
)

func (r territoryReport) territoryWriter() firstpagetext.Writer {
	writer := r.firstPageWriter()
	writer.MaxQuote = maxPlanLength
	return writer
}

// territoryPage links each department to departmentAddress(id). regionAddress is nil if the regions get no link.
func (r territoryReport) territoryPage(departmentAddress, regionAddress func(string) string) *doc.Territory {
	writer, departments := r.territoryWriter(), r.firstPageDepartments()
	page := doc.NewTerritory(writer, departments, departmentAddress)

	byRegion := map[string][]firstpagetext.Department{}
	for _, d := range departments {
		code := cmp.Or(r.view(d.ID).GetRegionCode(), "unknown")
		byRegion[code] = append(byRegion[code], d)
	}
	if len(departments) <= maxInOneList || len(byRegion) == 1 {
		page.Regions = []doc.RegionRows{doc.NewRegionRows(writer, doc.Link{}, departments, departmentAddress)}
		return page
	}

	byName := func(a, b string) int { return alphabet.Compare(r.regionName(a), r.regionName(b)) }
	for _, code := range slices.SortedFunc(maps.Keys(byRegion), byName) {
		region := doc.Link{Text: r.regionName(code)}
		if regionAddress != nil {
			region.Href = regionAddress(code)
		}
		page.Regions = append(page.Regions, doc.NewRegionRows(writer, region, byRegion[code], departmentAddress))
	}
	return page
}

// firstPageDepartments returns the departments of the period by name, also those whose files do not cover it.
func (r territoryReport) firstPageDepartments() (departments []firstpagetext.Department) {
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
		d := firstpagetext.Department{ID: h.Workspace, Name: h.Name, Page: h.FirstPage, PublicPlans: h.PublicPlans}
		if h.FirstPage == nil {
			d.Gap = firstpagetext.WithoutMatters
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

// reportFirstPage gives a department that was asked for by itself the first page of a department, because one on another
// server has no other.
func (r territoryReport) reportFirstPage() []doc.Block {
	departments := r.firstPageDepartments()
	switch {
	case len(departments) == 0:
		return []doc.Block{r.Empty("page/region-no-departments")}
	case r.input.IsOneDepartment:
		return r.loneDepartment(departments[0])
	}

	page := r.territoryPage(r.departmentAddress, nil)
	page.IsReport = true
	return []doc.Block{{Territory: page}}
}

func (r territoryReport) loneDepartment(d firstpagetext.Department) (blocks []doc.Block) {
	writer := r.firstPageWriter()
	row := writer.Department(d)
	if row.Signed != "" {
		blocks = append(blocks, doc.Note(row.Signed))
	}
	if d.Page == nil {
		return append(blocks, doc.Notice(row.Gap))
	}

	blocks = append(blocks, doc.Block{Matters: doc.NewMatters(writer, d.Page, doc.MatterLinks{})})
	if row.Waits != "" {
		blocks = append(blocks, doc.Facts(r.Fact("page/region-answers", row.Waits)))
	}

	var plans []doc.Line
	for _, plan := range d.PublicPlans {
		quote := writer.Quote(plan)
		plans = append(plans, doc.Plain(quote.WithOutcome()).Add(" ", doc.Piece{Text: quote.Day, Quiet: true}))
	}
	return append(blocks, r.OptionalList("plans", "page/region-plans", plans)...)
}
