package minutes

import (
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/readmodel/requeststage"
	"tavolo/pkg/wording/outcometext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/web/pages/decisions"
)

// Minutes say what the meeting agreed. This file keeps out the sending of requests, and what follows from tasks later.
// Minutes that an earlier version approved have both, and keep them.

func (b builder) saysOnlyAgreed() bool { return !b.input.Session.GetMinutesFrame().GetTellsSending() }

func (b builder) wordsAsApproved(summary *feedv1.Summary, names outcometext.Names) outcometext.Words {
	if b.saysOnlyAgreed() {
		return b.withAddressee(summary, outcometext.InMinutes(string(b.Locale), summary, names))
	}
	return outcometext.AsPublished(string(b.Locale), summary, names)
}

func (b builder) wordsAfterLabel(summary *feedv1.Summary, names outcometext.Names) outcometext.Words {
	if !b.saysOnlyAgreed() || b.input.Session.GetMinutesFrame().GetUnexplained() {
		return b.wordsAsApproved(summary, names)
	}
	return b.withAddressee(summary, outcometext.AfterLabelInMinutes(string(b.Locale), summary, names))
}

// withAddressee replaces "request or opinion", because signed minutes should not say one or the other.
func (b builder) withAddressee(summary *feedv1.Summary, words outcometext.Words) outcometext.Words {
	isGroupRequest := summary.GetKind() == string(decision.KindRequest) && !summary.Request.GetOpenQuestion()
	if b.isFormal() && isGroupRequest && words.Whose != "" && words.To != "" {
		words.Whose = b.Say("page/request-addressee", "to", words.To)
	}
	return words
}

// atClose returns an outcome as the meeting knew it, and who wrote down its answer or its sending.
func (b builder) atClose(view *apiv1.DecisionView) (summary *feedv1.Summary, recordedBy string) {
	for _, outcome := range b.input.Session.GetMinutesFrame().GetOutcomesAtClose() {
		if outcome.Decision != view.Id {
			continue
		}
		for _, step := range outcome.Steps {
			if decision.IsAnswer(step.Step) || step.Step == eventv1.FollowUpStep_FOLLOW_UP_STEP_SENT && recordedBy == "" {
				recordedBy = step.RecordedBy
			}
		}
		return outcome.Summary, recordedBy
	}

	return view.Summary, requeststage.Writer(view.Request)
}

// isOnlyAsked reports whether the minutes call an outcome a request, because its label would say whether it was sent.
func (b builder) isOnlyAsked(summary *feedv1.Summary) bool {
	label := outcometext.LabelOf(summary)
	return b.saysOnlyAgreed() && (label == decision.LabelUnsent || label == decision.LabelWaiting)
}

func (b builder) laterState(summary *feedv1.Summary) string {
	if b.isOnlyAsked(summary) {
		return ""
	}
	return b.LaterState(&apiv1.DecisionView{Summary: summary})
}

// stateInAnnex is that of today, but a decision follows its tasks, and so keeps the state of the close.
func (b builder) stateInAnnex(view *apiv1.DecisionView) string {
	hasTask := slices.ContainsFunc(b.input.Session.GetTasks(), func(t *apiv1.TaskView) bool { return t.Decision == view.Id })
	switch atClose, _ := b.atClose(view); {
	case b.isOnlyAsked(view.Summary):
		return ""
	case b.saysOnlyAgreed() && hasTask && view.Summary.GetKind() == string(decision.KindDecision):
		return b.laterState(atClose)
	}
	return b.LaterState(view)
}

func (b builder) answerInAnnex(renderer decisions.Builder) []doc.Block {
	if b.isOnlyAsked(renderer.Decision.Summary) {
		return nil
	}
	return renderer.ConfirmationStatus(b.wordsAfterLabel(renderer.Decision.Summary, renderer.KnownNames()))
}

func isSendingOrOfTasks(act *apiv1.ActView) bool {
	return act.Step == eventv1.FollowUpStep_FOLLOW_UP_STEP_SENT || act.Act.GetFromTasks()
}

// keepPresumedSendings modifies the builder's own copy of the session. Earlier editions took a request from past minutes
// for sent, if the management had the last word.
func (b builder) keepPresumedSendings() {
	presume := func(summary *feedv1.Summary) {
		isDormant := outcometext.LabelOf(summary) == decision.LabelUnsent && summary.Request.GetDormant()
		if isDormant && summary.WaitsFor == decision.NextStepConfirmation {
			summary.Label, summary.Unsent, summary.Request.Dormant = string(decision.LabelWaiting), false, false
		}
	}

	for _, outcome := range b.input.Session.GetMinutesFrame().GetOutcomesAtClose() {
		presume(outcome.Summary)
	}
	for _, item := range b.input.Session.GetItems() {
		for _, view := range item.Decisions {
			presume(view.Summary)
		}
	}
}

// keepOnlyAgreed modifies the builder's own copy of the session.
func (b builder) keepOnlyAgreed() {
	for _, point := range b.input.Session.GetOpenPoints() {
		point.Steps = slices.DeleteFunc(point.Steps, func(step *apiv1.ReportedStep) bool {
			return step.Step == eventv1.FollowUpStep_FOLLOW_UP_STEP_SENT
		})
	}
	for _, item := range b.input.Session.GetItems() {
		for _, view := range item.Decisions {
			view.Acts = slices.DeleteFunc(view.Acts, isSendingOrOfTasks)
			view.CorrectedActs = slices.DeleteFunc(view.CorrectedActs, isSendingOrOfTasks)
		}
	}
}
