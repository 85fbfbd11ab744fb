package architecture

import (
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"testing"
)

// A Row without Scan, or Rows without Close, occupy one of SQLite's few connections until the request ends. Enough
// of them at once cause a deadlock. Therefore Scan must follow QueryRow directly, and the function that gets Rows
// must close them.
func TestQueriesReleaseConnections(t *testing.T) {
	total := 0
	files := token.NewFileSet()
	for _, path := range slices.DeleteFunc(projectFiles(t, ".go"), isTest) {
		queries, leaks := leakedQueries(parseFile(t, files, path))
		total += queries

		for _, leak := range leaks {
			t.Errorf("%s keeps a connection: call Scan on the row itself, and Close rows in the querying function", files.Position(leak))
		}
	}

	if total < 10 {
		t.Errorf("found %d queries, want at least 10", total)
	}
}

func TestLeakedQueries_DetectsLeakedRows(t *testing.T) {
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
		if _, leaks := leakedQueries(f); len(leaks) != want {
			t.Errorf("found %d leaks in %s, want %d", len(leaks), source, want)
		}
	}
}

// leakedQueries counts the database queries in a file and returns the positions of those whose result is neither scanned
// directly nor closed.
func leakedQueries(f *ast.File) (queries int, leaks []token.Pos) {
	scanned := map[ast.Node]bool{}
	withError := map[ast.Node]bool{} // calls with two results; the Query of a URL or of package sqlq has one
	ast.Inspect(f, func(n ast.Node) bool {
		if assignment, ok := n.(*ast.AssignStmt); ok && len(assignment.Lhs) == 2 {
			withError[assignment.Rhs[0]] = len(assignment.Rhs) == 1
		}
		if s, ok := n.(*ast.SelectorExpr); ok && s.Sel.Name == "Scan" {
			scanned[s.X] = true
		}
		return true
	})

	var inspectBody func(body *ast.BlockStmt)
	inspectBody = func(body *ast.BlockStmt) {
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
				inspectBody(n.Body)
				return false
			case *ast.CallExpr:
				s, ok := n.Fun.(*ast.SelectorExpr)
				switch {
				case !ok:
				case s.Sel.Name == "QueryRow" || s.Sel.Name == "QueryRowContext":
					if queries++; !scanned[n] {
						leaks = append(leaks, n.Pos())
					}
				case s.Sel.Name == "QueryContext" || s.Sel.Name == "Query" && withError[n]:
					queries++
					open = append(open, n.Pos())
				}
			}

			return true
		})

		if !closes {
			leaks = append(leaks, open...)
		}
	}

	for _, d := range f.Decls {
		if fn, ok := d.(*ast.FuncDecl); ok && fn.Body != nil {
			inspectBody(fn.Body)
		}
	}

	return queries, leaks
}
