package minutes

import (
	"slices"
	"strconv"
)

// Refusal of rules that contradict themselves or that the voters could never fulfil. Absent voters count and recused
// ones do not, because these checks concern the rule, not the vote.

// ruleKeys lists the methods that allow a key. Keys that are not listed fit all methods.
var ruleKeys = []struct {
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
	{"veto", proposalMethods},
	{"requires_for", proposalMethods},
	{"requires", []Method{MethodApproval}},
	{"min_support", optionMethods},
	{"dots", []Method{MethodDots}},
	{"most", []Method{MethodDots}},
	{"count", []Method{MethodRanked}},
	{"places", optionMethods},
}

// voters are the people who can vote in one decision.
type voters struct {
	ids    map[string]bool
	count  int64
	weight int64
	by     map[Constituency]*voterCount // nil when the participants could not be decoded
}

type voterCount struct{ count, weight int64 }

func (c *checker) countVoters(d *Decision) voters {
	v := voters{ids: map[string]bool{}}
	if c.participants != nil {
		v.by = map[Constituency]*voterCount{}
	}

	for i := range d.Electorate {
		e := &d.Electorate[i]
		if !e.Standing.HasVote() || e.Recused || v.ids[e.Participant] {
			continue
		}

		v.ids[e.Participant] = true
		v.count++
		v.weight += e.Weight
		if p := c.participants[e.Participant]; p != nil {
			if v.by[p.Constituency] == nil {
				v.by[p.Constituency] = &voterCount{}
			}
			v.by[p.Constituency].count++
			v.by[p.Constituency].weight += e.Weight
		}
	}

	if d.PresentCount != nil {
		for code, n := range *d.PresentCount {
			v.count += n
			v.weight += n
			if v.by == nil {
				continue
			}
			if v.by[code] == nil {
				v.by[code] = &voterCount{}
			}
			v.by[code].count += n
			v.by[code].weight += n
		}
	}

	return v
}

// of adds up the voters of some constituencies.
func (v voters) of(codes ...Constituency) (sum voterCount) {
	for _, code := range codes {
		if part := v.by[code]; part != nil {
			sum.count += part.count
			sum.weight += part.weight
		}
	}
	return sum
}

func (c *checker) checkRule(d *Decision, n *node) {
	rule := d.Charter.Rule
	if !c.checkRuleKeys(rule, n) {
		return
	}
	if d.Charter.Secret || d.Tally != nil && !slices.ContainsFunc(d.Electorate, func(e Elector) bool { return e.Ballot != "" }) {
		c.checkSecretRule(d, n)
	}

	c.checkParticipant(rule.Holder, n.get("holder"))
	c.checkParticipant(rule.Chair, n.get("chair"))
	c.everyone(rule.Veto, n.get("veto"))
	c.everyone(rule.RequiresFor, n.get("requires_for"))

	v := c.countVoters(d)
	if v.count == 0 {
		c.refuse(n, "minutes/rule-without-voters")
		return
	}

	c.checkVoter(v, rule.Holder, n.get("holder"), "holder")
	c.checkVoter(v, rule.Chair, n.get("chair"), "chair")

	for i, id := range rule.Veto {
		c.checkVoter(v, id, n.get("veto").at(i), "veto")
	}

	for i, id := range rule.RequiresFor {
		c.checkVoter(v, id, n.get("requires_for").at(i), "requires_for")
	}

	c.checkReachable(rule.Threshold, v.weight, n.get("threshold"))
	if rule.MinMembersFor > v.count {
		c.refuseUnreachable(n.get("min_members_for"), "minutes/min-members-unreachable", rule.MinMembersFor, v.count)
	}

	c.checkConstituencyRules(rule.Constituencies, v, n.get("constituencies"))
	for i, code := range rule.Requires {
		if v.by != nil && v.of(code).count == 0 {
			c.refuse(n.get("requires").at(i), "minutes/constituency-without-voters")
		}
	}

	if rule.Quorum != nil {
		c.checkQuorum(rule.Quorum, v, n.get("quorum"))
	}
	if second := n.get("second_call"); c.secondCallFits(rule, second) && rule.SecondCall.Quorum != nil {
		c.checkQuorum(rule.SecondCall.Quorum, v, second.get("quorum"))
	}
}

// checkSecretRule refuses rules that totals cannot decide: they do not show how a named person voted, nor how many
// people cast votes of different weights.
func (c *checker) checkSecretRule(d *Decision, n *node) {
	rule := d.Charter.Rule
	weighted := slices.ContainsFunc(d.Electorate, func(e Elector) bool { return e.Weight > 1 && e.Standing.HasVote() })
	switch {
	case rule.Method == MethodSole:
		c.refuse(n.get("method"), "minutes/secret-rule", "key", "method: sole")
	case len(rule.Veto) > 0:
		c.refuse(n.get("veto"), "minutes/secret-rule", "key", "veto")
	case len(rule.RequiresFor) > 0:
		c.refuse(n.get("requires_for"), "minutes/secret-rule", "key", "requires_for")
	case rule.MinMembersFor > 0 && weighted:
		c.refuse(n.get("min_members_for"), "minutes/secret-rule", "key", "min_members_for")
	}
}

// checkRuleKeys refuses a rule that lacks a key which its method requires, or has one that does not fit the method.
func (c *checker) checkRuleKeys(rule *Rule, n *node) (ok bool) {
	ok = true
	for _, k := range ruleKeys {
		if at := n.get(k.key); at != nil && !slices.Contains(k.methods, rule.Method) {
			c.refuse(at, "minutes/rule-key", "key", k.key, "method", string(rule.Method))
			ok = false
		}
	}

	if ok && !slices.Contains(tiesOf(rule.Method), rule.Tie) && rule.Tie != "" {
		c.refuse(n.get("tie"), "minutes/tie-of-method", "tie", string(rule.Tie), "method", string(rule.Method))
		ok = false
	}

	switch {
	case rule.Method == MethodDots && rule.Dots == 0:
		c.refuse(n, "minutes/dots-missing")
		ok = false
	case rule.Method == MethodSole && rule.Holder == "":
		c.refuse(n, "minutes/sole-without-holder")
		ok = false
	case rule.Method == MethodConstituencies && len(rule.Constituencies) == 0:
		c.refuse(n, "minutes/no-constituency-rules")
		ok = false
	}

	switch {
	case rule.Tie == TieChair && rule.Chair == "":
		c.refuse(n.get("tie"), "minutes/tie-without-chair")
		ok = false
	case rule.Tie != TieChair && rule.Chair != "" && ok:
		c.refuse(n.get("chair"), "minutes/chair-without-tie")
		ok = false
	}

	return ok
}

// checkStandingRule refuses a standing rule that names people, because it applies to every meeting, or that
// contradicts itself. The chair of each meeting breaks ties.
func (c *checker) checkStandingRule(rule *Rule, n *node) {
	for _, key := range []string{"chair", "holder", "veto", "requires_for"} {
		if at := n.get(key); at != nil {
			c.refuse(at, "minutes/standing-rule-names", "key", key)
			return
		}
	}

	if rule.Method == MethodSole {
		c.refuse(n.get("method"), "minutes/standing-rule-names", "key", "method: sole")
		return
	}

	unnamed := *rule
	if unnamed.Tie == TieChair {
		unnamed.Tie = DefaultTie
	}
	if !c.checkRuleKeys(&unnamed, n) {
		return
	}

	for i := range rule.Constituencies {
		if len(rule.Constituencies[i].Of) == 0 {
			c.refuse(n.get("constituencies").at(i).get("of"), "minutes/no-constituencies")
		}
	}

	if q := rule.Quorum; q != nil {
		c.checkQuorumStated(q, n.get("quorum"))
	}
	if rule.Call != "" {
		c.refuse(n.get("call"), "minutes/third-call")
	}

	c.secondCallFits(rule, n.get("second_call"))
}

// secondCallFits reports whether a rule has a valid second call. It refuses one after a second call, and one whose
// quorum is not lower.
func (c *checker) secondCallFits(rule *Rule, n *node) bool {
	switch {
	case rule.SecondCall == nil:
		return false
	case rule.Call != "":
		c.refuse(n, "minutes/third-call")
		return false
	case !lowerQuorum(rule.SecondCall.Quorum, rule.Quorum):
		c.refuse(n, "minutes/second-quorum")
		return false
	}

	return true
}

// checkVoter refuses a person who is named in a rule but cannot vote. Ids of unknown participants are already refused.
func (c *checker) checkVoter(v voters, id string, n *node, key string) {
	if n == nil || id == "" || v.ids[id] {
		return
	}
	if c.participants != nil && c.participants[id] == nil {
		return
	}
	c.refuse(n, "minutes/rule-names-non-voter", "id", shorten(id), "key", key)
}

// checkReachable refuses a threshold that is higher than the votes of all voters together.
func (c *checker) checkReachable(t Threshold, weight int64, n *node) {
	if n != nil && t.Kind == ThresholdVotes && t.Votes > weight {
		c.refuseUnreachable(n, "minutes/threshold-unreachable", t.Votes, weight)
	}
}

func (c *checker) refuseUnreachable(n *node, code string, wanted, possible int64, args ...string) {
	args = append(args, "wanted", strconv.FormatInt(wanted, 10), "possible", strconv.FormatInt(possible, 10))
	c.refuse(n, code, args...)
}

func (c *checker) checkConstituencyRules(rules []ConstituencyRule, v voters, n *node) {
	for i := range rules {
		rule, at := &rules[i], n.at(i)
		if len(rule.Of) == 0 {
			c.refuse(at.get("of"), "minutes/no-constituencies")
			continue
		}

		if v.by == nil {
			continue
		}

		part := v.of(rule.Of...)
		if part.count == 0 {
			c.refuse(at.get("of"), "minutes/constituency-without-voters")
			continue
		}

		c.checkReachable(rule.Threshold, part.weight, at.get("threshold"))
		if rule.MinPresent > part.count {
			c.refuseUnreachable(at.get("min_present"), "minutes/min-present-unreachable", rule.MinPresent, part.count)
		}
	}
}

// checkQuorumStated refuses a quorum without a number, or with both a fraction and a count.
func (c *checker) checkQuorumStated(q *Quorum, n *node) bool {
	stated := q.Fraction != Fraction{}
	switch {
	case !stated && q.Count == 0 && len(q.Constituencies) == 0:
		c.refuse(n, "minutes/quorum-empty")
	case stated && q.Count > 0:
		c.refuse(n.get("count"), "minutes/quorum-twice")
	default:
		return true
	}

	return false
}

func (c *checker) checkQuorum(q *Quorum, v voters, n *node) {
	most := v.count
	if q.ByWeight {
		most = v.weight
	}
	if c.checkQuorumStated(q, n) && q.Count > most {
		c.refuseUnreachable(n.get("count"), "minutes/quorum-unreachable", q.Count, most)
	}
	if v.by == nil {
		return
	}

	for _, at := range n.get("constituencies").list() {
		code := Constituency(at.key)
		if wanted, possible := q.Constituencies[code], v.of(code).count; wanted > possible {
			c.refuseUnreachable(at, "minutes/quorum-constituency-unreachable", wanted, possible, "constituency", shorten(at.key))
		}
	}
}
