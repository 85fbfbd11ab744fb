//go:build !linux

package monitor

import "time"

var processStart = time.Now()

// ClockIsSynchronized reports false, because the state is unknown on this system.
func ClockIsSynchronized() bool { return false }

// Uptime returns the time since the process started, which changes of the system clock do not affect.
func Uptime() time.Duration { return time.Since(processStart) }
