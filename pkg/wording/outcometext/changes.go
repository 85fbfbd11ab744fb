package outcometext

import (
	"slices"

	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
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

var formerFollowedKeys = map[eventv1.Followed]string{
	eventv1.Followed_FOLLOWED_YES:     "page/former-followed",
	eventv1.Followed_FOLLOWED_IN_PART: "page/former-followed-in-part",
	eventv1.Followed_FOLLOWED_NO:      "page/former-not-followed",
}

var addedKeys = map[apiv1.LateChangeKind]string{
	apiv1.LateChangeKind_LATE_CHANGE_KIND_OUTCOME_ADDED:           "page/former-added",
	apiv1.LateChangeKind_LATE_CHANGE_KIND_OUTCOME_REPLACED:        "page/former-in-place",
	apiv1.LateChangeKind_LATE_CHANGE_KIND_OUTCOME_AFTER_REOPENING: "page/late-outcome-reopened",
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
		if key := formerFollowedKeys[change.GetFollowedBefore()]; key != "" {
			add(true, o.say(key))
		}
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

// Marks says whether a decision was added or changed after its meeting. It is "" if it was neither.
func Marks(lang string, evaluated *apiv1.EvaluatedDecision) string {
	changed := Changed(lang, evaluated.Changes)
	if key := addedKeys[evaluated.Added]; key != "" {
		return join(outcome{lang: lang}.say(key), changed)
	}
	return changed
}
