package monitor

import (
	"time"

	"golang.org/x/sys/unix"
)

// ClockIsSynchronized reports whether a time service such as NTP is synchronizing the system clock. It is false after
// the clock was set by hand.
func ClockIsSynchronized() bool {
	const errorLimitMicroseconds = 16_000_000 // timedatectl treats a clock with this estimated error as unsynchronized

	var state unix.Timex // Modes is 0, so Adjtimex only reads the clock's state
	_, err := unix.Adjtimex(&state)
	return err == nil && state.Maxerror < errorLimitMicroseconds
}

// Uptime returns the time since boot, which changes of the system clock do not affect. Unlike Go's monotonic clock, it
// keeps counting while the machine is suspended.
func Uptime() time.Duration {
	var sinceBoot unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_BOOTTIME, &sinceBoot) // every kernel that Go supports has this clock
	return time.Duration(sinceBoot.Nano())
}
