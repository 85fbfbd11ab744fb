package pages

import (
	"cmp"
	"net/url"

	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Index lists what can be read without JavaScript: the minutes of every session and the page of every decision, by
// initiative. With titlesOnly set, it lists only the initiatives, each with a link to its own index.
func Index(lang string, workspaces []*apiv1.WorkspaceView, initiatives map[string][]*apiv1.InitiativeView, names bool) Doc {
	l := locale(lang)
	doc := Doc{Kind: "Tavolo", Title: l.Plain("page/index")}
	for _, w := range workspaces {
		var blocks []Block
		for _, i := range initiatives[w.Id] {
			id := w.Id + "-" + i.GetInitiative().GetId()
			blocks = append(blocks, section(id, ownWords(i.GetInitiative().GetTitle()), index(l, w.Id, i)...))
		}

		if names && len(w.Initiatives) > 0 {
			var lines []Line
			for _, i := range w.Initiatives {
				query := url.Values{"workspace": {w.Id}, "initiative": {i.Id}}
				lines = append(lines, Line{{Text: i.Title, Said: true, Href: "/pages?" + query.Encode()}})
			}
			blocks = append(blocks, bullets(lines))
		}

		if len(blocks) == 0 {
			blocks = []Block{l.Empty("page/index-empty")}
		}

		doc.Blocks = append(doc.Blocks, section(w.Id, ownWords(DepartmentName(w)), blocks...))
	}

	if len(doc.Blocks) == 0 {
		doc.Blocks = []Block{l.Empty("page/index-empty")}
	}

	setLevels(doc.Blocks, 2)
	return doc
}

func index(l locale, workspace string, i *apiv1.InitiativeView) (blocks []Block) {
	var sessions, decisions []Line
	for _, s := range i.Sessions {
		sessions = append(sessions, Line{{
			Text: typed.Own(s.Title) + " – " + l.date(sessionStart(s)), Href: "/w/" + workspace + "/s/" + s.Id + "/minutes",
		}})
	}

	for _, d := range i.Decisions {
		line := Line{{Text: cmp.Or(typed.Own(d.Question), d.Id), Href: "/w/" + workspace + "/d/" + d.Id + "/page"}}
		if d.Outcome != eventv1.Outcome_OUTCOME_UNSPECIFIED {
			line = line.Add(" – ", l.listedOutcome(d)...)
		}
		decisions = append(decisions, line)
	}

	if len(sessions) > 0 {
		blocks = append(blocks, para(strong(l.say("page/index-sessions"))), bullets(sessions))
	}
	if len(decisions) > 0 {
		blocks = append(blocks, para(strong(l.say("page/index-decisions"))), bullets(decisions))
	}

	return blocks
}
