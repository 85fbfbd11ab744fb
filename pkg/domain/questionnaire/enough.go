package questionnaire

import (
	"slices"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// HasEnoughAnswers reports whether the close would release a question that all these respondents answered. It reads
// none of their answers, because even the number of people who skipped a question would tell something about them.
func (s *State) HasEnoughAnswers(respondents []SealedAnswers) bool {
	const question = "any"
	respondents = slices.Clone(respondents)
	for i := range respondents {
		respondents[i].Answers = []*commandv1.SecretAnswer{{Question: question}}
	}

	if !s.OfOrganisations() {
		respondents, _ = withoutExposedAnswers(respondents)
	}
	if !s.HasOnlyResultsBySide() {
		return len(respondents) >= s.minAnswers()
	}

	bySide, largest := map[string]int{}, 0
	for _, respondent := range respondents {
		bySide[respondent.Constituency]++
		largest = max(largest, bySide[respondent.Constituency])
	}
	return largest >= minAnswersToPublish && !questionsExposedInASide(respondents)[question]
}

// HasOnlyResultsBySide reports whether the terms release no totals.
func (s *State) HasOnlyResultsBySide() bool {
	return s.Terms.GetBreakdown() == eventv1.Breakdown_BREAKDOWN_CONSTITUENCIES_ONLY
}
