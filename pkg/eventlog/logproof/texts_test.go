package logproof

import (
	"archive/zip"
	"bytes"
	"strings"
	"testing"
	"time"

	"tavolo/pkg/domain/decider"
)

func TestFind_AcceptsAHistoryFileSavedAgain(t *testing.T) {
	file := string(historyFile(t, newKey(t), "dsm", makeCommits(3), time.Now()))

	for text, want := range map[string]string{
		strings.TrimSuffix(file, "\n"): "",
		"\ufeff" + file + "\r\n":       "",
		file + "more\n":                CodeChanged,
	} {
		if _, err := Find([]byte(text), ""); decider.CodeOf(err) != want {
			t.Errorf("Find(%q) = %v, want %q", text, err, want)
		}
	}
}

func TestParts_NamesTheSizeLimit(t *testing.T) {
	var archive bytes.Buffer
	writer := zip.NewWriter(&archive)
	for _, name := range []string{"a/history.txt", "b/history.txt"} {
		part, _ := writer.Create(name)
		_, _ = part.Write([]byte("12345"))
	}
	if err := writer.Close(); err != nil {
		t.Fatal(err)
	}

	for limit, want := range map[int64]string{10: "", 9: "history/too-large"} {
		if _, err := Parts(archive.Bytes(), limit); decider.CodeOf(err) != want {
			t.Errorf("Parts() within %d bytes = %v, want %q", limit, err, want)
		}
	}
}
