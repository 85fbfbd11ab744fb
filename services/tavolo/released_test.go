package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// releasedFolders has data folders that a released version wrote, with its responses. Every later version must open
// them completely and return the same, or more. Never regenerate a folder. In `phones` people vote on their own
// devices while a facilitator changes a vote, enters others after the end and settles a dispute alone, as 0.1.0-dev
// allowed; 24 random meetings cover every rule. 0.1.0-dev recorded the responses itself, except where it was wrong,
// as CHANGELOG.md explains: groups of which no person's capacity is known, words that their speakers refuse to have
// shown, and the people present in a vote that is still open.
const releasedFolders = "testdata/released"

// answerTimes are fields that differ between responses: the time and the address of the request.
var answerTimes = []string{"asOf", "next"}

func TestReleasedDataFoldersGiveTheSameResponses(t *testing.T) {
	t.Parallel()

	folders, err := os.ReadDir(releasedFolders)
	if err != nil || len(folders) == 0 {
		t.Fatalf("no released folder: %v", err)
	}

	for _, folder := range folders {
		t.Run(folder.Name(), func(t *testing.T) {
			dir := t.TempDir()
			unpack(t, filepath.Join(releasedFolders, folder.Name(), "data.tar.gz"), dir)
			data := filepath.Join(dir, "data")
			_, base := serve(t, "--data", data, "--listen", "127.0.0.1:0")
			operator := operatorClient(t, data)

			var released map[string]any
			if err := json.Unmarshal(packed(t, filepath.Join(releasedFolders, folder.Name(), "answers.json.gz")), &released); err != nil {
				t.Fatal(err)
			}
			if len(released) < 100 {
				t.Fatalf("only %d answers to compare, want at least 100", len(released))
			}

			for _, path := range slices.Sorted(maps.Keys(released)) {
				differences(released[path], document(t, operator, base+path), path, func(at, what string) { t.Errorf("%s: %s", at, what) })
			}
		})
	}
}

// document returns a response, or {"status": n} for a refusal.
func document(t *testing.T, client *http.Client, url string) (answer any) {
	t.Helper()
	response, err := client.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()

	if response.StatusCode != http.StatusOK {
		return map[string]any{"status": float64(response.StatusCode)}
	}
	if err := json.NewDecoder(response.Body).Decode(&answer); err != nil {
		t.Fatalf("%s: %v", url, err)
	}

	return answer
}

// differences calls tell wherever a response has less than the released one, or something else. More is allowed.
func differences(released, now any, at string, tell func(at, what string)) {
	switch old := released.(type) {
	case map[string]any:
		if fields, ok := now.(map[string]any); ok {
			for name, value := range old {
				field, there := fields[name]
				switch {
				case slices.Contains(answerTimes, name):
				case there:
					differences(value, field, at+"."+name, tell)
				case !empty(value):
					tell(at+"."+name, fmt.Sprintf("gone, was %.80v", value))
				}
			}

			return
		}
	case []any:
		if entries, ok := now.([]any); ok {
			if len(old) != len(entries) {
				tell(at, fmt.Sprintf("%d entries, were %d", len(entries), len(old)))
			}
			for i := range min(len(old), len(entries)) {
				differences(old[i], entries[i], fmt.Sprintf("%s[%d]", at, i), tell)
			}
			return
		}
	}

	if !reflect.DeepEqual(released, now) {
		tell(at, fmt.Sprintf("%.80v, was %.80v", now, released))
	}
}

// empty reports whether JSON can leave a value out without a loss.
func empty(value any) bool {
	switch v := value.(type) {
	case map[string]any:
		return len(v) == 0
	case []any:
		return len(v) == 0
	default:
		return v == nil || v == "" || v == "0" || v == false || v == float64(0)
	}
}

func TestDifferences_ReportsMissingContent(t *testing.T) {
	t.Parallel()
	released := map[string]any{"roles": []any{map[string]any{"role": "decisive", "power": "5/16"}}, "asOf": "then", "flags": []any{}}
	for want, now := range map[int]map[string]any{
		0: {"roles": []any{map[string]any{"role": "decisive", "power": "5/16", "more": true}}, "asOf": "now"},
		1: {"roles": []any{map[string]any{"role": "none", "power": "5/16"}}},
		2: {"roles": []any{map[string]any{}}},
	} {
		var told []string
		differences(released, now, "", func(at, what string) { told = append(told, at+": "+what) })
		if len(told) != want {
			t.Errorf("%d differences, want %d: %s", len(told), want, strings.Join(told, "; "))
		}
	}
}

func packed(t *testing.T, name string) []byte {
	t.Helper()

	r, err := gzip.NewReader(bytes.NewReader(readFile(t, name)))
	if err != nil {
		t.Fatal(err)
	}

	data, err := io.ReadAll(r)
	if err != nil {
		t.Fatal(err)
	}

	return data
}

func unpack(t *testing.T, archive, dir string) {
	t.Helper()

	r := tar.NewReader(strings.NewReader(string(packed(t, archive))))
	for {
		entry, err := r.Next()
		if errors.Is(err, io.EOF) {
			return
		}

		if err != nil {
			t.Fatal(err)
		}

		name := filepath.Join(dir, filepath.FromSlash(entry.Name))
		if entry.FileInfo().IsDir() {
			err = os.MkdirAll(name, 0o700)
		} else {
			var data []byte
			if data, err = io.ReadAll(r); err == nil {
				err = os.WriteFile(name, data, 0o600)
			}
		}

		if err != nil {
			t.Fatal(err)
		}
	}
}
