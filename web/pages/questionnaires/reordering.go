package questionnaires

import (
	"net/url"
	"strings"

	"tavolo/pkg/formats/doc"
)

// questionFields lists the inputs that the questionnaire editor has for each question. The "if-" inputs hold the
// question's display condition, and "same" names its equivalent in the 2025 national survey.
var questionFields = []string{"text", "kind", "options", "if-question", "if-options", "same"}

// If the lower question depends on the upper one, swapQuestions changes nothing and returns an error message.
func swapQuestions(loc doc.Locale, form url.Values, first int) (problem string) {
	second := first + 1
	firstIndex, secondIndex := first-1, second-1
	if first < 1 || second > len(form["text"]) {
		return loc.Say("page/stale")
	}

	// parentOf returns the number of the question that the question at index depends on, or 0.
	parentOf := func(index int) int {
		dependsOnNumber, _ := loc.ParseNumber(strings.TrimSpace(valueAt(form, "if-question", index)))
		return int(dependsOnNumber)
	}
	if parentOf(secondIndex) == first {
		return loc.Say("page/ask-order-condition", "n", second, "parent", first)
	}

	for i := range form["if-question"] {
		switch parentOf(i) {
		case first:
			form["if-question"][i] = doc.Itoa(second)
		case second:
			form["if-question"][i] = doc.Itoa(first)
		}
	}
	for _, name := range questionFields {
		if values := form[name]; secondIndex < len(values) {
			values[firstIndex], values[secondIndex] = values[secondIndex], values[firstIndex]
		}
	}

	return ""
}
