package report

import (
	"strings"

	"tavolo/internal/outcometext"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/internal/tabs"
)

// decisionRow is a decision in the words that the tab and the report share.
type decisionRow struct {
	Day, Wording, Href string
	// Where names the group or the department. It is empty if there is only one.
	Where  string
	Status *doc.Status
	// Result has a vote's totals, or the chosen options.
	Result string
	// Progress says what became of a request.
	Progress string
	Matter   string
	// Mark has no Kind if the role counts in no figure.
	Mark   tabs.Mark
	Reason string
}

func (r report) decisionRow(evaluated *apiv1.EvaluatedDecision) decisionRow {
	d := evaluated.Decision
	row := decisionRow{
		Day: r.ShortDate(d.ClosedAt), Wording: r.quote(d.Summary.GetWording()), Href: r.rowAddress(d),
		Status: r.StatusOf(d), Matter: tabs.ShortMatter(r.Locale, d.Matter), Mark: tabs.Mark{Word: r.Say("page/not-counted")},
		Reason: r.Say("reason/" + d.Roles[0].Reason),
	}
	if evaluated.Kind != "" {
		row.Mark = tabs.NewMark(r.Locale, evaluated.Kind)
	}
	if evidence.RowWord(evaluated.Kind) == evidence.WordQuestioned {
		row.Reason = r.Say("page/part-they-questioned")
	}
	if len(r.input.Workspace.GetInitiatives()) > 1 && r.input.Filter.GetInitiative() == "" {
		row.Where = r.groupTitle(d.Initiative)
	}
	if d.Summary.GetRequest().GetToOtherBody() {
		row.Matter = r.Say("page/short-other-body")
	}

	switch tally := d.Summary.GetTally(); {
	case tally != nil:
		row.Result = r.Say("page/first-tally", "for", tally.For, "against", tally.Against)
		if tally.Abstain > 0 {
			row.Result += ", " + r.Say("page/first-tally-abstained", "n", tally.Abstain)
		}
	case len(d.Winners) > 0:
		row.Result = typed.Isolate(r.List(apiv1.Titles(d.Winners, d.WinnerTitles)))
	}
	return row
}

// rowAddress leads to the decision or, in the record of an earlier day, to the proof of its role on that day.
func (r report) rowAddress(d *apiv1.DecisionRoles) string {
	if period := r.input.Filter.GetPeriod(); period.GetAsOf() == nil && period.GetKnownAt() == nil {
		return doc.DecisionAddress(d.Workspace, doc.FullID(d))
	}
	return r.input.links.With("who", r.input.Who).At("/w/" + d.Workspace + "/d/" + doc.FullID(d) + "/why")
}

func (r report) quote(wording string) string {
	if wording == "" {
		return r.Say("page/group-text-gone")
	}
	return "«" + typed.Isolate(wording) + "»"
}

func (r report) progress(request *apiv1.EvaluatedDecision) string {
	return outcometext.ProgressOnPage(string(r.Locale), request.Decision.Summary, r.input.AsOf.AsTime())
}

func (row decisionRow) subject() doc.Line {
	about := strings.TrimSuffix(row.Day+" · "+typed.Isolate(row.Where), " · ")
	return doc.Line{{Text: row.Wording, Href: row.Href}, {Text: " " + about, Quiet: true}}
}

func (r report) decisionsTable() *doc.Table {
	table := r.Table("page/report-decisions-caption", "page/decision", "page/marks-outcome", "page/filter-matter", "page/group-users-role")
	for _, evaluated := range r.input.decisions.GetDecisions() {
		row := r.decisionRow(evaluated)
		table.AddRow(row.subject(), doc.Plain(r.DecisionState(evaluated.Decision)).Add(" ", doc.Piece{Text: row.Result, Quiet: true}),
			doc.Plain(row.Matter), doc.Strong(row.Mark.Word+".").Add(" ", doc.Piece{Text: row.Reason, Quiet: true}))
	}
	return table
}

func (r report) requestsTable() *doc.Table {
	table := r.Table("page/first-requests-caption", "page/first-request", "page/marks-outcome")
	for _, request := range r.input.requests.GetDecisions() {
		table.AddRow(r.decisionRow(request).subject(), doc.Strong(r.DecisionState(request.Decision)+".").Add(" "+r.progress(request)))
	}
	return table
}

func (r report) tableOrEmpty(table *doc.Table) doc.Block {
	if len(table.Rows) == 0 {
		return r.Empty("page/first-list-empty")
	}
	return doc.Block{Table: table}
}

// mattersTable returns a table with a column for each matter.
func (r report) mattersTable(captionKey, nameKey string, matters []eventv1.Matter) *doc.Table {
	table := r.Table(captionKey, nameKey)
	for _, matter := range matters {
		table.Columns = append(table.Columns, r.firstPageWriter().Title(matter))
	}
	return table
}

// addMatters adds a row with the word and the bar of each matter, and returns what it drew.
func (r report) addMatters(
	table *doc.Table, name doc.Line, page *apiv1.FirstPage, matters []eventv1.Matter,
) (drawn []*apiv1.MatterRow) {
	cells := []doc.Line{name}
	for _, matter := range matters {
		row := rowOn(matter, page)
		cells, drawn = append(cells, doc.MatterSummary(r.firstPageWriter().Row(row))), append(drawn, row)
	}
	table.AddRow(cells...)
	return drawn
}

func rowOn(matter eventv1.Matter, page *apiv1.FirstPage) *apiv1.MatterRow {
	for _, row := range page.GetRows() {
		if row.Matter == matter {
			return row
		}
	}
	return &apiv1.MatterRow{Matter: matter, Word: string(evidence.WordNothing)}
}
