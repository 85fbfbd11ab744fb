package report

import (
	"slices"
	"strings"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/outcometext"
	"tavolo/pkg/wording/overviewtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/web/pages/internal/overview"
)

// This file lists each decision of a report once, with its outcome in the words of its cell.

var resultsOfAdvice = []followup.Result{followup.ResultFollowed, followup.ResultFollowedInPart, followup.ResultNotFollowed}

// departmentAnnex has a table for each matter, and one for the decisions that are in none.
func (r report) departmentAnnex() []doc.Block {
	listed := r.input.decisions.GetDecisions()
	if len(listed) == 0 {
		return nil
	}

	blocks := r.withheldRolesNote(listed)
	if total := r.input.decisions.Total; len(listed) < int(total) {
		blocks = append(blocks, r.Note("page/report-annex-latest", "n", len(listed), "all", total))
	}

	byMatter := map[eventv1.Matter][]*apiv1.EvaluatedDecision{}
	for _, evaluated := range listed {
		matter := evaluated.Decision.Matter
		if isUncounted(evaluated) || !slices.Contains(decision.Matters(), matter) || evaluated.Decision.Summary.GetRequest().GetToOtherBody() {
			matter = eventv1.Matter_MATTER_UNSPECIFIED
		}
		byMatter[matter] = append(byMatter[matter], evaluated)
	}

	for _, matter := range append(decision.Matters(), eventv1.Matter_MATTER_UNSPECIFIED) {
		if len(byMatter[matter]) == 0 {
			continue
		}
		title := r.Say("page/report-annex-uncounted")
		if matter != eventv1.Matter_MATTER_UNSPECIFIED {
			title = r.words().Title(matter)
		}
		table := r.annexTable(byMatter[matter], true)
		blocks = append(blocks, doc.NewSection("decisions-"+doc.Itoa(int(matter)), doc.Plain(title), table))
	}
	return []doc.Block{r.Section("decisions", "page/report-annex", blocks...)}
}

// isUncounted goes by the outcome alone if the role is withheld, because the other reasons can tell who was there.
func isUncounted(evaluated *apiv1.EvaluatedDecision) bool {
	if evaluated.RoleWithheld {
		return outcometext.LabelOf(evaluated.Decision.Summary) == decision.LabelNoDecision
	}
	return evaluated.Kind == ""
}

// territoryAnnex is empty if the departments are listed by region, or if none decided on plans.
func (r report) territoryAnnex(departments []overviewtext.Department) []doc.Block {
	if len(r.regions(departments)) > 1 {
		return nil
	}

	var sections []doc.Block
	for i, d := range departments {
		rows := d.Page().GetRows()
		if len(rows) == 0 || rows[0].Decisions == 0 {
			continue
		}

		listed := slices.DeleteFunc(slices.Clone(r.input.factsOf(d.ID).GetDecisions()), func(evaluated *apiv1.EvaluatedDecision) bool {
			return !overview.MayBeQuoted(evaluated, rows[0])
		})
		blocks := append(r.withheldRolesNote(listed), r.annexTable(listed, false))
		if len(listed) == 0 {
			blocks = r.plans(d)
		} else if len(listed) < int(rows[0].Decisions) {
			blocks = append(blocks, r.Note("page/region-plans-listed", "n", len(listed), "all", rows[0].Decisions))
		}
		sections = append(sections, doc.NewSection("plans-"+doc.Itoa(i), doc.UserText(usertext.Line(d.Name)), blocks...))
	}

	if len(sections) == 0 {
		return nil
	}
	return []doc.Block{r.Section("plans", "page/report-annex-plans", sections...)}
}

func (r report) annexTable(listed []*apiv1.EvaluatedDecision, explainsRoles bool) doc.Block {
	table := r.Table("page/report-decisions", "page/decision", "page/marks-outcome", "page/group-users-role")
	table.Class, table.Widths = "annex", []int{46, 35, 19}
	if explainsRoles {
		table.Class, table.Widths = "annex explained", []int{38, 31, 31}
	}

	for _, evaluated := range listed {
		row := r.decisionRow(evaluated)
		about := strings.Join(slices.DeleteFunc([]string{row.Day, usertext.Isolate(row.Where), row.Changed},
			func(text string) bool { return text == "" }), " · ")
		role := doc.Line{{Text: row.Role.Text, Quiet: row.Role.Quiet}}
		if explainsRoles {
			role = stacked(role, quiet(row.Reason))
		}
		table.AddRow(stacked(doc.Line{{Text: row.Wording, Href: row.Href}}, quiet(about)),
			r.outcomeCell(evaluated, row, explainsRoles), role)
	}
	return doc.Block{Table: table}
}

// outcomeCell leaves it to the explanation of the role, if there is one, to say that the management decided.
func (r report) outcomeCell(evaluated *apiv1.EvaluatedDecision, row decisionRow, explainsRole bool) doc.Line {
	d, result := evaluated.Decision, followup.Result(evaluated.Result)

	var progress, decider, followed string
	if d.Summary.GetRequest() != nil {
		progress = outcometext.ProgressInReport(string(r.Locale), d.Summary, r.input.asOf().AsTime())
	}
	if !explainsRole {
		decider = r.figures().ByManagement(d)
	}
	if !slices.Contains(resultsOfAdvice, result) {
		followed = r.figures().Followed(d)
	}

	name := doc.Line{resultPiece(statusText(row.Status), result)}
	name[0].Strong = true
	if row.Role.Square != nil { // before the role, a cross would read as its negation
		name = slices.Insert(name, 0, doc.Piece{Square: row.Role.Square})
	}
	if row.Result != "" {
		name = name.Add(" ", quiet("("+row.Result+")")...)
	}
	return stacked(name, quiet(sentences(progress, decider, followed)))
}
