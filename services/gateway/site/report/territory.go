package report

import (
	"context"
	"net/http"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/internal/overview"
	"tavolo/services/gateway/site/internal/tabs"
)

// A territory is a region, a macro area or the country. Its report is its overview (territorytable.go), the cautions and
// the method.

// TerritoryInput is what the pages and the report of a territory are built from.
type TerritoryInput struct {
	Input
	Name        string
	Departments []*apiv1.WorkspaceView
	// IsOneDepartment is true if the request names a single department.
	IsOneDepartment bool
	// RemoteDepartments are those that count from the signed files of other servers.
	RemoteDepartments []*apiv1.ReceivedDepartment
	// OmittedRemoteCount is the number of further ones, whose files do not answer the request.
	OmittedRemoteCount uint32

	// plans has the latest decisions on plans of the departments of this server, by id.
	plans map[string][]*apiv1.EvaluatedDecision
	// bySpan has the headlines whose cautions stand in the table of years.
	bySpan map[yearSpan][]*apiv1.Headline
}

type territoryReport struct {
	report
	input TerritoryInput
}

func newTerritoryReport(loc doc.Locale, input TerritoryInput) territoryReport {
	return territoryReport{report: report{loc, input.Input}, input: input}
}

func newTerritoryInput(loc doc.Locale, in Input, place *files.Territory) TerritoryInput {
	input := TerritoryInput{Input: in, Name: loc.InLanguage(place.It, place.En), Departments: place.Departments}
	if input.IsOneDepartment = in.links.Query.Has("ws") && len(place.Departments) == 1; input.IsOneDepartment {
		input.Name = export.DepartmentName(place.Departments[0])
	}
	return input
}

// loadTerritoryTab gets only what a report may say, also for a reader who may know more.
func loadTerritoryTab(s *tabs.Selection) (territoryReport, error) {
	s.Filter.Period.ForOutsiders, s.Filter.Period.ForEvaluators = true, true
	input := newTerritoryInput(s.Locale(), newInput(s.Links, s.Filter), s.Territory)
	request := headlinesRequest(s.Filter)
	request.Years = &apiv1.YearsWanted{Matter: s.Matters()[0], Latest: latestYears}
	err := input.loadHeadlines(s.Request, request)
	return newTerritoryReport(s.Locale(), input), err
}

func showTerritoryReport(r *site.Request) error {
	document, _, err := loadTerritoryReport(r)
	if err != nil {
		return err
	}
	return r.Show(http.StatusOK, document)
}

func downloadTerritoryReport(r *site.Request) error {
	document, place, err := loadTerritoryReport(r)
	if err != nil {
		return err
	}
	return download(r, "tavolo-"+strings.ReplaceAll(strings.ToLower(place.En), " ", "-"), document)
}

func loadTerritoryReport(r *site.Request) (doc.Document, *files.Territory, error) {
	filter, place, err := r.Files.ParseTerritoryRequest(r.Request)
	if err != nil {
		return doc.Document{}, nil, err
	}
	filter.Period.ForOutsiders, filter.Period.ForEvaluators = true, true

	query := r.URL.Query()
	links := tabs.Links{Place: place.Code, Query: query}.With("ws", query.Get("departments")).Without("departments", "place", "lang")
	input := newTerritoryInput(r.Locale(), newInput(links, filter), place)
	if err := input.Load(r.Context(), rpc.Queries{API: r.API}); err != nil {
		return doc.Document{}, nil, err
	}

	document := TerritoryDocument(r.Locale(), input)
	document.Actions = newTerritoryReport(r.Locale(), input).reportActions()
	return document, place, nil
}

// TerritoryQueries are the queries of the API that a territory's report needs.
type TerritoryQueries interface {
	export.Asker
	export.SummaryClient
	overview.DecisionLister
}

// Load queries the figures of the departments that in.Filter selects, all as of one instant.
func (in *TerritoryInput) Load(ctx context.Context, api TerritoryQueries) (err error) {
	if err := in.loadSources(ctx, api); err != nil {
		return err
	}
	if in.Departments == nil {
		period := in.Filter.Period
		list, err := api.ListWorkspaces(ctx, &apiv1.ListWorkspacesRequest{
			OtherMachines: true, AsOf: export.PlacedAt(period, in.AsOf.AsTime()), KnownAt: period.KnownAt,
		})
		if err != nil {
			return err
		}
		in.Departments = list.Workspaces
	}

	request := headlinesRequest(in.Filter)
	request.Years = &apiv1.YearsWanted{Latest: latestYears}
	if !in.IsOneDepartment {
		request.Years.Matter = eventv1.Matter_MATTER_PLANS
	}
	if in.MainResults, err = api.ListHeadlines(ctx, request); err != nil {
		return err
	}
	if in.IsOneDepartment {
		in.findings, err = api.ListFindings(ctx, findingsRequest(in.Filter))
	} else {
		err = in.loadRowNotes(ctx, api, eventv1.Matter_MATTER_PLANS)
	}
	if err != nil {
		return err
	}
	return in.loadPlans(ctx, api)
}

// loadRowNotes loads what the table of years has beside the headlines.
func (in *TerritoryInput) loadRowNotes(ctx context.Context, api TerritoryQueries, matter eventv1.Matter) error {
	if err := in.loadChangedOutcomes(ctx, api); err != nil {
		return err
	}
	return in.loadRowCautions(ctx, api, matter)
}

// loadSources loads the version of the rules and the signed files that count, and pins the filter to that instant.
func (in *TerritoryInput) loadSources(ctx context.Context, api TerritoryQueries) error {
	request := proto.CloneOf(in.Filter)
	request.Level, request.Initiative = apiv1.LedgerLevel_LEDGER_LEVEL_NATION, ""
	ledger, err := api.ListRoleLedger(ctx, request)
	if err != nil {
		return err
	}

	in.Rules, in.AsOf, in.KnownAt = ledger.Rules, ledger.AsOf, ledger.KnownAt
	in.RemoteDepartments, in.OmittedRemoteCount = ledger.Received, ledger.ReceivedLeftOut
	in.Filter.Period.AsOf, in.Filter.Period.CaughtUp = ledger.AsOf, false
	return nil
}

// TerritoryOverview returns a territory's report without its annexes, for the terminal.
func TerritoryOverview(loc doc.Locale, input TerritoryInput) doc.Document {
	r := newTerritoryReport(loc, input)
	return r.document(r.printedOverview(inTerminal))
}

// TerritoryDocument returns a territory's report.
func TerritoryDocument(loc doc.Locale, input TerritoryInput) doc.Document {
	r := newTerritoryReport(loc, input)
	annexes := append(r.remoteDepartmentsSection(), r.Section("cautions", "page/cautions", r.cautions().Blocks...), r.method())
	return r.document(append(r.printedOverview(onPaper), r.annexesFold(annexes)))
}

func (r territoryReport) document(blocks []doc.Block) doc.Document {
	document := doc.Document{Kind: r.subtitle("page/territory-report"), Title: doc.UserText(r.input.Name)}
	document.Add(append(r.dateLines(), blocks...)...)
	doc.SetLevels(document.Blocks, 2)
	return document
}
