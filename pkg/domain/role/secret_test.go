package role_test

import (
	"fmt"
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

func TestSecretVoteTellsPivotalityOnlyOfWholeSides(t *testing.T) {
	t.Parallel()

	type tally [3]int
	totals := func(users, professionals tally) string {
		text := func(t tally) string { return fmt.Sprintf("{for: %d, against: %d, abstain: %d}", t[0], t[1], t[2]) }
		sum := tally{users[0] + professionals[0], users[1] + professionals[1], users[2] + professionals[2]}
		return fmt.Sprintf("tally: %s\ntally_by_constituency: {user: %s, professional: %s}", text(sum), text(users), text(professionals))
	}
	type result struct {
		Publishable          bool
		Strict, Side, Person role.Pivotal
	}
	five, divided := []string{"u1", "u2", "u3", "u4", "u5"}, tally{3, 2, 0}
	withheld := result{false, role.Suppressed, role.Suppressed, role.Suppressed}

	for name, test := range map[string]struct {
		users  []string
		totals string
		want   result
	}{
		"five divided people on each side": {five, totals(divided, divided), result{true, role.IsPivotal, role.IsPivotal, role.Suppressed}},
		"divided by abstentions":           {five, totals(tally{3, 0, 2}, divided), result{true, role.IsPivotal, role.IsPivotal, role.Suppressed}},
		"the view leaves out an employed user": {
			[]string{"u1", "u2", "u3", "u4", "u5*"}, totals(divided, divided), result{true, role.Suppressed, role.IsPivotal, role.Suppressed},
		},
		"four users":                  {five[:4], totals(tally{2, 2, 0}, divided), withheld},
		"all users for":               {five, totals(tally{5, 0, 0}, divided), withheld},
		"all users against":           {five, totals(tally{0, 5, 0}, divided), withheld},
		"all users abstain":           {five, totals(tally{0, 0, 5}, divided), withheld},
		"the other side is unanimous": {five, totals(divided, tally{5, 0, 0}), withheld},
		"no totals by side":           {five, "tally: {for: 6, against: 4}", withheld},
	} {
		c := secretVote(t, test.users, test.totals)
		byParty := judgeByParty(c)
		got := result{c.Publishable(), byParty["users:strict"].Pivotal, byParty["constituency:user"].Pivotal, byParty["u1"].Pivotal}
		if d := cmp.Diff(test.want, got); d != "" {
			t.Errorf("%s (-want +got):\n%s", name, d)
		}

		if s := partyStrength(t, c, "constituency:user"); s.Success != "" || s.Margin != 0 || s.Ballots != len(test.users) {
			t.Errorf("%s: strength = %+v, want the number of ballots without success or margin", name, s)
		}
	}
}

func TestSecretVoteNeedsTotalsOfEverySide(t *testing.T) {
	t.Parallel()

	c := secretVote(t, []string{"u1", "u2", "u3", "u4", "u5"},
		"tally: {for: 6, against: 4}\ntally_by_constituency: {user: {for: 3, against: 2}, professional: {for: 3, against: 2}}")
	delete(c.Decision.ReportedTotals().ByConstituency, "professional")
	if c.Publishable() {
		t.Error("the totals of one side are publishable, want none: subtracting them gives those of the other")
	}
	if caseIn(t, "u1", decisionYAML(majority, vote("for", "u1"), "")).Publishable() {
		t.Error("an open vote has publishable totals of a secret one, want none")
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
