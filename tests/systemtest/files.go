package systemtest

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// Unzip returns the names and contents of the files in a ZIP archive, and other data as they are.
func Unzip(t *testing.T, data []byte) string {
	t.Helper()

	archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return string(data)
	}

	var text strings.Builder
	for _, file := range archive.File {
		content, err := fs.ReadFile(archive, file.Name)
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprintln(&text, file.Name, Unzip(t, content))
	}

	return text.String()
}

// SearchFiles fails if a file below dir contains one of the texts, or if none contains the id of the questionnaire.
func SearchFiles(t *testing.T, dir, id string, texts []string) {
	t.Helper()

	ExpectNoPlaintext(t, dir, texts)

	found := false
	ForEachFile(t, dir, func(_ string, content []byte) { found = found || bytes.Contains(content, []byte(id)) })
	if !found {
		t.Fatalf("no file in %s has the questionnaire %s, so the search proves nothing", dir, id)
	}
}

// allRecomputed allows for a region, which has no interval for all departments.
var allRecomputed = regexp.MustCompile(`\b1[56] figures recomputed, 0 differ`)

// RecomputeArchive runs examples/recompute.py, which shares no code with Tavolo, on an export. It returns the unpacked
// files and a function that runs the script again.
func RecomputeArchive(t *testing.T, archive []byte) (files string, recompute func() (string, error)) {
	python, err := exec.LookPath("python3")
	if err != nil {
		t.Skip("python3 is not installed here (Debian: apt-get install python3)")
	}

	script, err := filepath.Abs("../../examples/recompute.py")
	if err != nil {
		t.Fatal(err)
	}

	files = t.TempDir()
	reader, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.CopyFS(files, reader); err != nil {
		t.Fatal(err)
	}

	recompute = func() (string, error) {
		cmd := exec.Command(python, script)
		cmd.Dir = filepath.Join(files, "data")
		out, err := cmd.CombinedOutput()
		return string(out), err
	}
	if out, err := recompute(); err != nil || !allRecomputed.MatchString(out) {
		t.Fatalf("recompute.py = %v, %s; want %s", err, out, allRecomputed)
	}
	return files, recompute
}

// ReleasedFolders has data folders that a released version wrote, with its responses. Every later version must open
// them completely and return the same, or more. Never regenerate a folder. In `phones` people vote on their own
// devices while a facilitator changes a vote, enters others after the end and settles a dispute alone, as 0.1.0-dev
// allowed; 24 random meetings cover every rule. 0.1.0-dev recorded the responses itself, except where it was wrong,
// as docs/compatibility.md says: groups of which no person's capacity is known, words that their speakers refuse to have
// shown, and the people present in a vote that is still open.
const ReleasedFolders = "../testdata/released"

func ReadGzip(t *testing.T, name string) []byte {
	t.Helper()

	r, err := gzip.NewReader(bytes.NewReader(ReadFile(t, name)))
	if err != nil {
		t.Fatal(err)
	}

	data, err := io.ReadAll(r)
	if err != nil {
		t.Fatal(err)
	}

	return data
}

func Unpack(t *testing.T, archive, dir string) {
	t.Helper()

	r := tar.NewReader(strings.NewReader(string(ReadGzip(t, archive))))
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
