package main

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus/call/apipath"
	. "tavolo/tests/systemtest"
)

// An evaluator keeps the minutes of a meeting, and later checks from files alone whether the record was changed.
func TestVerify_DetectsChangedRecordOffline(t *testing.T) {
	t.Parallel()

	launch := NewLauncher(t)
	dir := t.TempDir()
	data := filepath.Join(dir, "data")
	server := launch.Start(data, "--demo")

	download := func(name, path string) string {
		t.Helper()
		return WriteFile(t, filepath.Join(dir, name), []byte(server.ExpectPage(path)))
	}

	expectVerify := func(status int, words string, args ...string) {
		t.Helper()
		ExpectCommand(t, status, words, append([]string{"verify"}, args...)...)
	}

	const history = "/v1/workspaces/dsm-esempio/export/history.txt"
	minutes := download("minutes.html", "/w/dsm-esempio/s/csm-orari:2026-03-05/minutes")
	older := filepath.Join(dir, "older")
	server.Stop()
	launch.MustRun("cp", "-a", data, older)
	server = launch.Start(data)
	server.Propose("orto")
	current := download("history.txt", history)
	csv := download("decisions.csv", "/v1/workspaces/dsm-esempio/export/decisions.csv")
	var savedFiles []string

	for _, name := range []string{"tavolo.xlsx", "tavolo-data.zip", "tavolo-votes.json"} {
		savedFiles = append(savedFiles, download(name, "/v1/workspaces/dsm-esempio/export/"+name))
	}

	body := server.MustPost(apipath.FeedServiceCreateSubscription, `{"label":"Associazione","scope":{}}`)
	var subscription struct{ Token string }
	if err := json.Unmarshal([]byte(body), &subscription); err != nil || subscription.Token == "" {
		t.Fatalf("subscription = %s, %v; want a token", body, err)
	}
	server.MustPost(apipath.InitiativeServiceSetPublication,
		`{"workspace":"dsm-esempio","initiative":"csm-orari","public":true,"withPast":true}`)

	for _, name := range []string{"atom", "json"} {
		file := filepath.Join(dir, "feed."+name)
		savedFiles = append(savedFiles, file)
		Until(t, "the feed has entries and a checkpoint", func() bool {
			status, _, text := server.Request(http.MethodGet, "/v1/feeds/"+name, subscription.Token, "")
			if status != http.StatusOK {
				t.Fatalf("feed %s: status %d, want 200", name, status)
			}
			return strings.Contains(text, "tavolo/dsm-esempio") && os.WriteFile(file, []byte(text), 0o600) == nil
		})
	}

	server.Propose("cortile")
	later := download("tomorrow.txt", history)
	server.Stop()

	for _, file := range savedFiles {
		expectVerify(0, "The checkpoint is genuine", file)
		ExpectTexts(t, "verify --earlier "+file, ExpectCommand(t, 0, "", "verify", later, "--earlier", file),
			"The record was not rewritten", "Not checked: the content of "+file, "!Nothing was changed")
	}

	expectVerify(0, "The checkpoint is genuine", minutes)
	expectVerify(0, "Nothing is missing or changed: this is the record of dsm-esempio with its 46 commits", current)
	expectVerify(0, "The record was not rewritten: that of dsm-esempio, with 46 commits", current, "--earlier", minutes)
	ExpectTexts(t, "verify of two histories", ExpectCommand(t, 0, "", "verify", later, "--earlier", current),
		"Nothing was changed", "!Not checked")

	saved := string(ReadFile(t, minutes))
	forged := strings.Replace(saved, `class="outcomes"`, `class="outcomes"><dt>Respinta</dt`, 1)
	if forged == saved {
		t.Fatal("the saved minutes have no outcome to edit")
	}
	forgedFile := WriteFile(t, filepath.Join(dir, "forged.html"), []byte(forged))
	ExpectTexts(t, "verify of edited minutes", ExpectCommand(t, 0, "", "verify", current, "--earlier", forgedFile),
		"Not checked: the content of "+forgedFile, "!Nothing was changed")
	expectVerify(terminal.ExitRefused, "history/no-checkpoint", csv)
	expectVerify(terminal.ExitRefused, "history/other-record", minutes, "--earlier",
		current) // the two files in the wrong order
	expectVerify(terminal.ExitRefused, "history/no-key", current, "--key", "tavolo")

	text := ReadFile(t, current)
	changed := filepath.Join(dir, "edited.txt")
	for i := 0; i < len(text); i += 7 {
		other := append([]byte{}, text...)
		other[i] ^= 1
		WriteFile(t, changed, other)
		var printed strings.Builder // without the parser of the command line, which costs more than the check
		if (&verifyCmd{File: changed, Earlier: minutes}).Run(&terminal.Terminal{Out: &printed, Err: &printed}) == nil {
			t.Fatalf("byte %d is %q in place of %q, and verify accepts it: %s", i, other[i], text[i], printed.String())
		}
	}

	// The administrator restores the earlier copy, deletes the checkpoints, and continues as if nothing had happened.
	launch.MustRun("rm", "-r", filepath.Join(older, datadir.CheckpointsFolder))
	server = launch.Start(older)
	server.Propose("parcheggio")
	restored := download("restored.txt", history)
	server.Stop()
	expectVerify(terminal.ExitRefused, "history/restored", restored, "--earlier", current)
	expectVerify(0, "the record went on from a copy", restored, "--earlier", minutes)

	// The keys were copied to a second machine, which signs a record of its own with them.
	second := filepath.Join(dir, "second")
	launch.MustRun("mkdir", second)
	launch.MustRun("cp", "-a", filepath.Join(data, "keys"), filepath.Join(data, "log"),
		filepath.Join(data, datadir.ReleasesPart), second)
	server = launch.Start(second)
	forked := download("forked.txt", history)
	server.Stop()
	server = launch.Start(data)
	server.Propose("sala")
	later = download("later.txt", history)
	server.Stop()
	expectVerify(terminal.ExitRefused, "history/other-record", later, "--earlier", forked)
}
