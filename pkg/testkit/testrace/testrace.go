// Package testrace keeps tests of size or speed from running under the race detector. It makes them ten times slower,
// so that their requests time out, and smaller tests reach the same code.
package testrace

import (
	"runtime/debug"
	"slices"
	"testing"
)

// Skip ends the test if it was built with the race detector.
func Skip(t *testing.T) {
	t.Helper()
	if Enabled() {
		t.Skip("too slow under the race detector")
	}
}

// Enabled reports whether the test was built with the race detector.
func Enabled() bool {
	info, ok := debug.ReadBuildInfo()
	return ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"})
}
