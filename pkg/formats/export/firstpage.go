package export

import (
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/wording/outcometext"
	"tavolo/pkg/wording/overviewtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file builds the tables of each department's first page (docs/rules/figures.md, "The overview"). They have no
// wording and name no person, and have confirmations only as totals. A signed file without matters gives no rows.

func matterValues() (values []Value) {
	for _, matter := range decision.Matters() {
		heading := inBothLanguages(func(lang string) string { return outcometext.MatterHeading(lang, matter) })
		values = append(values, Value{enumCode(matter), heading})
	}
	return values
}

func matterColumns() []Column {
	return slices.Concat(codeColumns(matterValues(), "matter"), codeColumns(yesNoValues(), "matter_assumed"))
}

func matterCells(matter eventv1.Matter, isAssumed bool) []any {
	if matter == eventv1.Matter_MATTER_UNSPECIFIED {
		return []any{nil, nil}
	}
	return []any{enumCell(matter), yesOrNo(isAssumed)}
}

func rowWordValues() (values []Value) {
	for _, code := range []evidence.RowWord{
		evidence.WordNone, evidence.WordConsultative, evidence.WordDecisive, evidence.WordOther,
		evidence.WordNotConfirmed, evidence.WordQuestioned, evidence.WordTooFew, evidence.WordNothing,
	} {
		values = append(values, Value{string(code), inBothLanguages(func(lang string) string {
			word := overviewtext.Writer{Language: lang}.Word(string(code))
			return word
		})})
	}
	return values
}

func (e *Evaluation) mattersTable() Table {
	table := *NewTable("matters", slices.Concat(
		columns(Text, "workspace"), codeColumns(matterValues(), "matter"), codeColumns(rowWordValues(), "word"),
		codeColumns(roleValues(), "role"),
		columns(Integer, "included", "n_decisive", "n_consultative", "n_none", "n_other", "n_questioned"),
		columns(Integer, "confirmed_decisive", "confirmed_consultative"), codeColumns(yesNoValues(), "answers_withheld"),
		columns(Integer, "n_in_force", "n_done", "n_peers_decided"),
	))

	for _, department := range e.DepartmentSummaries {
		page := department.FirstPage
		for _, row := range page.GetRows() {
			cells := []any{department.Workspace, enumCell(row.Matter), row.Word, nilIfEmpty(row.Role), int(row.Decisions)}
			for _, kind := range evidence.PartKinds() {
				cells = append(cells, int(partOf(row, kind).GetDecisions()))
			}
			cells = append(cells,
				confirmedCell(partOf(row, evidence.WordDecisive)), confirmedCell(partOf(row, evidence.WordConsultative)),
				yesOrNo(page.AnswersWithheld))
			table.Rows = append(table.Rows, append(cells, resultCells(row)...))
		}
	}
	return table
}

// resultCells are empty for a signed file from before rows had these counts.
func resultCells(row *apiv1.MatterRow) []any {
	if row.Progress == nil {
		return []any{nil, nil, nil}
	}
	return []any{int(row.Progress.InForce), int(row.Progress.Done), int(row.PeersDecided)}
}

// partOf returns nil if the row has no decision of that kind.
func partOf(row *apiv1.MatterRow, kind evidence.RowWord) *apiv1.RowPart {
	for _, part := range row.Parts {
		if part.Kind == string(kind) {
			return part
		}
	}
	return nil
}

func confirmedCell(part *apiv1.RowPart) any {
	if part != nil && part.Confirmed == nil {
		return Suppressed{}
	}
	return int(part.GetConfirmed())
}

func matterBasisColumns() []Column {
	return columns(Integer, "matters_assumed", "matters_unknown", "to_other_bodies")
}

func matterBasisCells(page *apiv1.FirstPage) []any {
	if page == nil {
		return make([]any, len(matterBasisColumns()))
	}
	return []any{int(page.MatterAssumed), int(page.MatterUnknown), int(page.ToOtherBodies)}
}

func (e *Evaluation) requestsTable() Table {
	table := *NewTable("requests", slices.Concat(columns(Text, "workspace"), columns(Integer,
		"sent", "granted", "granted_in_part", "refused", "questions_answered", "waiting", "unanswered", "done", "unsent",
		"passed_on", "called_off",
	)))

	for _, department := range e.DepartmentSummaries {
		if department.FirstPage == nil {
			continue
		}

		c := department.FirstPage.Requests
		table.Rows = append(table.Rows, []any{
			department.Workspace, int(c.GetSent()), int(c.GetYes()), int(c.GetInPart()), int(c.GetNo()),
			int(c.GetQuestionsAnswered()), int(c.GetWaiting()), int(c.GetUnanswered()), int(c.GetDone()), int(c.GetUnsent()),
			int(c.GetPassedOn()), int(c.GetCalledOff()),
		})
	}
	return table
}

func (e *Evaluation) visitsTable() Table {
	table := *NewTable("visits", slices.Concat(
		columns(Text, "workspace", "initiative"), columns(Day, "visited_on"), columns(Integer, "asked"),
		codeColumns(yesNoValues(), "plans_as_recorded", "service_as_recorded", "group_as_recorded", "decided_without_them"),
		codeColumns(yesNoValues(), "plans_missing", "service_missing", "group_missing", "contradicts_record"),
	))

	for _, department := range e.DepartmentSummaries {
		for _, visit := range department.FirstPage.GetVisits() {
			var day, asked any = nil, int(visit.GetAsked())
			if parsed, err := italy.ParseDay(visit.Day); err == nil {
				day = parsed
			}
			if e.HideUserCounts || int(visit.GetAsked()) < e.smallCellThreshold() {
				asked = Suppressed{}
			}

			cells := []any{department.Workspace, visit.Initiative, day, asked}
			for _, matter := range decision.Matters() {
				cells = append(cells, visitAnswerCell(visit, matter))
			}
			cells = append(cells, omissionCells(visit)...)
			table.Rows = append(table.Rows, append(cells, yesOrNo(overviewtext.Contradicts(visit))))
		}
	}
	return table
}

// omissionCells leaves a question empty if the visit did not ask it.
func omissionCells(visit *apiv1.VisitView) []any {
	cells := make([]any, 1+len(decision.Matters()))
	if visit.Missing == nil || visit.DecidedWithoutThem {
		cells[0] = yesOrNo(visit.DecidedWithoutThem)
	}
	if visit.Missing != nil {
		for i, matter := range decision.Matters() {
			cells[1+i] = yesOrNo(slices.Contains(visit.Missing.Matters, matter))
		}
	}
	return cells
}

func visitAnswerCell(visit *apiv1.VisitView, matter eventv1.Matter) any {
	switch {
	case slices.Contains(visit.Denied, matter):
		return yesOrNo(false)
	case slices.Contains(visit.Confirmed, matter):
		return yesOrNo(true)
	}
	return nil
}
