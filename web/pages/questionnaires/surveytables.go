package questionnaires

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/domain/survey2025"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/wording/overviewtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file builds the result tables of a survey of organisations, in the style of a research paper. Each option has
// its count and its percentage of those who answered the question, next to the figure from the published national
// survey of 2025. For multiple-choice questions the options are sorted by count.

// SurveyTable is the frequency table of one question in a survey of organisations.
type SurveyTable struct {
	Columns []string
	Rows    []SurveyRow
	// Estimates has one line per option. The line estimates what share of all invited organisations would choose the
	// option, including those that did not answer. The page shows the lines below the observed counts.
	Estimates []string
	// EstimatesTitle is the heading above the Estimates.
	EstimatesTitle string
	// ListsNames is true if the page lists which organisations chose each option.
	ListsNames bool
}

// SurveyRow is the row for one answer option in a SurveyTable.
type SurveyRow struct {
	Text            string
	TenthsOfPercent int // length of the row's bar, in tenths of a percent
	Cells           []string
	people          int // number of respondents who chose the option, for sorting
}

func addTables(loc doc.Locale, view *apiv1.QuestionnaireView, results []QuestionResult) {
	rows, _ := responsesByPerson(view)
	tables := questionnaire.Tables(toDomainQuestions(view), rows)
	answersHaveNames := view.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED
	for i, question := range view.Questions {
		if len(question.Options) == 0 || results[i].Options == nil { // not a choice question, or no counts to show
			continue
		}

		answeredCount := int(question.Answered)
		tableIndex := slices.IndexFunc(tables, func(table questionnaire.Table) bool { return table.Question == question.Code })
		if answersHaveNames && tableIndex >= 0 {
			table := tables[tableIndex]
			results[i].Summary = loc.Say(
				"page/ask-base", "n", table.Base, "unasked", table.NotAsked, "unanswered", table.NotAnswered,
			)
		}

		results[i].Table = surveyTable(loc, view, question, answeredCount)
		results[i].Table.ListsNames = answersHaveNames && answeredCount > 0
		for j, option := range question.Options {
			results[i].Options[j].Count = shareWithPercent(loc, int(option.People), answeredCount)
		}
	}
}

func countCompleteResponses(view *apiv1.QuestionnaireView) (count int) {
	questions := toDomainQuestions(view)
	// Both slices have one map per question, keyed by respondent id.
	choices := make([]map[string][]string, len(questions))
	authors := make([]map[string]bool, len(questions))
	for i, question := range view.Questions {
		choices[i], authors[i] = choicesByRespondent(question), map[string]bool{}
		for _, author := range question.Authors {
			authors[i][author] = true
		}
	}

	for _, recipient := range view.Recipients {
		chosenByQuestion, answeredAll := map[string][]string{}, recipient.Answered
		for i, question := range view.Questions {
			if codes := choices[i][recipient.Respondent]; codes != nil {
				chosenByQuestion[question.Code] = codes
			}
			answered := len(chosenByQuestion[question.Code]) > 0 || authors[i][recipient.Respondent]
			isNote := question.Kind == eventv1.QuestionKind_QUESTION_KIND_NOTE
			if !answered && !isNote && questions[i].IsAsked(chosenByQuestion) {
				answeredAll = false
			}
		}

		if answeredAll {
			count++
		}
	}

	return count
}

func choicesByRespondent(question *apiv1.QuestionView) map[string][]string {
	choices := make(map[string][]string, question.Answered)
	for _, option := range question.Options {
		for _, respondent := range option.ChosenBy {
			choices[respondent] = append(choices[respondent], option.Code)
		}
	}

	return choices
}

func surveyTable(
	loc doc.Locale, view *apiv1.QuestionnaireView, question *apiv1.QuestionView, answeredCount int,
) *SurveyTable {
	table := &SurveyTable{Columns: []string{loc.Say("page/ask-option"), "n", "%"}}
	isInNationalSurvey := question.SameAs != ""
	if isInNationalSurvey {
		table.Columns = append(table.Columns, loc.Say("page/ask-published"))
	}

	choices := choicesByRespondent(question)
	for _, option := range question.Options {
		row := SurveyRow{
			Text: OptionText(loc, question.Kind, option), people: int(option.People),
			TenthsOfPercent: questionnaire.TenthsOfPercent(int(option.People), answeredCount),
		}
		row.Cells = []string{doc.Itoa(row.people), formatTenths(loc, row.TenthsOfPercent)}

		if isInNationalSurvey {
			cell := "–"
			if published, ok := survey2025.Published(question.SameAs, option.SameAs); ok {
				cell = shareWithPercent(loc, published.N, published.Base)
			}
			row.Cells = append(row.Cells, cell)
		}

		table.Rows = append(table.Rows, row)
		if estimate := populationEstimate(loc, view, question, option, choices); estimate != "" {
			table.Estimates = append(table.Estimates, row.Text+": "+estimate)
		}
	}

	table.EstimatesTitle = loc.Say("page/ask-estimate", "n", len(view.Recipients))
	if question.Kind == eventv1.QuestionKind_QUESTION_KIND_SEVERAL {
		slices.SortStableFunc(table.Rows, func(a, b SurveyRow) int { return cmp.Compare(b.people, a.people) })
	}

	return table
}

// populationEstimate estimates which share of all invited organisations would choose an option, and formats the share
// with its confidence interval. The estimate is stratified by macro area (a group of regions). choices contains the
// chosen option codes by respondent id. It returns "" if no estimate is possible or needed.
func populationEstimate(
	loc doc.Locale, view *apiv1.QuestionnaireView, question *apiv1.QuestionView, option *apiv1.OptionResult,
	choices map[string][]string,
) string {
	isNamed := view.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED
	isConditional := question.AskedIf != ""
	everyoneAnswered := int(question.Answered) >= len(view.Recipients)
	if !isNamed || isConditional || everyoneAnswered { // nobody knows which conditions non-respondents would meet
		return ""
	}

	var areaCodes []string
	for _, area := range questionnaire.Areas.Areas {
		areaCodes = append(areaCodes, area.Code)
	}

	areaCodes = append(areaCodes, "") // without a region
	strata := make([]questionnaire.Stratum, len(areaCodes))
	for _, recipient := range view.Recipients {
		stratum := &strata[slices.Index(areaCodes, questionnaire.AreaCode(recipient.Region))]
		stratum.Asked++
		chosen := choices[recipient.Respondent]
		if len(chosen) > 0 {
			stratum.Answered++
		}
		if slices.Contains(chosen, option.Code) {
			stratum.Chose++
		}
	}

	strata = slices.DeleteFunc(strata, func(s questionnaire.Stratum) bool { return s.Asked == 0 })
	share, low, high, ok := questionnaire.Estimate(strata)
	if !ok {
		return ""
	}

	percent := func(fraction float64) string {
		return formatTenths(loc, int(math.Floor(fraction*1000+0.5)))
	}
	return loc.Say("page/ask-estimated", "percent", percent(share), "low", percent(low), "high", percent(high))
}

// RoleComparisonTable is a cross table of the role that service users have in the responding departments. The rows are
// the roles that departments declared in the survey. The columns are the roles that the departments' decisions on this
// server show.
type RoleComparisonTable struct {
	Summary string
	SurveyTable
}

func roleQuestion(view *apiv1.QuestionnaireView) *apiv1.QuestionView {
	for _, question := range view.Questions {
		if question.SameAs == "role" {
			return question
		}
	}
	return nil
}

func comparedDepartments(view *apiv1.QuestionnaireView) (ids []string) {
	if roleQuestion(view) == nil || view.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED {
		return nil
	}

	for _, recipient := range view.Recipients {
		if recipient.Department != "" && recipient.Answered {
			ids = append(ids, recipient.Department)
		}
	}

	return ids
}

// yearBefore returns the one-year period that ends at the given time. CaughtUp makes a query for this period wait until
// the read model has caught up with the event log.
func yearBefore(end time.Time) *apiv1.EvidencePeriod {
	return &apiv1.EvidencePeriod{
		From: timestamppb.New(end.AddDate(-1, 0, 0)), To: timestamppb.New(end), CaughtUp: true,
	}
}

// compareAnonymousRoles builds a table that compares two views of the role that service users have in departments. The
// rows are the roles that departments declared in an anonymous survey. The columns are the roles that Tavolo computed
// from their decisions. It uses the counts that were stored when the survey closed, and returns nil if there are none.
func compareAnonymousRoles(loc doc.Locale, view *apiv1.QuestionnaireView) *RoleComparisonTable {
	question := roleQuestion(view)
	if question == nil || len(view.Roles) == 0 {
		return nil
	}

	comparison := &RoleComparisonTable{Summary: loc.Say("page/ask-compared-without-names")}
	comparison.Columns = []string{loc.Say("page/ask-declared")}

	countIndex := func(option, recordedRole string) int {
		return slices.IndexFunc(view.Roles, func(c *eventv1.RoleCount) bool {
			return c.Option == option && c.Evidenced == recordedRole
		})
	}

	for _, role := range doc.RoleOrder {
		if countIndex(question.Options[0].Code, role) >= 0 { // the first row determines the columns
			comparison.Columns = append(comparison.Columns, loc.Say("page/ask-record-says", "role", loc.MarkWord(role)))
		}
	}

	for _, o := range question.Options {
		row := SurveyRow{Text: OptionText(loc, question.Kind, o)}
		for _, role := range doc.RoleOrder {
			if index := countIndex(o.Code, role); index >= 0 {
				row.Cells = append(row.Cells, doc.Itoa(view.Roles[index].Departments))
			}
		}
		comparison.Rows = append(comparison.Rows, row)
	}

	return comparison
}

// compareRoles builds a cross table of service users' role for a non-anonymous survey. The rows are the roles that
// departments declared. The columns are the roles that their recorded decisions show, which recordedRoles contains by
// department id. It returns nil if no department can be compared.
func compareRoles(loc doc.Locale, view *apiv1.QuestionnaireView, recordedRoles map[string]string) *RoleComparisonTable {
	question, comparedCount := roleQuestion(view), 0
	table := &RoleComparisonTable{}
	table.Columns = []string{loc.Say("page/ask-declared")}
	for _, role := range doc.RoleOrder {
		table.Columns = append(table.Columns, loc.Say("page/ask-record-says", "role", loc.MarkWord(role)))
	}

	codes := slices.Clone(doc.RoleOrder)
	for _, apart := range []evidence.RowWord{evidence.WordNotConfirmed, evidence.WordQuestioned} {
		if code := string(apart); slices.Contains(slices.Collect(maps.Values(recordedRoles)), code) {
			word := overviewtext.Writer{Language: string(loc)}.Word(code)
			codes, table.Columns = append(codes, code), append(table.Columns, loc.Say("page/ask-record-says", "role", word))
		}
	}

	choices := choicesByRespondent(question)
	for _, option := range question.Options {
		counts := make([]int, len(codes))
		for _, recipient := range view.Recipients {
			column := slices.Index(codes, recordedRoles[recipient.Department]) // -1 if no role was computed
			hasComputedRole := recipient.Department != "" && column >= 0
			if hasComputedRole && slices.Contains(choices[recipient.Respondent], option.Code) {
				counts[column]++
				comparedCount++
			}
		}

		row := SurveyRow{Text: OptionText(loc, question.Kind, option)}
		for _, count := range counts {
			row.Cells = append(row.Cells, doc.Itoa(count))
		}

		table.Rows = append(table.Rows, row)
	}

	if comparedCount == 0 {
		return nil
	}

	table.Summary = loc.Say("page/ask-compared", "n", comparedCount)
	return table
}
