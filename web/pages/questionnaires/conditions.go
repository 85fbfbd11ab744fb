package questionnaires

import (
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/catalogue"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// This file handles conditional questions in the form for a new questionnaire. A condition refers to options by their
// text, not their position, so it stays valid when the facilitator reorders them. If such an option is reworded or
// removed, the form is rejected.

// displayCondition says that a question is asked only if an earlier question was answered with one of the listed
// options. The zero value means that the question is always asked.
type displayCondition struct {
	// question is the one-based number of the earlier question in the form.
	question int
	options  []string // the texts of the earlier question's options that trigger this question
}

func (c displayCondition) formValues() (question, options string) {
	if c.question == 0 {
		return "", ""
	}
	return doc.Itoa(c.question), strings.Join(c.options, "\n")
}

func conditionOf(loc doc.Locale, view *apiv1.QuestionnaireView, question *apiv1.QuestionView) (c displayCondition) {
	for i, parent := range view.Questions {
		for _, option := range parent.Options {
			if parent.Code == question.AskedIf && slices.Contains(question.AnyOf, option.Code) {
				c.question = i + 1
				c.options = append(c.options, OptionText(loc, parent.Kind, option))
			}
		}
	}
	return c
}

// setCondition parses the condition of the form's question at index, and stores it in question. It returns an error
// message if the condition is invalid.
//
// parsedQuestions contains the questions before this one, without the blank ones. finalNumbers maps a question's
// one-based number in the form to its number in parsedQuestions.
func setCondition(
	loc doc.Locale, form url.Values, index int, question *commandv1.NewQuestion, parsedQuestions []*commandv1.NewQuestion,
	finalNumbers map[uint32]uint32,
) (problem string) {
	dependsOnInput := strings.TrimSpace(valueAt(form, "if-question", index))
	triggerOptions := nonEmptyLines(valueAt(form, "if-options", index))
	if dependsOnInput == "" && len(triggerOptions) == 0 {
		return ""
	}

	parentNumber, _ := loc.ParseNumber(dependsOnInput)
	question.AskedIf = finalNumbers[parentNumber] // 0 if there is no such earlier question
	if question.AskedIf == 0 || len(triggerOptions) == 0 {
		return loc.Say("page/ask-if-incomplete", "n", index+1)
	}

	for _, optionText := range triggerOptions {
		optionNumbers := findOptionsByText(parsedQuestions[question.AskedIf-1], optionText)
		if len(optionNumbers) == 0 {
			isolated := usertext.Isolate(optionText) // right-to-left text must not reorder the message
			return loc.Say("page/ask-if-unknown", "n", index+1, "parent", parentNumber, "what", isolated)
		}
		question.AnyOf = append(question.AnyOf, optionNumbers...)
	}

	slices.Sort(question.AnyOf)
	question.AnyOf = slices.Compact(question.AnyOf)
	return ""
}

// findOptionsByText returns the one-based numbers of a question's options that have the given text. Built-in options,
// such as the points of a scale, match in any language, because the facilitator may switch the language while editing.
func findOptionsByText(question *commandv1.NewQuestion, wording string) (numbers []uint32) {
	for i, option := range question.Options {
		if sameName(option.Title.GetClear(), wording) {
			numbers = append(numbers, uint32(i+1))
		}
	}
	if len(numbers) > 0 {
		return numbers
	}

	// Build a first question (index 0) with no custom options, to get the built-in options of this kind.
	emptyQuestion := questionnaire.Outline(0, question.Kind, 0)
	for _, builtIn := range emptyQuestion.Options {
		for _, language := range catalogue.Languages() {
			label := OptionText(doc.Locale(language), question.Kind, &apiv1.OptionResult{Code: builtIn.Code})
			if sameName(label, wording) {
				number, _ := strconv.Atoi(builtIn.Code) // all codes of options are numbers
				return []uint32{uint32(number)}
			}
		}
	}

	return nil
}

func valueAt(form url.Values, name string, index int) string {
	if index < len(form[name]) {
		return form[name][index]
	}
	return ""
}

func nonEmptyLines(text string) (lines []string) {
	for line := range strings.Lines(text) {
		if line = usertext.Line(line); line != "" {
			lines = append(lines, line)
		}
	}
	return lines
}
