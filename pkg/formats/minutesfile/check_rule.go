package minutesfile

import (
	"slices"
)

// This file rejects voting rules that contradict themselves, or that the voters could never satisfy. Absent voters are
// counted and recused voters are not, because the checks concern what the rule makes possible and not the actual vote.

// methodsByRuleKey lists, for each key of a voting rule, the voting methods that allow the key. A key that is not
// listed is allowed with every method.
var methodsByRuleKey = []struct {
	key     string
	methods []Method
}{
	{"threshold", []Method{MethodMajority, MethodConstituencies}},
	{"base", []Method{MethodMajority, MethodConstituencies, MethodUnanimity, MethodConsent, MethodConsensus}},
	{"tie", []Method{MethodMajority, MethodConstituencies, MethodOne, MethodApproval, MethodDots, MethodRanked}},
	{"chair", []Method{MethodMajority, MethodConstituencies}},
	{"holder", []Method{MethodSole}},
	{"constituencies", []Method{MethodConstituencies}},
	{"min_members_for", []Method{MethodMajority, MethodConstituencies, MethodUnanimity, MethodConsent, MethodConsensus}},
	{"veto", yesNoMethods},
	{"requires_for", yesNoMethods},
	{"requires", []Method{MethodApproval}},
	{"min_support", optionMethods},
	{"dots", []Method{MethodDots}},
	{"most", []Method{MethodDots}},
	{"count", []Method{MethodRanked}},
	{"places", optionMethods},
	{"by_management", []Method{MethodElsewhere}},
}

// allOthers stands in a part of a rule for every voter whom no other part counts.
const allOthers = "all_others"

// voterSet describes the people who are entitled to vote in one decision.
type voterSet struct {
	// ids are the participant ids of the named voters.
	ids map[string]bool
	// count is the number of voters, including unnamed voters.
	count int64
	// weight is the total number of votes that the voters hold.
	weight         int64
	byConstituency map[Constituency]voterCount // nil when the participants could not be decoded
	// hasHiddenSides is true if a voter counts for no side.
	hasHiddenSides bool
}

// voterCount is a number of voters and the total number of votes that they hold.
type voterCount struct{ count, weight int64 }

func (c *checker) countVoters(d *Decision) voterSet {
	voters := voterSet{ids: map[string]bool{}}
	if c.participants != nil {
		voters.byConstituency = map[Constituency]voterCount{}
	}

	for i := range d.Electorate {
		elector := &d.Electorate[i]
		if !elector.Standing.HasVote() || elector.Recused || voters.ids[elector.Participant] {
			continue
		}

		voters.ids[elector.Participant] = true
		voters.count++
		voters.weight += elector.Weight
		if elector.SideHidden {
			voters.hasHiddenSides = true
		} else if participant := c.participants[elector.Participant]; participant != nil {
			voters.addToSubtotal(participant.Constituency, 1, elector.Weight)
		}
	}

	if d.PresentCount != nil { // voters who are counted but not named have one vote each
		for code, people := range *d.PresentCount {
			voters.count += people
			voters.weight += people
			voters.addToSubtotal(code, people, people)
		}
	}

	return voters
}

func (voters voterSet) addToSubtotal(constituency Constituency, count, weight int64) {
	if voters.byConstituency != nil {
		previous := voters.byConstituency[constituency]
		voters.byConstituency[constituency] = voterCount{count: previous.count + count, weight: previous.weight + weight}
	}
}

func (voters voterSet) totalOf(codes ...Constituency) (sum voterCount) {
	for _, code := range codes {
		sum.count += voters.byConstituency[code].count
		sum.weight += voters.byConstituency[code].weight
	}
	return sum
}

func (c *checker) checkRule(d *Decision, n *node) {
	rule := d.Charter.Rule
	if hasValidKeys := c.checkRuleKeys(rule, n); !hasValidKeys {
		return
	}

	if rule.Method == MethodAgreement || rule.Method == MethodElsewhere {
		c.checkNothingCounted(d, n)
	}

	if d.isSecret() || (d.Tally != nil && !d.hasBallots()) {
		c.checkRuleFitsTotals(d, n)
	}

	c.checkParticipant(rule.Holder, n.get("holder"))
	c.checkParticipant(rule.Chair, n.get("chair"))
	c.checkParticipantList(rule.Veto, n.get("veto"))
	c.checkParticipantList(rule.RequiresFor, n.get("requires_for"))

	voters := c.countVoters(d)
	if rule.Method == MethodElsewhere {
		c.checkOutsideDecision(d, voters, n)
		return
	}
	if voters.count == 0 && c.participants == nil && rule.Method == MethodAgreement {
		return // they would follow from the participants, whose problem is reported
	}
	if voters.count == 0 {
		c.report(n, "minutes/rule-without-voters")
		return
	}

	c.checkNamedVoters(rule, voters, n)
	c.checkRuleSatisfiable(rule, voters, n)
}

func (c *checker) checkNothingCounted(d *Decision, rule *node) {
	var key string
	switch {
	case d.hasBallots():
		key = "ballot"
	case d.Tally != nil:
		key = "tally"
	case d.isSecret():
		key = "secret"
	case d.Charter.Rule.Call != "":
		key = "call"
	default:
		return
	}

	c.report(rule.get("method"), "minutes/rule-key", "key", key, "method", string(d.Charter.Rule.Method))
}

// checkOutsideDecision requires the file to say who was heard, because the roles depend on nothing else.
func (c *checker) checkOutsideDecision(d *Decision, voters voterSet, rule *node) {
	if voters.count > 0 || len(d.Electorate) == 0 {
		c.report(rule.get("method"), "minutes/heard-or-told")
	}
	for _, key := range []string{"quorum", "second_call"} {
		if keyNode := rule.get(key); keyNode != nil {
			c.report(keyNode, "minutes/rule-key", "key", key, "method", string(MethodElsewhere))
		}
	}
}

// checkNamedVoters checks that everyone to whom the rule gives a special power is entitled to vote. These are the sole
// decider (Holder), the chair who breaks ties, people with a veto, and people whose vote in favour is required.
func (c *checker) checkNamedVoters(rule *Rule, voters voterSet, n *node) {
	c.checkVoter(voters, rule.Holder, n.get("holder"), "holder")
	c.checkVoter(voters, rule.Chair, n.get("chair"), "chair")
	for i, id := range rule.Veto {
		c.checkVoter(voters, id, n.get("veto").entry(i), "veto")
	}
	for i, id := range rule.RequiresFor {
		c.checkVoter(voters, id, n.get("requires_for").entry(i), "requires_for")
	}
}

func (c *checker) checkRuleSatisfiable(rule *Rule, voters voterSet, n *node) {
	c.checkThresholdReachable(rule.Threshold, voters.weight, n.get("threshold"))
	if rule.MinMembersFor > voters.count {
		c.reportAboveMaximum(n.get("min_members_for"), "minutes/min-members-unreachable",
			rule.MinMembersFor, voters.count)
	}

	c.checkConstituencyRules(rule.Constituencies, voters, n.get("constituencies"))
	for i, code := range rule.Requires {
		if voters.byConstituency != nil && voters.totalOf(code).count == 0 {
			c.report(n.get("requires").entry(i), "minutes/constituency-without-voters")
		}
	}

	if rule.Quorum != nil {
		c.checkQuorum(rule.Quorum, voters, n.get("quorum"))
	}

	secondCallNode := n.get("second_call")
	if c.checkSecondCall(rule, secondCallNode) && rule.SecondCall.Quorum != nil {
		c.checkQuorum(rule.SecondCall.Quorum, voters, secondCallNode.get("quorum"))
	}
}

func (d *Decision) hasBallots() bool {
	return slices.ContainsFunc(d.Electorate, func(e Elector) bool { return e.Ballot != "" })
}

// checkRuleFitsTotals adds a problem if d's voting rule needs individual ballots, although the file has only totals.
// Totals do not show how a specific person voted. If votes have different weights, totals also do not show how many
// people voted. The code "minutes/secret-rule" covers any vote with only totals, even if it was not secret.
func (c *checker) checkRuleFitsTotals(d *Decision, n *node) {
	rule := d.Charter.Rule
	hasWeightedVotes := slices.ContainsFunc(d.Electorate, func(e Elector) bool {
		return e.Weight > 1 && e.Standing.HasVote()
	})
	switch {
	case rule.Method == MethodSole:
		c.report(n.get("method"), "minutes/secret-rule", "key", "method: sole")
	case len(rule.Veto) > 0:
		c.report(n.get("veto"), "minutes/secret-rule", "key", "veto")
	case len(rule.RequiresFor) > 0:
		c.report(n.get("requires_for"), "minutes/secret-rule", "key", "requires_for")
	case rule.MinMembersFor > 0 && hasWeightedVotes:
		c.report(n.get("min_members_for"), "minutes/secret-rule", "key", "min_members_for")
	}
}

func (c *checker) checkRuleKeys(rule *Rule, n *node) (ok bool) {
	ok = true
	fail := func(location *node, code string, args ...string) {
		c.report(location, code, args...)
		ok = false
	}

	for _, entry := range methodsByRuleKey {
		if keyNode := n.get(entry.key); keyNode != nil && !slices.Contains(entry.methods, rule.Method) {
			fail(keyNode, "minutes/rule-key", "key", entry.key, "method", string(rule.Method))
		}
	}
	if ok && rule.Tie != "" && !slices.Contains(allowedTies(rule.Method), rule.Tie) {
		fail(n.get("tie"), "minutes/tie-of-method", "tie", string(rule.Tie), "method", string(rule.Method))
	}

	// Three methods require a setting: the points per voter (Dots), the sole decider (Holder), or per-group conditions.
	switch {
	case rule.Method == MethodDots && rule.Dots == 0:
		fail(n, "minutes/dots-missing")
	case rule.Method == MethodSole && rule.Holder == "":
		fail(n, "minutes/sole-without-holder")
	case rule.Method == MethodConstituencies && len(rule.Constituencies) == 0:
		fail(n, "minutes/no-constituency-rules")
	}

	switch {
	case rule.Tie == TieChair && rule.Chair == "":
		fail(n.get("tie"), "minutes/tie-without-chair")
	// Report a superfluous chair only if the rule has no other problem.
	case ok && rule.Tie != TieChair && rule.Chair != "":
		fail(n.get("chair"), "minutes/chair-without-tie")
	}

	return ok
}

// checkStandingRule validates a standing rule, which is a group's default voting rule. The rule applies to every
// meeting, so it must not name a specific person. It may still let the chair break ties, because each meeting has its
// own chair.
func (c *checker) checkStandingRule(rule *Rule, n *node) {
	for _, key := range []string{"chair", "holder", "veto", "requires_for"} {
		if keyNode := n.get(key); keyNode != nil {
			c.report(keyNode, "minutes/standing-rule-names", "key", key)
			return
		}
	}

	if rule.Method == MethodSole || rule.Method == MethodElsewhere {
		c.report(n.get("method"), "minutes/standing-rule-names", "key", "method: "+string(rule.Method))
		return
	}

	// If the chair breaks ties, checkRuleKeys demands the chair's name. Avoid that by checking a modified copy.
	ruleCopy := *rule
	if ruleCopy.Tie == TieChair {
		ruleCopy.Tie = DefaultTie
	}
	if !c.checkRuleKeys(&ruleCopy, n) {
		return
	}

	for i := range rule.Constituencies {
		if len(rule.Constituencies[i].Of) == 0 {
			c.report(n.get("constituencies").entry(i).get("of"), "minutes/no-constituencies")
		}
	}

	if rule.Quorum != nil {
		c.checkQuorumKeys(rule.Quorum, n.get("quorum"))
	}
	if rule.Call != "" { // a repeated vote cannot be a default
		c.report(n.get("call"), "minutes/third-call") // shares the error code for repeating a repeat vote
	}

	c.checkSecondCall(rule, n.get("second_call"))
}

// checkSecondCall reports whether the rule allows a "second call", which repeats a vote that missed its quorum. If the
// settings for the second call are invalid, it adds a problem and returns false.
func (c *checker) checkSecondCall(rule *Rule, n *node) bool {
	switch {
	case rule.SecondCall == nil:
		return false
	case rule.Call != "": // this vote is already a repeat, and cannot be repeated again
		c.report(n, "minutes/third-call")
		return false
	case !isLowerQuorum(rule.SecondCall.Quorum, rule.Quorum):
		c.report(n, "minutes/second-quorum")
		return false
	}

	return true
}

func (c *checker) checkVoter(voters voterSet, id string, n *node, key string) {
	if n == nil || id == "" || voters.ids[id] {
		return
	}
	if c.participants != nil && c.participants[id] == nil {
		return // checkParticipant reports unknown ids
	}
	c.report(n, "minutes/rule-names-non-voter", "id", shorten(id), "key", key)
}

func (c *checker) checkThresholdReachable(threshold Threshold, totalVotes int64, n *node) {
	if n != nil && threshold.Kind == ThresholdVotes && threshold.Votes > totalVotes {
		c.reportAboveMaximum(n, "minutes/threshold-unreachable", threshold.Votes, totalVotes)
	}
}

func (c *checker) reportAboveMaximum(n *node, code string, wanted, possible int64, args ...string) {
	args = append(args, "wanted", formatInt(wanted), "possible", formatInt(possible))
	c.report(n, code, args...)
}

func (c *checker) checkConstituencyRules(rules []ConstituencyRule, voters voterSet, n *node) {
	for i := range rules {
		rule, ruleNode := &rules[i], n.entry(i)
		if len(rule.Of) == 0 {
			c.report(ruleNode.get("of"), "minutes/no-constituencies")
			continue
		}

		if voters.byConstituency == nil { // unknown, because the list of participants is invalid
			continue
		}

		// Such a part can count voters of other codes, so only the ledger checks that it can be met.
		if voters.hasHiddenSides || slices.Contains(rule.Of, allOthers) {
			continue
		}

		coveredVoters := voters.totalOf(rule.Of...)
		if coveredVoters.count == 0 {
			c.report(ruleNode.get("of"), "minutes/constituency-without-voters")
			continue
		}

		c.checkThresholdReachable(rule.Threshold, coveredVoters.weight, ruleNode.get("threshold"))
		if rule.MinPresent > coveredVoters.count {
			c.reportAboveMaximum(ruleNode.get("min_present"), "minutes/min-present-unreachable",
				rule.MinPresent, coveredVoters.count)
		}
	}
}

func (c *checker) checkQuorumKeys(quorum *Quorum, n *node) bool {
	hasFraction := quorum.Fraction != Fraction{}
	switch {
	case !hasFraction && quorum.Count == 0 && len(quorum.Constituencies) == 0:
		c.report(n, "minutes/quorum-empty")
	case hasFraction && quorum.Count > 0:
		c.report(n.get("count"), "minutes/quorum-twice")
	default:
		return true
	}

	return false
}

func (c *checker) checkQuorum(quorum *Quorum, voters voterSet, n *node) {
	maxReachableQuorum := voters.count
	if quorum.ByWeight {
		maxReachableQuorum = voters.weight
	}
	if c.checkQuorumKeys(quorum, n) && quorum.Count > maxReachableQuorum {
		c.reportAboveMaximum(n.get("count"), "minutes/quorum-unreachable", quorum.Count, maxReachableQuorum)
	}
	if voters.byConstituency == nil { // unknown, because the list of participants is invalid
		return
	}

	for _, entry := range n.get("constituencies").childNodes() {
		code := Constituency(entry.key)
		minPresent := quorum.Constituencies[code]
		maxPresent := voters.totalOf(code).count
		if minPresent > maxPresent {
			c.reportAboveMaximum(entry, "minutes/quorum-constituency-unreachable", minPresent, maxPresent,
				"constituency", shorten(entry.key))
		}
	}
}
