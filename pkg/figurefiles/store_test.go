package figurefiles_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/figurefiles"
	"tavolo/pkg/history"
)

func newKey(t *testing.T) *history.Key {
	t.Helper()
	secret, err := history.NewKey()
	if err != nil {
		t.Fatal(err)
	}

	key, err := history.ReadKey(secret)
	if err != nil {
		t.Fatal(err)
	}

	return key
}

var monday = time.Date(2026, 5, 4, 3, 0, 0, 0, time.UTC)

// signed returns a file of a sender with departments that have the same median role.
func signed(t *testing.T, key *history.Key, at time.Time, median string, departments ...string) string {
	t.Helper()
	f := figurefiles.File{AsOf: at, Rules: "roles/2"}
	for _, id := range departments {
		f.Departments = append(f.Departments, figurefiles.Department{
			ID: id, Name: id, Figures: map[string]figurefiles.Figures{"users:strict": {Median: role.Role(median)}},
		})
	}

	text, err := figurefiles.Sign(f, key)
	if err != nil {
		t.Fatal(err)
	}

	return text
}

func TestReceive_RefusesFilesThatCannotBeTrusted(t *testing.T) {
	t.Parallel()

	north, south, dir := newKey(t), newKey(t), filepath.Join(t.TempDir(), "figures")
	later := monday.Add(24 * time.Hour)
	first := signed(t, north, monday, "decisive", "a", "b")
	second := signed(t, north, later, "decisive", "a", "b")

	for _, step := range []struct {
		what, text string
		key        *history.Key
		code       string
	}{
		{"a key that was not confirmed", first, south, "figures/other-key"},
		{"the first file", first, north, ""},
		{"the same file again", first, north, ""},
		{"the next day", second, north, ""},
		{"yesterday's file", first, north, "figures/outdated"},
		{"a file of next week", signed(t, north, later.Add(7*24*time.Hour), "none", "a"), north, "figures/future"},
		{"a role changed on the way", strings.Replace(second, "decisive", "none", 1), north, "figures/unsigned"},
		{"the key replaced on the way", strings.Replace(second, north.Public(), south.Public(), 1), south, "figures/unsigned"},
		{"half of a file", second[:len(second)/2], north, "figures/unsigned"},
		{"a newer format", strings.Replace(second, "figures/1", "figures/2", 1), north, "figures/newer-format"},
		{"another kind of file", "hello\n", north, "figures/unreadable"},
		{"an empty file", "", north, "figures/unreadable"},
		{"a role that does not exist", signed(t, south, later, "<b>", "c"), south, "figures/unreadable"},
		{"a department twice", signed(t, south, later, "none", "c", "c"), south, "figures/unreadable"},
		{"a department of another sender", signed(t, south, later, "none", "b", "c"), south, "figures/other-sender"},
		{"a second sender", signed(t, south, later, "none", "c"), south, ""},
		{"a department withdrew", signed(t, north, later, "none", "a"), north, ""},
		{"it moved to the other sender", signed(t, south, later, "none", "b", "c"), south, ""},
		{"all departments withdrew", signed(t, north, later, ""), north, ""},
	} {
		_, err := figurefiles.Receive(dir, step.text, step.key.Public(), later)
		if got := decider.CodeOf(err); got != step.code || err != nil && got == "" {
			t.Errorf("%s: %v, want %q", step.what, err, step.code)
		}
	}

	all, damaged, err := figurefiles.Received(dir)
	n := 0
	for _, f := range all {
		n += len(f.Departments)
	}

	if err != nil || len(damaged) != 0 || len(all) != 2 || n != 2 {
		t.Fatalf("%d senders with %d departments, damaged %v, %v", len(all), n, damaged, err)
	}
}

func TestReceived_ReportsDamagedFiles(t *testing.T) {
	t.Parallel()

	north, dir := newKey(t), t.TempDir()
	text := signed(t, north, monday, "decisive", "a")
	if _, err := figurefiles.Receive(dir, text, north.Public(), monday); err != nil {
		t.Fatal(err)
	}

	paths, _ := filepath.Glob(filepath.Join(dir, "*"))
	if len(paths) != 1 {
		t.Fatal(paths)
	}
	if err := os.WriteFile(paths[0], []byte(strings.Replace(text, "decisive", "none", 1)), 0o600); err != nil {
		t.Fatal(err)
	}
	if all, damaged, err := figurefiles.Received(dir); err != nil || len(all) != 0 || len(damaged) != 1 {
		t.Errorf("%v, damaged %v, %v", all, damaged, err)
	}
}

// Senders with an earlier version keep sending this format.
func TestOpen_ReadsFormat1(t *testing.T) {
	t.Parallel()

	text, err := os.ReadFile("testdata/format1.txt")
	if err != nil {
		t.Fatal(err)
	}

	f, err := figurefiles.Open(string(text))
	if err != nil || len(f.Departments) != 2 || f.Rules != "roles/1" || f.AsOf.Format(time.DateOnly) != "2026-01-15" {
		t.Fatalf("%+v, %v", f, err)
	}

	d, silent := f.Departments[0], f.Departments[1]
	x := d.Figures["users:strict"]
	if d.ID != "dsm-nord" || d.Region != "03" || x.Median != role.Consultative || x.Table3.Role != "decisive" ||
		len(x.Table3.Areas) != 2 || !silent.Figures["users:broad"].Table3.Silent {
		t.Errorf("%+v", f.Departments)
	}
}
