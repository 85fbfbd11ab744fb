package people

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/ops/outgoing"
	"tavolo/services/people/internal/notify"
)

const (
	// startGrace is how long a job waits without a warning for the services that start after this one.
	startGrace = time.Minute
	// startRetryPause is the pause between its attempts during that time.
	startRetryPause = 250 * time.Millisecond
)

// job is background work that runs at the start, after every interval, and when wake is signalled.
type job struct {
	name   string
	wake   notify.Signal
	work   func(context.Context) error
	logger *slog.Logger
}

func (j job) run(ctx context.Context, interval time.Duration) {
	startedAt, ticks := time.Now(), time.Tick(interval)
	for ctx.Err() == nil {
		var retry <-chan time.Time
		switch err := j.work(ctx); {
		case err == nil, ctx.Err() != nil, errors.Is(err, outgoing.ErrHeld):
		case decider.CodeOf(err) == bus.CodeUnavailable && time.Since(startedAt) < startGrace:
			retry = time.After(startRetryPause)
		default:
			j.logger.Warn("people: background job failed; will retry", "job", j.name, "error", err)
		}

		select {
		case <-ctx.Done():
		case <-ticks:
		case <-retry:
		case <-j.wake:
		}
	}
}

// daily returns the work of a job that needs to succeed only once on each day.
func daily(now func() time.Time, lastRun time.Time, work func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		startedAt := now()
		if italy.Day(startedAt) == italy.Day(lastRun) {
			return nil
		}

		err := work(ctx)
		if err == nil {
			lastRun = startedAt
		}
		return err
	}
}
