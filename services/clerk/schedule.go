package clerk

import (
	"context"
	"errors"
	"fmt"
	"time"
	"uuid"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
)

// schedule says when a task runs, how long one run may take, and what is logged if it fails.
type schedule struct {
	firstDelay, interval, timeout time.Duration
	failureMessage                string
}

func (c *Clerk) runPeriodically(ctx context.Context, taskSchedule schedule, task func(context.Context) error) {
	for wait := taskSchedule.firstDelay; sleep(ctx, wait); wait = taskSchedule.interval {
		correlationID := uuid.NewV7().String()
		runCtx, cancel := context.WithTimeout(bus.WithCorrelation(ctx, correlationID), taskSchedule.timeout)
		if err := task(runCtx); err != nil && ctx.Err() == nil {
			c.logger.Warn(taskSchedule.failureMessage, "error", err)
		}
		cancel()
	}
}

// inEachWorkspace goes on after a failure, and passes over a workspace whose log is empty or whose services are down.
func (c *Clerk) inEachWorkspace(job func(ctx context.Context, ws string) error) func(context.Context) error {
	return func(ctx context.Context) error {
		workspaces, err := c.log.Workspaces(ctx)
		failures := []error{err}

		for _, ws := range workspaces {
			err := job(ctx, ws)
			code := decider.CodeOf(err)
			if notReady := code == bus.CodeUnavailable || notInLogCodes[code]; err != nil && !notReady {
				failures = append(failures, fmt.Errorf("workspace %s: %w", ws, err))
			}
		}

		return errors.Join(failures...)
	}
}
