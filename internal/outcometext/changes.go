package outcometext

import (
	"slices"

	"tavolo/pkg/catalogue"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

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
	add := func(applies bool, sentence string) {
		if applies && !slices.Contains(sentences, sentence) {
			sentences = append(sentences, sentence)
		}
	}

	o := outcome{lang: lang}
	for _, change := range changes {
		if prefix, kind := catalogue.EnumCode(change.GetKindBefore()); kind != "" {
			add(true, catalogue.Sentence(prefix+"/"+kind, lang, nil))
		}
		add(change.GetMatter(), o.say(formerMatterKeys[change.GetMatterBefore()]))
		add(change.GetResult(), o.say(formerResultKeys[change.GetOutcomeBefore()]))
		add(change.GetCount(), o.say("page/former-count"))
		add(change.GetWording(), o.say("page/former-wording"))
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
