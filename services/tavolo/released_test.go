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

// volatileFields are fields that differ between responses: the time and the address of the request.
var volatileFields = []string{"asOf", "next"}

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
			if err := json.Unmarshal(readGzip(t, filepath.Join(releasedFolders, folder.Name(), "answers.json.gz")),
				&released); err != nil {
				t.Fatal(err)
			}
			if len(released) < 100 {
				t.Fatalf("only %d answers to compare, want at least 100", len(released))
			}

			for _, path := range slices.Sorted(maps.Keys(released)) {
				reportDifferences(released[path], fetchJSON(t, operator, base+path), path,
					func(path, what string) { t.Errorf("%s: %s", path, what) })
			}
		})
	}
}

// fetchJSON returns a response, or {"status": n} for a refusal.
func fetchJSON(t *testing.T, client *http.Client, url string) (answer any) {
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
		t.Fatalf("decode %s: %v", url, err)
	}

	return answer
}

// reportDifferences calls tell wherever a response has less than the released one, or something else. More is allowed.
func reportDifferences(released, current any, path string, report func(path, what string)) {
	switch old := released.(type) {
	case map[string]any:
		if fields, ok := current.(map[string]any); ok {
			for name, value := range old {
				field, present := fields[name]
				switch {
				case slices.Contains(volatileFields, name):
				case present:
					reportDifferences(value, field, path+"."+name, report)
				case !isEmpty(value):
					report(path+"."+name, fmt.Sprintf("gone, was %.80v", value))
				}
			}

			return
		}
	case []any:
		if entries, ok := current.([]any); ok {
			if len(old) != len(entries) {
				report(path, fmt.Sprintf("%d entries, were %d", len(entries), len(old)))
			}
			for i := range min(len(old), len(entries)) {
				reportDifferences(old[i], entries[i], fmt.Sprintf("%s[%d]", path, i), report)
			}
			return
		}
	}

	if !reflect.DeepEqual(released, current) {
		report(path, fmt.Sprintf("%.80v, was %.80v", current, released))
	}
}

// isEmpty reports whether JSON can leave a value out without a loss.
func isEmpty(value any) bool {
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
	released := map[string]any{
		"roles": []any{map[string]any{"role": "decisive", "power": "5/16"}}, "asOf": "then", "flags": []any{},
	}
	for want, current := range map[int]map[string]any{
		0: {"roles": []any{map[string]any{"role": "decisive", "power": "5/16", "more": true}}, "asOf": "now"},
		1: {"roles": []any{map[string]any{"role": "none", "power": "5/16"}}},
		2: {"roles": []any{map[string]any{}}},
	} {
		var differences []string
		reportDifferences(released, current, "",
			func(path, what string) { differences = append(differences, path+": "+what) })
		if len(differences) != want {
			t.Errorf("%d differences, want %d: %s", len(differences), want, strings.Join(differences, "; "))
		}
	}
}

func readGzip(t *testing.T, name string) []byte {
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

	r := tar.NewReader(strings.NewReader(string(readGzip(t, archive))))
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
