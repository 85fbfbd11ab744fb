package main

import (
	"io"
	"os"
	"strings"
	"testing"
)

func TestPartRun_ReportsOutputAndFailure(t *testing.T) {
	t.Parallel()
	var output strings.Builder
	passed := testSuite{"fine", []string{"sh", "-c", "echo seen; echo also >&2"}}.run(os.Environ(), &output)
	if passed.err != nil || output.String() != "seen\nalso\n" {
		t.Errorf("run() wrote %q with error %v, want both lines and no error", output.String(), passed.err)
	}

	if failed := (testSuite{"broken", []string{"sh", "-c", "exit 3"}}).run(os.Environ(), io.Discard); failed.err == nil {
		t.Error("exit status 3: got no error, want one")
	}
}

func TestRunStage_RunsPartsTogetherWithoutMixingOutput(t *testing.T) {
	t.Parallel()
	env := append(os.Environ(), "SIGN="+t.TempDir()+"/sign")
	var output strings.Builder

	results := runStage([]testSuite{
		{"waits", []string{"sh", "-c", `echo one; until test -e "$SIGN"; do sleep 0.01; done; echo two`}},
		{"fails", []string{"sh", "-c", `echo three; touch "$SIGN"; exit 1`}},
	}, env, &output)
	if output.String() != "one\ntwo\nthree\n" || results[0].err != nil || results[1].err == nil {
		t.Errorf("runStage() wrote %q and returned %v, want one, two, three and only the second part failed",
			output.String(), results)
	}
}

func TestProcessorTime_StatesIdleAndStolenShares(t *testing.T) {
	t.Parallel()
	earlier := parseProcessorTime("cpu  100 0 100 100 0 0 0 0 0 0\ncpu0 1 2 3")

	later := parseProcessorTime("cpu  200 0 140 130 10 0 0 20 7 0\ncpu0 1 2 3")
	if got, want := later.since(earlier), "processors idle 20 %, used by other machines 10 %"; got != want {
		t.Errorf("since() = %q, want %q", got, want)
	}
	if got := parseProcessorTime("").since(parseProcessorTime("")); got != "" {
		t.Errorf("since() without counters = %q, want nothing", got)
	}
}

func TestPartsUseTheTemporaryFolder(t *testing.T) {
	t.Parallel()
	folder, env, err := dataFolder()
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(folder)

	var output strings.Builder
	if r := (testSuite{"temporary", []string{"sh", "-c", "dirname $(mktemp)"}}).run(env, &output); r.err != nil {
		t.Fatal(r.err)
	}
	if got := strings.TrimSpace(output.String()); got != folder {
		t.Errorf("a temporary file lies in %q, want %q", got, folder)
	}
}

func TestCreateFolder_KeepsItsNameBetweenRuns(t *testing.T) {
	t.Parallel()

	parent := t.TempDir()
	first, err := createFolder(parent)
	if err != nil {
		t.Fatal(err)
	}

	concurrent, err := createFolder(parent)
	if err != nil || concurrent == first {
		t.Errorf("folder of a concurrent run = %q, %v; want another one", concurrent, err)
	}

	if err := os.Remove(first); err != nil {
		t.Fatal(err)
	}
	if next, err := createFolder(parent); err != nil || next != first {
		t.Errorf("the next run got %q and %v, want %q", next, err, first)
	}
}
