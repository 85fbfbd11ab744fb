package limesurvey

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

var (
	// comparisonPattern is one comparison in an expression: code.NAOK == "value".
	comparisonPattern = regexp.MustCompile(`^\(*\s*([A-Za-z0-9_]+)(?:\.NAOK|\.valueNAOK)?\s*==\s*["']([^"']*)["']\s*\)*$`)
	orPattern         = regexp.MustCompile(`\s+(?:or|OR|\|\|)\s+`)
)

// isAlways reports whether an expression is no condition.
func isAlways(expression string) bool { return expression == "" || expression == "1" }

// relevance returns the expression of a question or a subquestion. Version 1.92 has it among the attributes.
func (file *structure) relevance(q record) string {
	return cmp.Or(strings.TrimSpace(q["relevance"]), file.attributes(q["qid"])["relevance"])
}

// expression returns on what a question depends: its own condition or that of its group. Both together are no condition
// that Tavolo has. Hidden questions are for computed values.
func (file *structure) expression(q record) string {
	if file.attributes(q["qid"])["hidden"] == "1" {
		return "hidden"
	}

	own, group := file.relevance(q), ""
	for _, g := range file.tables["groups"] {
		if g["gid"] == q["gid"] {
			group = strings.TrimSpace(g["grelevance"])
		}
	}
	for _, c := range file.tables["conditions"] { // older files have only this table
		if c["qid"] == q["qid"] && isAlways(own) {
			own = "conditions: " + c["cfieldname"]
		}
	}

	switch {
	case isAlways(group):
		return own
	case isAlways(own):
		return group
	}

	return group + " and " + own
}

// resolveConditions reads on which options of one earlier question each question depends. Other expressions become
// notes, and the question is then always asked.
func (s *Survey) resolveConditions(file *structure) {
	for position, row := range file.sortedQuestions() {
		expression := file.expression(row)
		first := slices.IndexFunc(s.Questions, func(q Question) bool { return q.Source == row["title"] })
		if isAlways(expression) || first < 0 {
			continue
		}

		askedIf, anyOf := s.parseCondition(expression, s.Questions[:first])
		if askedIf == "" {
			s.Notes = append(s.Notes, Note{row["title"], position + 1, UnknownCondition, expression})
			continue
		}

		for i := range s.Questions {
			if q := &s.Questions[i]; q.Source == row["title"] && q.AskedIf == "" { // a box can depend on its option
				q.AskedIf, q.AnyOf = askedIf, anyOf
			}
		}
	}
}

// parseCondition returns the earlier question and its options in an expression, or "".
func (s *Survey) parseCondition(expression string, earlier []Question) (askedIf string, anyOf []string) {
	for _, part := range orPattern.Split(expression, -1) {
		match := comparisonPattern.FindStringSubmatch(strings.TrimSpace(part))
		if match == nil {
			return "", nil
		}

		question, option := s.findOption(earlier, match[1], match[2])
		if question == "" || (askedIf != "" && question != askedIf) {
			return "", nil
		}
		askedIf, anyOf = question, append(anyOf, option)
	}

	return askedIf, anyOf
}

// findOption returns the question and the option that a comparison names. It returns "" if there are two, because the
// name is the code of one question and the id of another.
func (s *Survey) findOption(questions []Question, name, value string) (question, option string) {
	isNamed := func(c column) bool {
		return name == c.code || name == c.numbers || (name == c.ids && s.version >= firstVersionWithIDs)
	}

	for _, q := range questions {
		for _, o := range q.Options {
			isAnswer := q.Kind == One && isNamed(q.column) && o.Code == value
			isTicked := q.Kind == Several && isNamed(o.column) && value == chosenOption
			if !isAnswer && !isTicked {
				continue
			}
			if question != "" {
				return "", ""
			}
			question, option = q.Code, o.Code
		}
	}

	return question, option
}
