package minutes

import (
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/decisions"
	"tavolo/services/gateway/site/doc"
)

// item returns the contributions and decisions on an agenda item.
func (b builder) item(item *apiv1.ItemView) (blocks []doc.Block) {
	blocks = b.sources(item)
	for _, a := range item.Attachments {
		link := doc.Line{{Text: a.Title, Verbatim: true}, {Text: " – "}, {Text: a.Url, Verbatim: true}}
		blocks = append(blocks, doc.Paragraph(b.Plain("page/attachment").Add(" ", link...)))
	}

	var lines []doc.Line
	for _, c := range item.Contributions {
		lines = append(lines, b.contribution(c, item.Contributions))
	}

	if len(lines) > 0 {
		blocks = append(blocks, doc.Numbered(lines))
	} else {
		blocks = append(blocks, b.Empty("page/nothing-said"))
	}

	for _, d := range item.Decisions {
		blocks = append(blocks, b.decision(d))
	}

	return blocks
}

func (b builder) contribution(contribution *apiv1.ContributionView, contributions []*apiv1.ContributionView) doc.Line {
	line := doc.Strong(b.Name(contribution.By))
	about := b.Label(contribution.Kind)
	if contribution.Seconds > 0 {
		about = b.Say("page/kind-and-time", "kind", about, "time", b.Duration(contribution.Seconds))
	}

	line = line.Add(" (" + about + "): ")
	if missing := b.MissingWords(contribution.WordsGone); missing != "" {
		line = line.Add(missing)
	} else if words := b.Quote(contribution.By, contribution.Text); words != nil {
		line = append(line, words...)
	} else {
		line = line.Add(b.Say("page/no-words"))
	}

	for _, to := range contributions {
		if contribution.Answers > 0 && to.Number == contribution.Answers {
			text := b.Say("page/answers", "n", doc.Itoa(to.Number), "who", b.Name(to.By))
			if reply := b.Label(contribution.Reply); reply != "" {
				text += " " + reply + "."
			}
			line = line.Add(" " + text)
		}
	}

	if contribution.Amends > 0 {
		line = line.Add(" " + b.Say("page/amends", "n", doc.Itoa(contribution.Amends)))
	}
	if contribution.TakesUp > 0 {
		line = line.Add(" " + b.Say("page/takes-up", "n", doc.Itoa(contribution.TakesUp)))
	}
	if contribution.EnteredBy != "" && contribution.EnteredBy != contribution.By {
		line = line.Add(" " + b.Say("page/entered-by", "who", b.Name(contribution.EnteredBy)))
	}
	if contribution.Corrections > 0 {
		line = line.Add(" " + b.Say("page/words-corrected", "when", b.Moment(contribution.CorrectedAt)))
	}

	return line
}

// decision returns everything about a decision, as on its own page, and the role of each person.
func (b builder) decision(decision *apiv1.DecisionView) doc.Block {
	text := decisions.Builder{People: b.People, Decision: decision}
	for _, r := range b.input.Roles {
		if r.Initiative+":"+r.Session+":"+r.Id == decision.Id {
			text.Roles = r.Roles
		}
	}

	id := "decision-" + strings.TrimPrefix(decision.Id, doc.SessionOf(decision.Id)+":")
	title := append(doc.Plain(b.Say("page/decision")+": "), doc.OwnWords(decisions.Heading(decision))...)
	blocks := slices.Concat(
		[]doc.Block{doc.Facts(b.Fact("page/state", text.State()))}, text.DisputeWarnings(), b.unclearOpeningNote(decision),
	)
	if decision.Proposal != "" {
		blocks = append(blocks, text.Proposal(id+"-proposal"))
	}

	for _, a := range decision.Amendments {
		text := b.Say("page/amended", "when", b.Moment(a.At))
		if a.TakesUp > 0 {
			text += " " + b.Say("page/takes-up", "n", doc.Itoa(a.TakesUp))
		}
		if a.Objector != "" {
			text += " " + b.Say("page/act-objector", "who", b.Name(a.Objector))
		}
		blocks = append(blocks, doc.Note(text))
	}

	blocks = append(blocks,
		b.Section(id+"-outcome", "page/outcome", text.Outcome()...),
		b.Section(id+"-charter", "page/charter", text.Charter()),
		b.Section(id+"-electorate", "page/electorate", b.shortenTables(id+"-electorate", text.Electorate()...)...),
		b.Section(
			id+"-roles", "page/roles", b.shortenTables(id+"-roles", append(text.GroupRoles(""), text.PersonRoles()...)...)...,
		),
		b.Section(id+"-follow-up", "page/follow-up", text.Acts()...),
	)

	return doc.NewSection(id, title, blocks...)
}
