package outcometext

import (
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/readmodel/outcomesummary"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

var endingKeys = map[decision.Label]string{
	decision.LabelReversed: "page/settled-reversed", decision.LabelNotDone: "page/settled-blocked",
	decision.LabelReplaced: "page/settled-replaced", decision.LabelCalledOff: "page/settled-called-off",
}

var lastWordKeys = map[string]string{
	"": "page/settled-last-word", "yes": "page/settled-yes", "in_part": "page/settled-in-part", "no": "page/settled-no",
	"answered": "page/settled-answered",
}

// Settlement says who settled a matter, after a sentence on someone's part in it. It has no name and no typed text, and
// does not say whether advice was followed, so every reader can get it.
func Settlement(lang string, summary *feedv1.Summary) string {
	o := outcome{Summary: summary, lang: lang, label: LabelOf(summary)}
	switch {
	case outcomesummary.Has(summary, outcomesummary.RuleReplaced): // each rule can give another result and last word
		return o.say("page/settled-rule-replaced")
	case o.label == decision.LabelRejected:
		return o.rejection()
	case !o.label.IsAdopted():
		return ""
	}

	var ending string
	if key := endingKeys[o.label]; key != "" {
		ending = o.say(key)
	} else if outcomesummary.Has(summary, outcomesummary.Overruled) { // a file can state both a no and a yes
		ending = o.say("page/settled-reversed")
	}

	switch kind := decision.Kind(o.Kind); {
	case o.Way == decision.WayElsewhere && !o.Outside.GetHeard():
		return join(o.outsideDecider(), o.say("page/outcome-only-told"), ending)
	case kind == decision.KindOutside:
		return join(o.outsideDecider(), ending, o.legalCheck())
	case ending != "":
		return ending
	case kind == decision.KindRequest:
		return o.lastWord()
	case o.legalCheck() != "":
		return o.legalCheck()
	case o.Way == decision.WayAgreement:
		return o.say("page/settled-group")
	case outcomesummary.Has(summary, outcomesummary.Claimed):
		return o.say("page/settled-claimed")
	case outcomesummary.Has(summary, outcomesummary.Consent): // someone may have set an objection aside
		return o.say("page/proposal-passed") + "."
	}
	return o.say("page/settled-vote")
}

func (o outcome) rejection() string {
	text := o.say("page/settled-rejected")
	if outcomesummary.Has(o.Summary, outcomesummary.Veto) {
		text = o.say("page/settled-veto")
	} else if o.Outside != nil {
		text = join(o.outsideDecider(), text)
	}

	if outcomesummary.Has(o.Summary, outcomesummary.Overruled) {
		return join(text, o.say("page/settled-reversed"))
	}
	return text
}

// legalCheck is for an outcome that is no request, and so awaits no other answer.
func (o outcome) legalCheck() string {
	switch {
	case o.label == decision.LabelRefused:
		return o.say("page/settled-check-refused")
	case o.Request != nil && o.Request.Answer == "" && endingKeys[o.label] == "":
		return o.say("page/settled-check-due")
	}
	return ""
}

func (o outcome) lastWord() string {
	answer := o.Request.GetAnswer()
	whose := o.say("page/last-word-of-management")
	isPassedOn := o.Request.GetPassedOnAt() != nil && (answer == "" || o.Request.WrittenDown)
	if isPassedOn || o.Request.GetToOtherBody() {
		whose = o.say("page/last-word-of-other-body")
	}

	if answer == "no" && o.label != decision.LabelRefused { // a file can state a later yes
		answer = "answered"
	}
	return o.say(lastWordKeys[answer], "whose", whose)
}
