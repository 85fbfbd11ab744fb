package evaluation

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/latechange"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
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

// howAdded says how an outcome entered the record, if that was after the first close of its meeting.
func howAdded(vote *decision.State) apiv1.LateChangeKind {
	if !vote.AfterReopeningAt.IsZero() {
		return apiv1.LateChangeKind_LATE_CHANGE_KIND_OUTCOME_AFTER_REOPENING
	}
	for _, change := range slices.Backward(vote.LateChanges) {
		if change.Kind == latechange.OutcomeAdded || change.Kind == latechange.OutcomeReplaced {
			return apiv1.LateChangeKind(change.Kind)
		}
	}
	return apiv1.LateChangeKind_LATE_CHANGE_KIND_UNSPECIFIED
}

// changesBehind tells a removed outcome from a cancelled vote, because both have the same code.
func changesBehind(finding *apiv1.FindingView, vote *decision.State) []*eventv1.OutcomeChange {
	isThisRemoval := func(change decision.LateChange) bool {
		return change.Kind == latechange.OutcomeTakenBack && change.At.Equal(finding.At.AsTime())
	}

	switch code := evidence.Code(finding.Code); {
	case code == evidence.OutcomeChanged:
		return changesOf(vote)
	case code == evidence.VoteCancelled && slices.ContainsFunc(vote.LateChanges, isThisRemoval):
		return []*eventv1.OutcomeChange{{At: finding.At, TakenBack: true}}
	}
	return nil
}
