package archtest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func foldersIn(t *testing.T, top string) (names []string) {
	t.Helper()

	entries, err := os.ReadDir(filepath.Join(root, top))
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range entries {
		if entry.IsDir() {
			names = append(names, entry.Name())
		}
	}
	return names
}

func TestInternalHasFewExplainedSubjects(t *testing.T) {
	t.Parallel()

	const maxSubjects = 8
	subjects := foldersIn(t, "internal")
	if len(subjects) > maxSubjects {
		t.Errorf("internal/ has %q, want at most %d folders: put a new package below its subject", subjects, maxSubjects)
	}

	for _, subject := range subjects {
		if path := "internal/" + subject + "/doc.go"; !strings.HasPrefix(readFile(t, path), "// Package "+subject) {
			t.Errorf("%s has no package comment, want one that says what belongs in the folder", path)
		}
	}
}

func TestArchitectureGroupsEveryReleasedPackage(t *testing.T) {
	t.Parallel()

	_, table, _ := strings.Cut(readFile(t, "ARCHITECTURE.md"), "| packages in `pkg/` |")
	table, _, _ = strings.Cut(table, "\n\n")
	for _, name := range foldersIn(t, "pkg") {
		if got := strings.Count(table, "`"+name+"`"); got != 1 {
			t.Errorf("the table in ARCHITECTURE.md has pkg/%s %d times, want once", name, got)
		}
	}
}
