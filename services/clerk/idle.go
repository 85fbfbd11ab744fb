package clerk

import (
	"context"
	"errors"
	"fmt"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// The clerk ends idle meetings, and counts the answers about agreements that arrived late (docs/rules/offline.md). It
// asks the views instead of setting timers, because every entry would move a timer, and older meetings have none.

var (
	idleSchedule = schedule{
		// After a stop, waiting devices deliver first, and an operator sees the record of an upgrade or a restore unchanged.
		firstDelay:     10 * time.Minute,
		interval:       10 * time.Minute, // the period is days long
		timeout:        5 * time.Minute,
		failureMessage: "clerk: failed to end idle meetings, retrying",
	}
	lateAnswersSchedule = schedule{
		firstDelay:     2 * time.Second, // so that it does not slow down the start
		interval:       10 * time.Minute,
		timeout:        5 * time.Minute,
		failureMessage: "clerk: failed to count late answers, retrying",
	}
)

func (c *Clerk) countLateAnswers(ctx context.Context, ws string) error {
	return c.countDue(ctx, &apiv1.DueAnswerCountsRequest{Workspace: ws}, "")
}

func (c *Clerk) endIdleMeetings(ctx context.Context, ws string) error {
	idle, err := bus.Call(ctx, c.conn, query.IdleSessions, &apiv1.IdleSessionsRequest{Workspace: ws})
	failures := []error{err}

	for _, session := range idle.GetSessions() {
		ending := &commandv1.CloseSession{Workspace: ws, Session: session, IfIdle: true}
		if _, err := bus.Record(ctx, c.conn, ws, newCommand(ending, bus.Correlation(ctx))); err != nil {
			failures = append(failures, fmt.Errorf("end the meeting %s: %w", session, err))
		}
	}

	return errors.Join(failures...)
}
