package main

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// A department with its own machine sends its figures to the machine of the region, whose pages count both.
func TestFigures_PassBetweenMachinesWithoutPersonalData(t *testing.T) {
	t.Parallel()

	s, dir := &starter{t, program(t).Path, 0}, t.TempDir()
	there, here, file := filepath.Join(dir, "there"), filepath.Join(dir, "here"), filepath.Join(dir, "figures.txt")

	says := func(status int, words string, args ...string) string {
		t.Helper()
		got, said := runCommand(args...)
		if got != status || !strings.Contains(said, words) {
			t.Errorf("%v: %d %s\nwant %d %s", args, got, said, status, words)
		}
		return said
	}

	page := func(r *running, path string, words ...string) {
		t.Helper()
		status, body := r.ask(path, "")
		for _, w := range words {
			want := !strings.HasPrefix(w, "!")
			if status != http.StatusOK || strings.Contains(body, strings.TrimPrefix(w, "!")) != want {
				t.Errorf("%s: %d, %q", path, status, w)
			}
		}
	}

	says(0, "2 departments", "generate", "--departments", "2", "--decisions", "40", "--data", here)
	sender, receiver := s.start(there, "--demo"), s.start(here)
	write := []string{"figures", "write", file, "--server", sender.url, "--data", there}
	_, key, _ := strings.Cut(says(0, "figures of 1 workspace", write...), "--key ")
	key, _, _ = strings.Cut(key, "`")
	read := []string{"figures", "read", file, "--key", key, "--data", here}
	checkNoPersonalData(t, sender, file)

	page(receiver, "/report", " of 2 (", "!another machine", "! of 3 (")
	says(0, "dsm-esempio: figures of", read...)
	page(receiver, "/report", " of 3 (", "1 department of another machine counts too", "!/w/dsm-esempio")
	page(receiver, "/report?from=2025-01-01", " of 2 (", "1 department of another machine does not count here")
	page(receiver, "/report?departments=dsm-001", "!another machine")
	page(receiver, "/report?place=region/01", " of 1 (", "!another machine")
	page(receiver, "/report?place=region/08", "1 department of another machine counts too") // and none of this one
	page(receiver, "/v1/export/table3.csv?place=nation", ",3,")

	for method, request := range map[string]string{
		"GetTable3":      `{"period":{"otherMachines":true}}`,
		"ListRoleLedger": `{"level":"LEDGER_LEVEL_REGION","period":{"otherMachines":true,"regions":["08"]}}`,
	} {
		status, body := receiver.ask("/tavolo.api.v1.EvidenceService/"+method, request)
		if status != http.StatusOK || strings.Count(body, "dsm-esempio") != 1 { // in received, and in no row
			t.Errorf("%s: %d %s", method, status, body)
		}
	}

	says(0, "1 department of another machine counts too", "report", "--server", receiver.url, "--data", here)
	says(0, "this Tavolo has the department itself", "figures", "read", file, "--key", key, "--data", there)

	says(0, "figures of 0 workspaces", append(write, "--without", "dsm-esempio")...)
	says(0, "The file has no department", read...)
	page(receiver, "/report", " of 2 (", "!another machine")
	sender.stop()
	receiver.stop()
}

// checkNoPersonalData searches a file for everything that the record of the example says about persons, groups and
// decisions.
func checkNoPersonalData(t *testing.T, r *running, file string) {
	t.Helper()

	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}

	status, body := r.ask("/tavolo.api.v1.InitiativeService/GetInitiative", `{"workspace":"dsm-esempio","initiative":"csm-orari"}`)
	var group struct {
		Participants []struct{ Participant, Ref, Name string }
	}
	if err := json.Unmarshal([]byte(body), &group); err != nil || status != http.StatusOK {
		t.Fatalf("%v: %d %s", err, status, body)
	}

	var decisions []struct{ Initiative, Session, ID, Question string }
	if err := json.Unmarshal([]byte(r.roles()), &decisions); err != nil {
		t.Fatal(err)
	}

	var private []string
	for _, p := range group.Participants {
		private = append(private, p.Participant, `"`+p.Ref+`"`, p.Name)
	}

	for _, d := range decisions {
		private = append(private, d.Initiative, d.Session, d.ID, d.Question)
	}

	private = slices.DeleteFunc(private, func(word string) bool { return word == "" }) // some have no name
	if len(private) < 30 {
		t.Fatalf("only %d words to search for: %q", len(private), private)
	}

	content, _, _ := strings.Cut(string(text), "\n\n— ") // a signature can contain any letters
	_, content, _ = strings.Cut(content, "{")
	for _, word := range private {
		if strings.Contains(content, word) {
			t.Errorf("the file contains %q", word)
		}
	}
}
