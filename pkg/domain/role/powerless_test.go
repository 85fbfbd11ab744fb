package role_test

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/domain/role"
)

const (
	oneOption  = "rule: {method: one}"
	twoOptions = "options: [{id: a}, {id: b}]\n"
)

// weighing returns a voter with a weight. more is her ballot, or says that she is away.
func weighing(id string, weight int, more string) string {
	return entry(id, "binding_vote", fmt.Sprintf("weight: %d, %s", weight, more))
}

func partyOf(c *role.Case, who string) role.Party {
	return c.Parties()[slices.IndexFunc(c.Parties(), func(p role.Party) bool { return p.Who == who })]
}

// This test is not parallel, because it measures the whole process.
func TestRoleBeyondTheTablesStaysAndTakesLittleMemory(t *testing.T) {
	const heavyVoters, maxAllocatedMiB = 34, 500
	random := rand.New(rand.NewPCG(1, 2))
	people, electorate := "u1", weighing("u1", 1, "ballot: for")
	for i := range heavyVoters {
		id := fmt.Sprint("p", i+1)
		people += " " + id
		electorate += weighing(id, 5e8+random.IntN(5e8), "ballot: for")
	}
	c := caseIn(t, people, decisionYAML(majority, electorate, ""))
	c.OnlyRoles = true

	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	judgement, _ := role.JudgeOf(c, "u1")
	runtime.ReadMemStats(&after)

	if judgement.Role != role.Decisive {
		t.Errorf("role %s, want it not lowered", judgement.Role)
	}
	got := (after.TotalAlloc - before.TotalAlloc) >> 20
	t.Logf("allocated %d MiB", got)
	if got > maxAllocatedMiB {
		t.Errorf("the role allocated %d MiB, want at most %d", got, maxAllocatedMiB)
	}
}

func TestRolesInAChoiceAmongOptions(t *testing.T) {
	t.Parallel()

	const (
		a, b, away     = "choices: a", "choices: b", "present: false"
		token, binding = " consultative token_vote weak zero_power", " decisive binding_vote"
		byTurnout      = binding + " power_by_participation weak"
		secret         = "secret: true, " + oneOption
		secretResult   = "options: [{id: a, votes: 1, place: 1}, {id: b, votes: 0}]\nstated_outcome: adopted"
		reversedByP1   = twoOptions + "acts: [{kind: reversed, by: p1}]"
	)
	for name, test := range map[string]struct {
		terms, electorate, rest string
		want                    []string
	}{
		"one outweighs all others": {oneOption, weighing("u1", 1, b) + weighing("u2", 2, b) + weighing("f1", 3, a) + weighing("p1", 9, a), twoOptions, []string{
			"u1" + token, "u2" + token, "f1" + token, "p1" + binding, "constituency:family" + token,
			"users:strict consultative token_vote outvoted weak zero_power",
		}},
		"only the lightest never matters": {oneOption, weighing("u1", 1, a) + weighing("p1", 4, a) + weighing("p2", 6, a) + weighing("p3", 8, a), twoOptions, []string{
			"u1" + token, "p1" + binding, "p2" + binding,
		}},
		"a side has the power of its heaviest": {oneOption, weighing("u1", 1, a) + weighing("u2", 9, a) + weighing("p1", 3, a), twoOptions, []string{
			"u1" + token, "users:strict" + binding,
		}},
		"equal votes": {oneOption, weighing("u1", 1, a) + weighing("p1", 1, a) + weighing("p2", 1, a), twoOptions, []string{"u1" + binding}},
		"a mandate outweighs her": {oneOption, weighing("u1", 1, a) + weighing("p1", 1, "mandate: m, "+a) + weighing("p2", 1, "mandate: m, "+a), twoOptions, []string{
			"u1" + token, "p1" + binding,
		}},
		"the heavy one is away": {oneOption, weighing("u1", 1, a) + weighing("u2", 1, a) + weighing("p1", 5, away), twoOptions, []string{
			"u1" + byTurnout, "users:strict" + byTurnout, "p1 none absent entitled_absent",
		}},
		"the next heaviest then outweighs her": {oneOption, weighing("u1", 1, a) + weighing("p2", 3, a) + weighing("p1", 9, away), twoOptions, []string{
			"u1" + token, "p2" + byTurnout,
		}},
		"the heavy one votes in secret": {secret, weighing("u1", 1, "cast: true") + weighing("p1", 5, "cast: true"), secretResult, []string{"u1" + token}},
		"an absent voter of her weight gives her no power": {oneOption, weighing("f1", 2, away) + weighing("u1", 2, a) + weighing("p2", 3, a) + weighing("p1", 9, away), twoOptions, []string{
			"u1" + token,
		}},
		"he misses the secret vote": {secret, weighing("u1", 1, "cast: true") + weighing("p1", 5, away), secretResult, []string{"u1" + byTurnout}},
		"she only objects, and the heavy one is away": {
			oneOption, weighing("u1", 1, "present: true") + weighing("p2", 1, a) + weighing("p1", 5, away),
			twoOptions + acts("kind: objection_raised, objector: u1"), []string{"u1" + byTurnout},
		},
		"any approval can break a tie": {"rule: {method: approval}", weighing("u1", 1, a) + weighing("p1", 5, a), twoOptions, []string{"u1" + binding}},
		"a ranking is tried only in part": {"rule: {method: ranked}", weighing("u1", 1, "ranking: [a, b]") + weighing("p1", 1, "ranking: [a, b]"), twoOptions, []string{
			"u1" + binding + " pivotal_uniform power_estimated",
		}},
		"he who decides alone thinks again": {oneOption, weighing("u1", 1, a) + weighing("p1", 5, a), reversedByP1, []string{
			"p1" + binding + " superseded_by_electorate",
		}},
		"an equal voter reverses it": {oneOption, weighing("u1", 1, a) + weighing("p1", 1, a), reversedByP1, []string{"u1 consultative overridden overridden"}},
	} {
		checkVerdicts(t, name, caseIn(t, "u1 u2 f1 p1 p2 p3", decisionYAML(test.terms, test.electorate, test.rest)), test.want...)
	}
}

func TestFiguresInAChoiceAmongOptions(t *testing.T) {
	t.Parallel()

	const a, b = "choices: a", "choices: b"
	electorate := weighing("u1", 1, a) + weighing("u2", 1, b) + weighing("f1", 1, b) + weighing("p1", 9, a) + weighing("s1", 1, "present: false")
	for terms, want := range map[string][]string{
		oneOption: {
			"p1 power=1 pivotal=true success=yes ballots=1", "u1 power=0 pivotal=false success=yes ballots=1",
			"f1 power=0 pivotal=false success=no ballots=1", "s1 power=0 pivotal= success= ballots=0",
			"users:strict power=0 pivotal=false success= ballots=2",
		},
		"rule: {method: one, quorum: {count: 5}}": {"p1 power=1 pivotal=false success= ballots=1"},
	} {
		c := caseIn(t, "u1 u2 f1 p1 s1", decisionYAML(terms, electorate, twoOptions))
		byParty := judgeByParty(c)

		var got []string
		for _, line := range want {
			who := strings.Fields(line)[0]
			j, s := byParty[who], partyStrength(t, c, who)
			got = append(got, fmt.Sprintf("%s power=%s pivotal=%s success=%s ballots=%d", who, j.Power.RatString(), j.Pivotal, s.Success, s.Ballots))
			if s.Prevent != nil || s.Initiate != nil || s.Margin != 0 {
				t.Errorf("%s has the strength %+v, want no figure of a yes or no", who, s)
			}
		}
		if d := cmp.Diff(want, got); d != "" {
			t.Errorf("%s (-want +got):\n%s", terms, d)
		}

		divided, winner := partyOf(c, "users:strict"), partyOf(c, "p1")
		if c.LostApart(divided, winner) || c.LostApart(winner, divided) {
			t.Errorf("%s: an evenly divided side wanted something else, want its wish to be unknown", terms)
		}
	}
}

func TestAdviceOnOptionsIsAdoptedIfTheyWin(t *testing.T) {
	t.Parallel()

	const adopted, given = " consultative advice_adopted", " consultative advice_given"
	electorate := entry("u1", "consulted", "choices: a") + entry("u2", "consulted", "choices: b") + entry("f1", "consulted", "") + weighing("p1", 1, "choices: a")
	choice := func(rest string) *role.Case {
		return caseIn(t, "u1 u2 f1 p1 dir", "contributions: [{by: f1, kind: advice}]\n"+decisionYAML(oneOption, electorate, twoOptions+rest))
	}

	checkVerdicts(t, "the choice stands", choice(""), "u1"+adopted, "u2"+given, "users:strict"+given, "f1"+given)
	noneWins := strings.Replace(electorate, "weight: 1, choices: a", "weight: 1, choices: [none]", 1)
	checkVerdicts(t, "no option wins", caseIn(t, "u1 u2 f1 p1", "contributions: [{by: f1, kind: advice}]\n"+decisionYAML(oneOption, noneWins, twoOptions)),
		"users:strict"+given, "f1"+given)
	checkVerdicts(t, "the final act differs", choice(acts("kind: final_act, by: dir, same_as_outcome: false")), "u1"+given)
}

func TestQuorumOfAChoiceCountsAtBothEnds(t *testing.T) {
	t.Parallel()

	for _, movement := range []string{"late: true", "left: true"} {
		electorate := weighing("p1", 9, "choices: a") + weighing("u1", 1, "choices: a, "+movement)
		j := judgeByParty(caseIn(t, "u1 p1", decisionYAML("rule: {method: one, quorum: {count: 2}}", electorate, twoOptions)))["p1"]
		if j.Reason != role.NoDecision || j.Pivotal != role.NotPivotal {
			t.Errorf("%s: %s and pivotal %s, want no decision, which no ballot could change", movement, j.Reason, j.Pivotal)
		}
	}
}

func TestRequiredApprovalGivesASideMorePower(t *testing.T) {
	t.Parallel()

	electorate := weighing("p1", 1, "choices: a") + weighing("u1", 1, "choices: a") + weighing("p2", 1, "choices: a")
	c := caseIn(t, "p1 u1 p2", decisionYAML("rule: {method: approval, requires: [user]}", electorate, twoOptions))
	c.Hurried = true // a small vote postpones nothing

	byParty := judgeByParty(c)
	if user, other := byParty["u1"], byParty["p1"]; user.Power.Cmp(other.Power) <= 0 || user.Pivotal != role.IsPivotal {
		t.Errorf("the user has %+v beside %+v, want more power and a pivotal ballot", user, other)
	}
}
