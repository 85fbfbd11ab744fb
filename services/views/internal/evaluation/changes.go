package evaluation

import (
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// changesOf returns what an outcome was before its corrections, without the former result. That a result turned would
// say which way the corrected ballots went.
func changesOf(vote *decision.State) (changes []*eventv1.OutcomeChange) {
	for _, comparison := range vote.Comparisons {
		if change := proto.CloneOf(comparison.Change); change != nil {
			change.Result, change.OutcomeBefore = change.Result && !change.Count, eventv1.Outcome_OUTCOME_UNSPECIFIED
			changes = append(changes, change)
		}
	}
	return changes
}
