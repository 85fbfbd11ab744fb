package questionnaires

import (
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func takesOnlyCodes(view *apiv1.QuestionnaireView) bool {
	return view.Way == eventv1.AnswerWay_ANSWER_WAY_CODES
}

// takesBothWays reports whether people answer without names under stored terms that fix no way of answering.
func takesBothWays(view *apiv1.QuestionnaireView) bool {
	return view.Way == eventv1.AnswerWay_ANSWER_WAY_UNSPECIFIED && view.Anonymity != eventv1.Anonymity_ANONYMITY_NAMED &&
		view.Respondents != eventv1.Respondents_RESPONDENTS_LINK && !asksOrganisations(view)
}

func codeEntryPath(loc doc.Locale) string { return loc.InLanguage("/rispondi", "/answer") }
