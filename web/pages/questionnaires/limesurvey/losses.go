package limesurvey

import (
	"regexp"
	"slices"
	"strings"
)

// unsupportedAttributes lists the LimeSurvey question attributes that the import drops with a warning, grouped by the
// reason that the warning gives. They affect what respondents see or can answer. Other attributes affect only the
// layout, and are dropped silently.
var unsupportedAttributes = map[Reason][]string{
	DroppedFilter: {"array_filter", "array_filter_exclude"},
	DroppedValidation: {
		"min_answers", "max_answers", "exclude_all_others", "min_num_value", "max_num_value", "min_num_value_n",
		"max_num_value_n", "min_num_value_sgqa", "max_num_value_sgqa", "equals_num_value", "num_value_equals_sgqa",
		"em_validation_q", "em_validation_sq", "maximum_chars", "numbers_only", "other_numbers_only", "slider_min",
		"slider_max", "time_limit", "other_comment_mandatory",
	},
	DroppedOrdering: {"random_group", "random_order", "alphasort", "answer_order", "subquestion_order"},
	DroppedContent:  {"prefix", "suffix", "location_mapservice"},
}

// offValues are the values that turn a LimeSurvey question attribute off.
var offValues = []string{"", "0", "N", "normal"}

// mediaPattern matches the HTML elements, such as images and links, that are lost in conversion to plain text.
var mediaPattern = regexp.MustCompile(`(?i)<(script|img|video|audio|iframe|object|embed|a)[\s>]`)

func (s *Survey) addLossNotes(file *surveyFile) {
	for i, q := range file.sortedQuestions() {
		if kindByType[q["type"]] == "" {
			continue
		}

		losses := file.losses(q)
		for _, reason := range []Reason{
			DroppedFilter, DroppedValidation, DroppedDecimals, DroppedOrdering, DroppedExpression, DroppedContent,
		} {
			if details, isLost := losses[reason]; isLost {
				slices.Sort(details)
				detail := strings.Join(slices.Compact(details), ", ")
				s.Notes = append(s.Notes, Note{Question: q["title"], At: i + 1, Reason: reason, Detail: detail})
			}
		}
	}

	if lost := file.surveyLosses(); len(lost) > 0 {
		s.Notes = append(s.Notes, Note{Reason: DroppedSurveySetting, Detail: strings.Join(lost, ", ")})
	}
}

func (file *surveyFile) losses(q record) map[Reason][]string {
	droppedFeatures, attributes := map[Reason][]string{}, file.attributes(q["qid"])
	addIf := func(isLost bool, reason Reason, details ...string) {
		if isLost {
			droppedFeatures[reason] = append(droppedFeatures[reason], details...)
		}
	}

	for reason, names := range unsupportedAttributes {
		for _, name := range names {
			isTurnedOn := !slices.Contains(offValues, attributes[name])
			addIf(isTurnedOn, reason, name+" = "+attributes[name])
		}
	}

	belongsToQuestion := func(row record) bool { return row["qid"] == q["qid"] }
	addIf(slices.ContainsFunc(file.tables["defaultvalues"], belongsToQuestion), DroppedContent, "defaultvalues")
	addIf(strings.TrimSpace(q["preg"]) != "", DroppedValidation, "preg") // validation by regular expression
	acceptsDecimals := kindByType[q["type"]] == Number && attributes["num_value_int_only"] != "1"
	addIf(acceptsDecimals, DroppedDecimals) // Tavolo accepts only integers
	addIf(plainText(file.rawText(q, "help")) != "", DroppedContent, "help")
	addIf(strings.TrimSpace(file.rawText(q, "script")) != "", DroppedContent, "script")

	texts := []string{file.rawText(q, "question"), attributes["other_replace_text"]}
	for _, subquestion := range file.subquestions(q) {
		texts = append(texts, file.rawText(subquestion, "question"))
		displayCondition := file.relevance(subquestion)
		addIf(!isAlwaysTrue(displayCondition), DroppedFilter, subquestion["title"]+": "+displayCondition)
	}
	for _, option := range file.options(q["qid"]) {
		texts = append(texts, option.Text)
	}

	for _, text := range texts {
		expression := expressionPattern.FindString(scriptPattern.ReplaceAllString(text, " "))
		addIf(expression != "", DroppedExpression, expression)
		for _, element := range mediaPattern.FindAllStringSubmatch(text, -1) {
			droppedFeatures[DroppedContent] = append(droppedFeatures[DroppedContent], "<"+strings.ToLower(element[1])+">")
		}
	}

	return droppedFeatures
}

// unsupportedSurveyFields lists the survey-wide settings that are not imported, as LimeSurvey {table, field} pairs.
var unsupportedSurveyFields = [][2]string{
	{"surveys", "additional_languages"}, {"surveys_languagesettings", "surveyls_description"},
	{"surveys_languagesettings", "surveyls_welcometext"}, {"surveys_languagesettings", "surveyls_endtext"},
	{"groups", "group_name"}, {"group_l10ns", "group_name"}, {"groups", "description"}, {"group_l10ns", "description"},
	{"groups", "randomization_group"}, {"questions", "mandatory"}, {"quota", "qlimit"}, {"assessments", "minimum"},
}

func (file *surveyFile) surveyLosses() (names []string) {
	for _, field := range unsupportedSurveyFields {
		table, fieldName := field[0], field[1]
		// "N" is LimeSurvey's value for a setting that is turned off.
		isUsed := func(row record) bool { return !slices.Contains([]string{"", "N"}, plainText(row[fieldName])) }
		featureName := strings.TrimPrefix(fieldName, "surveyls_")
		// These two features are known by the name of their table rather than of a field.
		if table == "quota" || table == "assessments" {
			featureName = table
		}
		if slices.ContainsFunc(file.tables[table], isUsed) && !slices.Contains(names, featureName) {
			names = append(names, featureName)
		}
	}

	return names
}
