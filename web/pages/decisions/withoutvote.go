package decisions

import (
	"cmp"
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/wording/ruletext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file describes agreements and outside decisions. Their record has the events of a vote, but no one voted.

func (b Builder) hadNoVote() bool { return decision.WithoutVote(b.Decision.Charter.GetRule()) }

func (b Builder) isMemberRequest() bool {
	return b.Decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_ASKED
}

// A struck decision keeps nothing of how it was made, so its page cannot tell whether there was a vote.
func (b Builder) isStruck() bool {
	return b.Decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_STRUCK
}

func (b Builder) hasOnlyOutcome() bool {
	view := b.Decision
	isStated := view.StatedOutcome != eventv1.Outcome_OUTCOME_UNSPECIFIED ||
		view.OutcomeReason == eventv1.OutcomeReason_OUTCOME_REASON_CLAIMED
	votes := view.Tally.GetFor() + view.Tally.GetAgainst() + view.Tally.GetAbstain()
	hasBallots := len(view.Ballots) > 0 || view.Headcount.GetBallots() > 0
	return isStated && votes == 0 && !hasBallots && !view.Charter.GetSecret()
}

func (b Builder) isOutside() bool {
	return b.Decision.Charter.GetRule().GetMethod() == eventv1.Method_METHOD_ELSEWHERE
}

func (b Builder) methodName() string {
	rule := b.Decision.Charter.GetRule()
	return ruletext.Method(string(b.Locale), rule.GetMethod(), rule.GetByManagement())
}

// membersAnswers is empty until the answers are counted, and if only a few members answered and none denied.
func (b Builder) membersAnswers() string {
	switch answers := b.Decision.Answers; {
	case answers == nil || b.Anonymous:
		return ""
	case answers.Confirmed != nil:
		return b.Say("page/agreement-answers", "yes", answers.GetConfirmed(), "no", answers.GetDenied())
	case answers.AnyDenied:
		return b.Say("page/agreement-denied")
	}
	return ""
}

func (b Builder) ratificationKind() string {
	if b.Decision.Charter.GetOnlyAdvises() {
		return b.Say("last_word/advice")
	}
	return cmp.Or(b.Label(b.Decision.Charter.GetRatification()), b.Say("ratification/none"))
}

// evidenceWithoutVote names the commits that recorded the decision, whose events would speak of a vote that was not
// held, or of which nothing is known.
func (b Builder) evidenceWithoutVote(commit *apiv1.Proof) []string {
	switch {
	case !slices.Contains(commit.Events, "voting_opened") && !slices.Contains(commit.Events, "voting_closed"):
		return nil
	case b.isOutside():
		return []string{b.methodName()}
	case b.hadNoVote() && b.Decision.Outcome == eventv1.Outcome_OUTCOME_NO_DECISION:
		return []string{b.Say("page/means-no-decision")}
	case b.hadNoVote():
		return []string{b.Say("page/step-agreed")}
	case b.hasOnlyOutcome():
		return []string{b.Say("page/step-how-unknown")}
	}
	return nil
}
