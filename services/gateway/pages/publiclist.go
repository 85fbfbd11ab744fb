package pages

import (
	"cmp"
	"slices"

	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Lists of public data, which contain nothing about persons. They link to the
// decisions, their data, and the ways to follow them.

// Public lists the departments with public decisions. The given initiatives must be public.
func Public(lang string, departments []*apiv1.WorkspaceView) Doc {
	l := locale(lang)
	doc := Doc{Kind: "Tavolo", Title: l.Plain("page/open-public"), Actions: Line{l.Link("page/feeds", "/feeds")}}
	doc.Feed = "/public/feed.atom"
	doc.Blocks = []Block{l.Paragraph("page/open-public-what")}

	var lines []Line
	for _, d := range departments {
		name := Line{{Text: departmentName(d), Said: d.Name != "", Href: "/public/" + d.Id}}
		lines = append(lines, name.Add(" – "+l.say("page/open-public-groups", "n", n(len(d.Initiatives)))))
	}

	doc.Blocks = append(doc.Blocks, l.BulletsOr(lines, "page/open-public-nothing"))

	return doc
}

// PublicDecisions lists the decisions of a department's public initiatives, the latest first, and the ways to follow
// them. base is the address of this server.
func PublicDecisions(lang, base string, d *apiv1.WorkspaceView, initiatives []*apiv1.InitiativeView) Doc {
	l := locale(lang)
	doc := Doc{Kind: l.say("page/open-public"), Title: ownWords(departmentName(d)), Actions: Line{
		{Text: l.say("page/open-public-all"), Href: "/public"}, l.Link("page/feeds", "#follow"),
		{Text: l.say("page/feeds-program"), Href: "/feeds"},
	}}
	data := "/open-data/" + d.Id + "/download"

	for _, i := range initiatives {
		var lines []Line
		closed := slices.DeleteFunc(slices.Clone(i.Decisions), func(x *apiv1.DecisionSummary) bool { return x.Phase != apiv1.DecisionPhase_DECISION_PHASE_CLOSED })
		slices.SortStableFunc(closed, func(a, b *apiv1.DecisionSummary) int { return b.ClosedAt.AsTime().Compare(a.ClosedAt.AsTime()) })

		for _, x := range closed {
			text := cmp.Or(typed.Own(x.Question), x.Id)
			line := append(Line{{Text: text, Href: "/w/" + d.Id + "/d/" + x.Id + "/page"}, {Text: " – "}}, l.listedOutcome(x)...)
			lines = append(lines, line.Add(", "+l.date(x.ClosedAt)))
		}

		list := l.BulletsOr(lines, "page/report-no-decisions")
		doc.Blocks = append(doc.Blocks, section(i.GetInitiative().GetId(), ownWords(i.GetInitiative().GetTitle()), list))
	}

	doc.Feed = "/public/" + d.Id + "/feed.atom"
	downloads := []Line{{l.Link("page/open-public-data-zip", data)}, {l.Link("page/open-public-data-votes", data+"?format=popolo")}}
	doc.Blocks = append(doc.Blocks,
		l.Section("follow", "page/feeds", publicFeedLinks(l, base, "/public/"+d.Id)...),
		l.Section("data", "page/open-public-data", l.Paragraph("page/open-public-data-what"), bullets(downloads)))
	setLevels(doc.Blocks, 2)

	return doc
}

func departmentName(d *apiv1.WorkspaceView) string { return cmp.Or(d.Name, d.Id) }
