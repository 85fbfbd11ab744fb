package questionnaires

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/domain/survey2025"
	"tavolo/pkg/domain/territory"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

// The files of a survey: answers, tables, codebook and questions.

// domainQuestions returns the questions of a view with their options, as the rules read them.
func domainQuestions(q *apiv1.QuestionnaireView) (all []questionnaire.Question) {
	for _, x := range q.Questions {
		one := questionnaire.Question{Code: x.Code, Kind: x.Kind, AskedIf: x.AskedIf, AnyOf: x.AnyOf}
		for _, o := range x.Options {
			one.Options = append(one.Options, questionnaire.Option{Code: o.Code})
		}
		all = append(all, one)
	}

	return all
}

// namedRows returns the whole answers of a questionnaire with names, one row for each respondent.
func namedRows(q *apiv1.QuestionnaireView) (rows []questionnaire.Row, respondents []string) {
	by := map[string]questionnaire.Row{}
	set := func(respondent, question string, given func(questionnaire.Given) questionnaire.Given) {
		row, known := by[respondent]
		if !known {
			row = questionnaire.Row{Answers: map[string]questionnaire.Given{}}
			by[respondent] = row
			respondents = append(respondents, respondent)
		}
		row.Answers[question] = given(row.Answers[question])
	}

	for _, x := range q.Questions {
		for _, o := range x.Options {
			for _, respondent := range o.ChosenBy {
				set(respondent, x.Code, func(g questionnaire.Given) questionnaire.Given {
					g.Options = append(g.Options, o.Code)
					return g
				})
			}
		}

		for i := range x.Numbers {
			set(x.Authors[i], x.Code, func(questionnaire.Given) questionnaire.Given {
				return questionnaire.Given{Number: &x.Numbers[i]}
			})
		}
	}

	for _, respondent := range respondents {
		rows = append(rows, by[respondent])
	}

	return rows, respondents
}

// answersTable returns the answers for files, one row for each respondent. rows is the table of whole answers without
// names (CSV), or "" if the answers have names.
func answersTable(q *apiv1.QuestionnaireView, rows string) (*export.Table, error) {
	questions := domainQuestions(q)
	t := &export.Table{Name: "answers", Labels: export.LabelsFor("table/answers")}
	var lines [][]string
	var respondents []string

	if rows != "" {
		all, err := csv.NewReader(strings.NewReader(rows)).ReadAll()
		if err != nil {
			return nil, fmt.Errorf("parse answers: %w", err)
		}

		for _, name := range all[0][:len(all[0])-len(questionnaire.Columns(questions))] {
			column := export.Column{Name: name, Labels: export.LabelsFor("column/constituency")}
			if name == evidencedColumn {
				column = evidencedRoleColumn()
			}
			t.Columns = append(t.Columns, column)
		}

		lines = all[1:]
	} else {
		var answers []questionnaire.Row
		answers, respondents = namedRows(q)
		lines = answerLines(questions, answers)
	}

	for _, c := range questionnaire.Columns(questions) {
		t.Columns = append(t.Columns, answerColumn(q, c))
	}

	for _, line := range lines {
		row, err := parseRow(t.Columns, line)
		if err != nil {
			return nil, err
		}
		t.Rows = append(t.Rows, row)
	}

	if respondents != nil && asksOrganisations(q) {
		addRegions(t, q, respondents)
	}

	return t, t.Check()
}

// parseRow converts the cells of a line to the kinds of their columns.
func parseRow(columns []export.Column, cells []string) (row []any, err error) {
	for i, cell := range cells {
		var value any = cell
		if columns[i].Kind == export.Integer {
			if value, err = strconv.Atoi(cell); err != nil {
				return nil, fmt.Errorf("parse column %s: %w", columns[i].Name, err)
			}
		} else if columns[i].Name == evidencedColumn && cell == "" {
			value = nil
		}
		row = append(row, value)
	}

	return row, nil
}

// answerLines returns the cells of whole answers, without those columns that are not answers.
func answerLines(questions []questionnaire.Question, answers []questionnaire.Row) (lines [][]string) {
	for _, r := range answers {
		var line []string
		for _, c := range questionnaire.Columns(questions) {
			line = append(line, strconv.Itoa(r.Value(questions, c)))
		}
		lines = append(lines, line)
	}

	return lines
}

// evidencedColumn is the column of whole answers with the role that the record of the department proves.
const evidencedColumn = "evidenced_role"

func evidencedRoleColumn() export.Column {
	labels := export.LabelsFor("column/evidenced_role")
	return export.Column{Name: evidencedColumn, Kind: export.Code, Values: doc.RoleValues(), Labels: labels}
}

// removeEvidencedRoles removes their column from the answers, for readers who may not evaluate all departments. The
// rows are sorted again, because their order would reveal the roles.
func removeEvidencedRoles(t *export.Table) {
	at := slices.IndexFunc(t.Columns, func(c export.Column) bool { return c.Name == evidencedColumn })
	if at < 0 {
		return
	}

	t.Columns = slices.Delete(t.Columns, at, at+1)
	for i := range t.Rows {
		t.Rows[i] = slices.Delete(t.Rows[i], at, at+1)
	}

	slices.SortFunc(t.Rows, func(a, b []any) int { return cmp.Compare(fmt.Sprint(a...), fmt.Sprint(b...)) })
}

// addRegions adds the region of each organisation, because estimates by area need it.
func addRegions(t *export.Table, q *apiv1.QuestionnaireView, respondents []string) {
	column := export.Column{Name: "region", Labels: export.LabelsFor("column/region"), Kind: export.Code}
	for _, r := range territory.Regions() {
		column.Values = append(column.Values, export.Value{Code: r.Code, Labels: export.Labels{It: r.It, En: r.En}})
	}

	t.Columns = append(t.Columns, column)
	for i, respondent := range respondents {
		var code any
		for _, r := range q.Recipients {
			if region, known := territory.Find(r.Region); r.Respondent == respondent && known {
				code = region.Code
			}
		}
		t.Rows[i] = append(t.Rows[i], code)
	}
}

// answerColumn describes a column. Missing values have labels.
func answerColumn(q *apiv1.QuestionnaireView, c questionnaire.Column) export.Column {
	x := q.Questions[slices.IndexFunc(q.Questions, func(x *apiv1.QuestionView) bool { return x.Code == c.Question })]
	column := export.Column{
		Name: c.Name(), Labels: export.Labels{It: x.Text, En: x.Text}, Kind: export.Code, Numeric: true,
	}

	if x.Kind == eventv1.QuestionKind_QUESTION_KIND_NUMBER {
		column.Kind = export.Integer
	}

	value := func(code string, label func(l doc.Locale) string) {
		column.Values = append(column.Values, export.Value{Code: code, Labels: export.Labels{
			It: label("it"), En: label("en"),
		}})
	}

	value(strconv.Itoa(questionnaire.NotAsked), func(l doc.Locale) string { return l.Say("page/ask-not-asked") })
	value(strconv.Itoa(questionnaire.NotAnswered), func(l doc.Locale) string { return l.Say("page/ask-not-answered") })

	for _, o := range x.Options {
		if c.Option == "" {
			value(o.Code, func(l doc.Locale) string { return OptionText(l, x.Kind, o) })
		} else if o.Code == c.Option {
			column.It = x.Text + ": " + OptionText(doc.Locale("it"), x.Kind, o)
			column.En = x.Text + ": " + OptionText(doc.Locale("en"), x.Kind, o)
		}
	}

	if c.Option != "" {
		value("0", func(l doc.Locale) string { return l.Say("page/ask-not-chosen") })
		value("1", func(l doc.Locale) string { return l.Say("page/ask-chosen") })
	}

	return column
}

// fileNames are the files of a closed questionnaire, and fileExtensions their formats.
var (
	fileNames      = []string{"answers", "tables", "codebook", "questions"}
	fileExtensions = []string{"csv", "sav", "xlsx"}
)

var surveyFileTexts = map[string]string{
	"answers": "page/ask-file-answers", "tables": "page/ask-file-tables", "codebook": "page/ask-file-codebook",
	"questions": "page/ask-file-questions",
}

// FileLinks are the formats of one file.
type FileLinks struct {
	Text  string
	Links []doc.Link
}

// downloadLinks returns the files that a reader can download. answers reports whether the answers are among them.
func downloadLinks(l doc.Locale, workspace, id string, answers bool) (all []FileLinks) {
	for _, name := range fileNames {
		if name == "answers" && !answers {
			continue
		}
		f := FileLinks{Text: l.Say(surveyFileTexts[name])}
		for _, end := range fileExtensions {
			address := (&url.URL{Path: "/v1/workspaces/" + workspace + "/questionnaires/" + id + "/" + name + "." + end})
			f.Links = append(f.Links, doc.Link{Text: "." + end, Href: address.EscapedPath()})
		}
		all = append(all, f)
	}

	return all
}

// tableBuilders are the files apart from the answers, by name.
var tableBuilders = map[string]func(q *apiv1.QuestionnaireView) *export.Table{
	"tables": func(q *apiv1.QuestionnaireView) *export.Table {
		rows, _ := namedRows(q)
		return tablesFile(q, rows)
	},
	"codebook": codebookFile, "questions": questionsFile,
}

// tablesFile returns a row for each option, with the published figure of 2025 if there is one. Counts that the release
// hides stay hidden. rows are the whole answers with names.
func tablesFile(q *apiv1.QuestionnaireView, rows []questionnaire.Row) *export.Table {
	t := export.NewTable("tables", []export.Column{
		{Name: "question"}, {Name: "text"},
		{Name: "option"},
		{Name: "n", Kind: export.Integer}, {Name: "base", Kind: export.Integer},
		{Name: "percent", Kind: export.Decimal},
		{Name: "not_asked", Kind: export.Integer},
		{Name: "not_answered", Kind: export.Integer},
		{Name: "lowest", Kind: export.Decimal},
		{Name: "highest", Kind: export.Decimal},
		{Name: "published_n", Kind: export.Integer},
		{Name: "published_base", Kind: export.Integer},
	})

	percent := func(part, whole int) any {
		if whole == 0 {
			return nil
		}
		return float64(questionnaire.Percent(part, whole)) / 10
	}

	tables := questionnaire.Tables(domainQuestions(q), rows)
	for _, x := range q.Questions {
		index := slices.IndexFunc(tables, func(t questionnaire.Table) bool { return t.Question == x.Code })
		for _, o := range x.Options {
			base, people := int(x.Answered), int(o.People)
			var count, share any = people, percent(people, base)
			var notAsked, notAnswered, lowest, highest, publishedCount, publishedBase any

			if x.Telling != eventv1.AnswerTelling_ANSWER_TELLING_COUNTS || o.Bound != 0 {
				count, share = export.Suppressed{}, export.Suppressed{}
			} else if q.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED && index >= 0 {
				silent := tables[index].NotAnswered
				notAsked, notAnswered = tables[index].NotAsked, silent
				lowest, highest = percent(people, base+silent), percent(people+silent, base+silent)
			}
			if published, ok := survey2025.Published(x.SameAs, o.SameAs); ok {
				publishedCount, publishedBase = published.N, published.Base
			}

			t.Rows = append(t.Rows, []any{
				x.Code, x.Text, OptionText(doc.Locale("it"), x.Kind, o), count, base, share,
				notAsked, notAnswered, lowest, highest, publishedCount, publishedBase,
			})
		}
	}

	return t
}

// codebookFile returns a row for each value of each column of the file of answers.
func codebookFile(q *apiv1.QuestionnaireView) *export.Table {
	t := export.NewTable("codebook", []export.Column{
		{Name: "variable"}, {Name: "label"},
		{Name: "value", Kind: export.Integer}, {Name: "value_label"},
	})

	for _, c := range questionnaire.Columns(domainQuestions(q)) {
		column := answerColumn(q, c)
		for _, v := range column.Values {
			code, _ := strconv.Atoi(v.Code) // all codes of answers are numbers
			t.Rows = append(t.Rows, []any{column.Name, column.It, code, v.It})
		}
	}

	return t
}

// questionsFile returns a row for each option, and one for each question without options.
func questionsFile(q *apiv1.QuestionnaireView) *export.Table {
	kind := export.Column{Name: "kind", Kind: export.Code}

	code := func(k eventv1.QuestionKind) string {
		return strings.ToLower(strings.TrimPrefix(k.String(), "QUESTION_KIND_"))
	}

	for _, k := range questionKinds {
		kind.Values = append(kind.Values, export.Value{Code: code(k), Labels: export.Labels{
			It: doc.Locale("it").Label(k), En: doc.Locale("en").Label(k),
		}})
	}

	t := export.NewTable("questions", []export.Column{
		{Name: "question"}, kind,
		{Name: "text"}, {Name: "option"},
		{Name: "option_text"},
		{Name: "asked_if"},
		{Name: "any_of"},
		{Name: "same_as"},
	})

	for _, x := range q.Questions {
		row := func(option, text string) {
			t.Rows = append(t.Rows, []any{
				x.Code, code(x.Kind), x.Text, option, text, x.AskedIf, strings.Join(x.AnyOf, " "), x.SameAs,
			})
		}

		for _, o := range x.Options {
			row(o.Code, OptionText(doc.Locale("it"), x.Kind, o))
		}

		if len(x.Options) == 0 {
			row("", "")
		}
	}

	return t
}
