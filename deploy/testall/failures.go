package main

import (
	"regexp"
	"strings"
)

// failurePattern matches a line that names a failed browser test or Go test, and up to eight following lines of its
// error.
var failurePattern = regexp.MustCompile(`(?m)^(FAILED|=== FAIL:) .*\n(.+\n){0,8}`)

// repeatFailures extracts the failed tests from the output of a whole run, so that they can be printed again at the
// end. CI often keeps only the end of a log, and the browser tests finish minutes earlier.
func repeatFailures(output string) string {
	failures := failurePattern.FindAllString(output, -1)
	if len(failures) == 0 {
		return ""
	}

	return "\nfailed tests:\n" + strings.Join(failures, "\n")
}
