package questionnaires

import (
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/catalogue"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/site/doc"
)

// A condition in the form for a new questionnaire names options by their wording, so that it follows them when the
// facilitator reorders them. If an option is reworded or removed, the form is refused.

// condition says after which answers a question is asked. The zero value asks it of everyone.
type condition struct {
	// question is the number of an earlier question in the form, from 1.
	question int
	options  []string
}

// fields returns the values of the fields "if-question" and "if-options".
func (c condition) fields() (question, options string) {
	if c.question == 0 {
		return "", ""
	}
	return doc.Itoa(c.question), strings.Join(c.options, "\n")
}

// existingCondition returns the condition of a question of an existing questionnaire.
func existingCondition(loc doc.Locale, view *apiv1.QuestionnaireView, question *apiv1.QuestionView) (c condition) {
	for i, parent := range view.Questions {
		for _, o := range parent.Options {
			if parent.Code == question.AskedIf && slices.Contains(question.AnyOf, o.Code) {
				c.question, c.options = i+1, append(c.options, OptionText(loc, parent.Kind, o))
			}
		}
	}
	return c
}

// setCondition adds the condition in the form to the question with an index there, or returns what is wrong with it.
// earlier has the questions before it, and numbers maps their numbers in the form to those among earlier.
func setCondition(
	loc doc.Locale, form url.Values, index int, question *commandv1.NewQuestion, earlier []*commandv1.NewQuestion,
	numbers map[uint32]uint32,
) (problem string) {
	typedNumber := strings.TrimSpace(valueAt(form, "if-question", index))
	wordings := nonEmptyLines(valueAt(form, "if-options", index))
	if typedNumber == "" && len(wordings) == 0 {
		return ""
	}

	parent, _ := loc.ParseNumber(typedNumber)
	if question.AskedIf = numbers[parent]; question.AskedIf == 0 || len(wordings) == 0 {
		return loc.Say("page/ask-if-incomplete", "n", index+1)
	}

	for _, wording := range wordings {
		options := optionsWorded(earlier[question.AskedIf-1], wording)
		if len(options) == 0 {
			return loc.Say("page/ask-if-unknown", "n", index+1, "parent", parent, "what", typed.Own(wording))
		}
		question.AnyOf = append(question.AnyOf, options...)
	}

	slices.Sort(question.AnyOf)
	question.AnyOf = slices.Compact(question.AnyOf)
	return ""
}

// optionsWorded returns the numbers of the options with a wording. The degrees of a scale and "none of these" match in
// any language, because the facilitator can change it while writing.
func optionsWorded(question *commandv1.NewQuestion, wording string) (numbers []uint32) {
	for i, option := range question.Options {
		if sameName(option.Title.GetClear(), wording) {
			numbers = append(numbers, uint32(i+1))
		}
	}
	if len(numbers) > 0 {
		return numbers
	}

	for _, builtIn := range questionnaire.Outline(0, question.Kind, 0).Options {
		for _, language := range catalogue.Languages() {
			if sameName(OptionText(doc.Locale(language), question.Kind, &apiv1.OptionResult{Code: builtIn.Code}), wording) {
				number, _ := strconv.Atoi(builtIn.Code) // all codes of options are numbers
				return []uint32{uint32(number)}
			}
		}
	}

	return nil
}

// valueAt returns the value of a field that each question of the form has, or "".
func valueAt(form url.Values, name string, index int) string {
	if index < len(form[name]) {
		return form[name][index]
	}
	return ""
}

// nonEmptyLines returns the lines of a field, without surrounding spaces.
func nonEmptyLines(text string) (lines []string) {
	for line := range strings.Lines(text) {
		if line = typed.Line(line); line != "" {
			lines = append(lines, line)
		}
	}
	return lines
}
