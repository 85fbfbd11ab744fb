package decisions

import (
	"slices"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/edition"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Outcome renders the result of a closed vote, with the totals, the quorum and the thresholds that led to it. For a
// vote that is not closed it returns a placeholder.
func (b Builder) Outcome() (blocks []doc.Block) {
	decision := b.Decision
	if decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN {
		return []doc.Block{b.Empty("page/no-count-yet")}
	}
	if decision.Phase != apiv1.DecisionPhase_DECISION_PHASE_CLOSED {
		return []doc.Block{b.Empty("page/no-outcome-yet")}
	}

	if b.isOutside() {
		return []doc.Block{doc.Paragraph(doc.Plain(b.Words().Whose))}
	}

	isYesNo := len(decision.Options) == 0
	headline := b.Result()
	if isYesNo && b.LaterState(decision) != "" { // omit a later state such as "in progress", which is shown above
		headline = doc.Strong(b.passed())
	}
	if slices.ContainsFunc(decision.Options, isWinner) {
		headline = b.Labelled("page/chosen", headline...)
	}
	if reason := b.OutcomeReason(); reason != "" {
		headline = headline.Add(". " + reason + ".")
	}

	blocks = append(blocks, doc.Block{Para: &doc.Para{Line: headline, Class: "outcome"}})
	if isYesNo {
		blocks = append(blocks, b.lotExplanation()...)
	} else {
		blocks = append(blocks, b.optionResults()...)
	}

	if reason := b.hiddenCountsReason(); reason != "" {
		blocks = append(blocks, doc.Paragraph(doc.Plain(reason+".")))
	}
	if countDetails := doc.Facts(b.countFacts()...); len(countDetails.Facts) > 0 {
		blocks = append(blocks, countDetails)
	}

	return blocks
}

func (b Builder) countFacts() (facts []doc.Fact) {
	if b.hadNoVote() || b.Decision.VotersWithheld {
		return nil
	}

	if b.hasOnlyOutcome() {
		facts = append(facts, b.Fact("page/votes", b.Say("page/not-known")))
		if count := b.Decision.Count; count.GetQuorumPresent() > 0 {
			facts = append(facts, b.FactLines("page/quorum", b.quorumResults(count)))
		}
		return facts
	}

	if tally := b.Decision.Tally; tally.GetFor()+tally.GetAgainst()+tally.GetAbstain() > 0 {
		totals := b.tallyText(tally)
		if b.visibleCounts().Tally == nil {
			totals = b.Say("page/few") // also after a correction, which need not be public
		}
		facts = append(facts, b.Fact("page/votes", totals))
	}

	if count := b.Decision.Count; count != nil {
		facts = append(facts, b.FactLines("page/quorum", b.quorumResults(count)))
		facts = append(facts, b.FactLines("page/thresholds", b.thresholdResults(count)))
		if count.Tie {
			facts = append(facts, b.Fact("page/tie", b.tieSentence("page/tie-was")))
		}
	}

	return facts
}

// Public pages omit attendance figures that could identify people.
func (b Builder) quorumResults(count *apiv1.CountView) (lines []doc.Line) {
	verdictText := func(present, needed uint32) string {
		if present >= needed {
			return " " + b.Say("page/quorum-met")
		}
		return " " + b.Say("page/quorum-missed")
	}

	if count.QuorumNeeded > 0 {
		textKey := "page/quorum-was"
		byWeight := b.Decision.Charter.GetRule().GetQuorum().GetByWeight()
		if byWeight {
			textKey = "page/quorum-weight-was"
		}
		attendanceText := b.Say(textKey, "there", count.QuorumPresent, "needed", count.QuorumNeeded)
		if count.AtOpening {
			attendanceText += " " + b.Say("page/quorum-at-opening")
		}

		mustHideWeights := byWeight && b.Anonymous // a public sum of vote weights could reveal who was absent
		if mustHideWeights || !b.mayShowAttendance(count.QuorumPresent, b.visibleCounts().Voters) {
			attendanceText = b.Say("page/few")
		}

		lines = append(lines, doc.Plain(attendanceText+verdictText(count.QuorumPresent, count.QuorumNeeded)))
	}

	for _, quorum := range count.Quorums {
		groupName := b.Constituency(quorum.Constituency)
		attendanceText := b.Say("page/quorum-was-of", "who", groupName, "there", quorum.Present, "needed", quorum.Needed)
		if !b.mayShowAttendance(quorum.Present, b.combinedHeadCount(quorum.Constituency)) {
			attendanceText = b.Say("page/quorum-of", "who", groupName, "needed", quorum.Needed)
		}
		lines = append(lines, doc.Plain(attendanceText+verdictText(quorum.Present, quorum.Needed)))
	}

	if len(lines) == 0 {
		lines = append(lines, b.Plain("page/quorum-none"))
	}

	return lines
}

func (b Builder) thresholdResults(count *apiv1.CountView) (lines []doc.Line) {
	for index, condition := range count.Conditions {
		verdict := b.Say("page/threshold-missed")
		if condition.Passed {
			verdict = b.Say("page/threshold-met")
		}

		groupPrefix := ""
		if len(condition.Of) > 0 {
			groupPrefix = b.Constituencies(condition.Of) + ": "
		}

		var countsText string
		switch {
		case !b.mayShowConditionCounts(index, condition):
			countsText = b.Say("page/few")
		case usesConsentRule(b.Decision) && index == 0: // the first condition of consent is that nobody objects
			didNotVote := condition.Base - condition.For - condition.Against - condition.Abstain
			countsText = b.Say("page/consent-was", "for", condition.For, "against", condition.Against, "silent", didNotVote)
		default:
			countsText = b.Say("page/threshold-was", "for", condition.For, "base", condition.Base, "needed", condition.Needed)
		}
		lines = append(lines, doc.Plain(groupPrefix+countsText+" "+verdict))
	}

	return lines
}

func lacksStakeholderAgreement(view *apiv1.DecisionView) bool {
	return view.Outcome == eventv1.Outcome_OUTCOME_REJECTED && view.Tally.GetFor() > view.Tally.GetAgainst() &&
		view.Charter.GetRule().GetMethod() == eventv1.Method_METHOD_CONSTITUENCIES
}

// OutcomeReason explains an outcome that the totals do not make obvious, such as a tie-break or a missed quorum. It
// returns "" if there is nothing to explain.
func (b Builder) OutcomeReason() string {
	view := b.Decision
	reason := b.Label(view.OutcomeReason)
	if view.Undecided != "" {
		reason = b.Say("outcome_reason/" + view.Undecided)
	}
	// If a stakeholder group blocked the proposal, say so. Public (Anonymous) pages must not, because that would
	// reveal that a majority was in favour, even if the totals are hidden.
	if reason == "" && !b.Anonymous && lacksStakeholderAgreement(view) {
		reason = b.Say("page/side-missing")
	}

	isRepeatedVote := view.Charter.GetRule().GetCall() == decision.SecondCall
	if isRepeatedVote && view.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED {
		repeatedVoteNote := b.Say("outcome_reason/second_call")
		if reason == "" {
			return repeatedVoteNote
		}
		return repeatedVoteNote + ". " + reason
	}

	return reason
}

// statedTime omits the noon that stands for a whole day in past minutes. Minutes that were approved earlier have it.
func (b Builder) statedTime(at *timestamppb.Timestamp) string {
	isWholeDay := b.Decision.FromPastMinutes && at.AsTime().Equal(italy.Noon(at.AsTime()))
	if isWholeDay && edition.Number(string(b.Locale)) >= edition.AsSaid {
		return b.Date(at)
	}
	return b.Moment(at)
}

// State returns a sentence about the vote's phase, such as open or closed, with the closing time if it is known.
func (b Builder) State() string {
	decision := b.Decision
	switch {
	case decision.Stopped:
		return b.Say("page/stopped")
	case decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_CANCELLED:
		if b.Anonymous {
			return b.Say("page/cancelled")
		}
		return cancellationText(b.Locale, decision)
	case decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN && decision.ClosesAt != nil:
		return b.Say("page/open-until", "when", b.Moment(decision.ClosesAt))
	case decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN:
		return b.Say("page/open")
	case b.isMemberRequest(), decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED && b.hadNoVote():
		return b.Say("page/without-vote")
	case decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED && b.hasOnlyOutcome():
		return b.Say("page/stated-on", "day", b.Date(decision.ClosedAt))
	case decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED && decision.ClosedAt != nil:
		return b.Say("page/closed-at", "when", b.statedTime(decision.ClosedAt))
	case decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED:
		return b.Say("page/closed")
	case decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_STRUCK:
		return b.Say("page/struck")
	}

	return b.Say("page/not-open")
}

// ShownTally formats the totals of a closed vote. It returns "" if there are none, or the reader may not know them.
func (b Builder) ShownTally() string {
	tally := b.Decision.Tally
	if tally.GetFor()+tally.GetAgainst()+tally.GetAbstain() == 0 || b.visibleCounts().Tally == nil {
		return ""
	}
	return b.tallyText(tally)
}

func (b Builder) tallyText(tally *eventv1.Tally) string {
	if tally == nil {
		return ""
	}
	if tally.AbstainUnknown {
		return b.Say("page/tally-partial", "for", tally.For, "against", tally.Against)
	}
	return b.Say("page/tally", "for", tally.For, "against", tally.Against, "abstain", tally.Abstain)
}

func cancellationText(loc doc.Locale, decision *apiv1.DecisionView) string {
	switch {
	case decision.KeyLost:
		return loc.Say("page/cancelled-key-lost")
	case decision.CancelledBecause != "":
		return loc.Say("page/cancelled-why", "reason", decision.CancelledBecause)
	}
	return loc.Say("page/cancelled")
}
