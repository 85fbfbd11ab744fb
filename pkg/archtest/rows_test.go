package archtest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"strings"
	"testing"
)

// A Row without Scan, or Rows without Close, occupy one of SQLite's few connections until the request ends. Enough
// of them at once cause a deadlock. Therefore Scan must follow QueryRow directly, and the function that gets Rows
// must close them.
func TestQueriesReleaseConnections(t *testing.T) {
	asked := 0
	for _, root := range []string{"../../pkg", "../../services"} {
		err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
			if err != nil || d.IsDir() && d.Name() == "node_modules" {
				return filepath.SkipDir
			}
			if d.IsDir() || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
				return nil
			}

			files := token.NewFileSet()
			f, err := parser.ParseFile(files, path, nil, parser.SkipObjectResolution)
			if err != nil {
				return err
			}

			n, kept := unread(f)
			asked += n

			for _, at := range kept {
				t.Errorf("%s keeps a connection: call Scan on the row itself, and Close rows in the function that asks", files.Position(at))
			}

			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}

	if asked < 50 {
		t.Errorf("only %d questions were found", asked)
	}
}

func TestUnread_DetectsLeakedRows(t *testing.T) {
	for source, want := range map[string]int{
		`row := db.QueryRow("a"); if x { row = db.QueryRowContext(ctx, "b") }; return row.Scan(&y)`: 2,
		`return db.QueryRowContext(ctx, "a").Scan(&y)`:                                              0,
		`rows, err := db.QueryContext(ctx, "a"); for rows.Next() {}`:                                1,
		`rows, err := db.QueryContext(ctx, "a"); defer func() { _ = rows.Close() }()`:               0,
		`func() { db.QueryContext(ctx, "a") }(); defer rows.Close()`:                                1,
	} {
		f, err := parser.ParseFile(token.NewFileSet(), "", "package p\nfunc f() {"+source+"}", 0)
		if err != nil {
			t.Fatal(err)
		}
		if _, kept := unread(f); len(kept) != want {
			t.Errorf("%d found in %s", len(kept), source)
		}
	}
}

// unread counts the database queries in a file and returns the positions of those whose result is neither scanned
// directly nor closed.
func unread(f *ast.File) (asked int, kept []token.Pos) {
	read := map[ast.Node]bool{} // QueryRow calls followed by Scan
	ast.Inspect(f, func(n ast.Node) bool {
		if s, ok := n.(*ast.SelectorExpr); ok && s.Sel.Name == "Scan" {
			read[s.X] = true
		}
		return true
	})

	var function func(body *ast.BlockStmt)
	function = func(body *ast.BlockStmt) {
		closes, open := false, []token.Pos(nil)
		ast.Inspect(body, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.DeferStmt: // often contains a function literal
				ast.Inspect(n, func(n ast.Node) bool {
					s, ok := n.(*ast.SelectorExpr)
					closes = closes || ok && s.Sel.Name == "Close"
					return true
				})
				return false
			case *ast.SelectorExpr:
				closes = closes || n.Sel.Name == "Close"
			case *ast.FuncLit:
				function(n.Body)
				return false
			case *ast.CallExpr:
				s, ok := n.Fun.(*ast.SelectorExpr)
				switch {
				case !ok:
				case s.Sel.Name == "QueryRow" || s.Sel.Name == "QueryRowContext":
					if asked++; !read[n] {
						kept = append(kept, n.Pos())
					}
				case s.Sel.Name == "QueryContext" || s.Sel.Name == "Query" && len(n.Args) > 0 && isSQL(n.Args[0]):
					asked++
					open = append(open, n.Pos())
				}
			}

			return true
		})

		if !closes {
			kept = append(kept, open...)
		}
	}

	for _, d := range f.Decls {
		if fn, ok := d.(*ast.FuncDecl); ok && fn.Body != nil {
			function(fn.Body)
		}
	}

	return asked, kept
}

// isSQL distinguishes a database query from the query parameters of a URL, because both use the method name Query.
func isSQL(arg ast.Expr) bool {
	text := ""
	ast.Inspect(arg, func(n ast.Node) bool {
		if l, ok := n.(*ast.BasicLit); ok {
			text += l.Value
		}
		return true
	})

	return strings.Contains(text, "SELECT") || strings.Contains(text, "PRAGMA")
}
