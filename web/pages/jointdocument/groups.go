package jointdocument

import (
	"slices"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/forms"
)

// This file builds the page about the working groups into which a plenary meeting splits (see
// docs/rules/joint-documents.md).

// The form actions on the working groups page.
var (
	actionAddGroup = forms.DeclareAct("group-add", forms.TextKeys{
		Title: "page/groups-add", TextLabel: "page/text-body-name", Button: "page/text-add-yes", IfEmpty: "page/lacks-text",
	})
	actionAssignGroups = forms.DeclareAct("group-deal", forms.TextKeys{
		Title: "page/groups-deal", Explanation: "page/groups-deal-what", Button: "page/groups-deal-yes",
	})
	actionChooseGroup = forms.DeclareAct("group-choose", forms.TextKeys{
		Title: "page/groups-choose", Button: "page/groups-choose-yes",
	})
	actionReport = forms.DeclareAct("group-report", forms.TextKeys{
		Title: "page/groups-report", TextLabel: "page/groups-report-text", Button: "page/groups-report-yes",
		IfEmpty: "page/lacks-text",
		Readers: "page/who-reads-words",
	})
)

// workingGroupsPage builds the page that lists a plenary meeting's working groups, with their members, speakers and
// reports. reportItem is the id of the agenda item under which reports are recorded; if it is empty, no report can be
// entered.
func workingGroupsPage(
	loc doc.Locale, viewer forms.Viewer, initiative *apiv1.InitiativeView, plenary *apiv1.SessionSummary,
	groups []*apiv1.WorkingGroupView, reportItem string,
) forms.Page {
	builder := newPageBuilder(loc, viewer, initiative, nil, plenary.GetTitle())
	builder.page.Kind = builder.Say("page/groups")
	builder.addLink("page/groups-plenary", "/w/"+viewer.Workspace+"/s/"+plenary.GetId())
	builder.page.Notes = []string{builder.Say("page/groups-what")}
	plenaryIsOver := plenary.GetClosedAt() != nil || plenary.GetCalledOffAt() != nil
	joinableGroups := &forms.ChoiceField{Label: builder.Say("page/groups-group")}

	for i, group := range groups {
		blocks := []doc.Block{builder.Paragraph(
			"page/groups-people", "n", len(group.Participants), "who", builder.Names(group.Participants),
		)}
		if builder.viewerIsParticipant() && slices.Contains(group.Participants, viewer.Me) {
			blocks = slices.Insert(blocks, 0, builder.boldParagraph("page/groups-yours"))
		} else {
			joinableGroups.Options = append(joinableGroups.Options, forms.Option{Value: group.Session.Id, Text: group.Session.Title})
		}

		groupMeetingPath := "/w/" + viewer.Workspace + "/s/" + group.Session.Id
		if group.Speaker == "" {
			blocks = append(blocks, doc.Paragraph(doc.Line{builder.Link("page/groups-speaker-none", groupMeetingPath+"/lead")}))
		} else {
			blocks = append(blocks, builder.Paragraph("page/groups-speaker", "who", builder.Name(group.Speaker)))
		}

		if group.Report != "" {
			blocks = append(blocks, doc.Paragraph(doc.UserText(group.Report)))
		}

		title := doc.Line{{Text: group.Session.Title, Href: groupMeetingPath}}
		builder.addBlocks(doc.NewSection("g"+doc.Itoa(i+1), title, blocks...))

		viewerIsSpeaker := builder.viewerIsParticipant() && group.Speaker == viewer.Me
		if viewerIsSpeaker && reportItem != "" && !plenaryIsOver {
			builder.addForm(actionReport, group.Session.Id, group.Report, "group", group.Session.Title)
		}
	}

	if len(groups) == 0 {
		builder.addBlocks(builder.Empty("page/groups-none"))
	}
	if plenaryIsOver {
		return builder.build()
	}

	if builder.viewerIsParticipant() && len(joinableGroups.Options) > 0 {
		builder.addForm(actionChooseGroup, "", "").Choice = joinableGroups
	}

	if viewer.Facilitates {
		if len(groups) > 0 {
			builder.addForm(actionAssignGroups, "", "")
		}
		builder.addForm(actionAddGroup, "", "")
	}

	return builder.build()
}
