package main

import (
	"os"
	"path/filepath"
	"testing"

	"tavolo/pkg/datadir"
	"tavolo/services/tavolo/internal/terminal"
)

// Two departments, each with its own Tavolo, exchange a file. The administrator of the first one restores an older
// copy, so that an item disappears.
func TestWitness_DetectsRolledBackRecord(t *testing.T) {
	t.Parallel()

	s, dir := &starter{t, program(t).Path, 0}, t.TempDir()
	theirs, ours, older, file := filepath.Join(dir, "theirs"), filepath.Join(dir, "ours"), filepath.Join(dir, "older"), filepath.Join(dir, "stick.zip")

	send := func(r *running) {
		t.Helper()
		expectCommand(t, 0, "what your record is now", "witness", "write", file, "--server", r.url, "--data", r.data)
	}

	keep := []string{"witness", "keep", file, "--data", ours}

	s.start(theirs, "--demo").stop()
	s.must("cp", "-a", theirs, older)
	expectCommand(t, terminal.ExitRefused, "there is nothing in", keep...)

	if err := os.Mkdir(ours, 0o700); err != nil {
		t.Fatal(err)
	}

	expectCommand(t, terminal.ExitRefused, "cannot be read", keep...)
	r := s.start(theirs)
	send(r)
	expectCommand(t, 0, "dsm-esempio: continues what you had", keep...)
	expectCommand(t, 0, "dsm-esempio: nothing new since", keep...)
	r.propose("orto")
	send(r)
	expectCommand(t, 0, "dsm-esempio: continues what you had", keep...)
	r.stop()

	s.must("rm", "-r", filepath.Join(older, datadir.CheckpointsFolder))
	r = s.start(older)
	r.propose("parcheggio")
	send(r)
	r.stop()
	expectCommand(t, terminal.ExitRefused, "ATTENTION: the record of dsm-esempio is not what it was", keep...)
	expectCommand(t, 0, "a later record does not continue it", "witness", "list", "--data", ours)

	kept, err := filepath.Glob(filepath.Join(ours, datadir.WitnessFolder, "*", "dsm-esempio*"))
	if err != nil || len(kept) != 2 { // .other.txt and .txt: together they prove the change
		t.Fatalf("files of the witness = %v, %v; want 2", kept, err)
	}

	expectCommand(t, terminal.ExitRefused, "history/restored", "verify", kept[0], "--earlier", kept[1])
	us := s.start(ours)
	us.expectPage("/status", "The record of another department is not what it was")

	expectCommand(t, 0, "dsm-esempio: continues", append(keep, "--after-restore")...)
	us.expectPage("/status", "continue as before")

	us.stop()
}
