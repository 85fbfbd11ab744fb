package limesurvey

import (
	"regexp"
	"slices"
	"strings"
)

// lostSettings are the attributes of a question that change what respondents read or can answer. The others change only
// its layout.
var lostSettings = map[Reason][]string{
	LostFilter: {"array_filter", "array_filter_exclude"},
	LostLimit: {
		"min_answers", "max_answers", "exclude_all_others", "min_num_value", "max_num_value", "min_num_value_n",
		"max_num_value_n", "min_num_value_sgqa", "max_num_value_sgqa", "equals_num_value", "num_value_equals_sgqa",
		"em_validation_q", "em_validation_sq", "maximum_chars", "numbers_only", "other_numbers_only", "slider_min",
		"slider_max", "time_limit", "other_comment_mandatory",
	},
	LostOrder:   {"random_group", "random_order", "alphasort", "answer_order", "subquestion_order"},
	LostContent: {"prefix", "suffix", "location_mapservice"},
}

// neutralValues are the values with which an attribute has no effect.
var neutralValues = []string{"", "0", "N", "normal"}

// mediaPattern finds the elements whose content plainText drops.
var mediaPattern = regexp.MustCompile(`(?i)<(script|img|video|audio|iframe|object|embed|a)[\s>]`)

// noteLosses adds a note for each kind of loss in each question, and one for the whole survey.
func (s *Survey) noteLosses(file *structure) {
	for position, q := range file.sortedQuestions() {
		if kinds[q["type"]] == "" {
			continue
		}

		losses := file.losses(q)
		for _, reason := range []Reason{LostFilter, LostLimit, WholeNumbers, LostOrder, LostExpression, LostContent} {
			if details, isLost := losses[reason]; isLost {
				slices.Sort(details)
				s.Notes = append(s.Notes, Note{q["title"], position + 1, reason, strings.Join(slices.Compact(details), ", ")})
			}
		}
	}

	if lost := file.surveyLosses(); len(lost) > 0 {
		s.Notes = append(s.Notes, Note{Reason: LostInSurvey, Detail: strings.Join(lost, ", ")})
	}
}

// losses returns what Tavolo does not keep of a question, with the names that LimeSurvey has for it.
func (file *structure) losses(q record) map[Reason][]string {
	losses, attributes := map[Reason][]string{}, file.attributes(q["qid"])
	add := func(isLost bool, reason Reason, details ...string) {
		if isLost {
			losses[reason] = append(losses[reason], details...)
		}
	}

	for reason, names := range lostSettings {
		for _, name := range names {
			add(!slices.Contains(neutralValues, attributes[name]), reason, name+" = "+attributes[name])
		}
	}

	hasDefault := func(row record) bool { return row["qid"] == q["qid"] }
	add(slices.ContainsFunc(file.tables["defaultvalues"], hasDefault), LostContent, "defaultvalues")
	add(strings.TrimSpace(q["preg"]) != "", LostLimit, "preg")
	add(kinds[q["type"]] == Number && attributes["num_value_int_only"] != "1", WholeNumbers)
	add(plainText(file.markup(q, "help")) != "", LostContent, "help")
	add(strings.TrimSpace(file.markup(q, "script")) != "", LostContent, "script")

	texts := []string{file.markup(q, "question"), attributes["other_replace_text"]}
	for _, part := range file.subquestions(q) {
		texts = append(texts, file.markup(part, "question"))
		add(!isAlways(file.relevance(part)), LostFilter, part["title"]+": "+file.relevance(part))
	}
	for _, option := range file.options(q["qid"]) {
		texts = append(texts, option.Text)
	}

	for _, text := range texts {
		expression := expressionPattern.FindString(scriptPattern.ReplaceAllString(text, " "))
		add(expression != "", LostExpression, expression)
		for _, element := range mediaPattern.FindAllStringSubmatch(text, -1) {
			add(true, LostContent, "<"+strings.ToLower(element[1])+">")
		}
	}

	return losses
}

// surveyFields are the fields, by table, whose content no question keeps.
var surveyFields = [][2]string{
	{"surveys", "additional_languages"}, {"surveys_languagesettings", "surveyls_description"},
	{"surveys_languagesettings", "surveyls_welcometext"}, {"surveys_languagesettings", "surveyls_endtext"},
	{"groups", "group_name"}, {"group_l10ns", "group_name"}, {"groups", "description"}, {"group_l10ns", "description"},
	{"groups", "randomization_group"}, {"questions", "mandatory"}, {"quota", "qlimit"}, {"assessments", "minimum"},
}

// surveyLosses returns the names of the fields that the survey uses and Tavolo does not have.
func (file *structure) surveyLosses() (names []string) {
	for _, field := range surveyFields {
		isUsed := func(row record) bool { return !slices.Contains([]string{"", "N"}, plainText(row[field[1]])) }
		name := strings.TrimPrefix(field[1], "surveyls_")
		if field[0] == "quota" || field[0] == "assessments" {
			name = field[0]
		}
		if slices.ContainsFunc(file.tables[field[0]], isUsed) && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}

	return names
}
