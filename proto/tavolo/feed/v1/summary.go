package feedv1

import (
	"strings"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Summarized is a message about a decision. Those of earlier versions have no summary.
type Summarized interface {
	GetSummary() *Summary
	GetQuestion() string
	GetOutcome() eventv1.Outcome
}

// Wording returns the current wording of a decision, or "" if it is missing or deleted.
func Wording(decision Summarized) string {
	if summary := decision.GetSummary(); summary.GetAmended() {
		return summary.Wording
	}
	return decision.GetQuestion()
}

// State returns the code of a decision's state; its text has the key outcome/<code>. Without a summary it returns the
// outcome, or "".
func State(decision Summarized) string {
	if summary := decision.GetSummary(); summary != nil || decision.GetOutcome() == eventv1.Outcome_OUTCOME_UNSPECIFIED {
		return summary.GetState()
	}
	return strings.ToLower(strings.TrimPrefix(decision.GetOutcome().String(), "OUTCOME_"))
}
