// Package report serves the reports on the participation of service users in a department or a territory, as a
// printable page and as a DOCX file, their first pages, and a department's lists. The views compute the figures; this
// package lays them out. Reports name no member.
package report

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"strings"
	"sync"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
)

// Routes lists the HTTP routes of the department and territory reports.
var Routes = []site.Route{
	{Path: "/w/{workspace}/audit", Get: keepingQuery(showScreen)},
	{Path: "/w/{workspace}/audit/list", Get: keepingQuery(showList)},
	{Path: "/w/{workspace}/report", Get: showDepartment},
	{Path: "/v1/workspaces/{workspace}/report.docx", Kind: site.FileRoute, Get: download(loadDepartmentFile)},
	{Path: "/territory", Get: keepingQuery(showTerritory)},
	{Path: "/territory/{list}/{code}", Get: keepingQuery(showTerritory)},
	{Path: "/report", Get: show(loadTerritory)},
	{Path: "/v1/report.docx", Kind: site.FileRoute, Get: download(loadTerritory)},
}

// loader loads the data that the caller may see and builds a report from it. It also returns the base name for a
// downloaded file. All its queries read the event log as of the same instant.
type loader func(*site.Request) (document doc.Document, fileName string, err error)

func show(load loader) site.Handler {
	return func(r *site.Request) error {
		document, _, err := load(r)
		if err != nil {
			return err
		}
		return r.Show(http.StatusOK, document)
	}
}

func download(load loader) site.Handler {
	return func(r *site.Request) error {
		document, fileName, err := load(r)
		if err != nil {
			return err
		}
		return r.DownloadDocument(fileName+"-report", "docx", document.WithAbsoluteLinks(r.AccessContext().Base))
	}
}

func loadRoleCounts(
	r *site.Request, filter *apiv1.ListRoleLedgerRequest, initiative string, level apiv1.LedgerLevel,
) (*apiv1.ListRoleLedgerResponse, error) {
	return rpc.ListRoleLedger.Call(r.Context(), r.API, &apiv1.ListRoleLedgerRequest{
		Workspace: r.Workspace(), Period: filter.Period, Level: level, Initiative: initiative,
		Scope: filter.Scope, Area: filter.Area, Stage: filter.Stage, Kind: filter.Kind,
	})
}

func firstRowOrEmpty(ledger *apiv1.ListRoleLedgerResponse) *apiv1.LedgerRow {
	if len(ledger.Rows) == 0 {
		return &apiv1.LedgerRow{}
	}
	return ledger.Rows[0]
}

// setOverallSummary stores the response to the report's first query, which counts service users' roles over all
// decisions. It also pins the filter to the instant of that response, so that all further queries see the same state.
func (in *Input) setOverallSummary(roleCounts *apiv1.ListRoleLedgerResponse) {
	in.OverallRoles, in.Rules = firstRowOrEmpty(roleCounts), roleCounts.Rules
	in.AsOf, in.KnownAt = roleCounts.AsOf, roleCounts.KnownAt
	in.Filter.Period.AsOf = roleCounts.AsOf
	in.Filter.Period.CaughtUp = false // CaughtUp would make each query wait for the newest events
}

func showDepartment(r *site.Request) error {
	page, err := loadDepartment(r)
	if err != nil {
		return err
	}
	return r.Show(http.StatusOK, page)
}

func loadDepartmentFile(r *site.Request) (doc.Document, string, error) {
	page, err := loadDepartment(r)
	return page.Document, r.Workspace(), err
}

func loadDepartment(r *site.Request) (printedReport, error) {
	filter, err := files.ParseExportRequest(files.WithoutParameters(r.Request, annexesParameter))
	if err != nil {
		return printedReport{}, err
	}

	query := r.URL.Query()
	input := Input{
		From: query.Get("from"), To: query.Get("to"), Who: filter.Period.Who, Filter: filter,
		FullAnnexes: query.Get(annexesParameter) == "all",
	}
	// The links in the report repeat the remaining parameters.
	query.Del("lang")
	query.Del(annexesParameter)
	if len(query) > 0 {
		input.Query = "?" + query.Encode()
	}

	if err := input.loadEvidence(r); err != nil {
		return printedReport{}, err
	}
	return departmentReport(r.Locale(), input), nil
}

func (in *Input) loadEvidence(r *site.Request) error {
	ctx, workspace := r.Context(), r.Workspace()
	filter, period := in.Filter, in.Filter.Period

	overallCounts, err := loadRoleCounts(r, filter, filter.Initiative, apiv1.LedgerLevel_LEDGER_LEVEL_WORKSPACE)
	if err != nil {
		return err
	}
	in.setOverallSummary(overallCounts)

	countsByQuarter, err := loadRoleCounts(r, filter, filter.Initiative, apiv1.LedgerLevel_LEDGER_LEVEL_QUARTER)
	if err != nil {
		return err
	}
	in.Quarters = countsByQuarter.Rows

	if in.MainResults, err = loadHeadlines(r, filter); err != nil {
		return err
	}
	if in.ItemTitles, err = loadItemTitles(r, itemsOfCautions(in.MainResults)); err != nil {
		return err
	}

	if err := in.loadSpread(r); err != nil {
		return err
	}

	in.Indicators, err = rpc.GetFigures.Call(ctx, r.API, &apiv1.GetFiguresRequest{
		Workspace: workspace, Period: period,
		Initiative: filter.Initiative, Scope: filter.Scope, Area: filter.Area, Stage: filter.Stage, Kind: filter.Kind,
	})
	if err != nil {
		return err
	}

	findings, err := rpc.ListFindings.Call(ctx, r.API, &apiv1.ListFindingsRequest{
		Workspace: workspace, Period: period,
		Initiative: filter.Initiative, Scope: filter.Scope, Area: filter.Area, Stage: filter.Stage, Kind: filter.Kind,
	})
	if err != nil {
		return err
	}
	in.Findings, in.WordingErasures = findings.Findings, findings.WordingErasures

	roles, err := rpc.ListRoles.Call(ctx, r.API, rolesRequest(workspace, filter))
	if err != nil {
		return err
	}
	in.Decisions = roles.Decisions

	// Count the roles again under the other definition of service users. period is filter.Period, so the next line
	// changes the filter.
	period.Who = otherUserDefinition(in.Who)
	alternativeCounts, err := loadRoleCounts(r, filter, filter.Initiative, apiv1.LedgerLevel_LEDGER_LEVEL_WORKSPACE)
	if err != nil {
		return err
	}
	in.AlternativeRoles = firstRowOrEmpty(alternativeCounts)

	regionAsOf := export.PlacedAt(period, period.AsOf.AsTime()) // when to look up the region, which can change
	request := &apiv1.ListWorkspacesRequest{AsOf: regionAsOf, KnownAt: period.KnownAt}
	departments, err := rpc.ListWorkspaces.Call(ctx, r.API, request)
	in.Workspace = site.FindDepartment(departments, workspace)

	return err
}

func loadTerritory(r *site.Request) (doc.Document, string, error) {
	filter, place, err := r.Files.ParseTerritoryRequest(r.Request)
	if err != nil {
		return doc.Document{}, "", err
	}

	input := newTerritoryInput(r.Locale(), r.URL.Query(), filter, place)
	if err := input.Load(r.Context(), rpc.Queries{API: r.API}); err != nil {
		return doc.Document{}, "", err
	}

	fileName := "tavolo-" + strings.ReplaceAll(strings.ToLower(place.En), " ", "-")
	return Territory(r.Locale(), input), fileName, nil
}

// newTerritoryInput returns what a request says about a territory, without figures.
func newTerritoryInput(
	loc doc.Locale, query url.Values, filter *apiv1.ListRoleLedgerRequest, place *files.Territory,
) TerritoryInput {
	kept := addresses{query: query}.with("lang", "", "place", cmp.Or(place.Code, "nation"))
	input := TerritoryInput{
		Input: Input{
			From: query.Get("from"), To: query.Get("to"), Query: "?" + kept.query.Encode(), Who: evidence.Strict, Filter: filter,
		},
		Place: place.Code, Name: loc.InLanguage(place.It, place.En), Departments: place.Departments,
		IsOneDepartment: query.Has("departments") && len(place.Departments) == 1,
	}

	if filter.Period.Who == evidence.Broad {
		input.Who = evidence.Broad
	}
	if input.IsOneDepartment {
		input.Name = export.DepartmentName(place.Departments[0])
	}
	return input
}

// TerritoryQueries are the queries of the API that a territory's report needs.
type TerritoryQueries interface {
	export.FigureAsker
	export.SummaryClient
	ListShares(context.Context, *apiv1.ListSharesRequest) (*apiv1.ListSharesResponse, error)
}

// Load queries the figures of the departments that in.Filter selects.
func (in *TerritoryInput) Load(ctx context.Context, api TerritoryQueries) error {
	filter := in.Filter
	// Each request gets its own period, because the gateway changes it for an evaluator.
	period := func() *apiv1.EvidencePeriod { return proto.CloneOf(filter.Period) }
	countRoles := func(level apiv1.LedgerLevel) (*apiv1.ListRoleLedgerResponse, error) {
		return api.ListRoleLedger(ctx, &apiv1.ListRoleLedgerRequest{
			Period: period(), Level: level, Scope: filter.Scope, Area: filter.Area, Stage: filter.Stage, Kind: filter.Kind,
		})
	}

	overallCounts, err := countRoles(apiv1.LedgerLevel_LEDGER_LEVEL_NATION)
	if err != nil {
		return err
	}
	in.setOverallSummary(overallCounts)
	in.RemoteDepartments, in.OmittedRemoteCount = overallCounts.Received, overallCounts.ReceivedLeftOut

	return concurrently(
		func() (err error) {
			in.MainResults, err = api.ListHeadlines(ctx, &apiv1.ListHeadlinesRequest{
				Period: period(), Initiative: filter.Initiative,
				Scope: filter.Scope, Area: filter.Area, Stage: filter.Stage, Kind: filter.Kind,
			})
			return err
		},
		func() error {
			countsByDepartment, err := countRoles(apiv1.LedgerLevel_LEDGER_LEVEL_WORKSPACE)
			in.Rows = countsByDepartment.GetRows()
			return err
		},
		func() error {
			shares, err := api.ListShares(ctx, &apiv1.ListSharesRequest{
				Period: period(), Scope: filter.Scope, Area: filter.Area, Stage: filter.Stage, Kind: filter.Kind,
			})
			in.RoleShares = shares.GetGroups()
			return err
		},
		func() (err error) {
			// Table 3 ignores filters, and must not count the departments that the total has lost to one.
			request := &apiv1.GetTable3Request{Period: period(), Regional: in.Place != ""}
			request.Period.OtherMachines = len(in.RemoteDepartments) > 0
			in.SurveyComparison, err = api.GetTable3(ctx, request)
			return err
		},
		func() error {
			findings, err := api.ListFindings(ctx, &apiv1.ListFindingsRequest{
				Period: period(), Scope: filter.Scope, Area: filter.Area, Stage: filter.Stage, Kind: filter.Kind, Counted: true,
			})
			in.Counts, in.WordingErasures = findings.GetCounts(), findings.GetWordingErasures()
			return err
		},
		func() (err error) {
			in.Indicators, err = api.GetFigures(ctx, &apiv1.GetFiguresRequest{
				Period: period(), Scope: filter.Scope, Area: filter.Area, Stage: filter.Stage, Kind: filter.Kind,
			})
			return err
		})
}

func concurrently(functions ...func() error) error {
	errs := make([]error, len(functions))
	var running sync.WaitGroup
	for i, run := range functions {
		running.Go(func() { errs[i] = run() })
	}
	running.Wait()
	return errors.Join(errs...)
}
