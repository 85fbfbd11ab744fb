package decisions

import (
	"cmp"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/readmodel/requeststage"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/outcometext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// This file says what a decision is called, and how far it has come.

// Words words the outcome, with the names that the reader may know.
func (b Builder) Words() outcometext.Words { return b.OutcomeWords(b.Decision.Summary, b.KnownNames()) }

// KnownNames returns the people in the outcome whom the reader may know.
func (b Builder) KnownNames() outcometext.Names {
	return outcometext.Names{
		AskedBy: b.knownName(b.Decision.AskedBy), RecordedBy: b.knownName(requeststage.Writer(b.Decision.Request)),
	}
}

// About says what the decision is about. The assumed matter applies if the decision states none.
func (b Builder) About(assumed eventv1.Matter) string {
	return outcometext.About(string(b.Locale), b.Decision.Charter.GetMatter(), assumed)
}

func (b Builder) knownName(participant string) string {
	if participant == "" || b.Anonymous {
		return ""
	}
	return b.Name(participant)
}

func (b Builder) label() decision.Label { return outcometext.LabelOf(b.Decision.Summary) }

// awaitsAnswer is also true before the request is sent.
func awaitsAnswer(view *apiv1.DecisionView) bool {
	return requeststage.IsOpen(view.Summary) && view.Summary.Request.StoppedAt == nil
}

// isStep is false for a final act that answers no request.
func (b Builder) isStep(act *apiv1.ActView) bool {
	return act.Step != 0 && (b.Decision.Request != nil || !decision.IsAnswer(act.Step))
}

func (b Builder) title() string {
	return cmp.Or(usertext.Isolate(feedv1.Wording(b.Decision)), b.Say("page/decision"))
}
