package report

import (
	"cmp"

	"tavolo/pkg/domain/followup"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/wording/outcometext"
	"tavolo/pkg/wording/overviewtext"
	"tavolo/pkg/wording/roletext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/web/pages/internal/tabs"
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
	// Changed says what the decision was before a correction after its meeting.
	Changed string
	// Role has no square if it counts in no figure.
	Role   doc.Piece
	Reason string
}

func (r report) decisionRow(evaluated *apiv1.EvaluatedDecision) decisionRow {
	d := evaluated.Decision
	row := decisionRow{
		Day: r.ShortDate(d.ClosedAt), Wording: r.quote(d.Summary.GetWording()), Href: r.rowAddress(d),
		Status: r.statusAsInCell(evaluated), Matter: tabs.ShortMatter(r.Locale, d.Matter),
		Role: doc.Piece{Text: r.Say("page/not-counted"), Quiet: true}, Result: r.Result(d),
	}
	row.Changed = outcometext.Marks(string(r.Locale), evaluated)

	if evaluated.RoleWithheld {
		row.Role.Text = r.Say("page/figure-withheld")
	} else {
		row.Reason = roletext.Explain(string(r.Locale), rpc.CaseOfEvaluated(evaluated)).String()
	}
	if evaluated.Kind != "" {
		row.Role = doc.Piece{Text: r.MarkWord(evaluated.Kind), Square: new(doc.SquareOf(evaluated))}
	}

	if r.hasSeveralGroups() {
		row.Where = r.groupTitle(d.Initiative)
	}
	if d.Summary.GetRequest().GetToOtherBody() {
		row.Matter = r.Say("page/short-other-body")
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
	return r.Quoted(wording)
}

func (r report) progress(request *apiv1.EvaluatedDecision) string {
	return outcometext.Progress(string(r.Locale), request.Decision.Summary, r.input.asOf().AsTime())
}

func statusText(status *doc.Status) string {
	if status == nil {
		return ""
	}
	return status.Text
}

func (r report) tableOrEmpty(table *doc.Table) doc.Block {
	if len(table.Rows) == 0 {
		return r.Empty("page/first-list-empty")
	}
	return doc.Block{Table: table}
}

// mattersTable returns a table with a column for each matter.
func (r report) mattersTable(nameKey string, matters []eventv1.Matter) *doc.Table {
	table := r.Table("page/first-summary-caption", nameKey)
	table.Class = "by-matter"
	for _, matter := range matters {
		table.Columns = append(table.Columns, r.words().Title(matter))
	}
	return table
}

func quiet(text string) doc.Line { return doc.Line{{Text: text, Quiet: true}} }

// stacked puts the lines that have any text below each other, for a cell of a table.
func stacked(lines ...doc.Line) (cell doc.Line) {
	for _, line := range lines {
		switch {
		case doc.PlainText(line) == "":
		case cell == nil:
			cell = line
		default:
			cell = cell.Add("\n", line...)
		}
	}
	return cell
}

func resultPiece(text string, result followup.Result) doc.Piece {
	if result.IsStalled() {
		return doc.Piece{Text: text, Strong: true, Class: doc.Stalled}
	}
	return doc.Piece{Text: text}
}

// statusAsInCell gives a listed decision the words of the cell that counts it.
func (r report) statusAsInCell(evaluated *apiv1.EvaluatedDecision) *doc.Status {
	status := r.OutcomeAndDeed(evaluated.Decision.Summary)
	if status == nil {
		return nil
	}

	status.Text = cmp.Or(overviewtext.Writer{Language: string(r.Locale)}.ResultOf(evaluated), status.Text)
	if followup.Result(evaluated.Result).IsStalled() {
		status.Tone, status.Icon = "stop", "warn"
	} else if status.Tone == "stop" {
		status.Tone = ""
	}
	return status
}
