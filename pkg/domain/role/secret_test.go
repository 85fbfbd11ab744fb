package role_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/domain/role"
)

// secretVote returns a secret majority vote of some users and five professionals, all of whom cast a ballot.
func secretVote(t *testing.T, users []string, totals string) *role.Case {
	t.Helper()

	var people, electorate string
	for _, id := range append([]string{"p1", "p2", "p3", "p4", "p5"}, users...) {
		people += id + " "
		electorate += entry(id[:2], "binding_vote", "cast: true")
	}
	return caseIn(t, people, decisionYAML("secret: true, "+majority, electorate, totals))
}

func TestSecretVoteHasNoFiguresOfASidesBallots(t *testing.T) {
	t.Parallel()

	c := secretVote(t, []string{"u1", "u2", "u3", "u4", "u5"},
		"tally: {for: 6, against: 4}\ntally_by_constituency: {user: {for: 3, against: 2}, professional: {for: 3, against: 2}}")
	if got := judgeByParty(c)["constituency:user"].Pivotal; got != role.Suppressed {
		t.Errorf("pivotal = %q, want %q", got, role.Suppressed)
	}
	if s := partyStrength(t, c, "constituency:user"); s.Success != "" || s.Margin != 0 || s.Ballots != 5 {
		t.Errorf("strength = %+v, want the number of ballots without success or margin", s)
	}
}

func TestPivotalityNeedsOpenBallots(t *testing.T) {
	t.Parallel()

	const (
		secretChoice = "options: [{id: a, votes: 2, place: 1}, {id: b, votes: 0}]\nstated_outcome: adopted"
		openChoice   = "options: [{id: a}, {id: b}]"
	)
	absent := entry("u2", "binding_vote", "present: false")
	both := func(more string) string {
		return entry("u1", "binding_vote", more) + entry("p1", "binding_vote", more) + absent
	}
	for name, test := range map[string]struct {
		item string
		want role.Pivotal
	}{
		"an open vote":    {decisionYAML(majority, both("ballot: for"), ""), role.IsPivotal},
		"an open choice":  {decisionYAML("rule: {method: one}", both("choices: a"), openChoice), role.IsPivotal},
		"a show of hands": {decisionYAML(majority, both(""), "tally: {for: 2, against: 0}"), ""},
		"a secret vote":   {decisionYAML("secret: true, "+majority, both("cast: true"), "tally: {for: 2, against: 0}"), role.Suppressed},
		"a secret choice": {decisionYAML("secret: true, rule: {method: one}", both("cast: true"), secretChoice), role.Suppressed},
	} {
		byParty := judgeByParty(caseIn(t, "u1 u2 p1", test.item))
		got := []role.Pivotal{byParty["u1"].Pivotal, byParty["users:strict"].Pivotal, byParty["u2"].Pivotal}
		if d := cmp.Diff([]role.Pivotal{test.want, test.want, ""}, got); d != "" {
			t.Errorf("%s: a voter, her side and an absent voter (-want +got):\n%s", name, d)
		}
	}
}
