package pages

import (
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// electorate returns the number of voters for each side and, unless the page is public, the list of electors.
func (c decisionPage) electorate() []Block {
	voters := export.Voters(c.d)
	if len(export.Electors(c.d)) == 0 {
		return []Block{c.Empty("page/no-electorate")}
	}

	t := c.Table("page/electorate-caption", "page/constituency", "page/with-vote")
	if !c.anonymous {
		for _, s := range mergeSmall(c.d.Sides) {
			t.Rows = append(t.Rows, []Line{plain(c.constituencies(s.codes)), plain(n(s.people))})
		}
		t.Rows = append(t.Rows, []Line{strong(c.say("page/total")), strong(n(len(voters)))})
		return []Block{{Table: t}, {Table: c.ballots()}}
	}

	var codes []string
	heads := map[string]int{}
	for _, e := range voters {
		if heads[e.Constituency] == 0 {
			codes = append(codes, e.Constituency)
		}
		heads[e.Constituency]++
	}

	told, withheld := c.figures(), false
	shown := func(count int, known bool) string {
		if !known {
			withheld = true
			return c.say("page/withheld")
		}
		return n(count)
	}

	for _, code := range codes {
		size, known := told.Sizes[code]
		t.Rows = append(t.Rows, []Line{plain(c.constituency(code)), plain(shown(size, known))})
	}

	total := shown(len(voters), told.Voters != nil)
	t.Rows = append(t.Rows, []Line{strong(c.say("page/total")), strong(total)})
	blocks := []Block{{Table: t}}
	if withheld {
		blocks = append(blocks, c.Note("page/withheld-why"))
	}

	return blocks
}

// ballots lists the electors, with their votes once the vote is closed. The ballots of a cancelled vote are void, and
// the table does not say who cast one.
func (c decisionPage) ballots() *Table {
	t := c.Table("page/electors-caption", "page/who", "page/standing", "page/ballot")
	if c.d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CANCELLED {
		t.Columns = t.Columns[:2]
	}

	for _, e := range export.Electors(c.d) {
		row := []Line{plain(c.name(e.Participant)), plain(c.entitlement(e)), plain(c.ballot(e))}
		t.Rows = append(t.Rows, row[:len(t.Columns)])
	}

	return t
}

func (c decisionPage) entitlement(e *eventv1.Elector) string {
	if e.Recused {
		return c.say("page/recused")
	}

	says := c.label(e.Standing)
	if says == "" {
		says = c.say("standing/none")
	}
	if e.Proxy.GetTo() != "" {
		says += ". " + c.say("page/proxy-to", "who", c.name(e.Proxy.To))
	}
	if e.Weight > 1 {
		says += ". " + c.say("page/weight", "n", n(e.Weight))
	}

	return says
}

func (c decisionPage) ballot(e *eventv1.Elector) string {
	for _, a := range c.d.Advice {
		if a.Participant == e.Participant {
			if a.Selection != nil {
				return c.say("page/advice", "choice", selectionText(c.locale, c.d, a.Selection))
			}
			if a.Advice == eventv1.Choice_CHOICE_UNSPECIFIED { // the content of the advice stays within the group
				return c.say("page/advice-given")
			}
			return c.say("page/advice", "choice", c.label(a.Advice))
		}
	}

	for _, b := range c.d.Ballots {
		says := choiceName(c.locale, c.d, b.Choice)
		if b.Selection != nil {
			says = selectionText(c.locale, c.d, b.Selection)
		}

		switch {
		case b.Participant != e.Participant:
		case c.d.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN,
			b.Selection == nil && b.Choice == eventv1.Choice_CHOICE_UNSPECIFIED:
			return c.say("page/has-voted")
		case b.EnteredBy != "":
			return says + ". " + c.say("page/entered-by", "who", c.name(b.EnteredBy))
		case b.Origin != eventv1.BallotOrigin_BALLOT_ORIGIN_UNSPECIFIED:
			return says + ". " + c.label(b.Origin) + "."
		default:
			return says
		}
	}

	if c.d.Charter.GetSecret() {
		return c.say("page/secret")
	}

	return c.say("page/no-ballot")
}
