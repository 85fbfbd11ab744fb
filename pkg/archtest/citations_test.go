package archtest

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"tavolo/pkg/domain/role"
)

var (
	document  = regexp.MustCompile(`[A-Za-z0-9_./-]*[A-Za-z0-9_-]\.md\b`)
	invariant = regexp.MustCompile(`\bINV-[0-9]+\b`)
	roleRule  = regexp.MustCompile(`\bR[0-9]{1,2}\b`)
	outside   = regexp.MustCompile(`https?://[^\s)"'>]+`)
	comment   = regexp.MustCompile(`//.*`)
	// written matches documents that the program itself generates.
	written = regexp.MustCompile(`CODEBOOK\.(it|en)\.md$`)
)

// cited returns the citations in a file that do not exist: documents (relative to the root, the file or docs, or a
// page of the rule book by name), invariants and, in the role rules and the documents, role rules.
func cited(path string, text []byte, invariants, cases []byte) (missing []string) {
	text = outside.ReplaceAll(text, nil)
	said := text
	if filepath.Ext(path) != ".md" { // in code, only comments contain citations
		said = bytes.Join(comment.FindAll(text, -1), []byte("\n"))
	}

	for _, name := range document.FindAllString(string(said), -1) {
		places := []string{filepath.Join("../..", name), filepath.Join(filepath.Dir(path), name), filepath.Join("../../docs", name), filepath.Join("../../docs/rules", name)}
		if name == "DESIGN.md" || written.MatchString(name) { // each package may have its own
			continue
		}
		if !slices.ContainsFunc(places, func(p string) bool { _, err := os.Stat(p); return err == nil }) {
			missing = append(missing, name)
		}
	}

	for _, id := range invariant.FindAll(text, -1) {
		if !bytes.Contains(invariants, append(slices.Clone(id), ' ')) {
			missing = append(missing, string(id))
		}
	}

	if strings.Contains(path, "domain/role") || strings.Contains(path, "docs/") || filepath.Dir(path) == "../.." {
		for _, id := range roleRule.FindAllString(string(text), -1) {
			n, _ := strconv.Atoi(id[1:])
			if !slices.ContainsFunc(role.Rules[:], func(r role.Rule) bool { return r.ID == n }) && !bytes.Contains(cases, []byte(`"`+id+`"`)) {
				missing = append(missing, id)
			}
		}
	}

	return missing
}

// TestCitationsExist opens every Go file. So Go repeats the import test of this package too after a change, instead of
// reporting its cached result: Go does not see which files that test reads, because `go list` is another process.
func TestCitationsExist(t *testing.T) {
	invariants, err := os.ReadFile("../../docs/rules/invariants.md")
	if err != nil {
		t.Fatal(err)
	}

	cases, err := os.ReadFile("../domain/role/testdata/role-cases.json")
	if err != nil {
		t.Fatal(err)
	}

	read := 0
	err = filepath.WalkDir("../..", func(path string, d fs.DirEntry, err error) error {
		switch name := d.Name(); {
		case err != nil:
			return err
		case d.IsDir() && (name == "node_modules" || name == "dist" || name == "gen" || name == ".git" || name == "testdata"):
			return filepath.SkipDir
		case d.IsDir() || !slices.Contains([]string{".go", ".ts", ".tsx", ".mjs", ".md", ".proto", ".sql", ".yml"}, filepath.Ext(name)) || strings.HasSuffix(name, ".pb.go") || name == "citations_test.go":
			return nil
		}

		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}

		read++
		for _, m := range cited(path, text, invariants, cases) {
			t.Errorf("%s cites %s, which is not there", path, m)
		}

		return nil
	})
	if err != nil || read < 400 {
		t.Errorf("%d files were read, %v", read, err)
	}

	if got := cited("../../x.md", []byte("see nowhere.md, INV-99, R77, and README.md, INV-08, R13, https://example.org/other.md"), invariants, cases); !slices.Equal(got, []string{"nowhere.md", "INV-99", "R77"}) {
		t.Errorf("planted: %v", got)
	}
}
