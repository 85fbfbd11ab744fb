package decisions

import (
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

// Electorate returns the number of voters for each side and, unless the page is public, the list of electors.
func (c Builder) Electorate() []doc.Block {
	voters := export.Voters(c.Decision)
	if len(export.Electors(c.Decision)) == 0 {
		return []doc.Block{c.Empty("page/no-electorate")}
	}

	t := c.Table("page/electorate-caption", "page/constituency", "page/with-vote")
	if !c.Anonymous {
		for _, s := range MergeSmall(c.Decision.Sides) {
			t.Rows = append(t.Rows, []doc.Line{doc.Plain(c.Constituencies(s.Codes)), doc.Plain(doc.Itoa(s.People))})
		}
		t.Rows = append(t.Rows, []doc.Line{doc.Strong(c.Say("page/total")), doc.Strong(doc.Itoa(len(voters)))})
		return []doc.Block{{Table: t}, {Table: c.ballots()}}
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
			return c.Say("page/withheld")
		}
		return doc.Itoa(count)
	}

	for _, code := range codes {
		size, known := told.Sizes[code]
		t.Rows = append(t.Rows, []doc.Line{doc.Plain(c.Constituency(code)), doc.Plain(shown(size, known))})
	}

	total := shown(len(voters), told.Voters != nil)
	t.Rows = append(t.Rows, []doc.Line{doc.Strong(c.Say("page/total")), doc.Strong(total)})
	blocks := []doc.Block{{Table: t}}
	if withheld {
		blocks = append(blocks, c.Note("page/withheld-why"))
	}

	return blocks
}

// ballots lists the electors, with their votes once the vote is closed. The ballots of a cancelled vote are void, and
// the table does not say who cast one.
func (c Builder) ballots() *doc.Table {
	t := c.Table("page/electors-caption", "page/who", "page/standing", "page/ballot")
	if c.Decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_CANCELLED {
		t.Columns = t.Columns[:2]
	}

	for _, e := range export.Electors(c.Decision) {
		row := []doc.Line{doc.Plain(c.Name(e.Participant)), doc.Plain(c.entitlement(e)), doc.Plain(c.ballot(e))}
		t.Rows = append(t.Rows, row[:len(t.Columns)])
	}

	return t
}

func (c Builder) entitlement(e *eventv1.Elector) string {
	if e.Recused {
		return c.Say("page/recused")
	}

	says := c.Label(e.Standing)
	if says == "" {
		says = c.Say("standing/none")
	}
	if e.Proxy.GetTo() != "" {
		says += ". " + c.Say("page/proxy-to", "who", c.Name(e.Proxy.To))
	}
	if e.Weight > 1 {
		says += ". " + c.Say("page/weight", "n", doc.Itoa(e.Weight))
	}

	return says
}

func (c Builder) ballot(e *eventv1.Elector) string {
	for _, a := range c.Decision.Advice {
		if a.Participant == e.Participant {
			if a.Selection != nil {
				return c.Say("page/advice", "choice", selectionText(c.Locale, c.Decision, a.Selection))
			}
			if a.Advice == eventv1.Choice_CHOICE_UNSPECIFIED { // the content of the advice stays within the group
				return c.Say("page/advice-given")
			}
			return c.Say("page/advice", "choice", c.Label(a.Advice))
		}
	}

	for _, b := range c.Decision.Ballots {
		says := choiceName(c.Locale, c.Decision, b.Choice)
		if b.Selection != nil {
			says = selectionText(c.Locale, c.Decision, b.Selection)
		}

		switch {
		case b.Participant != e.Participant:
		case c.Decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN,
			b.Selection == nil && b.Choice == eventv1.Choice_CHOICE_UNSPECIFIED:
			return c.Say("page/has-voted")
		case b.EnteredBy != "":
			return says + ". " + c.Say("page/entered-by", "who", c.Name(b.EnteredBy))
		case b.Origin != eventv1.BallotOrigin_BALLOT_ORIGIN_UNSPECIFIED:
			return says + ". " + c.Label(b.Origin) + "."
		default:
			return says
		}
	}

	if c.Decision.Charter.GetSecret() {
		return c.Say("page/secret")
	}

	return c.Say("page/no-ballot")
}
