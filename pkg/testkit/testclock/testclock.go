// Package testclock is the clock of test servers. It shows the same noon whenever a test program starts, and runs on
// from there, so that no test depends on the day on which it runs. The browser tests have the same noon in
// web/client/e2e/clock.mjs.
package testclock

import (
	"time"

	"tavolo/pkg/domain/italy"
)

// Noon is in the year of the example minutes and after them, and weeks from a new month, a new year and summer time.
var Noon = time.Date(2026, time.November, 17, 12, 0, 0, 0, italy.Zone)

var behind = time.Since(Noon)

// Now returns the time of the test servers. A test takes every date from here, and only its timeouts from time.Now.
func Now() time.Time { return time.Now().Add(-behind) }

// Behind returns the value of --clock-behind that gives a program this clock.
func Behind() time.Duration { return behind }

// FollowMachine makes Now return the machine's time. Call it before any test starts.
func FollowMachine() { behind = 0 }
