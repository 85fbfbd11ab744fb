package report

import (
	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/internal/tabs"
)

// Input is what the pages and the report of a department are built from.
type Input struct {
	Workspace *apiv1.WorkspaceView
	// From and To are the first and the last day of the period as yyyy-mm-dd, or "" if that end is open.
	From, To string
	// Filter selects the decisions. It is nil for all decisions of the period.
	Filter *apiv1.ListRoleLedgerRequest
	// Who is the view of service users: "users:strict" or "users:broad".
	Who string
	// Rules is the version of the rules that computed the roles, such as "roles/5".
	Rules string
	// AsOf is the time that the figures describe. They ignore what was recorded after KnownAt.
	AsOf, KnownAt *timestamppb.Timestamp
	// MainResults has each department's first page and cautions.
	MainResults *apiv1.ListHeadlinesResponse

	// Version is that of the program, which a report names.
	Version string

	links     tabs.Links
	findings  *apiv1.ListFindingsResponse
	decisions *apiv1.ListEvaluatedDecisionsResponse
	// latest has the decisions that the overview can list.
	latest []*apiv1.EvaluatedDecision
	// hasWholeLists is false if lists end after their latest entries, so that ten years are no longer than one.
	hasWholeLists bool
	// years is what loadCautions asks for. It may be nil.
	years *apiv1.YearsWanted
	// printedCautions has the cautions of the years that a department's report prints.
	printedCautions []spanCautions
	// ownWaits has the waits of a territory's departments as their own reports have them, by id.
	ownWaits map[string][]*apiv1.Quote
	// smallCells is the threshold of a report, and 0 for a screen.
	smallCells uint32
	// cautionsOn narrows the cautions of a department to one matter.
	cautionsOn eventv1.Matter
}

// report words its input in one language.
type report struct {
	doc.Locale
	input Input
}

func newInput(links tabs.Links, filter *apiv1.ListRoleLedgerRequest) Input {
	return Input{From: links.Query.Get("from"), To: links.Query.Get("to"), Who: filter.Period.Who, Filter: filter, links: links}
}

func newReport(s *tabs.Selection) report {
	input := newInput(s.Links, s.Filter)
	input.Workspace = s.Department
	return report{s.Locale(), input}
}

func (in *Input) isReport() bool { return in.smallCells > 0 }
