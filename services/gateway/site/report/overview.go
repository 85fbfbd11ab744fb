package report

import (
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/internal/tabs"
)

var overviewTemplate = tabs.NewTemplate(templates, "firstpage.html", "sheet.html", "overview.html")

// overview is the first tab, which has page 1 of the report.
type overview struct {
	// Sheet has a territory's page, or what stands above a department's.
	Sheet sheet
	First *firstPage
	Notes []doc.Block

	Cautions, Print, Download string
}

func showOverview(s *tabs.Selection) error {
	r, request := newReport(s), headlinesRequest(s.Filter)
	request.Matter = s.Matter
	if err := r.input.loadHeadlines(s.Request, request); err != nil {
		return err
	}
	if err := r.input.loadCited(s.Request); err != nil {
		return err
	}

	content := r.overview()
	content.Notes = append(allMattersNote(s), content.Notes...)
	return s.ShowTab(tabs.Overview, overviewTemplate, content)
}

func showTerritoryOverview(s *tabs.Selection) error {
	r, err := loadTerritoryTab(s)
	if err != nil {
		return err
	}

	content := r.overview()
	if s.Matter != eventv1.Matter_MATTER_UNSPECIFIED {
		content.Sheet = r.comparison(r.firstPageDepartments(), s.Matters())
	}
	return s.ShowTab(tabs.Overview, overviewTemplate, content)
}

func (r report) overviewOf(blocks ...doc.Block) overview {
	links := r.input.links
	return overview{
		Sheet: newSheet(blocks...), Notes: r.dateLines(),
		Cautions: cautionsAddress(links, openCautions), Print: reportAddress(links), Download: links.File("report.docx", r.Locale),
	}
}

func (r report) overview() overview {
	content := r.overviewOf(r.citedFigures()...)
	content.First = new(r.firstPage(r.firstPageWriter(), &addresses{r.input.links}))
	return content
}

func (r territoryReport) overview() overview {
	if len(r.firstPageDepartments()) == 0 {
		return r.overviewOf(r.Empty("page/region-no-departments"))
	}
	regionAddress := func(code string) string { return r.input.links.InTerritory("region/" + code).Page(tabs.Overview) }
	return r.overviewOf(doc.Block{Territory: r.territoryPage(r.departmentAddress, regionAddress)})
}
