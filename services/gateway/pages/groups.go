package pages

import (
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// The working groups of a plenary (docs/rules/joint-documents.md).

// The acts on working groups.
var (
	DoAddGroup    = DeclareAct("group-add", ActTexts{Title: "page/groups-add", TextLabel: "page/text-body-name", Button: "page/text-add-yes", IfEmpty: "page/lacks-text"})
	DoDealOut     = DeclareAct("group-deal", ActTexts{Title: "page/groups-deal", Explanation: "page/groups-deal-what", Button: "page/groups-deal-yes"})
	DoChooseGroup = DeclareAct("group-choose", ActTexts{Title: "page/groups-choose", Button: "page/groups-choose-yes"})
	DoReport      = DeclareAct("group-report", ActTexts{Title: "page/groups-report", TextLabel: "page/groups-report-text", Button: "page/groups-report-yes", IfEmpty: "page/lacks-text"})
)

// WorkingGroups builds the page of a plenary's working groups. item is the agenda item for their reports, or "".
func WorkingGroups(
	lang string, in FormReader, group *apiv1.InitiativeView, plenary *apiv1.SessionSummary,
	all []*apiv1.WorkingGroupView, item string,
) FormPage {
	t := newTextPage(lang, in, group, nil, plenary.GetTitle())
	t.page.Kind = t.say("page/groups")
	t.link("page/groups-plenary", "/w/"+in.Workspace+"/s/"+plenary.GetId())
	t.page.Says = []string{t.say("page/groups-what")}
	over := plenary.GetClosedAt() != nil || plenary.GetCalledOffAt() != nil
	choice := &ChoiceField{Label: t.say("page/groups-group")}

	for i, g := range all {
		blocks := []Block{t.Paragraph("page/groups-people", "n", n(len(g.Participants)), "who", t.names(g.Participants))}
		if slices.Contains(g.Participants, in.Me) && in.Me != "" {
			blocks = append([]Block{para(strong(t.say("page/groups-yours")))}, blocks...)
		} else {
			choice.Options = append(choice.Options, FormOption{Value: g.Session.Id, Text: g.Session.Title})
		}

		if g.Speaker == "" {
			blocks = append(blocks, para(Line{t.Link("page/groups-speaker-none", "/w/"+in.Workspace+"/s/"+g.Session.Id+"/lead")}))
		} else {
			blocks = append(blocks, t.Paragraph("page/groups-speaker", "who", t.name(g.Speaker)))
		}

		if g.Report != "" {
			blocks = append(blocks, para(ownWords(g.Report)))
		}

		title := Line{{Text: g.Session.Title, Href: "/w/" + in.Workspace + "/s/" + g.Session.Id}}
		t.show(section("g"+n(i+1), title, blocks...))

		if in.Me != "" && g.Speaker == in.Me && item != "" && !over {
			t.offer(DoReport, g.Session.Id, g.Report, "group", g.Session.Title)
		}
	}

	if len(all) == 0 {
		t.show(t.Empty("page/groups-none"))
	}
	if over {
		return t.build()
	}

	if in.Me != "" && len(choice.Options) > 0 {
		t.offer(DoChooseGroup, "", "")
		t.page.Forms[len(t.page.Forms)-1].Choice = choice
	}

	if in.Facilitates {
		if len(all) > 0 {
			t.offer(DoDealOut, "", "")
		}
		t.offer(DoAddGroup, "", "")
	}

	return t.build()
}
