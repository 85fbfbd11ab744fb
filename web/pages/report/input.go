package report

import (
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/files"
	"tavolo/web/pages/internal/tabs"
)

// Input is what a reader asked for, and what the record says about it. Every page and file is a function of it.
type Input struct {
	// Filter selects the departments and the decisions.
	Filter *apiv1.ListRoleLedgerRequest
	// From and To are the first and the last day of the period as yyyy-mm-dd, or "" if that end is open.
	From, To string
	// Who is the view of service users: "users:strict" or "users:broad".
	Who string
	// Version is that of the program, which a report names.
	Version string

	// Workspace is set for a department.
	Workspace *apiv1.WorkspaceView
	// Name and Departments are set for a territory, which is a region, a macro area or the country.
	Name        string
	Departments []*apiv1.WorkspaceView
	// isOneDepartment is true if a territory's request names a single department.
	isOneDepartment bool

	links tabs.Links
	// hasWholeLists is false if lists end after their latest entries, so that ten years are no longer than one.
	hasWholeLists bool
	// smallCells is the threshold of a report, and 0 for a screen.
	smallCells uint32
	// isPrinted is true for the report's first page in a terminal.
	isPrinted bool

	// facts is the source of every count and caution.
	facts *apiv1.Facts
	// decisions is a page of the tab Decisions, or a report's annex.
	decisions *apiv1.ListEvaluatedDecisionsResponse
	// table3 is nil unless the report can stand beside the survey.
	table3 *apiv1.GetTable3Response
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
	if s.Territory != nil {
		input.setPlace(s.Locale(), s.Territory)
	}
	return report{s.Locale(), input}
}

func (in *Input) setPlace(loc doc.Locale, place *files.Territory) {
	name := place.DisplayName()
	in.Name, in.Departments = loc.InLanguage(name.It, name.En), place.Departments
	if in.isOneDepartment = in.links.Query.Has("ws") && len(place.Departments) == 1; in.isOneDepartment {
		in.Name = export.DepartmentName(place.Departments[0])
	}
}

func (in *Input) isReport() bool { return in.smallCells > 0 }

func (in *Input) counts() *apiv1.ListHeadlinesResponse { return in.facts.GetCounts() }

// asOf is the time that the figures describe.
func (in *Input) asOf() *timestamppb.Timestamp { return in.counts().GetAsOf() }

func (in *Input) factsOf(department string) *apiv1.DepartmentFacts {
	for _, facts := range in.facts.GetDepartments() {
		if facts.Workspace == department {
			return facts
		}
	}
	return nil
}

// ownFacts is factsOf for a page about one department.
func (in *Input) ownFacts() *apiv1.DepartmentFacts {
	if all := in.facts.GetDepartments(); len(all) == 1 {
		return all[0]
	}
	return nil
}
