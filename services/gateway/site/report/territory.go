package report

import (
	"context"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/internal/overview"
	"tavolo/services/gateway/site/internal/tabs"
)

// A territory is a region, a macro area or the country.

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
	// ofOpeningYear has the plans that a page lists, if they are not those of the chosen period.
	ofOpeningYear *TerritoryInput
	// listsAllPlans is true for the report of one year.
	listsAllPlans bool
	// table3 is nil unless the report can stand beside the survey.
	table3 *apiv1.GetTable3Response
	// bySpan has the headlines whose cautions stand in the table of years.
	bySpan map[yearSpan][]*apiv1.Headline
}

type territoryReport struct {
	report
	input TerritoryInput
}

func newTerritoryInput(loc doc.Locale, in Input, place *files.Territory) TerritoryInput {
	name := place.DisplayName()
	input := TerritoryInput{Input: in, Name: loc.InLanguage(name.It, name.En), Departments: place.Departments}
	if input.IsOneDepartment = in.links.Query.Has("ws") && len(place.Departments) == 1; input.IsOneDepartment {
		input.Name = export.DepartmentName(place.Departments[0])
	}
	return input
}

// loadTerritoryTab gets the texts and totals of a report, also for a reader who may know more.
func loadTerritoryTab(s *tabs.Selection) (territoryReport, error) {
	s.Filter.Period.ForOutsiders, s.Filter.Period.ForEvaluators = true, true
	input := newTerritoryInput(s.Locale(), newInput(s.Links, s.Filter), s.Territory)
	request := headlinesRequest(s.Filter)
	request.Years = &apiv1.YearsWanted{Matter: s.Matters()[0], Latest: latestYears}
	err := input.loadHeadlines(s.Request, request)
	return newTerritoryReport(s.Locale(), input), err
}

// TerritoryQueries are the queries of the API that a territory's report needs.
type TerritoryQueries interface {
	export.Asker
	export.SummaryClient
	overview.DecisionLister
}

// Load queries the figures of the departments that in.Filter selects, all as of one instant.
func (in *TerritoryInput) Load(ctx context.Context, api TerritoryQueries) error {
	if err := in.loadSources(ctx, api); err != nil {
		return err
	}
	if err := in.loadDepartments(ctx, api, eventv1.Matter_MATTER_PLANS); err != nil {
		return err
	}
	return in.loadNotesAndPlans(ctx, api, eventv1.Matter_MATTER_PLANS)
}

// LoadReport is Load with Table 3, and with the years of the first matter that has decisions.
func (in *TerritoryInput) LoadReport(ctx context.Context, api TerritoryQueries) error {
	in.listsAllPlans = in.calendarYear() != ""
	loadSources := in.loadSources
	if in.isLikeSurvey() {
		loadSources = in.loadSurvey
	}
	if err := loadSources(ctx, api); err != nil {
		return err
	}
	if err := in.loadDepartments(ctx, api, eventv1.Matter_MATTER_PLANS); err != nil {
		return err
	}

	if in.IsOneDepartment {
		department := in.Departments[0]
		if err := in.loadPrintedCautions(ctx, api, rowOfPlans(department.Id), department.SignedAt != nil); err != nil {
			return err
		}
	}

	matter := tallyOf(in.unworded().departments()).matter
	if matter != eventv1.Matter_MATTER_PLANS && !in.IsOneDepartment {
		if err := in.loadDepartments(ctx, api, matter); err != nil {
			return err
		}
	}
	if err := in.loadNotesAndPlans(ctx, api, matter); err != nil {
		return err
	}
	return in.loadAnswers(ctx, api, matter)
}

// loadSurvey replaces loadSources, because Table 3 names the same sources.
func (in *TerritoryInput) loadSurvey(ctx context.Context, api TerritoryQueries) error {
	table, err := api.GetTable3(ctx, &apiv1.GetTable3Request{Period: proto.CloneOf(in.Filter.Period), Regional: true})
	if err != nil {
		return err
	}

	in.table3, in.Rules, in.AsOf, in.KnownAt = table, table.Rules, table.AsOf, table.KnownAt
	in.RemoteDepartments, in.OmittedRemoteCount = table.Received, table.ReceivedLeftOut
	in.Filter.Period.AsOf, in.Filter.Period.CaughtUp = table.AsOf, false
	return nil
}

// loadDepartments loads the years of one matter or, for a single department, of all.
func (in *TerritoryInput) loadDepartments(ctx context.Context, api TerritoryQueries, matter eventv1.Matter) (err error) {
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
		request.Years.Matter = matter
	}
	in.MainResults, err = api.ListHeadlines(ctx, request)
	return err
}

func (in *TerritoryInput) loadNotesAndPlans(ctx context.Context, api TerritoryQueries, matter eventv1.Matter) (err error) {
	if in.IsOneDepartment {
		in.findings, err = api.ListFindings(ctx, findingsRequest(in.Filter))
	} else {
		err = in.loadRowNotes(ctx, api, matter)
	}
	if err != nil {
		return err
	}

	if err := in.loadWaits(ctx, api); err != nil {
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
	request.Initiative = ""
	ledger, err := api.ListRoleLedger(ctx, request)
	if err != nil {
		return err
	}

	in.Rules, in.AsOf, in.KnownAt = ledger.Rules, ledger.AsOf, ledger.KnownAt
	in.RemoteDepartments, in.OmittedRemoteCount = ledger.Received, ledger.ReceivedLeftOut
	in.Filter.Period.AsOf, in.Filter.Period.CaughtUp = ledger.AsOf, false
	return nil
}

// TerritoryOverview returns a territory's tables for the terminal.
func TerritoryOverview(loc doc.Locale, input TerritoryInput) doc.Document {
	r := newTerritoryReport(loc, input)
	document := doc.Document{Kind: r.subtitle("page/territory-report"), Title: doc.UserText(input.Name)}
	document.Add(append(r.dateLines(), r.overviewInTerminal(r.departments())...)...)
	doc.SetLevels(document.Blocks, 2)
	return document
}

// isLikeSurvey reports whether the report asks what the survey did: about the plans of whole departments in one year.
func (in *TerritoryInput) isLikeSurvey() bool {
	filter := in.Filter
	isFiltered := filter.Initiative != "" || filter.Scope != 0 || filter.Area != 0 || filter.Stage != 0 || filter.Kind != 0 ||
		filter.Period.GetOrigin() != 0 || in.links.Query.Has("ws")
	return in.calendarYear() != "" && in.Who != evidence.Broad && !isFiltered && !in.IsOneDepartment
}
