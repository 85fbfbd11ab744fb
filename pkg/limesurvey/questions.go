package limesurvey

import (
	"cmp"
	"html"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/catalogue"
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
	if err != nil || len(tables["questions"]) == 0 {
		return nil, errUnreadable
	}

	file := structure{tables: tables}
	if surveys := tables["surveys"]; len(surveys) > 0 {
		file.language = surveys[0]["language"]
	}

	s := &Survey{}
	for _, r := range tables["surveys_languagesettings"] {
		if s.Title == "" || r["surveyls_language"] == file.language {
			s.Title = plainText(r["surveyls_title"])
		}
	}

	for position, q := range file.sortedQuestions() {
		file.addQuestion(s, q, position+1)
	}

	s.resolveConditions(&file)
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

// text returns the wording of a question: in its own row, or since version 4 in a table of texts.
func (file *structure) text(q record) string {
	text := q["question"]
	for _, translation := range file.tables["question_l10ns"] {
		if translation["qid"] == q["qid"] && (text == "" || translation["language"] == file.language) {
			text = translation["question"]
		}
	}
	return plainText(text)
}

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

		options = append(options, Option{Code: answer["code"], Text: plainText(text)})
	}

	return options
}

// addQuestion adds a question, or one for each row of an array.
func (file *structure) addQuestion(survey *Survey, q record, position int) {
	kind, ok := kinds[q["type"]]
	if !ok {
		survey.Notes = append(survey.Notes, Note{q["title"], position, UnknownType, q["type"]})
		return
	}

	column := q["sid"] + "X" + q["gid"] + "X" + q["qid"]
	question := Question{Code: q["title"], Kind: kind, Text: file.text(q), columns: []string{q["title"], column}}
	for _, o := range fixedOptions[q["type"]] {
		question.Options = append(question.Options, Option{Code: o.Code, Text: file.translate(o.Text)})
	}
	if len(question.Options) == 0 && kind == One {
		question.Options = file.options(q["qid"])
	}

	parts := file.children(slices.Concat(file.tables["subquestions"], file.tables["questions"]), q["qid"])
	switch {
	case kind == Several:
		for _, part := range parts {
			title := part["title"]
			columns := []string{question.Code + "_" + title, question.Code + "[" + title + "]", column + title}
			question.Options = append(question.Options, Option{Code: title, Text: file.text(part), columns: columns})
		}
	case strings.Contains(arrayTypes, q["type"]) && len(parts) > 0:
		for _, part := range parts {
			row := question
			row.Code = question.Code + "_" + part["title"]
			row.Text = strings.TrimSpace(question.Text + " " + file.text(part))
			row.columns = []string{row.Code, question.Code + "[" + part["title"] + "]", column + part["title"]}
			survey.Questions = append(survey.Questions, row)
		}
		return
	}

	if q["other"] == yes && (kind == One || kind == Several) {
		columns := []string{question.Code + "_other", question.Code + "[other]", column + "other"}
		question.Options = append(question.Options, Option{otherOption, file.otherText(q["qid"]), columns})
	}

	survey.Questions = append(survey.Questions, question)
}

// otherText returns the text of the option "Other", which a survey can replace.
func (file *structure) otherText(qid string) string {
	text := file.translate(otherText)
	for _, attribute := range file.tables["question_attributes"] {
		if attribute["qid"] != qid || attribute["attribute"] != "other_replace_text" {
			continue
		}
		inLanguage := attribute["language"] == "" || attribute["language"] == file.language
		if replacement := plainText(attribute["value"]); replacement != "" && inLanguage {
			text = replacement
		}
	}

	return text
}

// expression returns on what a question depends: its own condition or that of its group. Both together are no condition
// that Tavolo has. Hidden questions are for computed values.
func (file *structure) expression(q record) string {
	for _, attribute := range file.tables["question_attributes"] {
		if attribute["qid"] == q["qid"] && attribute["attribute"] == "hidden" && attribute["value"] == "1" {
			return "hidden"
		}
	}

	own, group := strings.TrimSpace(q["relevance"]), ""
	for _, g := range file.tables["groups"] {
		if g["gid"] == q["gid"] {
			group = strings.TrimSpace(g["grelevance"])
		}
	}

	always := func(expression string) bool { return expression == "" || expression == "1" }
	switch {
	case always(group):
		return own
	case always(own):
		return group
	}

	return group + " and " + own
}

var (
	tagPattern   = regexp.MustCompile(`<[^>]*>`)
	spacePattern = regexp.MustCompile(`\s+`)
	// comparisonPattern is one comparison in an expression: code.NAOK == "value".
	comparisonPattern = regexp.MustCompile(`^\(*\s*([A-Za-z0-9_]+)(?:\.NAOK|\.valueNAOK)?\s*==\s*["']([^"']*)["']\s*\)*$`)
	orPattern         = regexp.MustCompile(`\s+(?:or|OR|\|\|)\s+`)
)

// plainText removes the markup of a text.
func plainText(text string) string {
	text = html.UnescapeString(tagPattern.ReplaceAllString(text, " "))
	return strings.TrimSpace(spacePattern.ReplaceAllString(text, " "))
}

// resolveConditions reads on which options of one earlier question each question depends. Other expressions become
// notes, and the question is then always asked.
func (s *Survey) resolveConditions(file *structure) {
	for position, row := range file.sortedQuestions() {
		expression := file.expression(row)
		if expression == "" || expression == "1" || kinds[row["type"]] == "" {
			continue
		}

		askedIf, anyOf := s.parseCondition(expression, row["title"])
		if askedIf == "" {
			s.Notes = append(s.Notes, Note{row["title"], position + 1, UnknownCondition, expression})
			continue
		}

		for i := range s.Questions {
			if q := &s.Questions[i]; q.Code == row["title"] || slices.Contains(q.columns, row["title"]) ||
				strings.HasPrefix(q.Code, row["title"]+"_") {
				q.AskedIf, q.AnyOf = askedIf, anyOf
			}
		}
	}
}

// parseCondition returns the question and its options in an expression, or "".
func (s *Survey) parseCondition(expression, dependent string) (askedIf string, anyOf []string) {
	for _, part := range orPattern.Split(expression, -1) {
		match := comparisonPattern.FindStringSubmatch(strings.TrimSpace(part))
		if match == nil {
			return "", nil
		}
		question, option := s.findOption(match[1], match[2])
		if question == "" || question == dependent || askedIf != "" && question != askedIf {
			return "", nil
		}
		askedIf, anyOf = question, append(anyOf, option)
	}

	return askedIf, anyOf
}

// findOption returns the question and the option that a comparison names.
func (s *Survey) findOption(name, value string) (question, option string) {
	for _, q := range s.Questions {
		for _, o := range q.Options {
			isAnswer := q.Kind == One && slices.Contains(q.columns, name) && o.Code == value
			isTicked := q.Kind == Several && slices.Contains(o.columns, name) && value == chosenOption
			if isAnswer || isTicked {
				return q.Code, o.Code
			}
		}
	}

	return "", ""
}
