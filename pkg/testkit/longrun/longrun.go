// Package longrun lets tests repeat their steps for more variants and draws if EVERY_CHECK is set. The usual run takes
// the fewest that reach each path of the code.
package longrun

import "os"

// Enabled reports whether EVERY_CHECK is set. Call it inside a test, because only then does Go's cache of test results
// notice the variable.
func Enabled() bool { return os.Getenv("EVERY_CHECK") != "" }

// Choose returns every if EVERY_CHECK is set, and otherwise usual.
func Choose[T any](usual, every T) T {
	if Enabled() {
		return every
	}
	return usual
}
