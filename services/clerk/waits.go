package clerk

import (
	"context"
	"slices"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// A request that has waited long for its answer is news. A commit alone does not say whether a request has begun to
// wait, so the clerk reads the decision after each commit that may have sent one.

func maySendRequest(commit *eventv1.Commit) bool {
	isImported := commit.GetActor().GetCapacity() == eventv1.Capacity_CAPACITY_IMPORT
	return slices.ContainsFunc(commit.GetEvents(), func(e *eventv1.Event) bool {
		closes := e.GetVotingClosed() != nil || e.GetLotDrawn() != nil || e.GetMemberAsked() != nil
		return closes && !isImported || e.GetConfirmationRequested() != nil || e.GetActTakenBack() != nil ||
			e.GetActRecorded().GetKind() == eventv1.ActKind_ACT_KIND_SENT ||
			e.GetActRecorded().GetKind() == eventv1.ActKind_ACT_KIND_PASSED_ON
	})
}

func (c *Clerk) setLongWaitTimer(ctx context.Context, ws string, seq uint64, commit *eventv1.Commit) (bool, error) {
	if !maySendRequest(commit) {
		return false, nil
	}

	t := timer{workspace: ws, decision: commit.GetAggregateId(), WaitingSeq: seq, Correlation: commit.GetCorrelation()}
	deadline, applies, err := c.readDeadline(ctx, t)
	if err != nil || !applies || deadline.After(latestDeadline) {
		return false, err
	}

	// Past minutes are no news. A step that is taken back may have made the clerk drop the first timer.
	takesBack := func(e *eventv1.Event) bool { return e.GetActTakenBack() != nil }
	if deadline.Before(commit.GetRecordedAt().AsTime()) && !slices.ContainsFunc(commit.GetEvents(), takesBack) {
		return false, nil
	}

	return true, c.setTimer(ctx, t, deadline)
}
