package decision

import (
	"slices"
	"strings"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file explains a count line by line, so that people can check the outcome. It adds no rules to poll.go.

// Count explains how a vote was counted.
type Count struct {
	// Needed is the number of voters that the quorum requires, 0 without one; Present is how many attended. A quorum by
	// weight gives weights instead. Both
	// come from the opening or the close, whichever had the smaller margin over the quorum.
	Needed, Present int
	// Quorums are the quorums by constituency: first those of the rule's quorum, by code, then those of its
	// thresholds.
	Quorums []QuorumCount
	// Quorate is true if every quorum was met.
	Quorate bool
	// Conditions are all thresholds that had to be reached, in the order of the rule, the one over everyone last.
	// Two conditions by head follow if the rule sets them: the minimum number of voters in favour, and the people
	// whose vote for is required.
	Conditions []ConditionCount
	// Tie is true if no threshold failed and at least one was tied. The outcome's reason says how the tie was
	// resolved.
	Tie bool
}

// QuorumCount is the quorum of some constituencies, by head. Their codes are joined by "+".
type QuorumCount struct {
	Constituency    string
	Needed, Present int
}

// ConditionCount is one threshold and the weight that it reached.
//
// Consent and consensus need no votes in favour: Needed is 0 and Base is the weight of everyone who had to be asked.
// They pass if no voter objects and every voter present has answered. Where one person decides alone, only that
// person's vote is counted.
type ConditionCount struct {
	Of                    []string
	For, Against, Abstain uint64
	// Base is the weight that the threshold refers to; Needed is the part of it that must be in favour.
	Base, Needed uint64
	Passed       bool
}

// Count explains the count of a closed vote. It returns nil before the close and without a rule.
func (s *State) Count() *Count {
	if s.Phase != Closed || s.Charter.GetRule() == nil {
		return nil
	}

	p := s.Poll()
	var c *Count
	if s.Secret != nil {
		c = p.CountOfTotals(s.Secret)
	} else {
		c = p.Count(func(i int) eventv1.Choice { return s.Choice(p.Voters[i].Participant) })
	}

	if s.Opened != nil { // omit lines that would reveal unpublished totals
		c.Conditions = slices.DeleteFunc(c.Conditions, func(x ConditionCount) bool { return !s.Told() || len(x.Of) > 0 && s.Opened.ByConstituency == nil })
		c.Tie = c.Tie && s.Told()
	}

	c.applyOpening(NewPoll(s.Charter.Rule, s.withUnnamed(s.AtOpening)))
	return c
}

// applyOpening uses the attendance at the opening if its margin over the quorum was smaller than at the close. Each
// reading refers to the voters of its moment.
func (c *Count) applyOpening(opening *Poll) {
	if there, needed := opening.attendance(nil), opening.quorumNeeded(); there-needed < c.Present-c.Needed {
		c.Present, c.Needed = there, needed
	}

	c.Quorate = c.Present >= c.Needed
	for i, q := range opening.quorums() {
		c.Quorums[i].Present = min(c.Quorums[i].Present, q.Present)
		c.Quorate = c.Quorate && c.Quorums[i].Present >= q.Needed
	}
}

// Count explains the count of open ballots. choice(i) is the ballot of Voters[i], unspecified if they cast none.
func (p *Poll) Count(choice func(i int) eventv1.Choice) *Count {
	unheard := uint64(0)
	abstain := make([]uint64, len(p.conditions))
	for i, v := range p.Voters {
		switch choice(i) {
		case eventv1.Choice_CHOICE_UNSPECIFIED:
			if v.Here {
				unheard += v.Weight
			}
		case eventv1.Choice_CHOICE_ABSTAIN:
			p.addTo(abstain, i, v.Weight)
		}
	}

	return p.explain(p.sum(choice), abstain, unheard)
}

// CountOfTotals explains the count of a secret ballot.
func (p *Poll) CountOfTotals(t *eventv1.TallyReported) *Count {
	s := p.sumTotals(t)
	unheard := uint64(0)
	for _, v := range p.Voters {
		if v.Here && !slices.Contains(t.GetTookPart(), v.Participant) {
			unheard += v.Weight
		}
	}

	abstain := make([]uint64, len(p.conditions))
	for k, c := range p.conditions {
		if c.of == nil {
			abstain[k] = s.total.Abstain
		}
		for _, code := range c.of {
			abstain[k] += t.GetByConstituency()[code].GetAbstain()
		}
	}

	return p.explain(s, abstain, unheard)
}

// explain lists the parts of a count. unheard is the weight of the voters present who cast no ballot.
func (p *Poll) explain(s *sums, abstain []uint64, unheard uint64) *Count {
	out := &Count{Needed: p.quorumNeeded(), Present: p.attendance(nil), Quorums: p.quorums(), Quorate: p.quorate}
	tie, fails := false, false
	for k := range p.conditions {
		c := &p.conditions[k]
		line := ConditionCount{Of: c.of, For: s.yes[k], Against: s.no[k], Abstain: abstain[k]}
		switch p.rule.GetMethod() {
		case eventv1.Method_METHOD_SOLE:
			line = soleCondition(s.holder)
		case eventv1.Method_METHOD_CONSENT, eventv1.Method_METHOD_CONSENSUS:
			line.Base = s.total.For + s.total.Against + s.total.Abstain + unheard
			line.Passed = s.answered > 0 && s.no[k] == 0 && s.silent == 0
		default:
			line.Base = c.baseWeight(s.yes[k], s.no[k])
			line.Needed = c.needed(line.Base)
			how := c.passes(s.yes[k], s.no[k])
			line.Passed, tie, fails = how == passed, tie || how == tied, fails || how == failed
		}

		out.Conditions = append(out.Conditions, line)
	}

	out.Tie = tie && !fails
	if n := p.rule.GetMinMembersFor(); n > 0 {
		out.Conditions = append(out.Conditions, ConditionCount{For: uint64(s.headsFor), Base: uint64(len(p.Voters)), Needed: uint64(n), Passed: s.headsFor >= int(n)})
	}
	if n := p.mustFor; n > 0 {
		out.Conditions = append(out.Conditions, ConditionCount{For: uint64(s.requiredFor), Base: uint64(n), Needed: uint64(n), Passed: s.requiredFor >= n})
	}

	return out
}

func soleCondition(holder eventv1.Choice) ConditionCount {
	return ConditionCount{
		For:     uint64(oneIf(holder == eventv1.Choice_CHOICE_FOR)),
		Against: uint64(oneIf(holder == eventv1.Choice_CHOICE_AGAINST)),
		Abstain: uint64(oneIf(holder == eventv1.Choice_CHOICE_ABSTAIN)),
		Base:    1, Needed: 1, Passed: holder == eventv1.Choice_CHOICE_FOR,
	}
}

// needed returns the weight in favour that the threshold requires of a base.
func (c *condition) needed(base uint64) uint64 {
	switch c.kind {
	case votes:
		return c.num
	case share:
		return uint64(shareOf(c.num, base, c.den))
	case all:
		return max(base, 1)
	default:
		return base/2 + 1
	}
}

// quorums returns the quorums by constituency, with the number of voters present.
func (p *Poll) quorums() []QuorumCount {
	var lines []QuorumCount
	by := p.rule.GetQuorum().GetConstituencies()
	var codes []string
	for code := range by {
		codes = append(codes, code)
	}

	slices.Sort(codes)
	for _, code := range codes {
		lines = append(lines, QuorumCount{code, int(by[code]), p.present(func(i int) bool { return p.Voters[i].Constituency == code })})
	}

	for k := range p.conditions {
		if c := &p.conditions[k]; c.minPresent > 0 {
			lines = append(lines, QuorumCount{strings.Join(c.of, "+"), c.minPresent, p.present(func(i int) bool { return c.in[i] })})
		}
	}

	return lines
}

// QuorumsNow returns the quorums and the voters present until the vote closes. The quorum over everyone comes first
// and has no constituency.
func (s *State) QuorumsNow() []QuorumCount {
	electors := s.Electors
	switch {
	case s.Charter.GetRule() == nil:
		return nil
	case s.Phase == Posed:
		electors = s.Planned
	case s.Phase != Open:
		return nil
	}

	p := NewPoll(s.Charter.Rule, s.withUnnamed(electors))
	lines := p.quorums()
	if needed := p.quorumNeeded(); needed > 0 {
		lines = append([]QuorumCount{{Needed: needed, Present: p.attendance(nil)}}, lines...)
	}

	return lines
}

// present counts the voters present, by head. of(i) selects the voters to count; nil selects all.
func (p *Poll) present(of func(i int) bool) int {
	n := 0
	for i, v := range p.Voters {
		if v.Here && (of == nil || of(i)) {
			n++
		}
	}
	return n
}

// attendance returns how much of the quorum over everyone is present: voters, or their weight if the quorum is by
// weight. without(i) excludes a voter; nil excludes none.
func (p *Poll) attendance(without func(i int) bool) int {
	return p.measure(func(i int) bool { return p.Voters[i].Here && (without == nil || !without(i)) })
}

// measure counts voters in the unit of the quorum over everyone.
func (p *Poll) measure(of func(i int) bool) (n int) {
	for i, v := range p.Voters {
		switch {
		case !of(i):
		case p.rule.GetQuorum().GetByWeight():
			n += int(v.Weight)
		default:
			n++
		}
	}

	return n
}

// quorumNeeded returns how many of all voters, or of their weight, the quorum requires.
func (p *Poll) quorumNeeded() int {
	q := p.rule.GetQuorum()
	needed := int(q.GetCount())
	if f := q.GetFraction(); f != nil {
		if all := p.measure(func(int) bool { return true }); all > 0 {
			needed = max(needed, int(shareOf(uint64(f.Numerator), uint64(all), uint64(f.Denominator))))
		}
	}

	return needed
}
