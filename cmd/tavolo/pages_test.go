package main

import (
	"bytes"
	"strings"
	"testing"

	"tavolo/cmd/tavolo/terminal"
)

// A developer builds the program with `go install`, which leaves out the web pages.
func TestServe_SaysHowToBuildMissingPages(t *testing.T) {
	t.Parallel()
	for script, missing := range map[string]bool{"": true, "/assets/main.js": false} {
		var stdout, stderr bytes.Buffer
		warnIfWebClientMissing(&terminal.Terminal{Out: &stdout, Err: &stderr}, script)
		if got := strings.Contains(stderr.String(), "task build"); got != missing || stdout.Len() > 0 {
			t.Errorf("with the script %q: stdout %q, stderr %q; want the hint on stderr: %v", script, &stdout, &stderr,
				missing)
		}
	}
}
