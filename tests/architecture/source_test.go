package architecture

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// root is the folder of the module.
const root = "../.."

// foreignFolders hold no hand-written files.
var foreignFolders = []string{".git", ".package", "node_modules", "dist", "gen", "testdata"}

// projectFiles returns the paths, relative to root, of the hand-written files with one of the extensions.
func projectFiles(t *testing.T, extensions ...string) []string {
	t.Helper()

	var paths []string
	err := fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains(foreignFolders, entry.Name()):
			return fs.SkipDir
		case strings.HasSuffix(name, ".pb.go"), strings.HasSuffix(name, ".connect.go"):
		case slices.Contains(extensions, filepath.Ext(name)):
			paths = append(paths, name)
		}
		return nil
	})
	if err != nil || len(paths) == 0 {
		t.Fatalf("found %d files ending in %v, and the error %v; want some", len(paths), extensions, err)
	}

	return paths
}

func readFile(t *testing.T, path string) string {
	t.Helper()

	text, err := os.ReadFile(filepath.Join(root, path))
	if err != nil {
		t.Fatal(err)
	}

	return string(text)
}

func parseFile(t *testing.T, files *token.FileSet, path string) *ast.File {
	t.Helper()

	file, err := parser.ParseFile(files, path, readFile(t, path), parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}

	return file
}

func isTest(path string) bool {
	return strings.HasSuffix(path, "_test.go") || strings.HasPrefix(path, "tests/systemtest/")
}

var testFunction = regexp.MustCompile(`\nfunc (Test\w+)\(`)

func testNames(t *testing.T) map[string]bool {
	names := map[string]bool{}
	for _, path := range projectFiles(t, ".go") {
		for _, match := range testFunction.FindAllStringSubmatch(readFile(t, path), -1) {
			names[match[1]] = true
		}
	}

	return names
}
