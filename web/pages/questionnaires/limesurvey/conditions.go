package limesurvey

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

var (
	// comparisonPattern matches one comparison in a LimeSurvey expression, such as code.NAOK == "value". Its groups are
	// the column and the value.
	comparisonPattern = regexp.MustCompile(`^\(*\s*([A-Za-z0-9_]+)(?:\.NAOK|\.valueNAOK)?\s*==\s*["']([^"']*)["']\s*\)*$`)
	orPattern         = regexp.MustCompile(`\s+(?:or|OR|\|\|)\s+`)
)

func isAlwaysTrue(expression string) bool { return expression == "" || expression == "1" }

// relevance returns the relevance expression (display condition) of a question or a subquestion. LimeSurvey 1.92 stores
// it among the attributes.
func (file *surveyFile) relevance(q record) string {
	return cmp.Or(strings.TrimSpace(q["relevance"]), file.attributes(q["qid"])["relevance"])
}

// displayCondition returns the expression under which LimeSurvey shows a question. It combines the question's own
// condition with the condition of its group.
//
// A hidden question and an old-style condition have no expression. For them the result is a plain description, which
// the import then reports as an unsupported condition.
func (file *surveyFile) displayCondition(q record) string {
	if file.attributes(q["qid"])["hidden"] == "1" {
		return "hidden"
	}

	questionCondition, groupCondition := file.relevance(q), ""
	for _, group := range file.tables["groups"] {
		if group["gid"] == q["gid"] {
			groupCondition = strings.TrimSpace(group["grelevance"])
		}
	}
	for _, oldCondition := range file.tables["conditions"] { // older files have only this table
		if oldCondition["qid"] == q["qid"] && isAlwaysTrue(questionCondition) {
			questionCondition = "conditions: " + oldCondition["cfieldname"]
		}
	}

	switch {
	case isAlwaysTrue(groupCondition):
		return questionCondition
	case isAlwaysTrue(questionCondition):
		return groupCondition
	}

	return groupCondition + " and " + questionCondition
}

// resolveConditions converts LimeSurvey's display conditions to the fields AskedIf and AnyOf of the questions. A
// condition is supported only if it tests the options of a single earlier question. An unsupported condition produces a
// Note, and its question is always asked.
func (s *Survey) resolveConditions(file *surveyFile) {
	for index, original := range file.sortedQuestions() {
		questionCode, expression := original["title"], file.displayCondition(original)
		// One LimeSurvey question may have been imported as several questions, which all have its code as their Source.
		questionIndex := slices.IndexFunc(s.Questions, func(q Question) bool { return q.Source == questionCode })
		if isAlwaysTrue(expression) || questionIndex < 0 {
			continue
		}

		parentQuestion, requiredOptions := s.parseCondition(expression, s.Questions[:questionIndex])
		if parentQuestion == "" {
			note := Note{Question: questionCode, At: index + 1, Reason: UnknownCondition, Detail: expression}
			s.Notes = append(s.Notes, note)
			continue
		}

		for i := range s.Questions {
			// Skip an "other" or comment field that already depends on its option.
			if q := &s.Questions[i]; q.Source == questionCode && q.AskedIf == "" {
				q.AskedIf, q.AnyOf = parentQuestion, requiredOptions
			}
		}
	}
}

// parseCondition parses an expression of the form `q == "a" or q == "b"`, where q is one of the earlier questions. It
// returns the code of that question and the option codes. For any other expression, parentQuestion is "".
func (s *Survey) parseCondition(expression string, earlier []Question) (parentQuestion string, options []string) {
	for _, part := range orPattern.Split(expression, -1) {
		match := comparisonPattern.FindStringSubmatch(strings.TrimSpace(part))
		if match == nil {
			return "", nil
		}

		columnName, value := match[1], match[2]
		question, option := s.findOption(earlier, columnName, value)
		isDifferentQuestion := parentQuestion != "" && question != parentQuestion // all comparisons must test one question
		if question == "" || isDifferentQuestion {
			return "", nil
		}
		parentQuestion, options = question, append(options, option)
	}

	return parentQuestion, options
}

func (s *Survey) findOption(questions []Question, name, value string) (question, option string) {
	matchesName := func(c column) bool {
		matchesID := s.version >= firstVersionWithIDs && name == c.idName
		return name == c.code || name == c.numberedName || matchesID
	}

	for _, q := range questions {
		for _, o := range q.Options {
			matchesSingleChoice := q.Kind == One && matchesName(q.column) && o.Code == value
			matchesCheckbox := q.Kind == Several && matchesName(o.column) && value == tickedValue
			if !matchesSingleChoice && !matchesCheckbox {
				continue
			}
			if question != "" { // a second match: name is the code of one question and the id of another
				return "", ""
			}
			question, option = q.Code, o.Code
		}
	}

	return question, option
}
