package outcometext

import (
	"slices"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

var formerKindKeys = map[eventv1.FormerKind]string{
	eventv1.FormerKind_FORMER_KIND_DECISION:                 "page/former-decision",
	eventv1.FormerKind_FORMER_KIND_REQUEST:                  "page/former-request",
	eventv1.FormerKind_FORMER_KIND_REQUEST_TO_OTHERS:        "page/former-request-others",
	eventv1.FormerKind_FORMER_KIND_QUESTION:                 "page/former-question",
	eventv1.FormerKind_FORMER_KIND_QUESTION_TO_OTHERS:       "page/former-question-others",
	eventv1.FormerKind_FORMER_KIND_MEMBER_REQUEST:           "page/former-member",
	eventv1.FormerKind_FORMER_KIND_MEMBER_REQUEST_TO_OTHERS: "page/former-member-others",
	eventv1.FormerKind_FORMER_KIND_MANAGEMENT_TOLD:          "page/former-management-told",
	eventv1.FormerKind_FORMER_KIND_MANAGEMENT_HEARD:         "page/former-management-heard",
	eventv1.FormerKind_FORMER_KIND_OTHERS_TOLD:              "page/former-others-told",
	eventv1.FormerKind_FORMER_KIND_OTHERS_HEARD:             "page/former-others-heard",
}

var formerMatterKeys = map[eventv1.Matter]string{
	eventv1.Matter_MATTER_UNSPECIFIED: "page/former-no-matter",
	eventv1.Matter_MATTER_PLANS:       "page/former-plans",
	eventv1.Matter_MATTER_SERVICE:     "page/former-service",
	eventv1.Matter_MATTER_GROUP:       "page/former-group",
}

var formerResultKeys = map[eventv1.Outcome]string{
	eventv1.Outcome_OUTCOME_UNSPECIFIED: "page/former-result",
	eventv1.Outcome_OUTCOME_ADOPTED:     "page/former-adopted",
	eventv1.Outcome_OUTCOME_REJECTED:    "page/former-rejected",
	eventv1.Outcome_OUTCOME_NO_DECISION: "page/former-undecided",
}

// Former says what an outcome was before some corrections, and each thing once. The client has the same sentences.
func Former(lang string, changes ...*eventv1.OutcomeChange) string {
	var sentences []string
	add := func(applies bool, key string) {
		if !applies || key == "" {
			return
		}
		if sentence := (outcome{lang: lang}).say(key); !slices.Contains(sentences, sentence) {
			sentences = append(sentences, sentence)
		}
	}

	for _, change := range changes {
		add(change.GetKindBefore() != 0, formerKindKeys[change.GetKindBefore()])
		add(change.GetMatter(), formerMatterKeys[change.GetMatterBefore()])
		add(change.GetResult(), formerResultKeys[change.GetOutcomeBefore()])
		add(change.GetCount(), "page/former-count")
	}
	return join(sentences...)
}

// Changed is Former for a row that does not say by itself that the outcome was corrected. It is "" without changes.
func Changed(lang string, changes []*eventv1.OutcomeChange) string {
	if len(changes) == 0 {
		return ""
	}

	key := "page/former-changed"
	if changes[len(changes)-1].TakenBack {
		key = "page/former-taken-back"
	}
	return join(outcome{lang: lang}.say(key), Former(lang, changes...))
}
