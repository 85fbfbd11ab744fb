package main

import (
	"encoding/json"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"tavolo/services/tavolo/bench"
	"tavolo/services/tavolo/internal/terminal"
)

// Benchmarks write tables and charters by hand, whose form changes over time. So each runs here with the least work,
// to show that it still completes. The figures do not matter.
func TestBench_EveryMeasurementRuns(t *testing.T) {
	t.Parallel() // most of it is waiting
	tavolo := copyOfProgram(t)
	year := filepath.Join(t.TempDir(), "year")
	for _, args := range [][]string{
		{"generate", "--departments", "2", "--decisions", "24", "--data", year},
		{"bench", "--small", "--rounds", "1", "--json", "--year", year},
		{"bench", "--small", "--rounds", "1", "--json"},
		{"bench", "--small", "--rounds", "1", "--json", "--only", "years", "--page", "home"},
	} {
		c := exec.Command(tavolo, args...)
		c.Env = append(os.Environ(), "TMPDIR="+t.TempDir())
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
			expectCommand(t, terminal.ExitRefused, want, "bench", "--only", "power", flag+"="+value)
		}
	}
}

// copyOfProgram puts this test binary into a temporary folder under the name tavolo. TestMain then runs it as the
// program, and so do the processes that it starts.
func copyOfProgram(t *testing.T) string {
	t.Helper()

	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}

	name := filepath.Join(t.TempDir(), "tavolo")
	if os.Link(self, name) == nil {
		return name
	}

	from, err := os.Open(self) // a link does not work across disks
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = from.Close() }()

	to, err := os.OpenFile(name, os.O_CREATE|os.O_WRONLY, 0o700)
	if err != nil {
		t.Fatal(err)
	}

	if _, err := io.Copy(to, from); err != nil {
		t.Fatal(err)
	}
	if err := to.Close(); err != nil {
		t.Fatal(err)
	}

	return name
}
