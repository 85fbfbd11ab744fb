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
		return "put_off" // the question was postponed
	}

	switch s.OutcomeReason {
	case eventv1.OutcomeReason_OUTCOME_REASON_UNSPECIFIED:
		return "unsaid" // the closing event gives no reason
	case eventv1.OutcomeReason_OUTCOME_REASON_NO_QUORUM:
		if count := s.Count(); count != nil && count.Present >= count.Needed {
			return "no_quorum_of" // "no quorum of a constituency": the overall quorum was met, but not a group's own
		}
	case eventv1.OutcomeReason_OUTCOME_REASON_TIE_DEFERRED:
		if s.AwaitsLot() {
			return "lot_awaited" // a random draw will break the tie
		}
	case eventv1.OutcomeReason_OUTCOME_REASON_NOT_ANSWERED:
		switch {
		case s.Charter.GetRule().GetMethod() == eventv1.Method_METHOD_SOLE:
			return "holder_silent" // the sole decider (the rule's Holder) voted neither for nor against
		case s.ballotCount() == 0:
			return "nobody_voted"
		}
	}

	return strings.ToLower(strings.TrimPrefix(s.OutcomeReason.String(), "OUTCOME_REASON_"))
}

// ballotCount returns how many ballots are known to have been cast.
func (s *State) ballotCount() int {
	if secretResult := s.Opened; secretResult != nil { // a secret vote whose ballots have been counted
		return len(secretResult.Receipts) // one receipt per ballot
	}
	if reportedTotals := s.Secret; reportedTotals != nil { // a vote for which only totals were entered
		return max(len(reportedTotals.TookPart), int(tallyWeight(reportedTotals.Total))) // either may be missing
	}
	return len(s.Ballots)
}
