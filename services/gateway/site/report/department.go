package report

import (
	"context"
	"net/http"

	"tavolo/internal/privacy/audience"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/internal/tabs"
)

// A department's report is its overview, its years, the list of decisions and the method. Every report is for outsiders,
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
	return download(r, r.Workspace(), departmentReport(r.Locale(), input))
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
	in.years = &apiv1.YearsWanted{Latest: latestYears}
	if in.hasWholeLists {
		in.years.Latest = 0
	}

	if err := in.loadCautions(r); err != nil {
		return in, err
	}
	if err := in.loadCited(r); err != nil {
		return in, err
	}
	if in.decisions, err = in.loadList(r, decisionsRequest(filter)); err != nil {
		return in, err
	}
	if err := in.loadLatest(r.Context(), rpc.Queries{API: r.API}, decisionsRequest(filter)); err != nil {
		return in, err
	}

	departments, err := rpc.ListWorkspaces.Call(audience.ForOutsiders(r.Context()), r.API, &apiv1.ListWorkspacesRequest{
		AsOf: export.PlacedAt(filter.Period, in.AsOf.AsTime()), KnownAt: filter.Period.KnownAt,
	})
	in.Workspace = site.FindDepartment(departments, r.Workspace())
	return in, err
}

// DepartmentOverview returns a department's overview and its years, for the terminal. The input needs its
// department, its period and its filter.
func DepartmentOverview(ctx context.Context, loc doc.Locale, input Input, api TerritoryQueries) (_ doc.Document, err error) {
	request := headlinesRequest(input.Filter)
	request.Years = &apiv1.YearsWanted{Latest: latestYears}
	if input.MainResults, err = api.ListHeadlines(ctx, request); err != nil {
		return doc.Document{}, err
	}
	err = input.loadLatest(ctx, api, decisionsRequest(input.Filter))

	r := report{loc, input}
	blocks := append(r.dateLines(), doc.Block{Overview: r.figures().Overview()})
	return r.document(append(blocks, r.reportedYears(input.Filter.Workspace, nil)...)), err
}

// overviewPoints is the size of the type in which an overview fits two sheets.
const overviewPoints = 10

func departmentReport(loc doc.Locale, input Input) doc.Document {
	r := report{loc, input}
	overview := r.figures().Overview()
	overview.Visits = nil // an annex has all

	document := r.document(append(r.dateLines(), doc.Block{Overview: overview}, r.annexesFold(r.annexes())))
	document.OpeningPoints, document.Actions = overviewPoints, r.reportActions()
	return document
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
	wholeLists := r.input.links.With(annexesParameter, "all").Report()
	table := r.decisionsTable()
	list := []doc.Block{r.tableOrEmpty(table)}
	if total := r.input.decisions.GetTotal(); len(table.Rows) < int(total) {
		note := r.Plain("page/report-shortened", "n", len(table.Rows), "all", total)
		list = append(list, doc.Paragraph(note.Add(" ", r.Link("page/report-whole-list", wholeLists+"#decisions"))))
	}

	blocks := append(r.citedFigures(), r.reportedYears(r.input.links.Workspace, &r.input.links)...)
	blocks = append(blocks, r.Section("decisions", "page/report-decisions", list...))
	if visits := r.headline().GetFirstPage().GetVisits(); len(visits) > 0 {
		var lines []doc.Line
		for _, visit := range visits {
			lines = append(lines, doc.Emphasized(r.words().Visit(visit)))
		}
		blocks = append(blocks, r.Section("visits", "page/first-visits", doc.Bullets(lines)))
	}

	cautions := r.cautions(cautionLinks{allCases: wholeLists + "#cautions"})
	return append(blocks, r.Section("cautions", "page/cautions", cautions.Blocks...), r.method())
}
