// Package clock provides the current time, but never a time before the latest recorded event. If the system clock were
// set back, recorded events would otherwise lie in the future, and queries "as of now" would omit them.
//
// The order of commits does not depend on the clock, only on their sequence.
package clock

import (
	"sync/atomic"
	"time"
)

// Tolerated is the allowed clock skew. The system clock counts as wrong if it lags further behind the latest event.
const Tolerated = time.Minute

// Steady is a clock that stays steady when the system time is set back: it never returns a time before the latest
// recorded event. It is safe for concurrent use.
type Steady struct {
	system           func() time.Time
	latestEventNanos atomic.Int64 // the clock's lower bound: Unix nanoseconds of the latest event, or 0
}

// New returns a clock that is based on system, or on the system clock if system is nil.
func New(system func() time.Time) *Steady {
	if system == nil {
		system = time.Now
	}
	return &Steady{system: system}
}

// Saw tells the clock that an event was recorded at the given time. From then on, Now never returns an earlier time.
func (clock *Steady) Saw(eventTime time.Time) {
	nanos := eventTime.UnixNano()
	for {
		latest := clock.latestEventNanos.Load()
		if nanos <= latest || clock.latestEventNanos.CompareAndSwap(latest, nanos) {
			return
		}
	}
}

// Now returns the system time, or the time of the latest recorded event if that is later.
func (c *Steady) Now() time.Time {
	now := c.system()
	if latest := c.latestEventNanos.Load(); latest > now.UnixNano() {
		return time.Unix(0, latest).In(now.Location())
	}
	return now
}

// Behind returns how far the system clock lags behind the latest recorded event. It returns 0 for a lag of up to a
// minute (the constant Tolerated).
func (clock *Steady) Behind() time.Duration {
	latest := clock.latestEventNanos.Load()
	if latest == 0 {
		return 0
	}
	if lag := time.Unix(0, latest).Sub(clock.system()); lag > Tolerated {
		return lag
	}

	return 0
}
