package minutesdraft

import (
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// markDoubts flags each decision whose vote totals contradict its wording (VOTES_AGAINST_WORDS) or exceed the number of
// voters. It clears the outcome of a contradictory or unclear decision, so that the user has to choose it. Too many
// votes leave the outcome in place, because they do not contradict it.
func markDoubts(draft *apiv1.ReadDocumentResponse) {
	voters := countVoters(draft)

	for _, item := range draft.Items {
		for _, decision := range item.Decisions {
			tally := sumVotes(decision)
			if tally != nil && contradicts(tally, decision) {
				decision.Doubts = append(decision.Doubts, apiv1.Doubt_DOUBT_VOTES_AGAINST_WORDS)
			}
			if len(decision.Doubts) > 0 {
				decision.Outcome = eventv1.Outcome_OUTCOME_UNSPECIFIED
			}

			if voters > 0 && tally.GetFor()+tally.GetAgainst()+tally.GetAbstain() > voters {
				decision.Doubts = append(decision.Doubts, apiv1.Doubt_DOUBT_MORE_VOTES_THAN_PEOPLE)
			}
		}
	}
}

func contradicts(tally *eventv1.Tally, decision *apiv1.GuessedDecision) bool {
	if decision.Outcome == rejected {
		return tally.For > tally.Against
	}

	isUnanimous := strings.Contains(strings.ToLower(decision.Words), "unanim")
	lacksMajority := tally.Against >= tally.For
	return decision.Outcome == adopted && tally.Against > 0 && (lacksMajority || isUnanimous)
}

func sumVotes(decision *apiv1.GuessedDecision) *eventv1.Tally {
	if decision.Tally != nil || len(decision.Ballots) == 0 {
		return decision.Tally
	}

	counts := map[eventv1.Choice]uint64{}
	for _, ballot := range decision.Ballots {
		counts[ballot.Choice]++
	}

	return &eventv1.Tally{For: counts[choiceFor], Against: counts[choiceAgainst], Abstain: counts[choiceAbstain]}
}
