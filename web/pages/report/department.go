package report

import (
	"net/http"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/web/pages/internal/tabs"
)

// This file loads the report of a department or a group. Every report is for outsiders, whoever prints it.

// dropEarlierFigures lets a page open from a printed citation of version 1. Unlike a file, it says that it is recomputed.
func dropEarlierFigures(r *site.Request) {
	r.URL.RawQuery = files.WithoutParameters(r.Request, "figures").URL.RawQuery
}

func showDepartmentReport(r *site.Request) error {
	dropEarlierFigures(r)
	input, err := loadDepartmentReport(r)
	if err != nil {
		return err
	}
	return r.Show(http.StatusOK, departmentReport(r.Locale(), input))
}

func downloadDepartmentReport(extension string) site.Handler {
	return func(r *site.Request) error {
		input, err := loadDepartmentReport(r)
		if err != nil {
			return err
		}

		named := report{r.Locale(), input}
		return r.DownloadDocument(named.fileName(named.namesInFile()...), extension, departmentReport(r.Locale(), input))
	}
}

func loadDepartmentReport(r *site.Request) (in Input, err error) {
	filter, err := files.ParseExportRequest(files.WithoutParameters(r.Request, annexesParameter))
	if err != nil {
		return in, err
	}
	AsPublished(filter.Period)
	in = newInput(tabs.Links{Workspace: r.Workspace(), Query: r.URL.Query()}.Without("lang", annexesParameter), filter)
	in.hasWholeLists = r.URL.Query().Get(annexesParameter) == "all"
	in.Version = r.API.Version

	// A report has no attendance by meeting, because members read it, and know who missed which meeting.
	wanted := &apiv1.GetFactsRequest{Years: &apiv1.YearsWanted{}, NamedCases: uint32(in.maxCases())}
	if !in.hasWholeLists {
		wanted.Years.Latest = latestYears
	}
	if err := in.load(r.Context(), rpc.Queries{API: r.API}, wanted); err != nil {
		return in, err
	}
	if in.decisions, err = in.loadList(r, decisionsRequest(filter)); err != nil {
		return in, err
	}

	departments, err := rpc.ListWorkspaces.Call(audience.ForOutsiders(r.Context()), r.API, &apiv1.ListWorkspacesRequest{
		AsOf: export.PlacedAt(filter.Period, in.asOf().AsTime()), KnownAt: filter.Period.KnownAt,
	})
	in.Workspace = site.FindDepartment(departments, r.Workspace())
	return in, err
}

// DepartmentOverview returns a department's overview and its years, for the terminal.
func DepartmentOverview(loc doc.Locale, input Input) doc.Document {
	r := report{loc, input}
	figures := r.figures()
	figures.IsPublished = true
	blocks := append(r.dateLines(), doc.Block{Overview: r.overviewOf(figures)})
	blocks = append(blocks, r.withheldRolesNote(figures.Decisions)...)
	return r.document(append(blocks, r.reportedYears(input.Filter.Workspace, nil)...))
}
