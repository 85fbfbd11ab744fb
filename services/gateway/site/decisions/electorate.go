package decisions

import (
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

// Electorate returns the number of voters for each side and, unless the page is public, the list of electors.
func (b Builder) Electorate() []doc.Block {
	voters := export.Voters(b.Decision)
	if len(export.Electors(b.Decision)) == 0 {
		return []doc.Block{b.Empty("page/no-electorate")}
	}

	table := b.Table("page/electorate-caption", "page/constituency", "page/with-vote")
	if !b.Anonymous {
		for _, s := range MergeSmall(b.Decision.Sides) {
			table.Rows = append(table.Rows, []doc.Line{doc.Plain(b.Constituencies(s.Codes)), doc.Plain(doc.Itoa(s.People))})
		}
		table.Rows = append(table.Rows, []doc.Line{doc.Strong(b.Say("page/total")), doc.Strong(doc.Itoa(len(voters)))})
		return []doc.Block{{Table: table}, {Table: b.ballots()}}
	}

	var codes []string
	heads := map[string]int{}
	for _, e := range voters {
		if heads[e.Constituency] == 0 {
			codes = append(codes, e.Constituency)
		}
		heads[e.Constituency]++
	}

	figures, withheld := b.figures(), false
	format := func(count int, disclosed bool) string {
		if !disclosed {
			withheld = true
			return b.Say("page/withheld")
		}
		return doc.Itoa(count)
	}

	for _, code := range codes {
		size, disclosed := figures.Sizes[code]
		table.Rows = append(table.Rows, []doc.Line{doc.Plain(b.Constituency(code)), doc.Plain(format(size, disclosed))})
	}

	total := format(len(voters), figures.Voters != nil)
	table.Rows = append(table.Rows, []doc.Line{doc.Strong(b.Say("page/total")), doc.Strong(total)})
	blocks := []doc.Block{{Table: table}}
	if withheld {
		blocks = append(blocks, b.Note("page/withheld-why"))
	}

	return blocks
}

// ballots lists the electors, with their votes once the vote is closed. The ballots of a cancelled vote are void, and
// the table does not say who cast one.
func (b Builder) ballots() *doc.Table {
	table := b.Table("page/electors-caption", "page/who", "page/standing", "page/ballot")
	if b.Decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_CANCELLED {
		table.Columns = table.Columns[:2]
	}

	for _, e := range export.Electors(b.Decision) {
		row := []doc.Line{doc.Plain(b.Name(e.Participant)), doc.Plain(b.entitlement(e)), doc.Plain(b.ballot(e))}
		table.Rows = append(table.Rows, row[:len(table.Columns)])
	}

	return table
}

func (b Builder) entitlement(elector *eventv1.Elector) string {
	if elector.Recused {
		return b.Say("page/recused")
	}

	text := b.Label(elector.Standing)
	if text == "" {
		text = b.Say("standing/none")
	}
	if elector.Proxy.GetTo() != "" {
		text += ". " + b.Say("page/proxy-to", "who", b.Name(elector.Proxy.To))
	}
	if elector.Weight > 1 {
		text += ". " + b.Say("page/weight", "n", doc.Itoa(elector.Weight))
	}

	return text
}

func (b Builder) ballot(elector *eventv1.Elector) string {
	for _, given := range b.Decision.Advice {
		if given.Participant == elector.Participant {
			if given.Selection != nil {
				return b.Say("page/advice", "choice", selectionText(b.Locale, b.Decision, given.Selection))
			}
			if given.Advice == eventv1.Choice_CHOICE_UNSPECIFIED { // the content of the advice stays within the group
				return b.Say("page/advice-given")
			}
			return b.Say("page/advice", "choice", b.Label(given.Advice))
		}
	}

	for _, ballot := range b.Decision.Ballots {
		text := choiceName(b.Locale, b.Decision, ballot.Choice)
		if ballot.Selection != nil {
			text = selectionText(b.Locale, b.Decision, ballot.Selection)
		}

		switch {
		case ballot.Participant != elector.Participant:
		case b.Decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN,
			ballot.Selection == nil && ballot.Choice == eventv1.Choice_CHOICE_UNSPECIFIED:
			return b.Say("page/has-voted")
		case ballot.EnteredBy != "":
			return text + ". " + b.Say("page/entered-by", "who", b.Name(ballot.EnteredBy))
		case ballot.Origin != eventv1.BallotOrigin_BALLOT_ORIGIN_UNSPECIFIED:
			return text + ". " + b.Label(ballot.Origin) + "."
		default:
			return text
		}
	}

	if b.Decision.Charter.GetSecret() {
		return b.Say("page/secret")
	}

	return b.Say("page/no-ballot")
}
