package architecture

import (
	"bytes"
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
	document   = regexp.MustCompile(`[A-Za-z0-9_./-]*[A-Za-z0-9_-]\.md\b`)
	invariant  = regexp.MustCompile(`\bINV-[0-9]+\b`)
	roleRule   = regexp.MustCompile(`\bR[0-9]{1,2}\b`)
	webAddress = regexp.MustCompile(`https?://[^\s)"'>]+`)
	comment    = regexp.MustCompile(`//.*`)
	// generated matches documents that the program itself generates.
	generated = regexp.MustCompile(`CODEBOOK\.(it|en)\.md$`)
)

// linesWith spares a slow pattern the lines that it cannot match.
func linesWith(text []byte, part string) (lines []byte) {
	for line := range bytes.Lines(text) {
		if bytes.Contains(line, []byte(part)) {
			lines = append(lines, line...)
		}
	}
	return lines
}

// missingCitations returns the citations in a file that do not exist: documents (relative to the root, the file or docs, or a
// page of the rule book by name), invariants and, in the role rules and the documents, role rules.
func missingCitations(path string, text []byte, invariants, cases []byte) (missing []string) {
	text = webAddress.ReplaceAll(text, nil)
	prose := text
	if filepath.Ext(path) != ".md" { // in code, only comments contain citations
		prose = bytes.Join(comment.FindAll(text, -1), []byte("\n"))
	}

	for _, name := range document.FindAllString(string(linesWith(prose, ".md")), -1) {
		places := []string{filepath.Join("../..", name), filepath.Join(filepath.Dir(path), name), filepath.Join("../../docs", name), filepath.Join("../../docs/rules", name)}
		if name == "DESIGN.md" || generated.MatchString(name) { // each package may have its own
			continue
		}
		if !slices.ContainsFunc(places, func(p string) bool { _, err := os.Stat(p); return err == nil }) {
			missing = append(missing, name)
		}
	}

	for _, id := range invariant.FindAll(linesWith(text, "INV-"), -1) {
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
	invariants := []byte(readFile(t, "docs/rules/invariants.md"))
	cases := []byte(readFile(t, "pkg/domain/role/testdata/role-cases.json"))

	for _, path := range projectFiles(t, ".go", ".ts", ".tsx", ".mjs", ".md", ".proto", ".sql", ".yml") {
		if path == "tests/architecture/citations_test.go" {
			continue
		}
		for _, name := range missingCitations(filepath.Join(root, path), []byte(readFile(t, path)), invariants, cases) {
			t.Errorf("%s cites %s, which does not exist", path, name)
		}
	}

	if got := missingCitations("../../x.md", []byte("see nowhere.md, INV-99, R77, and README.md, INV-08, R13, https://example.org/other.md"), invariants, cases); !slices.Equal(got, []string{"nowhere.md", "INV-99", "R77"}) {
		t.Errorf("missing citations in the planted text = %v, want nowhere.md, INV-99 and R77", got)
	}
}
