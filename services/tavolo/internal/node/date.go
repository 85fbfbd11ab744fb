package node

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"tavolo/pkg/decider"
	"tavolo/services/tavolo/internal/monitor"
)

// A clock that is far ahead ends sessions, rights and votes for good, and dates the record wrongly. So no service sees
// such a date before the operator has confirmed it: a start is refused, and a running server ignores the jump.

const (
	// maxClockJump is the longest jump ahead that needs no confirmation. A machine may be off for a summer break.
	maxClockJump = 60 * 24 * time.Hour
	// noteTimeInterval is how often a server notes the time for the next start.
	noteTimeInterval = time.Hour
)

// now returns the time of the services' clock.
func (o Options) now() time.Time {
	if o.Clock == nil {
		return time.Now()
	}
	return o.Clock()
}

func (o Options) dateIsConfirmed() bool { return o.ConfirmedDate == o.now().Format(time.DateOnly) }

// checkDate refuses a clock that is far ahead of the last time at which a server ran in the folder (clock/far-ahead).
func (o Options) checkDate() error {
	if o.Temporary || o.dateIsConfirmed() {
		return nil
	}

	lastRun, now := monitor.LastRun.ReadTime(o.Dir), o.now()
	if lastRun.IsZero() || now.Sub(lastRun) <= maxClockJump {
		return nil
	}

	return decider.Refuse("clock/far-ahead",
		"today", now.Format(time.DateOnly), "last", lastRun.Local().Format(time.DateOnly))
}

// noteTime notes the time for checkDate. An earlier time counts only if it is confirmed, so that a clock that was behind
// can be corrected.
func (o Options) noteTime() {
	now := o.now()
	if now.Before(monitor.LastRun.ReadTime(o.Dir)) && !o.dateIsConfirmed() {
		return
	}
	if err := monitor.LastRun.WriteTime(o.Dir, now); err != nil {
		o.Logger.Debug("serve: failed to note the time", "error", err)
	}
}

// noteTimeRegularly calls noteTime after every interval, until ctx ends.
func (o Options) noteTimeRegularly(ctx context.Context) {
	for ticks := time.Tick(noteTimeInterval); ; {
		select {
		case <-ctx.Done():
			return
		case <-ticks:
			o.noteTime()
		}
	}
}

// GuardedClock returns the system clock of a server in the folder dir. While that is far ahead of the time that has
// really passed, it continues from the time before the jump.
func GuardedClock(dir string, logger *slog.Logger) func() time.Time {
	start := time.Now()
	origin := start.Round(0)                                             // without the monotonic reading
	if lastRun := monitor.LastRun.ReadTime(dir); lastRun.After(origin) { // the clock is behind, and may be corrected
		origin = lastRun.Local()
	}

	return ignoreJumps(time.Now, func() time.Time { return origin.Add(time.Since(start)) }, logger)
}

// ignoreJumps returns a clock that follows system, unless that is far ahead of expected.
func ignoreJumps(system, expected func() time.Time, logger *slog.Logger) func() time.Time {
	var warning sync.Once
	return func() time.Time {
		now, expectedNow := system(), expected()
		if now.Sub(expectedNow) <= maxClockJump {
			return now
		}

		warning.Do(func() {
			logger.Error("serve: ignoring a jump of the clock; correct it, or restart with --confirm-date if it is right",
				"clock", now.Format(time.DateOnly), "using", expectedNow.Format(time.DateOnly))
		})
		return expectedNow
	}
}
