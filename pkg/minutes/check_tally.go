package minutes

import (
	"slices"
	"strconv"
)

// Totals must not exceed the votes of those who took part (`cast: true`), or if the file does not name them, of the
// voters present.

func (c *checker) checkTallies(d *Decision, n *node, secret bool) {
	tally, parts, count := n.get("tally"), n.get("tally_by_constituency"), n.get("present_count")
	balloted := slices.ContainsFunc(d.Electorate, func(e Elector) bool { return e.Ballot != "" })
	named := slices.ContainsFunc(d.Electorate, func(e Elector) bool { return e.Cast })
	cast, castBy := c.couldHaveVoted(d, named)

	switch {
	case balloted && secret, named && !secret: // already refused elsewhere
	case balloted && tally != nil:
		c.refuse(tally, "minutes/tally-not-secret", "key", "tally")
	case balloted && parts != nil:
		c.refuse(parts, "minutes/tally-not-secret", "key", "tally_by_constituency")
	case count != nil && (balloted || named || tally == nil && d.StatedOutcome == ""):
		c.refuse(count, "minutes/count-without-totals")
	// For a small group, only the outcome of a secret vote is published.
	case tally == nil && named && parts == nil && d.StatedOutcome != "":
	case tally == nil && (parts != nil || named):
		c.refuse(n, "minutes/tally-missing")
	// The list of participants has problems and is already refused.
	case tally != nil && d.Tally.Sum() > cast && !named && !c.participantsValid():
	case tally != nil && d.Tally.Sum() > cast && !named:
		c.refuseUnreachable(tally, "minutes/tally-beyond-voters", d.Tally.Sum(), cast)
	case tally != nil && d.Tally.Sum() > cast:
		c.refuseUnreachable(tally, "minutes/tally-too-large", d.Tally.Sum(), cast)
	case tally != nil && c.participants != nil:
		if c.checkParts(d, parts, castBy) {
			c.checkNeededParts(d, n, castBy)
		}
	}
}

// couldHaveVoted returns the votes of the people who took part or, if they are not named, of all voters present.
func (c *checker) couldHaveVoted(d *Decision, named bool) (all int64, by map[Constituency]int64) {
	by = map[Constituency]int64{}
	for i := range d.Electorate {
		e := &d.Electorate[i]
		if named && !e.Cast || !named && (!e.Standing.HasVote() || e.Recused || !e.Present && e.Proxy == nil) {
			continue
		}
		all += e.Weight
		if p := c.participants[e.Participant]; p != nil {
			by[p.Constituency] += e.Weight
		}
	}

	if !named && d.PresentCount != nil {
		for code, n := range *d.PresentCount {
			all += n
			by[code] += n
		}
	}

	return all, by
}

// checkNeededParts requires totals for every constituency that the rule refers to and that took part.
func (c *checker) checkNeededParts(d *Decision, n *node, castBy map[Constituency]int64) {
	if d.Charter == nil || d.Charter.Rule == nil || d.Tally.Sum() == 0 {
		return
	}

	for _, rule := range d.Charter.Rule.Constituencies {
		for _, code := range rule.Of {
			if _, stated := d.TallyByConstituency[code]; !stated && castBy[code] > 0 {
				c.refuseAt(
					n.line, n.column, join(n.path(), "tally_by_constituency"), "minutes/tally-part-missing",
					"constituency", shorten(string(code)),
				)
				return
			}
		}
	}
}

// checkParts compares the totals by constituency with the overall totals. They must add up to them if every
// constituency that took part is listed, and must not exceed them otherwise.
func (c *checker) checkParts(d *Decision, n *node, castBy map[Constituency]int64) (ok bool) {
	if n == nil {
		return true
	}

	var sum Tally
	for _, at := range n.list() {
		code := Constituency(at.key)
		part := d.TallyByConstituency[code]
		sum.For += part.For
		sum.Against += part.Against
		sum.Abstain += part.Abstain
		if part.Sum() > castBy[code] {
			c.refuseUnreachable(at, "minutes/tally-part-too-large", part.Sum(), castBy[code], "constituency", shorten(at.key))
			return false
		}
	}

	complete := true
	for code := range castBy {
		if _, stated := d.TallyByConstituency[code]; !stated {
			complete = false
		}
	}

	for _, choice := range []struct {
		word         Choice
		parts, whole int64
	}{{ChoiceFor, sum.For, d.Tally.For}, {ChoiceAgainst, sum.Against, d.Tally.Against}, {ChoiceAbstain, sum.Abstain, d.Tally.Abstain}} {
		if choice.parts > choice.whole || complete && choice.parts != choice.whole {
			c.refuse(n, "minutes/tally-parts-differ", "choice", string(choice.word),
				"parts", strconv.FormatInt(choice.parts, 10), "whole", strconv.FormatInt(choice.whole, 10))
			return false
		}
	}

	return true
}
