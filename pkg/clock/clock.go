// Package clock returns the current time, but never a time before the latest record. If the system clock were set
// back, existing records would lie in the future, and every query "as of now" would omit them.
//
// The order of commits does not depend on the clock; it is their sequence.
package clock

import (
	"sync/atomic"
	"time"
)

// Tolerated is how far the system clock may be behind the record before it counts as wrong. Synchronized machines
// differ by less.
const Tolerated = time.Minute

// Steady is a clock that is never earlier than the latest record. It is safe for concurrent use.
type Steady struct {
	system func() time.Time
	latest atomic.Int64 // time of the latest record in Unix nanoseconds, 0 for none
}

// New returns a clock that is based on system, or on the system clock if system is nil.
func New(system func() time.Time) *Steady {
	if system == nil {
		system = time.Now
	}
	return &Steady{system: system}
}

// Saw registers the time of a record.
func (c *Steady) Saw(recorded time.Time) {
	nanos := recorded.UnixNano()
	for {
		latest := c.latest.Load()
		if nanos <= latest || c.latest.CompareAndSwap(latest, nanos) {
			return
		}
	}
}

// Now returns the system time, or the time of the latest record if that is later.
func (c *Steady) Now() time.Time {
	now := c.system()
	if latest := c.latest.Load(); latest > now.UnixNano() {
		return time.Unix(0, latest).In(now.Location())
	}
	return now
}

// Behind returns how far the system clock is behind the record, or 0 within the tolerance.
func (c *Steady) Behind() time.Duration {
	latest := c.latest.Load()
	if latest == 0 {
		return 0
	}
	if behind := time.Unix(0, latest).Sub(c.system()); behind > Tolerated {
		return behind
	}

	return 0
}
