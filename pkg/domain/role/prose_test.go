package role_test

import (
	"fmt"
	"go/parser"
	"go/token"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/domain/role"
)

// ruleLine matches a rule in the package comment: R8  condition -> Role reason, reason; Role reason.
var ruleLine = regexp.MustCompile(`^R(\d+)\s+(.*?)\s*->\s*(.*)$`)

func TestPackageCommentMatchesRules(t *testing.T) {
	t.Parallel()

	file, err := parser.ParseFile(token.NewFileSet(), "role.go", nil, parser.ParseComments|parser.PackageClauseOnly)
	if err != nil {
		t.Fatal(err)
	}

	var prose []string
	for text := range strings.SplitSeq(file.Doc.Text(), "\n") {
		if m := ruleLine.FindStringSubmatch(strings.TrimSpace(text)); m != nil {
			prose = append(prose, fmt.Sprintf("R%s %s -> %s", m[1], m[2], strings.Join(strings.Fields(m[3]), " ")))
		}
	}

	var table []string
	for _, r := range role.Rules {
		table = append(table, fmt.Sprintf("R%d %s -> %s", r.ID, r.Says, formatResults(r.Gives)))
	}

	if diff := cmp.Diff(table, prose); diff != "" {
		t.Errorf("rules (-table +package comment):\n%s", diff)
	}
}

func formatResults(gives []role.Given) string {
	var b strings.Builder
	for i, g := range gives {
		switch {
		case i > 0 && gives[i-1].Role == g.Role:
			b.WriteString(", ")
		case i > 0:
			b.WriteString("; ")
			fallthrough
		default:
			word := string(g.Role)
			b.WriteString(strings.ToUpper(word[:1]) + word[1:] + " ")
		}

		b.WriteString(string(g.Reason))
	}

	return b.String()
}

func TestRulesAreOrderedWithUniqueReasons(t *testing.T) {
	t.Parallel()

	roles := map[role.Reason]role.Role{}
	last := 0
	for _, r := range role.Rules {
		if r.ID < last {
			t.Errorf("R%d is tried after R%d, want ascending order", r.ID, last)
		}
		last = r.ID
		for _, g := range r.Gives {
			if earlier, ok := roles[g.Reason]; ok && earlier != g.Role {
				t.Errorf("%s gives the roles %s and %s, want one", g.Reason, earlier, g.Role)
			}
			roles[g.Reason] = g.Role
		}
	}

	if last != 13 || len(roles) != 30 {
		t.Errorf("got %d reasons up to R%d, want 30 up to R13", len(roles), last)
	}
}
