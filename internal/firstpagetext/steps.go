package firstpagetext

import apiv1 "tavolo/proto/tavolo/api/v1"

// Step is one thing to do.
type Step struct {
	// Action says who should do what, without a full stop.
	Action string
	// Reason is a sentence that quotes the decision, if it may be quoted.
	Reason string
}

var stepKeys = map[string]struct{ action, withQuote, withoutQuote string }{
	"answer":           {"page/first-do-answer", "page/first-why-answer", "page/first-why-answer-unquoted"},
	"hear":             {"page/first-do-hear", "page/first-why-hear", "page/first-why-hear-unquoted"},
	"talk_again":       {"page/first-do-talk", "page/first-why-talk", "page/first-why-talk-unquoted"},
	"talk_after_visit": {"page/first-do-talk-visit", "page/first-why-talk-visit", "page/first-why-talk-visit"},
	"visit":            {"page/first-do-visit", "page/first-why-visit", "page/first-why-visit"},
}

// Steps words the things to do. It skips a code that it does not know.
func (w Writer) Steps(page *apiv1.FirstPage) (steps []Step) {
	for _, step := range page.GetNextSteps() {
		keys, isKnown := stepKeys[step.Code]
		if !isKnown {
			continue
		}

		group := w.GroupTitle(step.Initiative)
		reason := w.say(keys.withoutQuote, "group", group)
		if quote := step.Decision; quote.GetWording() != "" {
			reason = w.say(keys.withQuote, "quote", w.quoted(quote.Wording), "wait", w.Waited(quote.At), "outcome", w.outcome(quote))
		}
		steps = append(steps, Step{Action: w.say(keys.action, "group", group), Reason: reason})
	}
	return steps
}
