package pages

import (
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// item returns the contributions and decisions on an agenda item.
func (m sessionPage) item(i *apiv1.ItemView) (all []Block) {
	all = m.sources(i)
	for _, a := range i.Attachments {
		link := Line{{Text: a.Title, Said: true}, {Text: " – "}, {Text: a.Url, Said: true}}
		all = append(all, para(m.Plain("page/attachment").Add(" ", link...)))
	}

	var lines []Line
	for _, c := range i.Contributions {
		lines = append(lines, m.contribution(c, i.Contributions))
	}

	if len(lines) > 0 {
		all = append(all, numbered(lines))
	} else {
		all = append(all, m.Empty("page/nothing-said"))
	}

	for _, d := range i.Decisions {
		all = append(all, m.decision(d))
	}

	return all
}

func (m sessionPage) contribution(c *apiv1.ContributionView, all []*apiv1.ContributionView) Line {
	l := strong(m.name(c.By))
	about := m.label(c.Kind)
	if c.Seconds > 0 {
		about = m.say("page/kind-and-time", "kind", about, "time", m.duration(c.Seconds))
	}

	l = l.Add(" (" + about + "): ")
	if missing := m.missingWords(c.WordsGone); missing != "" {
		l = l.Add(missing)
	} else if words := m.quote(c.By, c.Text); words != nil {
		l = append(l, words...)
	} else {
		l = l.Add(m.say("page/no-words"))
	}

	for _, to := range all {
		if c.Answers > 0 && to.Number == c.Answers {
			text := m.say("page/answers", "n", n(to.Number), "who", m.name(to.By))
			if reply := m.label(c.Reply); reply != "" {
				text += " " + reply + "."
			}
			l = l.Add(" " + text)
		}
	}

	if c.Amends > 0 {
		l = l.Add(" " + m.say("page/amends", "n", n(c.Amends)))
	}
	if c.TakesUp > 0 {
		l = l.Add(" " + m.say("page/takes-up", "n", n(c.TakesUp)))
	}
	if c.EnteredBy != "" && c.EnteredBy != c.By {
		l = l.Add(" " + m.say("page/entered-by", "who", m.name(c.EnteredBy)))
	}
	if c.Corrections > 0 {
		l = l.Add(" " + m.say("page/words-corrected", "when", m.moment(c.CorrectedAt)))
	}

	return l
}

// decision returns everything about a decision, as on its own page, and the role of each person.
func (m sessionPage) decision(d *apiv1.DecisionView) Block {
	c := decisionPage{people: m.people, d: d}
	for _, r := range m.in.Roles {
		if r.Initiative+":"+r.Session+":"+r.Id == d.Id {
			c.roles = r.Roles
		}
	}

	id := "decision-" + strings.TrimPrefix(d.Id, sessionID(d.Id)+":")
	title := append(plain(m.say("page/decision")+": "), ownWords(decisionHeading(d))...)
	blocks := slices.Concat([]Block{facts(m.Fact("page/state", c.state()))}, c.disputeWarnings(), m.unclearOpeningNote(d))
	if d.Proposal != "" {
		blocks = append(blocks, c.proposal(id+"-proposal"))
	}

	for _, a := range d.Amendments {
		text := m.say("page/amended", "when", m.moment(a.At))
		if a.TakesUp > 0 {
			text += " " + m.say("page/takes-up", "n", n(a.TakesUp))
		}
		if a.Objector != "" {
			text += " " + m.say("page/act-objector", "who", m.name(a.Objector))
		}
		blocks = append(blocks, note(text))
	}

	blocks = append(blocks,
		m.Section(id+"-outcome", "page/outcome", c.outcome()...),
		m.Section(id+"-charter", "page/charter", c.charter()),
		m.Section(id+"-electorate", "page/electorate", m.shortenTables(id+"-electorate", c.electorate()...)...),
		m.Section(id+"-roles", "page/roles", m.shortenTables(id+"-roles", append(c.groupRoles(""), c.personRoles()...)...)...),
		m.Section(id+"-follow-up", "page/follow-up", c.acts()...),
	)

	return section(id, title, blocks...)
}
