package outcomesummary

import (
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// The codes of Summary.circumstances, where the contract describes them.
const (
	Claimed          = "claimed"
	Consent          = "consent"
	Veto             = "veto"
	Overruled        = "overruled"
	RuleReplaced     = "rule_replaced"
	Denied           = "denied"
	AskedAgain       = "asked_again"
	FewSecretBallots = "few_secret_ballots"
)

// Has reports whether a summary, which may be nil, states a circumstance.
func Has(summary *feedv1.Summary, circumstance string) bool {
	return slices.Contains(summary.GetCircumstances(), circumstance)
}

// IsQuestioned reports whether a member has denied an agreement, even if it was replaced since.
func IsQuestioned(summary *feedv1.Summary) bool {
	return decision.Label(summary.GetLabel()) == decision.LabelQuestioned || Has(summary, Denied)
}

func circumstances(vote *decision.State, h followup.History) (codes []string) {
	if vote.Phase != decision.Closed {
		return nil
	}
	add := func(code string, applies bool) {
		if applies {
			codes = append(codes, code)
		}
	}

	isRejected, isDenied := vote.Final() == eventv1.Outcome_OUTCOME_REJECTED, vote.AnswersCounted.GetAnswers().GetAnyDenied()
	_, isRuleReplaced := vote.SettledCharter()
	seemsToStand := vote.IsAdopted() && vote.Kind() == decision.KindDecision && !h.Stage.HasEnded() && h.Stage != followup.Refused
	add(Claimed, isOnlyClaimed(vote))
	add(Consent, decision.ByObjection(vote.Charter.GetRule()) && !vote.IsAgreement())
	add(Veto, isRejected && vote.OutcomeReason == eventv1.OutcomeReason_OUTCOME_REASON_VETO)
	add(Overruled, h.IsOverruled() || (seemsToStand && h.WasSetAside()))
	add(RuleReplaced, isRuleReplaced)
	add(Denied, isDenied)
	add(AskedAgain, isDenied && h.Stage == followup.Replaced && vote.AskedAgainIn() != "" && !decision.IsTakenOver(vote))
	add(FewSecretBallots, vote.SecretResult() != nil && vote.OnlyTotals())
	return codes
}

func isOnlyClaimed(vote *decision.State) bool {
	isObjection := func(act decision.Act) bool { return decision.IsObjection(act.Kind) }
	return vote.DeclaredConsensus() != eventv1.Outcome_OUTCOME_UNSPECIFIED && !decision.WithoutVote(vote.Charter.GetRule()) &&
		len(vote.Ballots) == 0 && vote.ReportedTotals() == nil && !slices.ContainsFunc(vote.Acts, isObjection)
}
