package decision

import (
	"slices"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Ex-post power: could these voters have changed the outcome, and with how few ballots?

// anyChoice lists the choices that a counterfactual tries.
var anyChoice = []eventv1.Choice{eventv1.Choice_CHOICE_FOR, eventv1.Choice_CHOICE_AGAINST, eventv1.Choice_CHOICE_ABSTAIN}

// Pivotal reports whether these voters could have changed the outcome by all voting for, all voting against or all
// abstaining, with every other ballot unchanged (ex-post power, Napel and Widgren 2002). Under yes/no rules, mixed
// ballots achieve nothing more.
func (p *Poll) Pivotal(choice func(i int) eventv1.Choice, who []int) bool {
	s := p.sum(choice)
	return p.pivotalFrom(s, p.applyRule(s).Outcome, choice, who)
}

func (p *Poll) pivotalFrom(s *sums, was eventv1.Outcome, choice func(i int) eventv1.Choice, who []int) bool {
	for _, i := range who {
		p.add(s, i, choice(i), -1)
	}

	pivotal := false
	for _, c := range anyChoice {
		for _, i := range who {
			p.add(s, i, c, +1)
		}
		if p.applyRule(s).Outcome != was {
			pivotal = true
		}
		for _, i := range who {
			p.add(s, i, c, -1)
		}
	}

	for _, i := range who {
		p.add(s, i, choice(i), +1)
	}

	return pivotal
}

// voterClass holds everything that the rule distinguishes about a voter. Voters with equal values are interchangeable.
type voterClass struct {
	constituency string
	weight       uint64
	special      [5]bool
	ballot       eventv1.Choice
}

func (p *Poll) classify(i int, ballot eventv1.Choice) voterClass {
	v := p.Voters[i]
	return voterClass{
		v.Constituency, v.Weight, [5]bool{p.veto[i], p.required[i], i == p.chair, i == p.holder, v.Here}, ballot,
	}
}

// PivotalEach returns Pivotal for every single voter. It computes interchangeable voters with the same ballot only
// once, so the cost does not grow with their number.
func (p *Poll) PivotalEach(choice func(i int) eventv1.Choice) []bool {
	s := p.sum(choice)
	was := p.applyRule(s).Outcome
	known := map[voterClass]bool{}
	each := make([]bool, len(p.Voters))
	one := make([]int, 1)

	for i := range p.Voters {
		key := p.classify(i, choice(i))
		answer, asked := known[key]
		if !asked {
			one[0] = i
			answer = p.pivotalFrom(s, was, choice, one)
			known[key] = answer
		}
		each[i] = answer
	}

	return each
}

// PivotalOfTotals is Pivotal for whole constituencies of a secret ballot, computed from totals.
func (p *Poll) PivotalOfTotals(t *eventv1.TallyReported, codes []string) bool {
	was := p.OutcomeOfTotals(t).Outcome
	for _, c := range anyChoice {
		moved := &eventv1.TallyReported{Total: &eventv1.Tally{For: t.Total.For, Against: t.Total.Against, Abstain: t.Total.Abstain}, ByConstituency: map[string]*eventv1.Tally{}, TookPart: t.TookPart}
		for code, part := range t.ByConstituency {
			if !slices.Contains(codes, code) {
				moved.ByConstituency[code] = part
				continue
			}

			weight := part.For + part.Against + part.Abstain
			now := &eventv1.Tally{}
			switch c {
			case eventv1.Choice_CHOICE_FOR:
				now.For = weight
			case eventv1.Choice_CHOICE_AGAINST:
				now.Against = weight
			default:
				now.Abstain = weight
			}

			moved.ByConstituency[code] = now
			moved.Total.For += now.For - part.For
			moved.Total.Against += now.Against - part.Against
			moved.Total.Abstain += now.Abstain - part.Abstain
		}

		if p.OutcomeOfTotals(moved).Outcome != was {
			return true
		}
	}

	return false
}

// marginTries limits the search for one margin: enough for two constituencies of 250 people, or three of 40.
const marginTries = 1 << 16

// Margin returns the smallest number of these voters' ballots that would have changed the outcome, with every other
// ballot unchanged. It returns 0 if they could not have changed it, or if the search exceeds marginTries.
//
// The search only changes ballots to all for, all against or all abstaining. If the rule is monotone, it starts with
// the ballots farthest from the new choice among interchangeable voters. Otherwise (stepwise) it also groups voters
// by ballot.
func (p *Poll) Margin(choice func(i int) eventv1.Choice, who []int) int {
	m := margin{p: p, s: p.sum(choice), choice: choice}
	m.outcomeBefore = p.applyRule(m.s).Outcome
	fewest := 0
	for _, to := range anyChoice {
		m.newChoice, m.tries = to, 0
		m.group(who)
		for n := 1; n <= m.changeable && (fewest == 0 || n < fewest); n++ {
			if m.changes(0, n) {
				fewest = n
			}
			if m.tries > marginTries {
				return 0
			}
		}
	}

	return fewest
}

// margin is the state of one search.
type margin struct {
	p             *Poll
	s             *sums
	outcomeBefore eventv1.Outcome
	choice        func(i int) eventv1.Choice
	newChoice     eventv1.Choice
	groups        [][]int // interchangeable voters with another choice, the farthest first
	changeable    int
	tries         int
}

func (m *margin) group(who []int) {
	m.groups, m.changeable = nil, 0
	at := map[voterClass]int{}
	for _, i := range who {
		if c := m.choice(i); c == m.newChoice || c == eventv1.Choice_CHOICE_UNSPECIFIED {
			continue
		}

		ballot := eventv1.Choice_CHOICE_UNSPECIFIED
		if m.p.stepwise() {
			ballot = m.choice(i)
		}

		key := m.p.classify(i, ballot)
		if _, ok := at[key]; !ok {
			at[key] = len(m.groups)
			m.groups = append(m.groups, nil)
		}

		m.groups[at[key]] = append(m.groups[at[key]], i)
		m.changeable++
	}

	for _, g := range m.groups {
		slices.SortStableFunc(g, func(i, j int) int { return abstentionRank(m.choice(i)) - abstentionRank(m.choice(j)) })
	}
}

// stepwise reports whether a smaller change of a ballot can achieve what a larger one cannot. A larger change can
// skip a deferred tie, which is an outcome of its own. If the threshold refers to those present or to all members,
// an abstention can prevent adoption where a ballot against leads to a tie that the chair breaks. Where one person
// decides alone and is undecided, lifting a veto changes the outcome, and withdrawing a vote for does not.
func (p *Poll) stepwise() bool {
	whole := func(c condition) bool {
		return c.base == eventv1.Base_BASE_PRESENT || c.base == eventv1.Base_BASE_MEMBERS
	}
	return p.rule.GetMethod() == eventv1.Method_METHOD_SOLE || p.rule.GetTie() == eventv1.Tie_TIE_DEFER ||
		p.rule.GetTie() == eventv1.Tie_TIE_LOT ||
		p.rule.GetTie() == eventv1.Tie_TIE_CHAIR && slices.ContainsFunc(p.conditions, whole)
}

func abstentionRank(c eventv1.Choice) int { return int(oneIf(c == eventv1.Choice_CHOICE_ABSTAIN)) }

// changes reports whether changing exactly n ballots in groups[g:] can lead to another outcome.
func (m *margin) changes(g, n int) bool {
	m.tries++
	if n == 0 {
		return m.p.applyRule(m.s).Outcome != m.outcomeBefore
	}
	if g == len(m.groups) || m.tries > marginTries {
		return false
	}

	changed, found := 0, false
	for {
		if found = m.changes(g+1, n-changed); found || changed == min(n, len(m.groups[g])) {
			break
		}
		i := m.groups[g][changed]
		m.p.add(m.s, i, m.choice(i), -1)
		m.p.add(m.s, i, m.newChoice, +1)
		changed++
	}

	for _, i := range m.groups[g][:changed] {
		m.p.add(m.s, i, m.newChoice, -1)
		m.p.add(m.s, i, m.choice(i), +1)
	}

	return found
}
