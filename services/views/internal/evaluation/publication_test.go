package evaluation

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/readmodel/evidence"
)

func TestPublication_WithholdsFindingsByGroupAndYear(t *testing.T) {
	t.Parallel()

	const inSmallYear, inLargeYear = "g:s1:d", "g:s2:d"
	p := &publication{
		decisionYears:  map[string]groupYear{inSmallYear: {"g", 2025}, inLargeYear: {"g", 2026}},
		hasEnoughUsers: map[groupYear]bool{{"g", 2026}: true},
	}
	rewrite := &evidence.Replacement{Votes: true, Roles: []evidence.RoleChange{{Who: evidence.Strict}}}
	findings := []evidence.Finding{
		{Code: evidence.TokenVote, Decisions: []string{inSmallYear}},
		{Code: evidence.TokenVote, Decisions: []string{inLargeYear}},
		{Code: evidence.Rewritten, Decisions: []string{inSmallYear}, Rewrite: rewrite},
		{Code: evidence.Rewritten, Decisions: []string{inLargeYear}, Rewrite: rewrite},
	}

	counts := countFindings("dsm", findings)
	withoutRoles := evidence.Finding{Code: evidence.Rewritten, Decisions: []string{inSmallYear}, Rewrite: &evidence.Replacement{Votes: true}}
	if d := cmp.Diff([]evidence.Finding{findings[1], withoutRoles, findings[3]}, p.limitFindings(findings, counts)); d != "" {
		t.Errorf("listed findings (-want +got):\n%s", d)
	}
	if counts[0].N != 2 || counts[0].Withheld != 1 || counts[1].Withheld != 0 || len(rewrite.Roles) != 1 {
		t.Errorf("got the counts %v and the stored roles %v, want one of two token votes withheld, and the roles kept", counts, rewrite.Roles)
	}
}
