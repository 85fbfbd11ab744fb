package decisions

import (
	"slices"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func (b Builder) timeline(input Input) []timelineStep {
	decided := b.voteStep()
	if b.Decision.ClosedAt != nil && input.MayTakePart {
		minutes := doc.SessionAddress(input.Workspace, doc.SessionOf(b.Decision.Id)) + "/minutes"
		decided.When = decided.When.Add(" · ", b.Link("page/step-minutes", minutes))
	}

	steps := slices.Concat(b.originSteps(input.Origin), b.amendmentSteps(), []timelineStep{decided}, b.followUpSteps())
	for i, step := range slices.Backward(steps) {
		if step.Struck == "" && !step.isWitness {
			steps[i].Current = true
			break
		}
	}

	return append(steps, b.upcomingSteps()...)
}

func (b Builder) originSteps(origin *apiv1.DecisionOrigin) (steps []timelineStep) {
	addsNothing := b.hadNoVote() && origin.GetProposedBy() == "" && b.Date(origin.GetProposedAt()) == b.Date(b.Decision.ClosedAt)
	// An item keeps its day when the day of its past meeting is corrected.
	isAfterClose := b.Decision.ClosedAt != nil && origin.GetProposedAt().AsTime().After(b.Decision.ClosedAt.AsTime())
	if origin.GetProposedAt() != nil && !addsNothing && !isAfterClose {
		steps = append(steps, datedStep(b.Say("page/step-proposed"), b.dateAndAuthor(origin.ProposedAt, origin.ProposedBy)))
	}

	if origin.GetSpeakers() > 0 {
		meetingDate := b.Date(doc.SessionStart(origin.Session))
		stepText := meetingDate
		if !b.Anonymous {
			stepText = b.Say("page/step-speakers", "n", origin.Speakers, "day", meetingDate)
		}
		steps = append(steps, datedStep(b.Say("page/step-discussed"), doc.Plain(stepText)))
	}

	return steps
}

func (b Builder) dateAndAuthor(at *timestamppb.Timestamp, authorID string) doc.Line {
	if authorID == "" || b.Anonymous {
		return doc.Plain(b.Date(at))
	}
	return b.Plain("page/step-by", "day", b.Date(at), "who", b.Name(authorID))
}

// A public page gets at most one step and no texts, because the number of changes would reveal the number of
// objections.
func (b Builder) amendmentSteps() (steps []timelineStep) {
	wasAmended := b.Decision.AmendedInRound
	if b.Anonymous {
		if wasAmended {
			return []timelineStep{newStep(b.Say("page/step-changed"))}
		}
		return nil
	}

	previousText := ""
	if wasAmended {
		previousText = b.Decision.Question
	}

	for i, amendment := range b.Decision.Amendments {
		var previousTextLine doc.Line
		replacesText := previousText != "" && previousText != amendment.Text
		if replacesText {
			previousTextLine = b.Labelled("page/step-before", doc.UserText(previousText)...)
		}
		previousText = amendment.Text

		switch {
		case amendment.Objector != "":
			steps = append(steps, newStep(b.Say("page/step-objection"), b.quoteResolvedObjection(amendment),
				previousTextLine))
		case i == 0 && !replacesText: // the initial text of the proposal is not a change, so it gets no step
		default:
			steps = append(steps, datedStep(b.Say("page/step-changed"), doc.Plain(b.Date(amendment.At)), previousTextLine))
		}
	}

	return steps
}

func (b Builder) quoteResolvedObjection(amendment *apiv1.AmendmentView) (quotation doc.Line) {
	for _, followUp := range b.Decision.Acts {
		isObjection := followUp.Act.GetKind() == eventv1.ActKind_ACT_KIND_OBJECTION_RAISED
		if isObjection && followUp.Act.Objector == amendment.Objector && followUp.Sequence <= amendment.Sequence {
			quotation = b.Quote(amendment.Objector, followUp.Reason)
		}
	}
	return quotation
}

func (b Builder) voteStep() timelineStep {
	view := b.Decision
	switch {
	case b.isStruck():
		return newStep(b.Words().Label)
	case view.Phase == apiv1.DecisionPhase_DECISION_PHASE_CANCELLED:
		return datedStep(b.Say("page/step-cancelled"), doc.Plain(b.Date(view.CancelledAt)))
	case view.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN:
		return newStep(b.Say("page/step-voting"), doc.Plain(b.State()), doc.Plain(b.RuleAndFinalDecider()))
	case b.isMemberRequest():
		return b.stepWithoutVote()
	case view.Phase != apiv1.DecisionPhase_DECISION_PHASE_CLOSED:
		return newStep(b.Say("page/step-posed"), doc.Plain(b.RuleAndFinalDecider()))
	case b.hadNoVote():
		return b.stepWithoutVote()
	}

	title, tally := b.Say("page/step-closed"), view.Tally
	if b.hasOnlyOutcome() {
		title = b.Say("page/step-how-unknown")
	}
	hasYesNoVotes := tally.GetFor()+tally.GetAgainst() > 0 && len(view.Options) == 0
	if hasYesNoVotes && b.visibleCounts().Tally != nil {
		titleKey := "page/step-voted"
		if usesConsentRule(view) {
			titleKey = "page/step-consented"
		}
		title = b.Say(titleKey, "for", tally.For, "against", tally.Against)
	}

	stepText := b.Date(view.ClosedAt)
	conditions := view.Count.GetConditions()
	// An empty Of means that the threshold counts all voters. A decision by consent has no threshold.
	hasSingleThreshold := len(conditions) == 1 && len(conditions[0].Of) == 0 && !usesConsentRule(view)
	if hasYesNoVotes && hasSingleThreshold && !b.Anonymous {
		stepText += ". " + b.Say("page/step-needed", "n", conditions[0].Needed)
	}

	return datedStep(title, doc.Plain(stepText), doc.Plain(b.OutcomeReason()))
}

func (b Builder) stepWithoutVote() timelineStep {
	view := b.Decision
	when := doc.Plain(b.Date(view.ClosedAt))
	if view.RecordedBy != "" && !b.Anonymous {
		when = when.Add(" · " + b.Say("page/step-written-by", "who", b.Name(view.RecordedBy)))
	}

	switch {
	case b.isMemberRequest():
		return datedStep(b.Say("page/step-member-asked"), when)
	case b.isOutside():
		return datedStep(b.methodName(), when)
	case view.Outcome == eventv1.Outcome_OUTCOME_NO_DECISION:
		return datedStep(b.Say("page/means-no-decision"), when, doc.Plain(b.OutcomeReason()))
	case decision.Kind(view.Summary.GetKind()) == decision.KindRequest:
		return datedStep(b.Say("page/step-asked"), when, doc.Plain(b.membersAnswers()))
	}
	return datedStep(b.Say("page/step-agreed"), when, doc.Plain(b.membersAnswers()))
}
