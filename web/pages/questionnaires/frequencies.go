package questionnaires

import (
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/domain/survey2025"
	"tavolo/pkg/formats/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file builds the download "tables": a row for each option, and one for each question that asks for a number.

// cells has the values of a row by column name. A missing one is an empty cell.
type cells map[string]any

func frequenciesFile(view *apiv1.QuestionnaireView, responses []questionnaire.Row) *export.Table {
	table := export.NewTable("tables", []export.Column{
		{Name: "question"}, {Name: "text"}, {Name: "option"},
		{Name: "n", Kind: export.Integer}, {Name: "base", Kind: export.Integer}, {Name: "percent", Kind: export.Decimal},
		{Name: "not_asked", Kind: export.Integer}, {Name: "not_answered", Kind: export.Integer},
		{Name: "lowest", Kind: export.Decimal}, {Name: "highest", Kind: export.Decimal},
		{Name: "published_n", Kind: export.Integer}, {Name: "published_base", Kind: export.Integer},
		{Name: "median", Kind: export.Decimal},
		{Name: "lower_quartile", Kind: export.Decimal}, {Name: "upper_quartile", Kind: export.Decimal},
	})

	// Only answers with names tell who skipped a question.
	skips := map[string]*questionnaire.Table{}
	if view.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED {
		for _, counted := range questionnaire.Tables(toDomainQuestions(view), responses) {
			skips[counted.Question] = &counted
		}
	}

	for _, question := range view.Questions {
		for _, named := range questionRows(view, question, skips[question.Code]) {
			row := make([]any, len(table.Columns))
			for i, column := range table.Columns {
				row[i] = named[column.Name]
			}
			table.Rows = append(table.Rows, row)
		}
	}

	return table
}

func questionRows(view *apiv1.QuestionnaireView, question *apiv1.QuestionView, skips *questionnaire.Table) (rows []cells) {
	// Without names, a total of 0 means that it is withheld, or that there are only results by side.
	isReleased := question.Disclosure() == eventv1.AnswerTelling_ANSWER_TELLING_COUNTS &&
		(question.Answered > 0 || view.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED)

	newRow := func() cells {
		row := cells{"question": question.Code, "text": question.Text, "option": "", "base": export.Suppressed{}}
		if isReleased || question.Answered > 0 {
			row["base"] = int(question.Answered)
		}
		if isReleased && skips != nil {
			row["not_asked"], row["not_answered"] = skips.NotAsked, skips.NotAnswered
		}
		rows = append(rows, row)
		return row
	}

	if question.Kind == eventv1.QuestionKind_QUESTION_KIND_NUMBER {
		newRow().addNumbers(question, isReleased)
	}
	for _, option := range question.Options {
		newRow().addOption(question, option, isReleased, skips)
	}

	return rows
}

func (row cells) addNumbers(question *apiv1.QuestionView, isReleased bool) {
	switch {
	case !isReleased:
		row["median"] = export.Suppressed{}
	case question.Answered > 0:
		row["median"] = question.Median
	}

	if isReleased && hasQuartiles(question) {
		row["lower_quartile"], row["upper_quartile"] = question.LowerQuartile, question.UpperQuartile
	}
}

func (row cells) addOption(
	question *apiv1.QuestionView, option *apiv1.OptionResult, isReleased bool, skips *questionnaire.Table,
) {
	row["option"] = OptionText(fileItalian, question.Kind, option)
	if published, ok := survey2025.Published(question.SameAs, option.SameAs); ok {
		row["published_n"], row["published_base"] = published.N, published.Base
	}
	if !isReleased || option.Bound != eventv1.CountBound_COUNT_BOUND_UNSPECIFIED {
		row["n"], row["percent"] = export.Suppressed{}, export.Suppressed{}
		return
	}

	chose, base := int(option.People), int(question.Answered)
	row["n"], row["percent"] = chose, percentCell(chose, base)
	if skips != nil { // the share if none, or all, of those who skipped had chosen the option
		row["lowest"] = percentCell(chose, base+skips.NotAnswered)
		row["highest"] = percentCell(chose+skips.NotAnswered, base+skips.NotAnswered)
	}
}

func percentCell(part, total int) any {
	if total == 0 {
		return nil
	}
	return float64(questionnaire.TenthsOfPercent(part, total)) / 10
}
