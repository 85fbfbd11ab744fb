package pages

import (
	"tavolo/pkg/domain/questionnaire"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// How options and numbers are written and read.

// optionText returns the text of an option. Degrees of a scale and "none of these" have words of their own.
func (l locale) optionText(kind eventv1.QuestionKind, o *apiv1.OptionResult) string {
	switch {
	case kind == eventv1.QuestionKind_QUESTION_KIND_SCALE:
		return l.scaleDegree(o.Code)
	case o.Code == questionnaire.NoneOfThese:
		return l.say("page/ask-none")
	}
	return o.Title
}
