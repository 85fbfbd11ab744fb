// Package clock provides the current time, but never a time before the latest recorded event. If the system clock were
// set back, recorded events would otherwise lie in the future, and queries "as of now" would omit them.
//
// The order of commits does not depend on the clock, only on their sequence.
package clock

import (
	"sync/atomic"
	"time"
)

// Tolerated is how far the system clock may lag behind the latest recorded event before the clock counts as wrong.
const Tolerated = time.Minute

// Steady is a clock that never returns a time before the latest recorded event. It is safe for concurrent use.
type Steady struct {
	system           func() time.Time
	latestEventNanos atomic.Int64 // time of the latest recorded event in Unix nanoseconds, or 0
}

// New returns a clock that is based on system, or on the system clock if system is nil.
func New(system func() time.Time) *Steady {
	if system == nil {
		system = time.Now
	}
	return &Steady{system: system}
}

// Saw notes the time of a recorded event, so that Now never returns an earlier time.
func (c *Steady) Saw(recorded time.Time) {
	nanos := recorded.UnixNano()
	for {
		latest := c.latestEventNanos.Load()
		if nanos <= latest || c.latestEventNanos.CompareAndSwap(latest, nanos) {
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

// Behind returns how far the system clock lags behind the latest recorded event. It returns 0 if the lag is within the
// allowed clock skew, Tolerated.
func (c *Steady) Behind() time.Duration {
	latest := c.latestEventNanos.Load()
	if latest == 0 {
		return 0
	}
	if behind := time.Unix(0, latest).Sub(c.system()); behind > Tolerated {
		return behind
	}

	return 0
}
