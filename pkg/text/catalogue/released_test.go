package catalogue_test

import (
	"flag"
	"fmt"
	"go/ast"
	"go/types"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tavolo/pkg/formats/export"
	"tavolo/pkg/formats/minutesfile"
	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Scripts match error codes and the headings of files, so neither changes once it is released.

var release = flag.Bool("release", false, "add the new codes and headings to the released ones")

func TestReleasedCodesStay(t *testing.T) {
	t.Parallel()

	s, codes, areas := readSource(t), map[string]string{}, map[string]bool{}
	for _, site := range s.sites {
		codes[site.code], areas[codePrefix(site.code)] = "", true
	}
	for _, code := range catalogue.Minutes.Codes("en") {
		codes[code] = ""
	}
	for _, code := range catalogue.Codes("en") { // also those that a response reports without refusing
		if areas[codePrefix(code)] && s.codeLiterals[code] {
			codes[code] = ""
		}
	}

	compareWithReleased(t, "testdata/released-codes.txt", codes)
}

// headingKeys matches the texts that head a column or name a sheet, also in tables whose columns depend on the data.
var headingKeys = regexp.MustCompile(`^(column|table|template|sheet|workbook)/`)

func TestReleasedHeadingsStay(t *testing.T) {
	t.Parallel()

	evaluation := &export.Evaluation{
		Roles:       &apiv1.ListRolesResponse{},
		Departments: &apiv1.ListRoleLedgerResponse{Received: []*apiv1.ReceivedDepartment{{SummaryOnly: true}}},
	}
	headings := map[string]string{}
	for _, table := range append(evaluation.Document().Tables, tablesOfPages(t)...) {
		for i, column := range table.Columns {
			headings[fmt.Sprintf("%s.csv %03d", table.Name, i+1)] = column.Name + " | " + column.It + " | " + column.En
		}
	}

	var audit strings.Builder
	if err := new(minutesfile.Answer).WriteCSV(&audit); err != nil {
		t.Fatal(err)
	}
	for i, name := range strings.Split(strings.TrimSpace(audit.String()), ",") {
		headings[fmt.Sprintf("audit.csv %03d", i+1)] = name
	}

	for _, key := range catalogue.Exports.Codes("en") {
		if labels := export.LabelsFor(key); headingKeys.MatchString(key) {
			headings[key] = labels.It + " | " + labels.En
		}
	}

	compareWithReleased(t, "testdata/released-headings.txt", headings)
}

// tablesOfPages builds the tables that other packages declare with export.NewTable, such as a questionnaire's codebook.
func tablesOfPages(t *testing.T) (tables []export.Table) {
	s := readSource(t)
	for _, folder := range s.folders {
		for _, file := range folder.files {
			for node := range ast.Preorder(file) {
				call, isCall := node.(*ast.CallExpr)
				if !isCall || types.ExprString(call.Fun) != "export.NewTable" {
					continue
				}

				name, hasName := literal(call.Args[0])
				list, hasList := call.Args[1].(*ast.CompositeLit)
				if !hasName || !hasList {
					t.Fatalf("%s: this table cannot be read from the source; write it with literals", s.set.Position(call.Pos()))
				}

				var columns []export.Column
				for _, column := range list.Elts {
					columns = append(columns, export.Column{Name: columnName(file, column)})
				}
				tables = append(tables, *export.NewTable(name, columns))
			}
		}
	}
	return tables
}

// columnName reads the name from a column's literal, or from that of its variable.
func columnName(file *ast.File, column ast.Expr) string {
	if variable, ok := column.(*ast.Ident); ok {
		for node := range ast.Preorder(file) {
			if assignment, ok := node.(*ast.AssignStmt); ok && types.ExprString(assignment.Lhs[0]) == variable.Name {
				column = assignment.Rhs[0]
			}
		}
	}

	for node := range ast.Preorder(column) {
		if field, ok := node.(*ast.KeyValueExpr); ok && types.ExprString(field.Key) == "Name" {
			name, _ := literal(field.Value)
			return name
		}
	}
	return ""
}

// compareWithReleased reads a file with the last release in its first line, and a key with its value in each other.
// With -release it adds the new keys, but it never changes or removes one.
func compareWithReleased(t *testing.T, path string, current map[string]string) {
	t.Helper()
	read := func(path string) []string {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		return strings.Split(strings.TrimSpace(string(text)), "\n")
	}

	lines, version := read(path), read(root + "/proto/landed.version")[0]
	for _, line := range lines[1:] {
		key, want, _ := strings.Cut(line, "\t")
		if got, exists := current[key]; !exists {
			t.Errorf("%s is gone, want it as released", key)
		} else if got != want {
			t.Errorf("%s = %q, want %q as released", key, got, want)
		}
	}

	if !*release && lines[0] != version {
		t.Errorf("%s is of %s, want %s: run this test with -release", path, lines[0], version)
	}
	if !*release || t.Failed() {
		return
	}

	lines = []string{version}
	for _, key := range slices.Sorted(maps.Keys(current)) {
		lines = append(lines, strings.TrimSuffix(key+"\t"+current[key], "\t"))
	}
	if err := os.WriteFile(path, []byte(strings.Join(lines, "\n")+"\n"), 0o644); err != nil {
		t.Fatal(err)
	}
}
