package evidence

import (
	"slices"
	"time"
)

// AnswersDue says what must happen before members' secret answers count. It is zero if none are waiting. Every reader
// gets it, so it depends neither on whether anyone confirmed nor on how many of those present are service users.
type AnswersDue struct {
	// From is zero once that day has come.
	From time.Time
	// AwaitsCount is true while members can still answer.
	AwaitsCount bool
	// AwaitsAgreements is true while the agreements are too few for a set.
	AwaitsAgreements bool
}

// scheduleAnswers takes all decisions of one group.
func scheduleAnswers(decisions []*decisionFacts, definition int) {
	tookAnswers := func(d *decisionFacts) bool {
		return d.denial.takesAnswers || !d.answersCountedAt.IsZero() && !d.denial.isDenied
	}

	for _, agreements := range agreementsByTotal(decisions, definition, tookAnswers) {
		awaitsCount := false
		for i, batch := range divideIntoBatches(agreements) {
			awaitsCount = awaitsCount || slices.ContainsFunc(batch.agreements, takesAnswers)
			due := &AnswersDue{From: batch.endsAt, AwaitsCount: awaitsCount, AwaitsAgreements: i == 0 && batch.isShort()}
			for _, d := range batch.agreements {
				d.userInfluence[definition].answersDue = due
			}
		}
	}
}

func takesAnswers(d *decisionFacts) bool { return d.denial.takesAnswers }

// remainingAt returns what is still to happen.
func (due AnswersDue) remainingAt(asOf time.Time) AnswersDue {
	switch hasEnded := !asOf.Before(due.From); {
	case due.AwaitsAgreements && hasEnded: // their year is over, so they will never count
		return AnswersDue{}
	case due.AwaitsAgreements:
		due.From = quarterStart(asOf).AddDate(0, monthsPerQuarter, 0)
	case hasEnded:
		due.From = time.Time{}
	}
	return due
}

// keepSoonest prefers answers that will count to those that need further agreements.
func (due *AnswersDue) keepSoonest(v *Vote, asOf time.Time) {
	if v.answersDue == nil {
		return
	}

	switch other := v.answersDue.remainingAt(asOf); {
	case other == AnswersDue{}:
	case *due == AnswersDue{}, due.AwaitsAgreements && !other.AwaitsAgreements,
		due.AwaitsAgreements == other.AwaitsAgreements && other.From.Before(due.From):
		*due = other
	}
}
