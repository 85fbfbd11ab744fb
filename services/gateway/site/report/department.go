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

// This file loads the report of a department or a group. Every report is for outsiders, whoever prints it.

func showDepartmentReport(r *site.Request) error {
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
	in.Version, in.years = r.API.Version, &apiv1.YearsWanted{Latest: latestYears}
	if in.hasWholeLists {
		in.years.Latest = 0
	}

	if err := in.loadCautions(r); err != nil {
		return in, err
	}
	if err := in.loadPrintedCautions(r.Context(), rpc.Queries{API: r.API}, rowOfPlans(r.Workspace()), false); err != nil {
		return in, err
	}
	if in.decisions, err = in.loadList(r, decisionsRequest(filter)); err != nil {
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
	figures := r.figures()
	figures.IsPublished = true
	blocks := append(r.dateLines(), doc.Block{Overview: figures.Overview()})
	blocks = append(blocks, r.withheldRolesNote(input.latest)...)
	return r.document(append(blocks, r.reportedYears(input.Filter.Workspace, nil)...)), err
}
