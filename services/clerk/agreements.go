package clerk

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The members' answers about agreements are counted when the minutes come up for approval, or are approved before that.
// The ledger cannot read them, so the clerk has the views decrypt them and passes them on.

func mayBringUpMinutes(eventTypes string) bool {
	return strings.Contains(eventTypes, "SessionOpened") || strings.Contains(eventTypes, "MinutesAdopted")
}

func bringsUpMinutes(commit *eventv1.Commit) bool {
	isImported := commit.GetActor().GetCapacity() == eventv1.Capacity_CAPACITY_IMPORT
	return slices.ContainsFunc(commit.GetEvents(), func(e *eventv1.Event) bool {
		return e.GetSessionOpened() != nil && !isImported || e.GetMinutesAdopted() != nil
	})
}

// countAnswers fails if an answer arrives between its query and its command, and the timer's retry then includes it.
func (c *Clerk) countAnswers(ctx context.Context, t timer) error {
	request := &apiv1.DueAnswerCountsRequest{Workspace: t.workspace, Session: t.decision, AtLeastSequence: t.MeetingSeq}
	return c.countDue(bus.WithCorrelation(ctx, t.Correlation), request, t.id())
}

func (c *Clerk) countDue(ctx context.Context, request *apiv1.DueAnswerCountsRequest, causation string) error {
	due, err := bus.Call(ctx, c.conn, query.DueAnswerCounts, request)
	if err != nil {
		return fmt.Errorf("clerk: read the answers to count in %s: %w", request.Workspace, err)
	}

	for _, count := range due.Counts {
		command := newCommand(count, bus.Correlation(ctx))
		command.Causation = causation
		if _, err := bus.Record(ctx, c.conn, request.Workspace, command); err != nil {
			return fmt.Errorf("clerk: count the answers about %s: %w", count.Decision, err)
		}
	}

	return nil
}
