package feedv1

import (
	"strings"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Summarized is any message that describes a decision. GetSummary returns nil for messages from earlier versions of
// Tavolo.
type Summarized interface {
	GetSummary() *Summary
	GetQuestion() string
	GetOutcome() eventv1.Outcome
}

// Wording returns the current text of a decision: its amended text if it was amended, and otherwise its question. It
// returns "" if that text is missing or was erased.
func Wording(decision Summarized) string {
	if summary := decision.GetSummary(); summary.GetAmended() {
		return summary.Wording
	}
	return decision.GetQuestion()
}

// State returns the code of a decision's current state, such as "adopted" or "reversed", or "" if it is unknown. The
// code's translation has the catalogue key outcome/<code>.
func State(decision Summarized) string {
	if summary := decision.GetSummary(); summary != nil {
		return summary.GetState()
	}

	// Messages from older versions have no summary, so use the outcome of the vote.
	if decision.GetOutcome() == eventv1.Outcome_OUTCOME_UNSPECIFIED {
		return ""
	}
	return strings.ToLower(strings.TrimPrefix(decision.GetOutcome().String(), "OUTCOME_"))
}

// Addressee returns the stable code of who was asked: management or other_body. It returns "" without a request.
func (r *RequestSummary) Addressee() string {
	switch {
	case r == nil:
		return ""
	case r.ToOtherBody:
		return "other_body"
	}
	return "management"
}

// AnswerSource returns the stable code of who entered the answer: addressee or written_down. It returns "" without an
// answer.
func (r *RequestSummary) AnswerSource() string {
	switch {
	case r.GetAnswer() == "":
		return ""
	case r.WrittenDown:
		return "written_down"
	}
	return "addressee"
}
