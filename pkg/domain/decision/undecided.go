package decision

import (
	"strings"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// NoDecisionReason returns a code that says why a closed vote led to no decision. The code is a key under
// outcome_reason in the translation catalogue. It returns "" before the close, and if the vote reached a decision.
//
// The code can be more specific than the recorded OutcomeReason, even for old events, because it is also derived from
// the rule and the count.
func (s *State) NoDecisionReason() string {
	if s.Phase != Closed || s.Final() != eventv1.Outcome_OUTCOME_NO_DECISION {
		return ""
	}
	if s.isPostponed() {
		return "put_off"
	}

	switch s.OutcomeReason {
	case eventv1.OutcomeReason_OUTCOME_REASON_UNSPECIFIED:
		return "unsaid"
	case eventv1.OutcomeReason_OUTCOME_REASON_NO_QUORUM:
		if count := s.Count(); count != nil && count.Present >= count.Needed {
			return "no_quorum_of"
		}
	case eventv1.OutcomeReason_OUTCOME_REASON_TIE_DEFERRED:
		if s.AwaitsLot() {
			return "lot_awaited"
		}
		if HasThresholdsBySide(s.Charter.GetRule()) {
			return "tie_of_side"
		}
	case eventv1.OutcomeReason_OUTCOME_REASON_NOT_ANSWERED:
		switch {
		case s.Charter.GetRule().GetMethod() == eventv1.Method_METHOD_SOLE:
			return "holder_silent"
		case s.ballotCount() == 0:
			return "nobody_voted"
		}
	}

	return strings.ToLower(strings.TrimPrefix(s.OutcomeReason.String(), "OUTCOME_REASON_"))
}

func (s *State) ballotCount() int {
	if secretResult := s.SecretResult(); secretResult != nil {
		return countedBallots(secretResult)
	}
	if reportedTotals := s.ReportedTotals(); reportedTotals != nil {
		return max(len(reportedTotals.TookPart), int(tallyWeight(reportedTotals.Total))) // either may be missing
	}
	return len(s.Ballots)
}
