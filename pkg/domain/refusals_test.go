package domain_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// findCodes returns the string literals that are passed as an argument to the named functions, by folder, and the
// positions of the calls that pass no literal.
func findCodes(
	t *testing.T, inTests bool, argument int, functions ...string,
) (byFolder map[string]map[string]bool, computed []string) {
	t.Helper()

	byFolder = map[string]map[string]bool{}
	inspect := func(path string, d fs.DirEntry, err error) error {
		if path == "decider" { // its scenarios are about an invented aggregate
			return fs.SkipDir
		}
		if err != nil || d.IsDir() || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") != inTests {
			return err
		}

		source, err := os.ReadFile(path)
		if err != nil {
			return err
		}

		files := token.NewFileSet()
		file, err := parser.ParseFile(files, path, source, 0)
		if err != nil {
			return err
		}

		ast.Inspect(file, func(n ast.Node) bool {
			call, ok := n.(*ast.CallExpr)
			if !ok || len(call.Args) <= argument || !slices.Contains(functions, calleeName(call)) {
				return true
			}

			lit, ok := call.Args[argument].(*ast.BasicLit)
			if !ok || lit.Kind != token.STRING {
				computed = append(computed, files.Position(call.Pos()).String())
				return true
			}

			code, _ := strconv.Unquote(lit.Value)
			folder := filepath.Dir(path)
			if byFolder[folder] == nil {
				byFolder[folder] = map[string]bool{}
			}

			byFolder[folder][code] = true
			return true
		})

		return nil
	}

	for _, rules := range []string{".", "../readmodel/evidence"} {
		if err := filepath.WalkDir(rules, inspect); err != nil {
			t.Fatal(err)
		}
	}

	return byFolder, computed
}

func calleeName(call *ast.CallExpr) string {
	switch f := call.Fun.(type) {
	case *ast.Ident:
		return f.Name
	case *ast.SelectorExpr:
		if x, ok := f.X.(*ast.Ident); ok && x.Name == "decider" {
			return "decider." + f.Sel.Name
		}
		return f.Sel.Name
	}

	return ""
}

// Every refusal of a decider needs a scenario in the same package that provokes it: a call of Refused with its code.
func TestEveryRefusalIsProvokedByAScenario(t *testing.T) {
	t.Parallel()

	raised, computed := findCodes(t, false, 0, "decider.Refuse")
	if len(computed) > 0 {
		t.Errorf("refusal codes are computed at %v, want string literals that a search finds", computed)
	}

	provoked, _ := findCodes(t, true, 0, "Refused")
	raisedCodes := map[string]bool{}
	for folder, folderCodes := range raised {
		for code := range folderCodes {
			raisedCodes[code] = true
			if !provoked[folder][code] && !provoked["aggregate"][code] { // its scenarios run the other packages' rules
				t.Errorf("%s: no scenario provokes %s", folder, code)
			}
		}
	}

	for folder, folderCodes := range provoked {
		for code := range folderCodes {
			if !raisedCodes[code] {
				t.Errorf("%s: a scenario provokes %s, which no decider gives", folder, code)
			}
		}
	}

	if len(raisedCodes) < 80 {
		t.Errorf("the scan found %d refusal codes, want at least 80", len(raisedCodes))
	}
}
