package main

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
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

	says := func(status int, words string, args ...string) {
		t.Helper()
		if got, said := runCommand(args...); got != status || !strings.Contains(said, words) {
			t.Errorf("%v: %d %s\nwant %d %s", args, got, said, status, words)
		}
	}

	propose := func(r *running, item string) {
		t.Helper()
		if status, body := r.ask("/tavolo.api.v1.ItemService/ProposeItem", `{"workspace":"dsm-esempio","item":"csm-orari:`+item+`","title":{"clear":"Il posto"}}`); status != http.StatusOK {
			t.Fatalf("%d %s", status, body)
		}
	}

	send := func(r *running) {
		t.Helper()
		says(0, "what your record is now", "witness", "write", file, "--server", r.url, "--data", r.data)
	}

	keep := []string{"witness", "keep", file, "--data", ours}

	s.start(theirs, "--demo").stop()
	s.must("cp", "-a", theirs, older)
	says(terminal.ExitRefused, "there is nothing in", keep...)

	if err := os.Mkdir(ours, 0o700); err != nil {
		t.Fatal(err)
	}

	says(terminal.ExitRefused, "cannot be read", keep...)
	r := s.start(theirs)
	send(r)
	says(0, "dsm-esempio: continues what you had", keep...)
	says(0, "dsm-esempio: nothing new since", keep...)
	propose(r, "orto")
	send(r)
	says(0, "dsm-esempio: continues what you had", keep...)
	r.stop()

	s.must("rm", "-r", filepath.Join(older, datadir.CheckpointsFolder))
	r = s.start(older)
	propose(r, "parcheggio")
	send(r)
	r.stop()
	says(terminal.ExitRefused, "ATTENTION: the record of dsm-esempio is not what it was", keep...)
	says(0, "a later record does not continue it", "witness", "list", "--data", ours)

	kept, err := filepath.Glob(filepath.Join(ours, datadir.WitnessFolder, "*", "dsm-esempio*"))
	if err != nil || len(kept) != 2 { // .other.txt and .txt: together they prove the change
		t.Fatal(kept, err)
	}

	says(terminal.ExitRefused, "history/restored", "verify", kept[0], "--earlier", kept[1])
	us := s.start(ours)
	if status, body := us.ask("/status", ""); status != http.StatusOK || !strings.Contains(body, "The record of another department is not what it was") {
		t.Errorf("%d %s", status, body)
	}

	says(0, "dsm-esempio: continues", append(keep, "--after-restore")...)
	if status, body := us.ask("/status", ""); status != http.StatusOK || !strings.Contains(body, "continue as before") {
		t.Errorf("%d %s", status, body)
	}

	us.stop()
}
