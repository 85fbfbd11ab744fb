package signedfigures_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog/logproof"
	"tavolo/pkg/formats/signedfigures"
	"tavolo/pkg/readmodel/evidence"
)

func newKey(t *testing.T) *logproof.Key {
	t.Helper()
	secret, err := logproof.NewKey()
	if err != nil {
		t.Fatal(err)
	}

	key, err := logproof.ReadKey(secret)
	if err != nil {
		t.Fatal(err)
	}

	return key
}

var monday = time.Date(2026, 5, 4, 3, 0, 0, 0, time.UTC)

// signedFile returns a file of a sender with departments that have the same role on plans.
func signedFile(t *testing.T, key *logproof.Key, asOf time.Time, onPlans string, departments ...string) string {
	t.Helper()
	f := signedfigures.File{AsOf: asOf, Rules: "roles/2"}
	for _, id := range departments {
		f.Departments = append(f.Departments, signedfigures.Department{
			ID: id, Name: id, Figures: map[string]signedfigures.Figures{"users:strict": {Table3: evidence.Answers{Role: onPlans}}},
		})
	}

	text, err := signedfigures.Sign(f, key)
	if err != nil {
		t.Fatal(err)
	}

	return text
}

func TestReceive_RefusesFilesThatCannotBeTrusted(t *testing.T) {
	t.Parallel()

	north, south, dir := newKey(t), newKey(t), filepath.Join(t.TempDir(), "figures")
	later := monday.Add(24 * time.Hour)
	first := signedFile(t, north, monday, "decisive", "a", "b")
	second := signedFile(t, north, later, "decisive", "a", "b")

	for _, step := range []struct {
		what, text string
		key        *logproof.Key
		code       string
	}{
		{"a key that was not confirmed", first, south, "figures/other-key"},
		{"the first file", first, north, ""},
		{"the same file again", first, north, ""},
		{"the next day", second, north, ""},
		{"yesterday's file", first, north, "figures/outdated"},
		{"a file of next week", signedFile(t, north, later.Add(7*24*time.Hour), "none", "a"), north, "figures/future"},
		{"a role changed on the way", strings.Replace(second, "decisive", "none", 1), north, "figures/unsigned"},
		{"the key replaced on the way", strings.Replace(second, north.Public(), south.Public(), 1),
			south, "figures/unsigned"},
		{"half of a file", second[:len(second)/2], north, "figures/unsigned"},
		{"a newer format", strings.Replace(second, "figures/1", "figures/2", 1), north, "figures/newer-format"},
		{"another kind of file", "hello\n", north, "figures/unreadable"},
		{"an empty file", "", north, "figures/unreadable"},
		{"a role that does not exist", signedFile(t, south, later, "<b>", "c"), south, "figures/unreadable"},
		{"a department twice", signedFile(t, south, later, "none", "c", "c"), south, "figures/unreadable"},
		{"a department of another sender", signedFile(t, south, later, "none", "b", "c"), south, "figures/other-sender"},
		{"a second sender", signedFile(t, south, later, "none", "c"), south, ""},
		{"a department withdrew", signedFile(t, north, later, "none", "a"), north, ""},
		{"it moved to the other sender", signedFile(t, south, later, "none", "b", "c"), south, ""},
		{"all departments withdrew", signedFile(t, north, later, ""), north, ""},
	} {
		_, err := signedfigures.Receive(dir, step.text, step.key.Public(), later)
		if got := decider.CodeOf(err); got != step.code || err != nil && got == "" {
			t.Errorf("%s: Receive() error = %v, want %q", step.what, err, step.code)
		}
	}

	files, damaged, err := signedfigures.Received(dir)
	n := 0
	for _, f := range files {
		n += len(f.Departments)
	}

	if err != nil || len(damaged) != 0 || len(files) != 2 || n != 2 {
		t.Fatalf("Received() = %d senders, %d departments, damaged %v, %v; want 2, 2, none", len(files), n, damaged, err)
	}
}

func TestReceived_ReportsDamagedFiles(t *testing.T) {
	t.Parallel()

	north, dir := newKey(t), t.TempDir()
	text := signedFile(t, north, monday, "decisive", "a")
	if _, err := signedfigures.Receive(dir, text, north.Public(), monday); err != nil {
		t.Fatal(err)
	}

	paths, _ := filepath.Glob(filepath.Join(dir, "*"))
	if len(paths) != 1 {
		t.Fatalf("stored files = %v, want one", paths)
	}
	if err := os.WriteFile(paths[0], []byte(strings.Replace(text, "decisive", "none", 1)), 0o600); err != nil {
		t.Fatal(err)
	}
	if files, damaged, err := signedfigures.Received(dir); err != nil || len(files) != 0 || len(damaged) != 1 {
		t.Errorf("Received() = %v, damaged %v, %v; want only one damaged file", files, damaged, err)
	}
}

// Senders with an earlier version keep sending this format.
func TestOpen_ReadsFormat1(t *testing.T) {
	t.Parallel()

	text, err := os.ReadFile("testdata/format1.txt")
	if err != nil {
		t.Fatal(err)
	}

	f, err := signedfigures.Open(string(text))
	if err != nil || len(f.Departments) != 2 || f.Rules != "roles/1" || f.AsOf.Format(time.DateOnly) != "2026-01-15" {
		t.Fatalf("Open() = %+v, %v; want 2 departments under roles/1 as of 2026-01-15", f, err)
	}

	north, silent := f.Departments[0], f.Departments[1]
	strict := north.Figures["users:strict"]
	if north.ID != "dsm-nord" || north.Region != "03" ||
		strict.Table3.Role != "decisive" || len(strict.Table3.Areas) != 2 || !silent.Figures["users:broad"].Table3.Silent {
		t.Errorf("departments = %+v, want those of testdata/format1.txt", f.Departments)
	}
}

func TestReceive_AcceptsAFileSavedAgainButUnchanged(t *testing.T) {
	t.Parallel()

	encodeAs := func(e encoding.Encoding) func(string) string {
		return func(text string) string {
			encoded, _ := e.NewEncoder().String(strings.ReplaceAll(text, "\n", "\r\n"))
			return encoded
		}
	}

	key := newKey(t)
	signed := signedFile(t, key, monday, "decisive", "città")
	for what, save := range map[string]func(string) string{
		"no last line end":   func(text string) string { return strings.TrimSuffix(text, "\n") },
		"blank lines around": func(text string) string { return "\n" + text + " \r\n\n" },
		"spaces after lines": func(text string) string { return strings.ReplaceAll(text, "\n", " \n") },
		"a byte order mark":  encodeAs(unicode.UTF8BOM),
		"UTF-16":             encodeAs(unicode.UTF16(unicode.LittleEndian, unicode.UseBOM)),
		"Windows-1252":       encodeAs(charmap.Windows1252),
	} {
		dir := t.TempDir()
		file, err := signedfigures.Receive(dir, save(signed), key.Public(), monday)
		if err != nil {
			t.Fatalf("%s: %v", what, err)
		}
		if stored, err := os.ReadFile(filepath.Join(dir, file.Name())); err != nil || string(stored) != signed {
			t.Errorf("%s: stored file = %q, %v, want it as it was signed", what, stored, err)
		}

		for _, changed := range []string{
			strings.Replace(signed, "decisive", "none", 1), strings.Replace(signed, "{", "{\n", 1), signed + "more\n",
		} {
			if _, err := signedfigures.Open(save(changed)); decider.CodeOf(err) != "figures/unsigned" {
				t.Errorf("%s: Open(%q) = %v, want figures/unsigned", what, changed, err)
			}
		}
	}
}
