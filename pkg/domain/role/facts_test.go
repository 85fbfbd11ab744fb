package role_test

import (
	"testing"

	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestBorderlineCasesWithoutAVote(t *testing.T) {
	t.Parallel()

	const adopted, given = "users:strict consultative advice_adopted", "users:strict consultative advice_given"
	advises := func(id, advice string) string { return entry(id, "consulted", "advice: "+advice) }
	asked := entry("u1", "consulted", "")
	const advice, accepted = "{by: u1, kind: advice}, ", "{by: p1, kind: statement, answers: 1, reply: accepted}"

	for name, test := range map[string]struct{ said, users, want string }{
		"one of two was told":             {"", entry("u1", "informed", "") + entry("u2", "none", ""), "users:strict none informed_only"},
		"one of two was there":            {"", entry("u1", "none", "") + entry("u2", "none", "present: false"), "users:strict none silent"},
		"advice that no one asked for":    {advice + accepted, entry("u1", "informed", ""), "users:strict consultative voice_only"},
		"advice against what was adopted": {"", advises("u1", "against"), given},
		"evenly split advice":             {"", advises("u1", "for") + advises("u2", "against"), given},
		"half of the advice was accepted": {advice + advice + accepted, asked, given},
		"a statement is no advice":        {advice + "{by: u1, kind: statement}, " + accepted, asked, adopted},
		"the reply was to someone else":   {"{by: f1, kind: advice}, " + advice + accepted, asked, given},
	} {
		item := "contributions: [" + test.said + "]\n" + decisionYAML(majority, test.users+vote("for", "p1"), "")
		checkVerdicts(t, name, caseIn(t, "u1 u2 f1 p1", item), test.want)
	}
}

func TestBorderlineCasesOfAVote(t *testing.T) {
	t.Parallel()

	const token, binding = " consultative token_vote weak zero_power", " decisive binding_vote"
	three, present := vote("for", "u1", "u2", "p1"), entry("u1", "binding_vote", "")
	proxy := func(terms string) string {
		return entry("p2", "binding_vote", "present: false, ballot: for, proxy: {to: p1"+terms+"}") + vote("for", "u1", "p1")
	}
	for name, test := range map[string]struct {
		terms, electorate, rest string
		want                    []string
	}{
		"a free proxy outweighs her":        {majority, proxy(""), "", []string{"u1" + token}},
		"an instructed one is a third vote": {majority, proxy(", instructed: true"), "", []string{"u1" + binding}},
		"the heavy one says no":             {majority, vote("for", "u1") + weighing("p1", 5, "ballot: against"), "", []string{"u1" + token}},
		"he votes in secret": {
			"secret: true, " + majority, weighing("u1", 1, "cast: true") + weighing("p1", 5, "cast: true"), "tally: {for: 6, against: 0}", []string{"u1" + token},
		},
		"the minutes have only totals": {
			majority, present + weighing("p1", 5, "present: true") + entry("u2", "binding_vote", "present: false"), "tally: {for: 6, against: 0}",
			[]string{"u1" + token, "u2 none absent entitled_absent weak"},
		},
		"a veto can stop it": {majority, entry("u1", "veto", "ballot: for") + vote("for", "p1", "p2"), "", []string{"u1 decisive veto can_stop", "p1" + binding}},
		"only the whole side is needed for the quorum": {
			"rule: {method: majority, quorum: {count: 2}}", three, "", []string{"u1" + binding, "users:strict" + binding + " quorum_critical", "p1" + binding},
		},
		"only the broad view is needed for it": {
			"rule: {method: majority, quorum: {count: 2}}", three + vote("for", "f1"), "", []string{"users:strict" + binding, "users:broad" + binding + " quorum_critical"},
		},
		"abstainers who could have turned it only together": {
			majority, weighing("u1", 2, "ballot: abstain") + weighing("u2", 2, "ballot: abstain") + weighing("p2", 3, "ballot: for") + weighing("p1", 9, "present: false"), "",
			[]string{"u1 consultative token_vote abstained weak zero_power", "users:strict" + binding + " abstained power_by_participation weak"},
		},
		"no quorum is critical for what was put off": {
			"rule: {method: majority, quorum: {count: 3}}", three, acts("kind: deferred"), []string{"u1 other no_decision"},
		},
		"a split side is not outvoted":     {majority, vote("for", "u1") + vote("against", "u2", "p1"), "", []string{"users:strict" + binding}},
		"nothing rejected is overdue":      {majority, vote("against", "u1", "p1"), acts("kind: implementation_due, due: 2026-04-01"), []string{"u1" + binding}},
		"carrying it out replaces nothing": {majority, vote("for", "p1"), acts("kind: implemented, by: p1"), []string{"p1" + binding}},
		"he who refuses keeps his role": {majority, three, acts("kind: implementation_refused, by: p1"), []string{
			"p1" + binding, "u1 consultative implementation_refused implementation_refused",
		}},
		"she is alone in the room": {
			"rule: {method: consensus}", entry("u1", "consent", ""), "claimed_consensus: true\nclaimed_outcome: adopted",
			[]string{"u1 consultative unverified_consensus consensus_unverified"},
		},
	} {
		d := caseIn(t, "u1 u2 f1 p1* p2", decisionYAML(test.terms, test.electorate, test.rest)).Decision
		checkVerdicts(t, name, role.NewCase(d, nil, nil, recordedAt), test.want...)
	}
}

func TestRecordedAssentVerifiesAClaimedConsensus(t *testing.T) {
	t.Parallel()

	const consensus = "rule: {method: consensus}"
	both := entry("u1", "consent", "") + entry("p1", "consent", "")
	for item, want := range map[string]string{
		decisionYAML(consensus, entry("u1", "consent", "ballot: for"), ""):                                                "u1 decisive consent can_stop",
		decisionYAML("secret: true, "+majority, entry("u1", "binding_vote", "cast: true"), "tally: {for: 1, against: 0}"): "u1 decisive binding_vote",
		decisionYAML("rule: {method: agreement}", both, ""):                                                               "u1 decisive agreed can_stop",
	} {
		c := caseIn(t, "u1 p1", item)
		c.Decision.Claimed = eventv1.Outcome_OUTCOME_ADOPTED
		checkVerdicts(t, item, c, want)
	}
}

func TestSidesAndPeopleHaveTheirOwnIndices(t *testing.T) {
	t.Parallel()

	// Of three equal voters, each turns one of three orders, and two of the four coalitions that win or lose.
	byParty := judgeByParty(caseIn(t, "u1 p1 p2", decisionYAML(majority, vote("for", "u1", "p1", "p2"), "")))
	person, side := byParty["u1"], byParty["users:strict"]
	if person.Shapley == nil || person.Shapley.RatString() != "1/3" || person.Prevent != nil || person.Initiate != nil {
		t.Errorf("the person has %+v, want only a Shapley-Shubik index of 1/3", person)
	}
	if side.Shapley != nil || side.Prevent == nil || side.Prevent.RatString() != "1/2" || side.Initiate.RatString() != "1/2" {
		t.Errorf("the side has %+v, want only Coleman's indices of 1/2", side)
	}
}

func TestBorderlineCasesOfLiveMeetings(t *testing.T) {
	t.Parallel()

	c := caseIn(t, "u1 u2 p1", decisionYAML(majority, entry("u1", "binding_vote", "present: false, ballot: for, proxy: {to: u2}")+vote("for", "u2"), ""))
	c.Decision.ElectorOf("u1").Proxy.Constituency = ""
	checkVerdicts(t, "a proxy without its holder's side", c, "u1 decisive through_delegate")

	c = caseIn(t, "u1 p1", "contributions: [{by: u1, kind: advice}, {by: p1, kind: statement, answers: 1, reply: accepted}]\n"+
		decisionYAML(majority, entry("u1", "consulted", "")+vote("for", "p1"), ""))
	c.Replies[1].Session = "csm:another"
	checkVerdicts(t, "a reply to the same number of another meeting", c, "u1 consultative advice_given")

	c = caseIn(t, "u1 p1", decisionYAML("rule: {method: consent}", vote("against", "u1")+vote("for", "p1"), acts("kind: objection_dismissed, objector: u1, by: p1")))
	again := c.Decision.Ballots["u1"]
	again.Acts = len(c.Decision.Acts)
	c.Decision.Ballots["u1"] = again
	checkVerdicts(t, "a new objection after the dismissal", c, "u1 decisive consent can_stop")
}

func TestLaterStepThatNamesHerIsNoObjection(t *testing.T) {
	t.Parallel()

	c := caseIn(t, "u1 p1", decisionYAML(majority, entry("u1", "binding_vote", "")+vote("for", "p1"), acts("kind: implemented, by: p1")))
	c.Decision.Acts[0].Objector = "u1"
	checkVerdicts(t, "she did not vote", c, "u1 none absent entitled_absent")
}
