package main

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"tavolo/cmd/tavolo/bench"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/testkit/testrace"
	. "tavolo/tests/systemtest"
)

// Benchmarks write tables and charters by hand, whose form changes over time. So each runs here with the least work,
// to show that it still completes. The figures do not matter.
func TestBench_EveryMeasurementRuns(t *testing.T) {
	t.Parallel() // most of it is waiting
	testrace.Skip(t)

	tavolo := ProgramPath(t)
	year := filepath.Join(t.TempDir(), "year")
	for _, args := range [][]string{
		{"generate", "--departments", "2", "--decisions", "24", "--data", year},
		{"bench", "--small", "--rounds", "1", "--json", "--year", year},
		{"bench", "--small", "--rounds", "1", "--json"},
		{"bench", "--small", "--rounds", "1", "--json", "--only", "years", "--page", "home"},
	} {
		c := exec.Command(tavolo, args...)
		c.Env = append(os.Environ(), "TMPDIR="+t.TempDir(), "TAVOLO_CLOCK_BEHIND=0") // the benchmark dates by the machine
		out, err := c.Output()
		if failed, ok := err.(*exec.ExitError); ok {
			t.Fatalf("tavolo %v failed: %v\n%s", args, err, failed.Stderr)
		}
		var figures []bench.ResultRow
		if args[0] == "bench" && (json.Unmarshal(out, &figures) != nil || len(figures) == 0) {
			t.Errorf("tavolo %v measured nothing: %s", args, out)
		}
	}
}

func TestBench_RefusesSizesBelowOne(t *testing.T) {
	for _, flag := range []string{"--rounds", "--commits"} {
		for _, value := range []string{"0", "-1"} {
			want := flag + " takes a number of at least 1, not " + value
			ExpectCommand(t, terminal.ExitRefused, want, "bench", "--only", "power", flag+"="+value)
		}
	}
}
