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
	ok := part{"fine", []string{"sh", "-c", "echo seen; echo also >&2"}}.run(os.Environ(), &output)
	if ok.err != nil || output.String() != "seen\nalso\n" {
		t.Errorf("got %q and %v", output.String(), ok.err)
	}

	if bad := (part{"broken", []string{"sh", "-c", "exit 3"}}).run(os.Environ(), io.Discard); bad.err == nil {
		t.Error("a part that ended with status 3 counts as passed")
	}
}

func TestRunStage_RunsPartsTogetherWithoutMixingOutput(t *testing.T) {
	t.Parallel()
	env := append(os.Environ(), "SIGN="+t.TempDir()+"/sign")
	var output strings.Builder

	results := runStage([]part{
		{"waits", []string{"sh", "-c", `echo one; until test -e "$SIGN"; do sleep 0.01; done; echo two`}},
		{"fails", []string{"sh", "-c", `echo three; touch "$SIGN"; exit 1`}},
	}, env, &output)
	if output.String() != "one\ntwo\nthree\n" || results[0].err != nil || results[1].err == nil {
		t.Errorf("got %q and %v", output.String(), results)
	}
}

func TestProcessorTime_StatesIdleAndStolenShares(t *testing.T) {
	t.Parallel()
	earlier := parseProcessorTime("cpu  100 0 100 100 0 0 0 0 0 0\ncpu0 1 2 3")

	later := parseProcessorTime("cpu  200 0 140 130 10 0 0 20 7 0\ncpu0 1 2 3")
	if got, want := later.since(earlier), "processors idle 20 %, used by other machines 10 %"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := parseProcessorTime("").since(parseProcessorTime("")); got != "" {
		t.Errorf("without counters: %q", got)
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
	if r := (part{"temporary", []string{"sh", "-c", "dirname $(mktemp)"}}).run(env, &output); r.err != nil {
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

	beside, err := createFolder(parent)
	if err != nil || beside == first {
		t.Errorf("a run beside the first one got %q and %v", beside, err)
	}

	if err := os.Remove(first); err != nil {
		t.Fatal(err)
	}
	if next, err := createFolder(parent); err != nil || next != first {
		t.Errorf("the next run got %q and %v, want %q", next, err, first)
	}
}
