package architecture

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// noImports resolves every import to an empty package, because only calls within a package count here.
type noImports struct{}

func (noImports) Import(path string) (*types.Package, error) {
	p := types.NewPackage(path, filepath.Base(path))
	p.MarkComplete()
	return p, nil
}

func callsBetweenFiles(t *testing.T, dir string) map[string]map[string]string {
	t.Helper()

	fset := token.NewFileSet()
	names, err := filepath.Glob(filepath.Join(dir, "*.go"))
	if err != nil {
		t.Fatal(err)
	}

	var files []*ast.File
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		f, err := parser.ParseFile(fset, name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, f)
	}

	info := &types.Info{Uses: map[*ast.Ident]types.Object{}}
	config := types.Config{Importer: noImports{}, Error: func(error) {}} // unknown imports cause errors
	own, _ := config.Check(dir, fset, files, info)
	file := func(p token.Pos) string { return filepath.Base(fset.Position(p).Filename) }
	calls := map[string]map[string]string{}

	for _, f := range files {
		ast.Inspect(f, func(n ast.Node) bool {
			call, ok := n.(*ast.CallExpr)
			if !ok {
				return true
			}

			name, ok := call.Fun.(*ast.Ident)
			if s, selected := call.Fun.(*ast.SelectorExpr); selected {
				name, ok = s.Sel, true
			}
			if !ok {
				return true
			}

			called, ok := info.Uses[name].(*types.Func)
			from := file(f.Pos())
			if !ok || called.Pkg() != own || file(called.Pos()) == from {
				return true
			}
			if calls[from] == nil {
				calls[from] = map[string]string{}
			}

			calls[from][file(called.Pos())] = called.Name()
			return true
		})
	}

	return calls
}

// Within a package of the gateway or of its pages, calls between files go one way, so that a reader can follow a request from the top
// to the bottom. A function that two files need from each other belongs into a third one.
func TestCallsBetweenGatewayFilesGoOneWay(t *testing.T) {
	t.Parallel()

	packages, found := 0, 0
	check := func(dir string, e fs.DirEntry, err error) error {
		if err != nil || !e.IsDir() {
			return err
		}
		if slices.Contains([]string{"testdata", "apidoc", "attachments", "limesurvey"}, e.Name()) {
			return fs.SkipDir
		}

		packages++
		calls := callsBetweenFiles(t, dir)
		found += len(calls)
		var path []string
		done := map[string]bool{}
		var visit func(file string)

		visit = func(file string) {
			if at := slices.Index(path, file); at >= 0 {
				cycle := append(slices.Clone(path[at:]), file)
				for i := range cycle[1:] {
					cycle[i] += " (" + calls[cycle[i]][strings.Fields(cycle[i+1])[0]] + ")"
				}
				t.Errorf("%s: %s", dir, strings.Join(cycle, " → "))
				return
			}

			if done[file] {
				return
			}

			path = append(path, file)
			for _, next := range slices.Sorted(maps.Keys(calls[file])) {
				visit(next)
			}

			path, done[file] = path[:len(path)-1], true
		}

		for _, file := range slices.Sorted(maps.Keys(calls)) {
			visit(file)
		}

		return nil
	}

	var err error
	for _, top := range []string{"services/gateway", "web/pages", "pkg/formats/doc"} {
		err = errors.Join(err, filepath.WalkDir(filepath.Join(root, top), check))
	}
	if err != nil || packages < 8 || found < 30 {
		t.Errorf("%d packages, %d files that call others, %v", packages, found, err)
	}
}
