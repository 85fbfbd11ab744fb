package decision

import (
	"strings"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Undecided returns why a closed vote led to no decision, as a code of the catalogue's list outcome_reason. It
// returns "" before the close and if there is a decision. It refines the recorded reason with the rule and the
// count, also for records of earlier versions.
func (s *State) Undecided() string {
	if s.Phase != Closed || s.Final() != eventv1.Outcome_OUTCOME_NO_DECISION {
		return ""
	}
	if s.isDeferred() {
		return "put_off"
	}

	switch s.OutcomeReason {
	case eventv1.OutcomeReason_OUTCOME_REASON_UNSPECIFIED:
		return "unsaid"
	case eventv1.OutcomeReason_OUTCOME_REASON_NO_QUORUM:
		if c := s.Count(); c != nil && c.Present >= c.Needed {
			return "no_quorum_of"
		}
	case eventv1.OutcomeReason_OUTCOME_REASON_TIE_DEFERRED:
		if s.AwaitsLot() {
			return "lot_awaited"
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

// ballotCount returns how many ballots are known to have been cast.
func (s *State) ballotCount() int {
	if s.Opened != nil {
		return len(s.Opened.Receipts)
	}
	if s.Secret != nil {
		return max(len(s.Secret.TookPart), int(tallyWeight(s.Secret.Total)))
	}
	return len(s.Ballots)
}
