package jointdocument

import (
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

// The working groups of a plenary (docs/rules/joint-documents.md).

// The acts on working groups.
var (
	actAddGroup = forms.DeclareAct("group-add", forms.ActTexts{
		Title: "page/groups-add", TextLabel: "page/text-body-name", Button: "page/text-add-yes", IfEmpty: "page/lacks-text",
	})
	actDealOut = forms.DeclareAct("group-deal", forms.ActTexts{
		Title: "page/groups-deal", Explanation: "page/groups-deal-what", Button: "page/groups-deal-yes",
	})
	actChooseGroup = forms.DeclareAct("group-choose", forms.ActTexts{
		Title: "page/groups-choose", Button: "page/groups-choose-yes",
	})
	actReport = forms.DeclareAct("group-report", forms.ActTexts{
		Title: "page/groups-report", TextLabel: "page/groups-report-text", Button: "page/groups-report-yes",
		IfEmpty: "page/lacks-text",
	})
)

// workingGroupsPage builds the page of a plenary's working groups. item is the agenda item for their reports, or "".
func workingGroupsPage(
	l doc.Locale, in forms.Reader, group *apiv1.InitiativeView, plenary *apiv1.SessionSummary,
	all []*apiv1.WorkingGroupView, item string,
) forms.Page {
	t := newTextPage(l, in, group, nil, plenary.GetTitle())
	t.page.Kind = t.Say("page/groups")
	t.link("page/groups-plenary", "/w/"+in.Workspace+"/s/"+plenary.GetId())
	t.page.Notes = []string{t.Say("page/groups-what")}
	over := plenary.GetClosedAt() != nil || plenary.GetCalledOffAt() != nil
	choice := &forms.ChoiceField{Label: t.Say("page/groups-group")}

	for i, g := range all {
		blocks := []doc.Block{t.Paragraph(
			"page/groups-people", "n", doc.Itoa(len(g.Participants)), "who", t.Names(g.Participants),
		)}
		if slices.Contains(g.Participants, in.Me) && in.Me != "" {
			blocks = append([]doc.Block{doc.Paragraph(doc.Strong(t.Say("page/groups-yours")))}, blocks...)
		} else {
			choice.Options = append(choice.Options, forms.Option{Value: g.Session.Id, Text: g.Session.Title})
		}

		if g.Speaker == "" {
			blocks = append(
				blocks, doc.Paragraph(doc.Line{t.Link("page/groups-speaker-none", "/w/"+in.Workspace+"/s/"+g.Session.Id+"/lead")}),
			)
		} else {
			blocks = append(blocks, t.Paragraph("page/groups-speaker", "who", t.Name(g.Speaker)))
		}

		if g.Report != "" {
			blocks = append(blocks, doc.Paragraph(doc.OwnWords(g.Report)))
		}

		title := doc.Line{{Text: g.Session.Title, Href: "/w/" + in.Workspace + "/s/" + g.Session.Id}}
		t.show(doc.NewSection("g"+doc.Itoa(i+1), title, blocks...))

		if in.Me != "" && g.Speaker == in.Me && item != "" && !over {
			t.offer(actReport, g.Session.Id, g.Report, "group", g.Session.Title)
		}
	}

	if len(all) == 0 {
		t.show(t.Empty("page/groups-none"))
	}
	if over {
		return t.build()
	}

	if in.Me != "" && len(choice.Options) > 0 {
		t.offer(actChooseGroup, "", "")
		t.page.Forms[len(t.page.Forms)-1].Choice = choice
	}

	if in.Facilitates {
		if len(all) > 0 {
			t.offer(actDealOut, "", "")
		}
		t.offer(actAddGroup, "", "")
	}

	return t.build()
}
