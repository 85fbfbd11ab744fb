package pages

import (
	"slices"

	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Lists of public data, which contain nothing about persons. They link to the
// decisions, their data, and the ways to follow them.

// Public lists the departments with public decisions. The given initiatives must be public.
func Public(lang string, departments []*apiv1.WorkspaceView) Doc {
	l := locale(lang)
	doc := Doc{Kind: "Tavolo", Title: plain(l.say("page/open-public")), Actions: feedLinks(l)}
	doc.Feed = "/public/feed.atom"
	doc.Blocks = []Block{para(plain(l.say("page/open-public-what")))}
	var lines []Line

	for _, d := range departments {
		lines = append(lines, Line{{Text: departmentName(d), Said: d.Name != "", Href: "/public/" + d.Id}, {Text: " – " + l.say("page/open-public-groups", "n", n(len(d.Initiatives)))}})
	}

	if len(lines) == 0 {
		doc.Blocks = append(doc.Blocks, emptyNote(l.say("page/open-public-nothing")))
	} else {
		doc.Blocks = append(doc.Blocks, bullets(lines))
	}

	return doc
}

// PublicDecisions lists the decisions of a department's public initiatives, the latest first, and the ways to follow
// them. base is the address of this server.
func PublicDecisions(lang, base string, d *apiv1.WorkspaceView, initiatives []*apiv1.InitiativeView) Doc {
	l := locale(lang)
	doc := Doc{Kind: l.say("page/open-public"), Title: ownWords(departmentName(d)), Actions: Line{
		{Text: l.say("page/open-public-all"), Href: "/public"}, {Text: l.say("page/feeds"), Href: "#follow"},
		{Text: l.say("page/feeds-program"), Href: "/feeds"},
	}}
	data := "/open-data/" + d.Id + "/download"

	for _, i := range initiatives {
		var lines []Line
		closed := slices.DeleteFunc(slices.Clone(i.Decisions), func(x *apiv1.DecisionSummary) bool { return x.Phase != apiv1.DecisionPhase_DECISION_PHASE_CLOSED })
		slices.SortStableFunc(closed, func(a, b *apiv1.DecisionSummary) int { return b.ClosedAt.AsTime().Compare(a.ClosedAt.AsTime()) })

		for _, x := range closed {
			text := typed.Own(x.Question)
			if text == "" {
				text = x.Id
			}
			line := append(Line{{Text: text, Href: "/w/" + d.Id + "/d/" + x.Id + "/page"}, {Text: " – "}}, l.outcomeIn(x)...)
			lines = append(lines, append(line, Piece{Text: ", " + l.date(x.ClosedAt)}))
		}

		of := []Block{bullets(lines)}
		if len(lines) == 0 {
			of = []Block{emptyNote(l.say("page/report-no-decisions"))}
		}

		doc.Blocks = append(doc.Blocks, section(i.GetInitiative().GetId(), ownWords(i.GetInitiative().GetTitle()), of...))
	}

	doc.Feed = "/public/" + d.Id + "/feed.atom"
	doc.Blocks = append(
		doc.Blocks, section("follow", plain(l.say("page/feeds")), publicFeedLinks(l, base, "/public/"+d.Id)...),
	)
	doc.Blocks = append(doc.Blocks, section("data", plain(l.say("page/open-public-data")), para(plain(l.say("page/open-public-data-what"))),
		bullets([]Line{{{Text: l.say("page/open-public-data-zip"), Href: data}}, {{Text: l.say("page/open-public-data-votes"), Href: data + "?format=popolo"}}})))
	level(doc.Blocks, 2)

	return doc
}

func departmentName(d *apiv1.WorkspaceView) string {
	if d.Name == "" {
		return d.Id
	}
	return d.Name
}

// feedLinks returns the link to the ways to follow decisions.
func feedLinks(l locale) Line { return Line{{Text: l.say("page/feeds"), Href: "/feeds"}} }
