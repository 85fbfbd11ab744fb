package present

import (
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/readmodel/outcomesummary"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Summary returns a decision's wording and its status at the time now, as an API message. It first converts the stored
// status, and then adds the decrypted wording and whether a deadline has passed.
func Summary(vote *decision.State, now time.Time, decrypt Decrypt) *feedv1.Summary {
	summary := SummaryWithoutSteps(vote, now, decrypt)
	SealedRequestTexts(vote).fill(summary, decrypt)
	return summary
}

// SummaryWithoutSteps is like Summary, but its only text is the wording.
func SummaryWithoutSteps(vote *decision.State, now time.Time, decrypt Decrypt) *feedv1.Summary {
	return CompleteSummary(outcomesummary.Of(vote), vote.Question, vote.TextInPlaceOfQuestion(), now, decrypt)
}

// WithTally adds the totals of a closed yes-or-no vote to summary, and returns summary. The gateway redacts the totals
// for readers outside the group.
func WithTally(summary *feedv1.Summary, vote *decision.State) *feedv1.Summary {
	if vote.Phase == decision.Closed && len(vote.Options) == 0 {
		summary.Tally = vote.Tally
	}
	return summary
}

// CompleteSummary adds the decrypted wording to a decision's stored summary, and marks it as late if a deadline has
// passed by now. It chooses between the two texts as decision.State.Wording does.
func CompleteSummary(
	summary *feedv1.Summary, question, amendment decider.Words, now time.Time, decrypt Decrypt,
) *feedv1.Summary {
	SetLateness(summary, now)
	if summary.Amended {
		summary.Wording = decrypt(amendment)
	} else {
		summary.Wording = decrypt(question)
	}

	return summary
}

// SetLateness updates a decision's stored summary for the time now. If the deadline for the decision's next step has
// passed, it sets Late and adjusts Label.
func SetLateness(summary *feedv1.Summary, now time.Time) {
	stored := decision.Summary{
		WaitsFor: summary.WaitsFor, Until: summary.Until, Label: decision.Label(summary.Label), Due: summary.Due,
	}
	current := stored.At(now)
	summary.Label, summary.Late = string(current.Label), current.Late
}

// State returns the code of a decision's state at the time now, given its stored status and summary.
func State(stored decision.Status, summary *feedv1.Summary, now time.Time) string {
	return string(decision.Summary{Status: stored, WaitsFor: summary.GetWaitsFor(), Until: summary.GetUntil()}.At(now).Status)
}
