package limesurvey

import (
	"cmp"
	"html"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/catalogue"
	"tavolo/pkg/decider"
)

// kinds maps the types of LimeSurvey to ours. Arrays have one question for each of their rows.
var kinds = map[string]Kind{
	"L": One, "!": One, "O": One, "Y": One, "G": One, "5": One,
	"M": Several, "P": Several, "N": Number, "K": Number, "S": Text, "T": Text, "U": Text, "Q": Text, "X": Shown,
	"A": One, "B": One, "C": One, "E": One, "F": One, "H": One,
}

// fixedOptions are the options of types that have no table of options.
var fixedOptions = map[string][]Option{
	"Y": {{Code: "Y", Text: "Yes"}, {Code: "N", Text: "No"}},
	"G": {{Code: "F", Text: "Female"}, {Code: "M", Text: "Male"}},
	"C": {{Code: "Y", Text: "Yes"}, {Code: "U", Text: "Uncertain"}, {Code: "N", Text: "No"}},
	"E": {{Code: "I", Text: "Increase"}, {Code: "S", Text: "Same"}, {Code: "D", Text: "Decrease"}},
	"5": numberedOptions(5), "A": numberedOptions(5), "B": numberedOptions(10),
}

const (
	// otherOption is the code of the option "Other", which a question has if its field `other` says so.
	otherOption, otherText = "-oth-", "Other"
	yes                    = "Y"
)

// translate returns the text of a fixed option in the language of the survey. Files do not contain these texts.
func (file *structure) translate(text string) string {
	if key := "option/" + strings.ToLower(text); strings.HasPrefix(file.language, "it") && catalogue.Exports.Has(key) {
		return catalogue.Exports.Say(catalogue.Italian, key)
	}
	return text
}

// arrayTypes are the types with one column for each subquestion.
const arrayTypes = "ABCEFHKQ"

func numberedOptions(n int) (options []Option) {
	for i := range n {
		options = append(options, Option{Code: strconv.Itoa(i + 1), Text: strconv.Itoa(i + 1)})
	}
	return options
}

// structure has the tables of a survey, with the texts of its first language.
type structure struct {
	tables   map[string][]record
	language string
}

func readStructure(data []byte) (*Survey, error) {
	tables, err := readTables(data)
	switch {
	case err == nil && len(tables["questions"]) == 0 && len(tables["surveys"]) > 0:
		return nil, decider.Refuse("limesurvey/no-questions")
	case err != nil || len(tables["questions"]) == 0:
		return nil, errUnreadable
	}

	file := structure{tables: tables}
	if surveys := tables["surveys"]; len(surveys) > 0 {
		file.language = surveys[0]["language"]
	}

	s := &Survey{version: parseInt(tables[header][0]["DBVersion"])}
	for _, r := range tables["surveys_languagesettings"] {
		if s.Title == "" || r["surveyls_language"] == file.language {
			s.Title = plainText(r["surveyls_title"])
		}
	}

	for position, q := range file.sortedQuestions() {
		file.addQuestion(s, q, position+1)
	}

	s.resolveConditions(&file)
	s.noteLosses(&file)
	return s, nil
}

// sortedQuestions returns the questions in the order of their groups. Versions before 4 have a row for each language.
func (file *structure) sortedQuestions() []record {
	order := map[string]int{}
	for _, group := range file.tables["groups"] {
		order[group["gid"]] = parseInt(group["group_order"])
	}

	questions := file.children(file.tables["questions"], "", "0")
	slices.SortStableFunc(questions, func(a, b record) int { return cmp.Compare(order[a["gid"]], order[b["gid"]]) })
	return questions
}

// isTranslation reports whether a row repeats another one in a further language.
func (file *structure) isTranslation(row record) bool {
	return row["language"] != "" && file.language != "" && row["language"] != file.language
}

// byNumber returns a function that compares rows by a numeric field.
func byNumber(field string) func(a, b record) int {
	return func(a, b record) int { return cmp.Compare(parseInt(a[field]), parseInt(b[field])) }
}

// parseInt returns 0 for a text that is no number.
func parseInt(text string) int { n, _ := strconv.Atoi(text); return n }

// children returns the questions among rows that have one of the given parent ids, each once and in their order.
func (file *structure) children(rows []record, parents ...string) (questions []record) {
	seen := map[string]bool{}
	for _, q := range rows {
		if slices.Contains(parents, q["parent_qid"]) && !file.isTranslation(q) && !seen[q["qid"]] {
			seen[q["qid"]] = true
			questions = append(questions, q)
		}
	}

	slices.SortStableFunc(questions, byNumber("question_order"))
	return questions
}

// markup returns a text of a question, "question" or "help", as it is in the file: in the row of the question, or since
// version 4 in a table of texts.
func (file *structure) markup(q record, field string) string {
	text := q[field]
	for _, translation := range file.tables["question_l10ns"] {
		if translation["qid"] == q["qid"] && !file.isTranslation(translation) {
			text = cmp.Or(translation[field], text)
		}
	}
	return text
}

// text returns the wording of a question.
func (file *structure) text(q record) string { return plainText(file.markup(q, "question")) }

// subquestions returns the rows of an array, or the options of a question with several answers.
func (file *structure) subquestions(q record) []record {
	return file.children(slices.Concat(file.tables["subquestions"], file.tables["questions"]), q["qid"])
}

// attributes returns the settings of a question, in the first language.
func (file *structure) attributes(qid string) record {
	attributes := record{}
	for _, row := range file.tables["question_attributes"] {
		if value := strings.TrimSpace(row["value"]); row["qid"] == qid && value != "" && !file.isTranslation(row) {
			attributes[row["attribute"]] = value
		}
	}
	return attributes
}

// options returns the options of a question with one answer. Their texts still have their markup.
func (file *structure) options(qid string) (options []Option) {
	rows, seen := slices.Clone(file.tables["answers"]), map[string]bool{}
	slices.SortStableFunc(rows, byNumber("sortorder"))

	for _, answer := range rows {
		if answer["qid"] != qid || file.isTranslation(answer) || seen[answer["code"]] {
			continue
		}

		seen[answer["code"]] = true
		text := answer["answer"]
		for _, l10n := range file.tables["answer_l10ns"] {
			if answer["aid"] != "" && l10n["aid"] == answer["aid"] && (text == "" || l10n["language"] == file.language) {
				text = l10n["answer"]
			}
		}

		options = append(options, Option{Code: answer["code"], Text: text})
	}

	return options
}

// addQuestion adds a question and its boxes, or one question for each row of an array.
func (file *structure) addQuestion(survey *Survey, q record, position int) {
	kind, ok := kinds[q["type"]]
	if !ok {
		survey.Notes = append(survey.Notes, Note{q["title"], position, UnknownType, q["type"]})
		return
	}

	question := Question{Code: q["title"], Source: q["title"], Kind: kind, Text: file.text(q)}
	question.column = column{code: q["title"], numbers: q["sid"] + "X" + q["gid"] + "X" + q["qid"], ids: "Q" + q["qid"]}
	for _, o := range fixedOptions[q["type"]] {
		question.Options = append(question.Options, Option{Code: o.Code, Text: file.translate(o.Text)})
	}
	if len(question.Options) == 0 && kind == One {
		for _, o := range file.options(q["qid"]) {
			question.Options = append(question.Options, Option{Code: o.Code, Text: plainText(o.Text)})
		}
	}

	parts := file.subquestions(q)
	switch {
	case kind == Several:
		for _, part := range parts {
			option := Option{Code: part["title"], Text: file.text(part), column: question.column.part(part)}
			question.Options = append(question.Options, option)
		}
	case strings.Contains(arrayTypes, q["type"]) && len(parts) > 0:
		for _, part := range parts {
			row := question
			row.column = question.column.part(part)
			row.Code, row.Text = row.column.code, strings.TrimSpace(question.Text+" "+file.text(part))
			survey.Questions = append(survey.Questions, row)
		}
		return
	}

	if q["other"] == yes && strings.Contains(otherTypes, q["type"]) {
		text := cmp.Or(plainText(file.attributes(q["qid"])["other_replace_text"]), file.translate(otherText))
		question.Options = append(question.Options, Option{otherOption, text, question.column.box("other")})
	}

	survey.Questions = append(append(survey.Questions, question), file.boxes(question, q["type"])...)
}

// otherTypes are the types that can have the option "Other".
const otherTypes = "L!MP"

// boxes returns a question for each field of a question in which respondents write: for "Other", and for comments.
func (file *structure) boxes(question Question, limeType string) (boxes []Question) {
	add := func(c column, label string, after ...string) {
		box := Question{
			Code: c.code, Source: question.Source, Kind: Text, Text: question.Text + " – " + label, Box: true, column: c,
		}
		if len(after) > 0 {
			box.AskedIf, box.AnyOf = question.Code, after
		}
		boxes = append(boxes, box)
	}

	comment := file.translate("Comment")
	for _, option := range question.Options {
		if option.Code == otherOption {
			add(option.column, option.Text, option.Code)
		}
		if limeType == "P" { // several answers, with a comment on each
			add(option.column.comment(), option.Text+": "+comment, option.Code)
		}
	}
	if limeType == "O" { // one answer, with a comment
		add(question.column.box("comment"), comment)
	}

	return boxes
}

var (
	scriptPattern = regexp.MustCompile(`(?is)<script\b.*?</script>|<style\b.*?</style>|<!--.*?-->`)
	// expressionPattern is an innermost expression. LimeSurvey leaves braces alone if a space follows the first.
	expressionPattern = regexp.MustCompile(`\{[^\s{}][^{}]*\}`)
	tagPattern        = regexp.MustCompile(`</?[A-Za-z][^>]*>`)
	spacePattern      = regexp.MustCompile(`[\s\x{a0}]+`)
)

// plainText removes the markup and the scripts of a text, and marks where it had an expression.
func plainText(text string) string {
	text = scriptPattern.ReplaceAllString(text, " ")
	for depth := 0; depth < maxNesting && expressionPattern.MatchString(text); depth++ {
		text = expressionPattern.ReplaceAllString(text, "[…]")
	}

	text = html.UnescapeString(tagPattern.ReplaceAllString(text, " "))
	return strings.TrimSpace(spacePattern.ReplaceAllString(text, " "))
}

// maxNesting limits how deeply nested expressions are replaced.
const maxNesting = 8
