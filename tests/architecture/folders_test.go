package architecture

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// floors lists the folders from the top down. A package imports only from its own folder and from those below it.
var floors = []string{
	"tests", "cmd", "web/pages", "web/client", "services",
	"pkg/testkit", "pkg/formats", "pkg/wording", "pkg/readmodel", "pkg/privacy", "pkg/eventlog", "pkg/bus", "pkg/ops",
	"pkg/storage", "pkg/text", "pkg/domain", "examples", "proto",
}

// floorOf returns the index in floors of a package's folder, or -1.
func floorOf(importPath string) int {
	return slices.IndexFunc(floors, func(folder string) bool { return strings.HasPrefix(importPath+"/", "tavolo/"+folder+"/") })
}

func upwardImports(p pkg) (upward []string) {
	for _, imported := range p.Imports {
		if strings.HasPrefix(imported, "tavolo/") && floorOf(imported) < floorOf(p.ImportPath) {
			upward = append(upward, imported)
		}
	}
	return upward
}

// A row of allowedImports cannot make an exception to this.
func TestImportsGoDownTheFolders(t *testing.T) {
	t.Parallel()

	for _, p := range packages(t) {
		if floorOf(p.ImportPath) < 0 && !strings.HasPrefix(p.ImportPath, "tavolo/deploy/") {
			t.Errorf("%s is in none of the folders %q", p.ImportPath, floors)
		}
		for _, imported := range upwardImports(p) {
			t.Errorf("%s imports %s, which stands above it", p.ImportPath, imported)
		}
	}
}

func TestUpwardImportsAreFound(t *testing.T) {
	t.Parallel()

	for importer, imported := range map[string]string{
		"services/gateway":      "web/pages/group",
		"services/gateway/site": "web/client",
		"pkg/formats/export":    "services/views",
		"pkg/storage/sqlite":    "pkg/eventlog",
		"pkg/domain/role":       "pkg/text/catalogue",
		"cmd/tavolo/node":       "tests/systemtest",
	} {
		if upwardImports(pkg{ImportPath: "tavolo/" + importer, Imports: []string{"tavolo/" + imported}}) == nil {
			t.Errorf("%s may import %s, want a violation", importer, imported)
		}
	}
}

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

func TestServicesHasOnlyTheServices(t *testing.T) {
	t.Parallel()

	want := []string{"ballots", "clerk", "feeds", "gateway", "ledger", "people", "views"}
	if diff := cmp.Diff(want, foldersIn(t, "services")); diff != "" {
		t.Errorf("folders of services/ (-want +got):\n%s", diff)
	}
}

func TestEachSharedFolderSaysWhatBelongsInIt(t *testing.T) {
	t.Parallel()

	for _, folder := range foldersIn(t, "pkg") {
		path := "pkg/" + folder + "/doc.go"
		if comment := readFile(t, path); !strings.HasPrefix(comment, "// Package "+folder) || !strings.Contains(comment, "belong") {
			t.Errorf("%s does not say what belongs in the folder, want a package comment that does", path)
		}
	}
}

func TestSharedPackageServesMoreThanOneService(t *testing.T) {
	t.Parallel()

	users := map[string][]string{}
	for _, p := range packages(t) {
		parts := strings.Split(p.ImportPath, "/")
		user := strings.Join(parts[1:min(3, len(parts))], "/")
		for _, imported := range p.Imports {
			if !slices.Contains(users[imported], user) && parts[1] != "tests" {
				users[imported] = append(users[imported], user)
			}
		}
	}

	for imported, users := range users {
		isShared := strings.HasPrefix(imported, "tavolo/pkg/") && !strings.HasSuffix(imported, "test")
		if isShared && len(users) == 1 && strings.HasPrefix(users[0], "services/") {
			t.Errorf("only %s imports %s, want the package in that service", users[0], imported)
		}
	}
}
