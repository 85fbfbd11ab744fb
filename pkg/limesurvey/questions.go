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
	"5": numbered(5), "A": numbered(5), "B": numbered(10),
}

const (
	// otherOption is the code of the option "Other", which a question has if its field `other` says so.
	otherOption, otherText = "-oth-", "Other"
	yes                    = "Y"
)

// own returns the text of such an option in the language of the survey. Files do not contain these texts.
func (x *structure) own(text string) string {
	if key := "option/" + strings.ToLower(text); strings.HasPrefix(x.language, "it") && catalogue.Exports.Has(key) {
		return catalogue.Exports.Say(catalogue.Italian, key)
	}
	return text
}

// inParts are the types with one column for each subquestion.
const inParts = "ABCEFHKQ"

func numbered(n int) (all []Option) {
	for i := range n {
		all = append(all, Option{Code: strconv.Itoa(i + 1), Text: strconv.Itoa(i + 1)})
	}
	return all
}

// structure has the tables of a survey, with the texts of its first language.
type structure struct {
	tables   map[string][]record
	language string
}

func readStructure(data []byte) (*Survey, error) {
	tables, err := readTables(data)
	if err != nil {
		return nil, err
	}

	x := structure{tables: tables}
	if surveys := tables["surveys"]; len(surveys) > 0 {
		x.language = surveys[0]["language"]
	}
	if len(tables["questions"]) == 0 {
		return nil, errUnreadable
	}

	s := &Survey{}
	for _, r := range tables["surveys_languagesettings"] {
		if s.Title == "" || r["surveyls_language"] == x.language {
			s.Title = plainText(r["surveyls_title"])
		}
	}

	for at, q := range x.sorted() {
		x.add(s, q, at+1)
	}

	s.resolveConditions(&x)
	return s, nil
}

// sorted returns the questions in the order of their groups. Versions before 4 have a row for each language.
func (x *structure) sorted() (all []record) {
	groups, seen := map[string]int{}, map[string]bool{}
	for _, g := range x.tables["groups"] {
		groups[g["gid"]] = number(g["group_order"])
	}

	for _, q := range x.tables["questions"] {
		other := q["language"] != "" && x.language != "" && q["language"] != x.language
		if p := q["parent_qid"]; (p == "" || p == "0") && !other && !seen[q["qid"]] {
			seen[q["qid"]] = true
			all = append(all, q)
		}
	}

	slices.SortStableFunc(all, func(a, b record) int {
		return cmp.Or(
			cmp.Compare(groups[a["gid"]], groups[b["gid"]]),
			cmp.Compare(number(a["question_order"]), number(b["question_order"])),
		)
	})

	return all
}

func number(text string) int { n, _ := strconv.Atoi(text); return n }

// parts returns the subquestions of a question.
func (x *structure) parts(qid string) (all []record) {
	seen := map[string]bool{}
	for _, table := range []string{"subquestions", "questions"} {
		for _, q := range x.tables[table] {
			other := q["language"] != "" && x.language != "" && q["language"] != x.language
			if q["parent_qid"] == qid && !other && !seen[q["qid"]] {
				seen[q["qid"]] = true
				all = append(all, q)
			}
		}
	}

	slices.SortStableFunc(all, func(a, b record) int {
		return cmp.Compare(number(a["question_order"]), number(b["question_order"]))
	})

	return all
}

// text returns the wording of a question: in its own row, or since version 4 in a table of texts.
func (x *structure) text(q record) string {
	text := q["question"]
	for _, l := range x.tables["question_l10ns"] {
		if l["qid"] == q["qid"] && (text == "" || l["language"] == x.language) {
			text = l["question"]
		}
	}
	return plainText(text)
}

func (x *structure) options(qid string) (all []Option) {
	rows, seen := slices.Clone(x.tables["answers"]), map[string]bool{}
	slices.SortStableFunc(rows, func(a, b record) int {
		return cmp.Compare(number(a["sortorder"]), number(b["sortorder"]))
	})

	for _, r := range rows {
		other := r["language"] != "" && x.language != "" && r["language"] != x.language
		if r["qid"] != qid || other || seen[r["code"]] {
			continue
		}

		seen[r["code"]] = true
		text := r["answer"]
		for _, l := range x.tables["answer_l10ns"] {
			if r["aid"] != "" && l["aid"] == r["aid"] && (text == "" || l["language"] == x.language) {
				text = l["answer"]
			}
		}

		all = append(all, Option{Code: r["code"], Text: plainText(text)})
	}

	return all
}

// add adds a question, or one for each row of an array.
func (x *structure) add(s *Survey, q record, at int) {
	kind, known := kinds[q["type"]]
	if !known {
		s.Notes = append(s.Notes, Note{q["title"], at, UnknownType, q["type"]})
		return
	}

	column := q["sid"] + "X" + q["gid"] + "X" + q["qid"]
	one := Question{
		Code: q["title"], Kind: kind, Text: x.text(q), columns: []string{q["title"], column},
	}

	for _, o := range fixedOptions[q["type"]] {
		one.Options = append(one.Options, Option{Code: o.Code, Text: x.own(o.Text)})
	}

	if len(one.Options) == 0 && kind == One {
		one.Options = x.options(q["qid"])
	}

	parts := x.parts(q["qid"])
	switch {
	case kind == Several:
		for _, p := range parts {
			one.Options = append(one.Options, Option{
				Code: p["title"], Text: x.text(p),
				columns: []string{q["title"] + "_" + p["title"], q["title"] + "[" + p["title"] + "]", column + p["title"]},
			})
		}
	case strings.Contains(inParts, q["type"]) && len(parts) > 0:
		for _, p := range parts {
			row := one
			row.Code, row.Text = one.Code+"_"+p["title"], strings.TrimSpace(one.Text+" "+x.text(p))
			row.columns = []string{row.Code, one.Code + "[" + p["title"] + "]", column + p["title"]}
			s.Questions = append(s.Questions, row)
		}
		return
	}

	if q["other"] == yes && (kind == One || kind == Several) {
		one.Options = append(one.Options, Option{Code: otherOption, Text: x.otherText(q["qid"]), columns: []string{
			q["title"] + "_other", q["title"] + "[other]", column + "other",
		}})
	}

	s.Questions = append(s.Questions, one)
}

// otherText returns the text of the option "Other", which a survey can replace.
func (x *structure) otherText(qid string) string {
	text := x.own(otherText)
	for _, a := range x.tables["question_attributes"] {
		if a["qid"] == qid && a["attribute"] == "other_replace_text" && plainText(a["value"]) != "" &&
			(a["language"] == "" || a["language"] == x.language) {
			text = plainText(a["value"])
		}
	}

	return text
}

// expression returns on what a question depends: its own condition or that of its group. Both together are no condition
// that Tavolo has. Hidden questions are for computed values.
func (x *structure) expression(q record) string {
	for _, a := range x.tables["question_attributes"] {
		if a["qid"] == q["qid"] && a["attribute"] == "hidden" && a["value"] == "1" {
			return "hidden"
		}
	}

	own, group := strings.TrimSpace(q["relevance"]), ""
	for _, g := range x.tables["groups"] {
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
	tags  = regexp.MustCompile(`<[^>]*>`)
	space = regexp.MustCompile(`\s+`)
	// condition is one comparison in an expression: code.NAOK == "value".
	condition = regexp.MustCompile(`^\(*\s*([A-Za-z0-9_]+)(?:\.NAOK|\.valueNAOK)?\s*==\s*["']([^"']*)["']\s*\)*$`)
	or        = regexp.MustCompile(`\s+(?:or|OR|\|\|)\s+`)
)

// plainText removes the markup of a text.
func plainText(text string) string {
	return strings.TrimSpace(space.ReplaceAllString(html.UnescapeString(tags.ReplaceAllString(text, " ")), " "))
}

// resolveConditions reads on which options of one earlier question each question depends. Other expressions become notes, and
// the question is then always asked.
func (s *Survey) resolveConditions(x *structure) {
	for at, r := range x.sorted() {
		expression := x.expression(r)
		if expression == "" || expression == "1" || kinds[r["type"]] == "" {
			continue
		}

		askedIf, anyOf := s.parseCondition(expression, r["title"])
		if askedIf == "" {
			s.Notes = append(s.Notes, Note{r["title"], at + 1, UnknownCondition, expression})
			continue
		}

		for i := range s.Questions {
			if q := &s.Questions[i]; q.Code == r["title"] || slices.Contains(q.columns, r["title"]) ||
				strings.HasPrefix(q.Code, r["title"]+"_") {
				q.AskedIf, q.AnyOf = askedIf, anyOf
			}
		}
	}
}

// parseCondition returns the question and its options in an expression, or "".
func (s *Survey) parseCondition(expression, of string) (askedIf string, anyOf []string) {
	for _, part := range or.Split(expression, -1) {
		m := condition.FindStringSubmatch(strings.TrimSpace(part))
		if m == nil {
			return "", nil
		}
		question, option := s.chosen(m[1], m[2])
		if question == "" || question == of || askedIf != "" && question != askedIf {
			return "", nil
		}
		askedIf, anyOf = question, append(anyOf, option)
	}

	return askedIf, anyOf
}

// chosen returns the question and the option that a comparison names.
func (s *Survey) chosen(name, value string) (question, option string) {
	for _, q := range s.Questions {
		for _, o := range q.Options {
			switch {
			case q.Kind == One && slices.Contains(q.columns, name) && o.Code == value:
				return q.Code, o.Code
			case q.Kind == Several && slices.Contains(o.columns, name) && value == "Y":
				return q.Code, o.Code
			}
		}
	}

	return "", ""
}
