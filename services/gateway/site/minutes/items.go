package minutes

import (
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/decisions"
	"tavolo/services/gateway/site/doc"
)

// item returns the contributions and decisions on an agenda item.
func (m builder) item(i *apiv1.ItemView) (all []doc.Block) {
	all = m.sources(i)
	for _, a := range i.Attachments {
		link := doc.Line{{Text: a.Title, Verbatim: true}, {Text: " – "}, {Text: a.Url, Verbatim: true}}
		all = append(all, doc.Paragraph(m.Plain("page/attachment").Add(" ", link...)))
	}

	var lines []doc.Line
	for _, c := range i.Contributions {
		lines = append(lines, m.contribution(c, i.Contributions))
	}

	if len(lines) > 0 {
		all = append(all, doc.Numbered(lines))
	} else {
		all = append(all, m.Empty("page/nothing-said"))
	}

	for _, d := range i.Decisions {
		all = append(all, m.decision(d))
	}

	return all
}

func (m builder) contribution(c *apiv1.ContributionView, all []*apiv1.ContributionView) doc.Line {
	l := doc.Strong(m.Name(c.By))
	about := m.Label(c.Kind)
	if c.Seconds > 0 {
		about = m.Say("page/kind-and-time", "kind", about, "time", m.Duration(c.Seconds))
	}

	l = l.Add(" (" + about + "): ")
	if missing := m.MissingWords(c.WordsGone); missing != "" {
		l = l.Add(missing)
	} else if words := m.Quote(c.By, c.Text); words != nil {
		l = append(l, words...)
	} else {
		l = l.Add(m.Say("page/no-words"))
	}

	for _, to := range all {
		if c.Answers > 0 && to.Number == c.Answers {
			text := m.Say("page/answers", "n", doc.Itoa(to.Number), "who", m.Name(to.By))
			if reply := m.Label(c.Reply); reply != "" {
				text += " " + reply + "."
			}
			l = l.Add(" " + text)
		}
	}

	if c.Amends > 0 {
		l = l.Add(" " + m.Say("page/amends", "n", doc.Itoa(c.Amends)))
	}
	if c.TakesUp > 0 {
		l = l.Add(" " + m.Say("page/takes-up", "n", doc.Itoa(c.TakesUp)))
	}
	if c.EnteredBy != "" && c.EnteredBy != c.By {
		l = l.Add(" " + m.Say("page/entered-by", "who", m.Name(c.EnteredBy)))
	}
	if c.Corrections > 0 {
		l = l.Add(" " + m.Say("page/words-corrected", "when", m.Moment(c.CorrectedAt)))
	}

	return l
}

// decision returns everything about a decision, as on its own page, and the role of each person.
func (m builder) decision(d *apiv1.DecisionView) doc.Block {
	c := decisions.Builder{People: m.People, Decision: d}
	for _, r := range m.input.Roles {
		if r.Initiative+":"+r.Session+":"+r.Id == d.Id {
			c.Roles = r.Roles
		}
	}

	id := "decision-" + strings.TrimPrefix(d.Id, doc.SessionOf(d.Id)+":")
	title := append(doc.Plain(m.Say("page/decision")+": "), doc.OwnWords(decisions.Heading(d))...)
	blocks := slices.Concat(
		[]doc.Block{doc.Facts(m.Fact("page/state", c.State()))}, c.DisputeWarnings(), m.unclearOpeningNote(d),
	)
	if d.Proposal != "" {
		blocks = append(blocks, c.Proposal(id+"-proposal"))
	}

	for _, a := range d.Amendments {
		text := m.Say("page/amended", "when", m.Moment(a.At))
		if a.TakesUp > 0 {
			text += " " + m.Say("page/takes-up", "n", doc.Itoa(a.TakesUp))
		}
		if a.Objector != "" {
			text += " " + m.Say("page/act-objector", "who", m.Name(a.Objector))
		}
		blocks = append(blocks, doc.Note(text))
	}

	blocks = append(blocks,
		m.Section(id+"-outcome", "page/outcome", c.Outcome()...),
		m.Section(id+"-charter", "page/charter", c.Charter()),
		m.Section(id+"-electorate", "page/electorate", m.shortenTables(id+"-electorate", c.Electorate()...)...),
		m.Section(
			id+"-roles", "page/roles", m.shortenTables(id+"-roles", append(c.GroupRoles(""), c.PersonRoles()...)...)...,
		),
		m.Section(id+"-follow-up", "page/follow-up", c.Acts()...),
	)

	return doc.NewSection(id, title, blocks...)
}
