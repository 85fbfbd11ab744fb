package evidence

import (
	"slices"

	"tavolo/pkg/domain/decision"
)

// This file follows an agreement that a member denied (docs/rules/figures.md, "Questioned agreements").

// denialFacts says whether an agreement is in doubt.
type denialFacts struct {
	isDenied, takesAnswers bool
	// fewCouldAnswer is true if naming the agreement would point at the few who could have denied it. The record does
	// not say who had a phone, so only as many answers as the threshold for small cells show that enough could.
	fewCouldAnswer bool
	// askedAgainIn is the full id of the session that asked the group again, or "".
	askedAgainIn string

	// Assemble sets the remaining fields.

	// isReplaced is true if a later outcome takes the agreement's place in its row.
	isReplaced bool
	// isQuestioned is, for a replaced agreement, that of the outcome that took its place.
	isQuestioned bool
}

func denialOf(vote *decision.State) denialFacts {
	answers := vote.AnswersCounted.GetAnswers()
	return denialFacts{
		isDenied: answers.GetAnyDenied(), takesAnswers: vote.TakesAnswers(), askedAgainIn: vote.AskedAgainIn(),
		fewCouldAnswer: answers.GetAnyDenied() && answers.Confirmed == nil,
	}
}

// followDenials takes the decisions on one item.
func followDenials(onItem []*decisionFacts) {
	if !slices.ContainsFunc(onItem, func(d *decisionFacts) bool { return d.denial.isDenied }) {
		return
	}

	onItem = slices.SortedStableFunc(slices.Values(onItem), func(a, b *decisionFacts) int {
		return a.closedAt.Compare(b.closedAt)
	})
	successors := map[*decisionFacts]*decisionFacts{}
	isTaken := map[*decisionFacts]bool{}
	for i, d := range onItem {
		d.denial.isQuestioned = d.denial.isQuestioned || d.denial.isDenied
		n := slices.IndexFunc(onItem[i+1:], func(later *decisionFacts) bool {
			return later.sessionID() == d.denial.askedAgainIn && later.fate != fateUndecided && !isTaken[later]
		})
		if n < 0 {
			continue
		}

		successor := onItem[i+1+n]
		successors[d], isTaken[successor] = successor, true
		d.denial.isReplaced, successor.denial.isQuestioned = true, successor.denial.takesAnswers
		successor.denial.fewCouldAnswer = successor.denial.fewCouldAnswer || d.denial.fewCouldAnswer
	}

	for _, d := range slices.Backward(onItem) {
		if successor := successors[d]; successor != nil {
			d.denial.isQuestioned = successor.denial.isQuestioned
		}
	}
}
