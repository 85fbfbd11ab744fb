package limesurvey

import (
	"cmp"
	"html"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/text/catalogue"
)

// kindByType maps LimeSurvey's one-character question types to Tavolo's kinds. An array question becomes one question
// of that kind for each row.
var kindByType = map[string]Kind{
	"L": One, "!": One, "O": One, "Y": One, "G": One, "5": One,
	"M": Several, "P": Several, "N": Number, "K": Number, "S": Text, "T": Text, "U": Text, "Q": Text, "X": Shown,
	"A": One, "B": One, "C": One, "E": One, "F": One, "H": One,
}

// fixedOptions has the options of the question types whose options are built into LimeSurvey and are not in the file.
var fixedOptions = map[string][]Option{
	"Y": {{Code: "Y", Text: "Yes"}, {Code: "N", Text: "No"}},
	"G": {{Code: "F", Text: "Female"}, {Code: "M", Text: "Male"}},
	"C": {{Code: "Y", Text: "Yes"}, {Code: "U", Text: "Uncertain"}, {Code: "N", Text: "No"}},
	"E": {{Code: "I", Text: "Increase"}, {Code: "S", Text: "Same"}, {Code: "D", Text: "Decrease"}},
	"5": numberedOptions(5), "A": numberedOptions(5), "B": numberedOptions(10),
}

const (
	// otherOption and otherText are the code and the default text of LimeSurvey's option "Other".
	otherOption, otherText = "-oth-", "Other"
	// limeYes is LimeSurvey's value for true.
	limeYes = "Y"
)

// translate localizes the English text of a built-in option, such as "Yes", because LimeSurvey files do not contain
// these texts. Only Italian surveys get a translation; for other languages the text is returned unchanged.
func (file *surveyFile) translate(text string) string {
	key := "option/" + strings.ToLower(text)
	if strings.HasPrefix(file.language, "it") && catalogue.Exports.Has(key) {
		return catalogue.Exports.Say(catalogue.Italian, key)
	}
	return text
}

// arrayTypes are the LimeSurvey question types, one character each, in which every subquestion has its own answer.
const arrayTypes = "ABCEFHKQ"

func numberedOptions(n int) (options []Option) {
	for i := range n {
		options = append(options, Option{Code: strconv.Itoa(i + 1), Text: strconv.Itoa(i + 1)})
	}
	return options
}

// surveyFile holds the parsed tables of a LimeSurvey structure file. Only the texts in its base language are used.
type surveyFile struct {
	tables   map[string][]record
	language string
	// These indexes keep the time for a survey proportional to its options.
	optionsByQuestion, textsByOption map[string][]record
}

func groupBy(field string, rows []record) map[string][]record {
	groups := map[string][]record{}
	for _, row := range rows {
		groups[row[field]] = append(groups[row[field]], row)
	}
	return groups
}

func readStructure(data []byte) (*Survey, error) {
	tables, err := readTables(data)
	if err != nil {
		return nil, errUnreadable
	}
	if len(tables["questions"]) == 0 {
		if isSurvey := len(tables["surveys"]) > 0; isSurvey {
			return nil, decider.Refuse("limesurvey/no-questions")
		}
		return nil, errUnreadable
	}

	file := surveyFile{
		tables: tables, optionsByQuestion: groupBy("qid", tables["answers"]),
		textsByOption: groupBy("aid", tables["answer_l10ns"]), // since LimeSurvey 4, the texts have their own table
	}
	if surveys := tables["surveys"]; len(surveys) > 0 {
		file.language = surveys[0]["language"]
	}

	survey := &Survey{version: parseInt(tables[headerTable][0]["DBVersion"])}
	for _, settings := range tables["surveys_languagesettings"] {
		if survey.Title == "" || settings["surveyls_language"] == file.language {
			survey.Title = plainText(settings["surveyls_title"])
		}
	}

	for i, q := range file.sortedQuestions() {
		file.addQuestion(survey, q, i+1)
	}

	survey.resolveConditions(&file)
	survey.addLossNotes(&file)
	return survey, nil
}

func (file *surveyFile) sortedQuestions() []record {
	orderByGroupID := map[string]int{}
	for _, group := range file.tables["groups"] {
		orderByGroupID[group["gid"]] = parseInt(group["group_order"])
	}

	// Top-level questions have no parent id, or the parent id 0.
	questions := file.children(file.tables["questions"], "", "0")
	slices.SortStableFunc(questions, func(a, b record) int {
		return cmp.Compare(orderByGroupID[a["gid"]], orderByGroupID[b["gid"]])
	})
	return questions
}

func (file *surveyFile) isTranslation(row record) bool {
	return row["language"] != "" && file.language != "" && row["language"] != file.language
}

func byNumber(field string) func(a, b record) int {
	return func(a, b record) int { return cmp.Compare(parseInt(a[field]), parseInt(b[field])) }
}

func parseInt(text string) int { n, _ := strconv.Atoi(text); return n }

// children skips duplicates and translations, because LimeSurvey before version 4 has a row for each language.
func (file *surveyFile) children(rows []record, parentIDs ...string) (questions []record) {
	seen := map[string]bool{}
	for _, q := range rows {
		if slices.Contains(parentIDs, q["parent_qid"]) && !file.isTranslation(q) && !seen[q["qid"]] {
			seen[q["qid"]] = true
			questions = append(questions, q)
		}
	}

	slices.SortStableFunc(questions, byNumber("question_order"))
	return questions
}

// rawText looks in the question's own row or, since LimeSurvey 4, in the table question_l10ns.
func (file *surveyFile) rawText(q record, field string) string {
	text := q[field]
	for _, localized := range file.tables["question_l10ns"] {
		if localized["qid"] == q["qid"] && !file.isTranslation(localized) {
			text = cmp.Or(localized[field], text)
		}
	}
	return text
}

func (file *surveyFile) text(q record) string { return plainText(file.rawText(q, "question")) }

func (file *surveyFile) subquestions(q record) []record {
	return file.children(slices.Concat(file.tables["subquestions"], file.tables["questions"]), q["qid"])
}

func (file *surveyFile) attributes(qid string) record {
	attributes := record{}
	for _, row := range file.tables["question_attributes"] {
		value := strings.TrimSpace(row["value"])
		if row["qid"] == qid && value != "" && !file.isTranslation(row) {
			attributes[row["attribute"]] = value
		}
	}
	return attributes
}

func (file *surveyFile) options(qid string) (options []Option) {
	rows, seen := slices.Clone(file.optionsByQuestion[qid]), map[string]bool{}
	slices.SortStableFunc(rows, byNumber("sortorder"))

	for _, answer := range rows {
		if file.isTranslation(answer) || seen[answer["code"]] {
			continue
		}

		seen[answer["code"]] = true
		text := answer["answer"]
		for _, localized := range file.textsByOption[answer["aid"]] {
			if answer["aid"] != "" && (text == "" || localized["language"] == file.language) {
				text = localized["answer"]
			}
		}

		options = append(options, Option{Code: answer["code"], Text: text})
	}

	return options
}

// addQuestion converts a LimeSurvey question and appends the result to survey. An array question becomes one question
// for each row, and each "other" or comment field becomes an extra text question. A question of an unsupported type is
// skipped, and a warning is added to survey.Notes. LimeSurvey keeps a question's code in the field "title".
func (file *surveyFile) addQuestion(survey *Survey, q record, position int) {
	typeCode := q["type"]
	kind, ok := kindByType[typeCode]
	if !ok {
		survey.Notes = append(survey.Notes, Note{Question: q["title"], At: position, Reason: UnknownType, Detail: typeCode})
		return
	}

	question := file.newQuestion(q, kind)
	subquestions := file.subquestions(q)
	switch {
	case kind == Several:
		for _, subquestion := range subquestions {
			option := Option{
				Code: subquestion["title"], Text: file.text(subquestion), column: question.column.forSubquestion(subquestion),
			}
			question.Options = append(question.Options, option)
		}
	case strings.Contains(arrayTypes, typeCode) && len(subquestions) > 0:
		for _, subquestion := range subquestions {
			arrayRow := question
			arrayRow.column = question.column.forSubquestion(subquestion)
			arrayRow.Code, arrayRow.Text = arrayRow.column.code, strings.TrimSpace(question.Text+" "+file.text(subquestion))
			survey.Questions = append(survey.Questions, arrayRow)
		}
		return
	}

	if q["other"] == limeYes && strings.Contains(otherTypes, typeCode) {
		text := cmp.Or(plainText(file.attributes(q["qid"])["other_replace_text"]), file.translate(otherText))
		question.Options = append(question.Options, Option{otherOption, text, question.column.textField("other")})
	}

	survey.Questions = append(survey.Questions, question)
	survey.Questions = append(survey.Questions, file.textFieldQuestions(question, typeCode)...)
}

func (file *surveyFile) newQuestion(q record, kind Kind) Question {
	code := q["title"] // LimeSurvey calls a question's code its "title"
	question := Question{Code: code, Source: code, Kind: kind, Text: file.text(q)}
	question.column = column{code: code, numberedName: q["sid"] + "X" + q["gid"] + "X" + q["qid"], idName: "Q" + q["qid"]}

	for _, option := range fixedOptions[q["type"]] {
		question.Options = append(question.Options, Option{Code: option.Code, Text: file.translate(option.Text)})
	}
	if len(question.Options) == 0 && kind == One {
		for _, option := range file.options(q["qid"]) {
			question.Options = append(question.Options, Option{Code: option.Code, Text: plainText(option.Text)})
		}
	}

	return question
}

// otherTypes are the LimeSurvey question types, one character each, that can have the option "Other".
const otherTypes = "L!MP"

// textFieldQuestions returns a separate text question for each "other" or comment box of a choice question. A box that
// belongs to an option is shown only when that option is chosen. limeType is LimeSurvey's one-character question type.
func (file *surveyFile) textFieldQuestions(question Question, limeType string) (textQuestions []Question) {
	add := func(c column, label string, requiredOptions ...string) {
		textQuestion := Question{
			Code: c.code, Source: question.Source, Kind: Text, Text: question.Text + " – " + label,
			IsExtraTextField: true, column: c,
		}
		if len(requiredOptions) > 0 {
			textQuestion.AskedIf, textQuestion.AnyOf = question.Code, requiredOptions
		}
		textQuestions = append(textQuestions, textQuestion)
	}

	commentLabel := file.translate("Comment")
	for _, option := range question.Options {
		if option.Code == otherOption {
			add(option.column, option.Text, option.Code)
		}
		if limeType == "P" { // several answers, with a comment on each
			add(option.column.commentField(), option.Text+": "+commentLabel, option.Code)
		}
	}
	if limeType == "O" { // one answer, with a comment
		add(question.column.textField("comment"), commentLabel)
	}

	return textQuestions
}

var (
	scriptPattern = regexp.MustCompile(`(?is)<script\b.*?</script>|<style\b.*?</style>|<!--.*?-->`)
	// expressionPattern matches a LimeSurvey expression in braces that has no nested expression. LimeSurvey does not
	// evaluate braces if a space follows the opening one.
	expressionPattern = regexp.MustCompile(`\{[^\s{}][^{}]*\}`)
	tagPattern        = regexp.MustCompile(`</?[A-Za-z][^>]*>`)
	spacePattern      = regexp.MustCompile(`[\s\x{a0}]+`)
)

func plainText(text string) string {
	text = scriptPattern.ReplaceAllString(text, " ")
	// Each pass replaces the innermost expressions.
	for depth := 0; depth < maxExpressionNesting && expressionPattern.MatchString(text); depth++ {
		text = expressionPattern.ReplaceAllString(text, "[…]")
	}

	text = html.UnescapeString(tagPattern.ReplaceAllString(text, " "))
	return strings.TrimSpace(spacePattern.ReplaceAllString(text, " "))
}

// maxExpressionNesting is the number of levels of nested expressions that plainText replaces.
const maxExpressionNesting = 8
