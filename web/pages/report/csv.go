package report

import (
	"cmp"
	"io"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/text/catalogue"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/overviewtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/web/pages/internal/overview"
	"tavolo/web/pages/internal/tabs"
)

// The table of a territory and the tab Decisions download as CSV. Both files have the words of the page, and then
// plainColumns. They have the texts and totals of a report, but every role, and are in no citation.

const departmentsFile, decisionsFile = "/departments.csv", "/decisions.csv"

func downloadCSV(s *tabs.Selection, name string, headings []string, rows [][]string) error {
	table := &export.Table{Name: name}
	for i, heading := range headings {
		table.Columns = append(table.Columns, export.Column{Name: "c" + doc.Itoa(i), It: heading, En: heading})
	}

	cellByText := map[string]any{} // most texts repeat, and cleaning one is slow
	for _, row := range rows {
		cells := make([]any, len(row))
		for i, text := range row {
			if cells[i] = cellByText[text]; cells[i] == nil {
				cells[i] = usertext.Line(text)
				cellByText[text] = cells[i]
			}
		}
		table.Rows = append(table.Rows, cells)
	}

	format := export.CSV{Labels: true, Spreadsheet: string(s.Locale()) != catalogue.English}
	return s.DownloadTranslated("tavolo-"+name, "csv", "text/csv; charset=utf-8", func(w io.Writer) error {
		return format.Write(w, table)
	})
}

func downloadDepartments(s *tabs.Selection) error {
	r, err := loadTerritoryTab(s, &apiv1.GetFactsRequest{})
	if err != nil {
		return err
	}

	var rows [][]string
	for _, d := range r.departments() {
		_, cells := r.departmentInCSV(d)
		rows = append(rows, cells)
	}
	headings, _ := r.departmentInCSV(overviewtext.Department{})
	return downloadCSV(s, "departments", headings, rows)
}

func (r report) departmentInCSV(d overviewtext.Department) (headings, cells []string) {
	words, counts := r.words(), d.Counts()
	headings, cells = []string{r.Say("page/territory-department"), r.Say("page/csv-signed")}, []string{d.Name, ""}
	if !d.SignedAt.IsZero() {
		cells[1] = italy.Day(d.SignedAt)
	}
	add := func(key string, figure overviewtext.Figure) {
		headings, cells = append(headings, r.Say(key)), append(cells, words.Figure(figure))
	}

	add("page/region-came", counts.Users)
	add("page/csv-people", counts.People)
	add("page/region-proposed", counts.Proposed)
	add("page/csv-adopted", counts.Adopted)
	add("page/csv-items", counts.Items)
	for _, matter := range decision.Matters() {
		for _, kind := range evidence.PartKinds() {
			headings = append(headings, words.Title(matter)+": "+r.MarkWord(string(kind)))
			cells = append(cells, words.Figure(d.WithRole(matter, string(kind))))
		}
	}
	add("page/csv-sent", counts.Sent)
	add("page/csv-answered", counts.Answered)
	add("page/csv-accepted", counts.Accepted)
	add("page/csv-in-part", counts.InPart)
	add("page/csv-done", counts.Done)
	add("page/csv-decisions", counts.Decisions)
	add("page/csv-later", counts.WrittenLater)
	add("page/csv-confirmed", d.CountsToCompute().Confirmed) // a zero is unknown while answers are withheld
	add("page/csv-visits", counts.Contradictions)
	headings, cells = append(headings, r.Say("page/report-whose")), append(cells, r.Users(r.input.Who))

	plain := plainDepartment(d, r.input.Filter.GetPeriod())
	return append(headings, plain.headings...), append(cells, plain.cells...)
}

// downloadDecisions asks one department after the other, because a whole territory may not fit one response.
func downloadDecisions(s *tabs.Selection) error {
	selected, err := readDecisionsRequest(s)
	if err != nil {
		return err
	}

	named, err := rpc.ListWorkspaces.Call(audience.ForOutsiders(s.Context()), s.API, &apiv1.ListWorkspacesRequest{})
	if err != nil {
		return err
	}

	r := newReport(s)
	r.input.hasWholeLists = true
	var rows [][]string
	for _, id := range departmentsOfThisServer(s) {
		request := reportedDecisions(s.Filter, id)
		request.Matter, request.Role = selected.Matter, selected.Role
		request.Session, request.OnlyRequests = selected.Session, selected.OnlyRequests
		list, err := r.input.loadList(s.Request, request)
		if err != nil {
			return err
		}

		isDenied, err := loadDenied(s, request)
		if err != nil {
			return err
		}

		r.input.Workspace = site.FindDepartment(named, id)
		for _, evaluated := range list.Decisions {
			rows = append(rows, r.decisionInCSV(evaluated, isDenied[doc.FullID(evaluated.Decision)]))
		}
	}

	columns := r.Table("page/report-decisions-caption", "page/territory-department", "page/first-group", "page/date-day",
		"page/decision", "page/marks-outcome", "page/csv-result", "page/csv-answer-reason", "page/filter-matter",
		"page/group-users-role", "page/reason", "page/csv-written-later", "page/csv-denied", "page/report-whose").Columns
	plain := plainDecision(&apiv1.EvaluatedDecision{Decision: &apiv1.DecisionRoles{}}, nil)
	return downloadCSV(s, "decisions", append(columns, plain.headings...), rows)
}

// reportedDecisions asks for the decisions of one department, as its report has them.
func reportedDecisions(filter *apiv1.ListRoleLedgerRequest, workspace string) *apiv1.ListEvaluatedDecisionsRequest {
	request := decisionsRequest(filter)
	request.Workspace = workspace

	period := request.Period
	period.ForOutsiders, period.ForEvaluators = true, true
	period.Regions, period.Departments, period.OtherMachines = nil, nil, false
	return request
}

func loadDenied(s *tabs.Selection, listed *apiv1.ListEvaluatedDecisionsRequest) (map[string]bool, error) {
	list, err := rpc.ListHeadlines.Call(s.Context(), s.API, &apiv1.ListHeadlinesRequest{
		Workspace: listed.Workspace, Initiative: listed.Initiative, Period: proto.CloneOf(listed.Period),
		FirstPageOnly: true, WithDeniedDecisions: true,
	})
	return overview.DeniedDecisions(list), err
}

func departmentsOfThisServer(s *tabs.Selection) (ids []string) {
	if s.Territory == nil {
		return []string{s.Workspace()}
	}

	for _, department := range s.Territory.Departments {
		if department.SignedAt == nil {
			ids = append(ids, department.Id)
		}
	}
	return ids
}

func (r report) decisionInCSV(evaluated *apiv1.EvaluatedDecision, isDenied bool) []string {
	d, row := evaluated.Decision, r.decisionRow(evaluated)
	yesOrNo := map[bool]string{true: r.Say("page/csv-yes"), false: r.Say("page/csv-no")}

	words := []string{
		export.DepartmentName(r.input.Workspace), r.groupTitle(d.Initiative), italy.Day(d.ClosedAt.AsTime()),
		cmp.Or(d.Summary.GetWording(), row.Wording), statusText(row.Status), row.Result,
		d.Summary.GetRequest().GetReason(), row.Matter,
		row.Role.Text, row.Reason, yesOrNo[d.Origin == apiv1.Origin_ORIGIN_WRITTEN_LATER], yesOrNo[isDenied], r.Users(r.input.Who),
	}
	return slices.Concat(words, plainDecision(evaluated, r.input.Filter.GetPeriod()).cells)
}
