package main

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tavolo/pkg/datadir"
	"tavolo/proto/tavolo/api/v1/apiv1connect"
	"tavolo/services/tavolo/internal/terminal"
)

// An evaluator keeps the minutes of a meeting, and later checks from files alone whether the record was changed.
func TestVerify_DetectsChangedRecordOffline(t *testing.T) {
	t.Parallel()

	s := &starter{t, program(t).Path, 0}
	dir := t.TempDir()
	data := filepath.Join(dir, "data")
	r := s.start(data, "--demo")

	get := func(name, path string) string {
		t.Helper()
		return writeFile(t, filepath.Join(dir, name), []byte(r.expectPage(path)))
	}

	says := func(status int, words string, args ...string) {
		t.Helper()
		expectCommand(t, status, words, append([]string{"verify"}, args...)...)
	}

	const history = "/v1/workspaces/dsm-esempio/export/history.txt"
	minutes := get("minutes.html", "/w/dsm-esempio/s/csm-orari:2026-03-05/minutes")
	older := filepath.Join(dir, "older")
	r.stop()
	s.must("cp", "-a", data, older)
	r = s.start(data)
	r.propose("orto")
	now := get("history.txt", history)
	csv := get("decisions.csv", "/v1/workspaces/dsm-esempio/export/decisions.csv")
	var kept []string

	for _, name := range []string{"tavolo.xlsx", "tavolo-data.zip", "tavolo-votes.json"} {
		kept = append(kept, get(name, "/v1/workspaces/dsm-esempio/export/"+name))
	}

	body := r.mustPost(apiv1connect.FeedServiceCreateSubscriptionProcedure, `{"label":"Associazione","scope":{}}`)
	var made struct{ Token string }
	if err := json.Unmarshal([]byte(body), &made); err != nil || made.Token == "" {
		t.Fatalf("subscription = %s, %v; want a token", body, err)
	}
	r.mustPost(apiv1connect.InitiativeServiceSetPublicationProcedure,
		`{"workspace":"dsm-esempio","initiative":"csm-orari","public":true}`)

	for _, name := range []string{"atom", "json"} {
		file := filepath.Join(dir, "feed."+name)
		kept = append(kept, file)
		until(t, "the feed has entries and a checkpoint", func() bool {
			status, _, text := r.request(http.MethodGet, "/v1/feeds/"+name, made.Token, "")
			if status != http.StatusOK {
				t.Fatalf("feed %s: status %d, want 200", name, status)
			}
			return strings.Contains(text, "tavolo/dsm-esempio") && os.WriteFile(file, []byte(text), 0o600) == nil
		})
	}

	r.propose("cortile")
	later := get("tomorrow.txt", history)
	r.stop()

	for _, file := range kept {
		says(0, "The checkpoint is genuine", file)
		says(0, "Nothing was changed: the record of dsm-esempio", later, "--earlier", file)
	}

	says(0, "The checkpoint is genuine", minutes)
	says(0, "Nothing is missing or changed: this is the record of dsm-esempio with its 46 commits", now)
	says(0, "Nothing was changed: the record of dsm-esempio, with 46 commits", now, "--earlier", minutes)
	says(terminal.ExitRefused, "history/no-checkpoint", csv)
	says(terminal.ExitRefused, "history/other-record", minutes, "--earlier", now) // the two files in the wrong order
	says(terminal.ExitRefused, "history/no-key", now, "--key", "tavolo")

	text := readFile(t, now)
	changed := filepath.Join(dir, "changed.txt")
	for i := 0; i < len(text); i += 7 {
		other := append([]byte{}, text...)
		other[i] ^= 1
		writeFile(t, changed, other)
		var said strings.Builder // without the parser of the command line, which costs more than the check
		if (&verifyCmd{File: changed, Earlier: minutes}).Run(&terminal.Terminal{Out: &said, Err: &said}) == nil {
			t.Fatalf("byte %d is %q in place of %q, and verify accepts it: %s", i, other[i], text[i], said.String())
		}
	}

	// The administrator restores the earlier copy, deletes the checkpoints, and continues as if nothing had happened.
	s.must("rm", "-r", filepath.Join(older, datadir.CheckpointsFolder))
	r = s.start(older)
	r.propose("parcheggio")
	restored := get("restored.txt", history)
	r.stop()
	says(terminal.ExitRefused, "history/restored", restored, "--earlier", now)
	says(0, "the record went on from a copy", restored, "--earlier", minutes)

	// The keys were copied to a second machine, which signs a record of its own with them.
	second := filepath.Join(dir, "second")
	s.must("mkdir", second)
	s.must("cp", "-a", filepath.Join(data, "keys"), filepath.Join(data, "log"), second)
	r = s.start(second)
	forked := get("forked.txt", history)
	r.stop()
	r = s.start(data)
	r.propose("sala")
	later = get("later.txt", history)
	r.stop()
	says(terminal.ExitRefused, "history/other-record", later, "--earlier", forked)
}
