package report

import (
	"net/http"

	"tavolo/internal/audience"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/internal/tabs"
)

// A department's report is its first page (firstpage.go), the lists and the method. Every report is for outsiders,
// whoever prints it.

// annexesParameter, with the value "all", makes a report list every decision, and every case of a caution.
const annexesParameter = "annexes"

func showDepartmentReport(r *site.Request) error {
	input, err := loadDepartmentReport(r)
	if err != nil {
		return err
	}
	return r.Show(http.StatusOK, departmentReport(r.Locale(), input))
}

func downloadDepartmentReport(r *site.Request) error {
	input, err := loadDepartmentReport(r)
	if err != nil {
		return err
	}
	return download(r, r.Workspace(), departmentReport(r.Locale(), input).Document)
}

func download(r *site.Request, name string, document doc.Document) error {
	return r.DownloadDocument(name+"-report", "docx", document.WithAbsoluteLinks(r.AccessContext().Base))
}

func loadDepartmentReport(r *site.Request) (in Input, err error) {
	filter, err := files.ParseExportRequest(files.WithoutParameters(r.Request, annexesParameter))
	if err != nil {
		return in, err
	}
	filter.Period.ForOutsiders, filter.Period.ForEvaluators = true, true
	in = newInput(tabs.Links{Workspace: r.Workspace(), Query: r.URL.Query()}.Without("lang", annexesParameter), filter)
	in.hasWholeLists = r.URL.Query().Get(annexesParameter) == "all"

	if err := in.loadCautions(r); err != nil {
		return in, err
	}
	if err := in.loadCited(r); err != nil {
		return in, err
	}
	if in.decisions, err = in.loadList(r, decisionsRequest(filter)); err != nil {
		return in, err
	}
	onlyRequests := decisionsRequest(filter)
	onlyRequests.OnlyRequests = true
	if in.requests, err = in.loadList(r, onlyRequests); err != nil {
		return in, err
	}

	departments, err := rpc.ListWorkspaces.Call(audience.ForOutsiders(r.Context()), r.API, &apiv1.ListWorkspacesRequest{
		AsOf: export.PlacedAt(filter.Period, in.AsOf.AsTime()), KnownAt: filter.Period.KnownAt,
	})
	in.Workspace = site.FindDepartment(departments, r.Workspace())
	return in, err
}

func departmentReport(loc doc.Locale, input Input) printedReport {
	r := report{loc, input}
	first, points := r.fittedFirstPage()
	annexes := r.annexesFold(r.annexes())

	document := r.document(append(first.blocks(), annexes))
	document.OpeningPoints, document.Actions = points, r.reportActions()
	return printedReport{Document: document, First: first, Annexes: []doc.Block{annexes}}
}

func (r report) annexesFold(blocks []doc.Block) doc.Block {
	return doc.Block{Fold: &doc.Collapsible{Title: r.Say("page/territory-annexes"), Open: true, Blocks: blocks}}
}

func (r report) reportActions() doc.Line {
	links := r.input.links
	if r.input.hasWholeLists {
		links = links.With(annexesParameter, "all")
	}
	return doc.Line{
		r.Link("page/as-docx", links.File("report.docx", r.Locale)),
		r.Link("page/tab-data-method", r.input.links.Page(tabs.Data)),
	}
}

func (r report) annexes() []doc.Block {
	wholeLists := reportAddress(r.input.links.With(annexesParameter, "all"))
	list := func(id, titleKey string, table *doc.Table, total uint32) doc.Block {
		section := r.Section(id, titleKey, r.tableOrEmpty(table))
		if len(table.Rows) < int(total) {
			note := r.Plain("page/report-shortened", "n", len(table.Rows), "all", total)
			note = note.Add(" ", r.Link("page/report-whole-list", wholeLists+"#"+id))
			section.Section.Blocks = append(section.Section.Blocks, doc.Paragraph(note))
		}
		return section
	}

	blocks := append(r.citedFigures(), list("decisions", "page/report-decisions", r.decisionsTable(), r.input.decisions.GetTotal()))
	if total := r.input.requests.GetTotal(); total > 0 {
		blocks = append(blocks, list("requests", "page/first-all-requests", r.requestsTable(), total))
	}
	if visits := r.headline().GetFirstPage().GetVisits(); len(visits) > maxPrintedVisits {
		var lines []doc.Line
		for _, visit := range visits {
			lines = append(lines, doc.Emphasized(r.firstPageWriter().Visit(visit)))
		}
		blocks = append(blocks, r.Section("visits", "page/first-visits", doc.Bullets(lines)))
	}

	cautions := r.cautions(cautionLinks{allCases: wholeLists + "#cautions"})
	return append(blocks, r.Section("cautions", "page/cautions", cautions.Blocks...), r.method())
}
