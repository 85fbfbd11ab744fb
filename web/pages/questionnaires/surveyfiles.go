package questionnaires

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/domain/territory"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const fileItalian, fileEnglish doc.Locale = export.Italian, export.English

// This file builds a questionnaire's downloadable data files: the answers per respondent, the frequency tables, the
// codebook, the questions and the free-text answers.

// For an anonymous questionnaire, anonymousCSV contains the rows. For a named questionnaire it is empty; the rows then
// come from view, and people supplies the names.
func answersTable(view *apiv1.QuestionnaireView, anonymousCSV string, people doc.People) (*export.Table, error) {
	if anonymousCSV != "" {
		return anonymousAnswersTable(view, anonymousCSV)
	}

	responses, respondents := responsesByPerson(view)
	table, err := codedAnswersTable(view, nil, encodeResponses(toDomainQuestions(view), responses))
	if err != nil {
		return nil, err
	}
	if respondents != nil && asksOrganisations(view) {
		addRegions(table, view, respondents)
	}

	addTextColumns(table, view, func(row int, question *apiv1.QuestionView) string {
		if i := slices.Index(question.Authors, respondents[row]); i >= 0 {
			return question.Texts[i]
		}
		return ""
	})

	names := newRespondentNames(people, view)
	nameColumn := export.Column{Name: "respondent", Labels: export.LabelsFor("column/respondent")}
	addColumn(table, nameColumn, func(row int) any { return names.join(respondents[row]) })

	return table, table.Check()
}

func anonymousAnswersTable(view *apiv1.QuestionnaireView, csvText string) (*export.Table, error) {
	records, err := csv.NewReader(strings.NewReader(csvText)).ReadAll()
	if err != nil {
		return nil, fmt.Errorf("parse the CSV of anonymous answers: %w", err)
	}
	if len(records) == 0 { // only free-text questions, which the CSV never includes
		return nil, decider.Refuse("questionnaire/no-rows")
	}

	// The columns before the answers describe the respondent. They hold the stakeholder group, or the role that Tavolo
	// computed for service users in the responding department.
	header := records[0]
	answerColumnCount := len(questionnaire.Columns(toDomainQuestions(view)))
	var leadingColumns []export.Column
	for _, name := range header[:len(header)-answerColumnCount] {
		column := export.Column{Name: name, Labels: export.LabelsFor("column/constituency")}
		if name == computedRoleColumnName {
			column = computedRoleColumn()
		}
		leadingColumns = append(leadingColumns, column)
	}

	return codedAnswersTable(view, leadingColumns, records[1:])
}

// codedAnswersTable returns an export table of the answers to choice and numeric questions, with one row per element of
// lines. The table starts with leadingColumns, so each line must start with the cells for those columns.
func codedAnswersTable(
	view *apiv1.QuestionnaireView, leadingColumns []export.Column, lines [][]string,
) (*export.Table, error) {
	table := &export.Table{Name: "answers", Labels: export.LabelsFor("table/answers"), Columns: leadingColumns}
	for _, column := range questionnaire.Columns(toDomainQuestions(view)) {
		table.Columns = append(table.Columns, answerColumn(view, column))
	}

	for _, line := range lines {
		row, err := parseRow(table.Columns, line)
		if err != nil {
			return nil, err
		}
		table.Rows = append(table.Rows, row)
	}

	return table, table.Check()
}

func addTextColumns(
	table *export.Table, view *apiv1.QuestionnaireView, textAnswer func(row int, question *apiv1.QuestionView) string,
) {
	for _, question := range view.Questions {
		if question.Kind != eventv1.QuestionKind_QUESTION_KIND_TEXT {
			continue
		}

		label := cmp.Or(question.Text, question.Code)
		column := export.Column{Name: question.Code, It: label, En: label}
		addColumn(table, column, func(row int) any {
			if answer := textAnswer(row, question); answer != "" {
				return answer
			}
			return nil
		})
	}
}

func addColumn(table *export.Table, column export.Column, cell func(row int) any) {
	table.Columns = append(table.Columns, column)
	for i := range table.Rows {
		table.Rows[i] = append(table.Rows[i], cell(i))
	}
}

func parseRow(columns []export.Column, cells []string) (row []any, err error) {
	for i, cell := range cells {
		var value any = cell
		if columns[i].Kind == export.Integer {
			if value, err = strconv.Atoi(cell); err != nil {
				return nil, fmt.Errorf("parse the integer in column %s: %w", columns[i].Name, err)
			}
		} else if columns[i].Name == computedRoleColumnName && cell == "" { // no role is known for this department
			value = nil
		}
		row = append(row, value)
	}

	return row, nil
}

func encodeResponses(questions []questionnaire.Question, answers []questionnaire.Row) (lines [][]string) {
	for _, row := range answers {
		var line []string
		for _, column := range questionnaire.Columns(questions) {
			line = append(line, strconv.Itoa(row.Value(questions, column)))
		}
		lines = append(lines, line)
	}

	return lines
}

// computedRoleColumnName names a column in the file of answers. The column holds the role of service users, as Tavolo
// computed it from the responding department's decisions.
const computedRoleColumnName = "evidenced_role"

func computedRoleColumn() export.Column {
	labels := export.LabelsFor("column/evidenced_role")
	return export.Column{Name: computedRoleColumnName, Kind: export.Code, Values: doc.RoleValues(), Labels: labels}
}

// removeComputedRoleColumn removes the column that Tavolo computed from the departments' decisions. It is for readers
// who may not see those decisions. It then sorts the rows, because their order would reveal the removed values.
func removeComputedRoleColumn(table *export.Table) {
	index := slices.IndexFunc(table.Columns, func(c export.Column) bool { return c.Name == computedRoleColumnName })
	if index < 0 {
		return
	}

	table.Columns = slices.Delete(table.Columns, index, index+1)
	for i := range table.Rows {
		table.Rows[i] = slices.Delete(table.Rows[i], index, index+1)
	}

	slices.SortFunc(table.Rows, func(a, b []any) int { return cmp.Compare(fmt.Sprint(a...), fmt.Sprint(b...)) })
}

// addRegions adds a column with each responding organisation's region, which researchers need for estimates by area.
func addRegions(table *export.Table, view *apiv1.QuestionnaireView, respondents []string) {
	column := export.Column{Name: "region", Labels: export.LabelsFor("column/region"), Kind: export.Code}
	for _, r := range territory.Regions() {
		column.Values = append(column.Values, export.Value{Code: r.Code, It: r.It, En: r.En})
	}

	table.Columns = append(table.Columns, column)
	for i, respondent := range respondents {
		var regionCode any // nil gives an empty cell
		for _, recipient := range view.Recipients {
			if region, found := territory.Find(recipient.Region); found && recipient.Respondent == respondent {
				regionCode = region.Code
			}
		}
		table.Rows[i] = append(table.Rows[i], regionCode)
	}
}

func answerColumn(view *apiv1.QuestionnaireView, source questionnaire.Column) export.Column {
	index := slices.IndexFunc(view.Questions, func(q *apiv1.QuestionView) bool { return q.Code == source.Question })
	question := view.Questions[index]
	column := export.Column{
		Name: source.Name(), It: question.Text, En: question.Text, Kind: export.Code, Numeric: true,
	}

	if question.Kind == eventv1.QuestionKind_QUESTION_KIND_NUMBER {
		column.Kind = export.Integer
	}

	labelValue := func(code string, label func(loc doc.Locale) string) {
		column.Values = append(column.Values, export.Value{Code: code, It: label(fileItalian), En: label(fileEnglish)})
	}

	labelValue(strconv.Itoa(questionnaire.NotAsked), func(loc doc.Locale) string { return loc.Say("page/ask-not-asked") })
	labelValue(strconv.Itoa(questionnaire.NotAnswered), func(loc doc.Locale) string {
		return loc.Say("page/ask-not-answered")
	})

	// A multiple-choice question has one 0/1 column per option. Any other question has a single column.
	isOptionColumn := source.Option != ""
	for _, option := range question.Options {
		if !isOptionColumn {
			labelValue(option.Code, func(loc doc.Locale) string { return OptionText(loc, question.Kind, option) })
		} else if option.Code == source.Option {
			column.It = question.Text + ": " + OptionText(fileItalian, question.Kind, option)
			column.En = question.Text + ": " + OptionText(fileEnglish, question.Kind, option)
		}
	}

	if isOptionColumn {
		labelValue("0", func(loc doc.Locale) string { return loc.Say("page/ask-not-chosen") })
		labelValue("1", func(loc doc.Locale) string { return loc.Say("page/ask-chosen") })
	}

	return column
}

var (
	// fileNames lists the data files of a closed questionnaire, and fileExtensions lists their formats.
	fileNames      = []string{"answers", "tables", "codebook", "questions", "texts"}
	fileExtensions = []string{"csv", "sav", "xlsx"}
)

// fileTitleKeys maps the name of each data file to the translation key of its title.
var fileTitleKeys = map[string]string{
	"answers": "page/ask-file-answers", "tables": "page/ask-file-tables", "codebook": "page/ask-file-codebook",
	"questions": "page/ask-file-questions", "texts": "page/ask-file-texts",
}

// FileLinks is the title of a data file, with a download link for each format.
type FileLinks struct {
	Text  string
	Links []doc.Link
}

func downloadLinks(
	loc doc.Locale, workspace string, view *apiv1.QuestionnaireView, includeAnswers bool,
) (files []FileLinks) {
	id, hasTexts := view.Id, len(textsFile(view).Rows) > 0
	for _, name := range fileNames {
		if (name == "answers" && !includeAnswers) || (name == "texts" && !hasTexts) {
			continue
		}
		file := FileLinks{Text: loc.Say(fileTitleKeys[name])}
		for _, extension := range fileExtensions {
			address := url.URL{Path: "/v1/workspaces/" + workspace + "/questionnaires/" + id + "/" + name + "." + extension}
			file.Links = append(file.Links, doc.Link{Text: "." + extension, Href: address.EscapedPath()})
		}
		files = append(files, file)
	}

	return files
}

// tableBuilders maps the name of each data file to the function that builds it. "answers" is missing, because it needs
// its own authorization (see loadAnswersTable).
var tableBuilders = map[string]func(view *apiv1.QuestionnaireView) *export.Table{
	"tables": func(view *apiv1.QuestionnaireView) *export.Table {
		rows, _ := responsesByPerson(view)
		return frequenciesFile(view, rows)
	},
	"codebook": codebookFile, "questions": questionsFile, "texts": textsFile,
}

func textsFile(view *apiv1.QuestionnaireView) *export.Table {
	table := export.NewTable("texts", []export.Column{{Name: "question"}, {Name: "text"}, {Name: "written_answer"}})
	for _, question := range view.Questions {
		for _, text := range question.Texts {
			table.Rows = append(table.Rows, []any{question.Code, question.Text, text})
		}
	}
	return table
}

func codebookFile(view *apiv1.QuestionnaireView) *export.Table {
	table := export.NewTable("codebook", []export.Column{
		{Name: "variable"}, {Name: "label"}, {Name: "value", Kind: export.Integer}, {Name: "value_label"},
	})

	for _, source := range questionnaire.Columns(toDomainQuestions(view)) {
		column := answerColumn(view, source)
		for _, value := range column.Values {
			code, _ := strconv.Atoi(value.Code)                                            // all codes of answers are numbers
			table.Rows = append(table.Rows, []any{column.Name, column.It, code, value.It}) // the labels are in Italian
		}
	}

	return table
}

func questionsFile(view *apiv1.QuestionnaireView) *export.Table {
	kindColumn := export.Column{Name: "kind", Kind: export.Code}

	kindCode := func(kind eventv1.QuestionKind) string {
		return strings.ToLower(strings.TrimPrefix(kind.String(), "QUESTION_KIND_"))
	}

	for _, kind := range questionKinds {
		kindColumn.Values = append(kindColumn.Values, export.Value{
			Code: kindCode(kind), It: fileItalian.Label(kind), En: fileEnglish.Label(kind),
		})
	}

	table := export.NewTable("questions", []export.Column{
		{Name: "question"}, kindColumn, {Name: "text"}, {Name: "option"}, {Name: "option_text"},
		{Name: "asked_if"}, {Name: "any_of"}, {Name: "same_as"},
	})

	for _, question := range view.Questions {
		addRow := func(option, text string) {
			table.Rows = append(table.Rows, []any{
				question.Code, kindCode(question.Kind), question.Text, option, text, question.AskedIf,
				strings.Join(question.AnyOf, " "), question.SameAs,
			})
		}

		for _, o := range question.Options {
			addRow(o.Code, OptionText(fileItalian, question.Kind, o))
		}

		if len(question.Options) == 0 {
			addRow("", "")
		}
	}

	return table
}
