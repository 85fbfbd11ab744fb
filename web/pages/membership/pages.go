package membership

import (
	"slices"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/forms"
)

var (
	actionLeaveGroup = forms.DeclareLastingAct("leave-group", forms.TextKeys{
		Title: "page/leave-title", Explanation: "page/leave-what", Button: "page/leave",
	})
	actionRemove = forms.DeclareLastingAct("remove-member", forms.TextKeys{
		Title: "page/remove-title", Explanation: "page/remove-what", Button: "page/remove",
		TextLabel: "page/remove-reason", TextHint: "page/remove-reason-hint", IfEmpty: "page/lacks-reason",
	})
	actionAdmitGuest = forms.DeclareLastingAct("admit-guest", forms.TextKeys{
		Title: "page/guest-admit-title", Explanation: "page/guest-admit-hint", Button: "page/person-add-send",
	})
	actionResumeMembership = forms.DeclareLastingAct("resume-member", forms.TextKeys{
		Title: "page/resume-title", Explanation: "page/resume-what", Button: "page/resume",
	})
)

func memberListPage(loc doc.Locale, reader forms.Viewer, group *apiv1.InitiativeView) doc.Document {
	people := doc.NewGroupPeople(loc, group.Participants)
	listPath := memberListPath(reader.Workspace, group.Initiative.GetId())
	page := doc.Document{Kind: group.Initiative.GetTitle(), Title: loc.Plain("page/membership")}

	var members, formerMembers []doc.Line
	for _, person := range group.Participants {
		if person.Forgotten || person.MergedInto != "" {
			continue
		}

		name := doc.Plain(people.Name(person.Participant))
		memberPath := listPath + "/" + person.Participant
		if reader.Facilitates {
			name[0].Href = doc.InitiativeAddress(reader.Workspace, group.Initiative.GetId(), "/people/"+person.Participant)
		}

		if ending := person.MembershipEnd; ending != nil {
			formerMembers = append(formerMembers, name.Add(" – "+membershipEndText(loc, ending)))
			continue
		}

		members = append(members, name.Add(" – "+loc.Say("page/member-since", "day", loc.Date(person.MemberSince))))
		if person.Participant == reader.Me {
			page.Actions = doc.Line{loc.Link("page/leave", memberPath)}
		}
	}

	if reader.Facilitates {
		page.Add(loc.Paragraph("page/membership-how"))
	}
	page.Add(loc.OptionalList("former", "page/former-members", formerMembers)...)
	page.Add(loc.OptionalList("members", "page/current-members", members)...)

	return page
}

func membershipEndText(loc doc.Locale, ending *apiv1.MembershipEndView) string {
	if ending.End == eventv1.MembershipEnd_MEMBERSHIP_END_UNDATED {
		return loc.Label(ending.End)
	}
	return loc.Label(ending.End) + ", " + loc.Date(ending.At)
}

// membershipEndBlocks shows the reason for the end, which is set only if the current user may see it.
func membershipEndBlocks(loc doc.Locale, ending *apiv1.MembershipEndView) []doc.Block {
	blocks := []doc.Block{doc.Notice(membershipEndText(loc, ending) + ".")}
	if ending.Reason != "" {
		blocks = append(blocks, doc.Paragraph(loc.Labelled("page/because", doc.UserText(ending.Reason)...)))
	}
	return blocks
}

// membershipEndPage builds the page that tells a former member that their membership has ended. ending is nil if the
// event log does not record how it ended.
func membershipEndPage(
	loc doc.Locale, workspace string, group *apiv1.InitiativeView, ending *apiv1.MembershipEndView,
) doc.Document {
	page := doc.Document{Kind: group.Initiative.GetTitle(), Title: loc.Plain("page/membership-ended")}
	switch {
	case ending.GetEnd() == eventv1.MembershipEnd_MEMBERSHIP_END_LEFT:
		page.Add(loc.Notice("page/membership-left", "day", loc.Date(ending.At)))
	case ending != nil:
		page.Add(membershipEndBlocks(loc, ending)...)
	}

	page.Add(
		loc.Paragraph("page/membership-stays"),
		doc.Bullets([]doc.Line{
			{loc.Link("page/withdraw", doc.InitiativeAddress(workspace, group.Initiative.GetId(), "/consents"))},
			{loc.Link("page/membership-own-data", "/me/data.html")}, {loc.Link("page/to-start", "/")},
		}),
	)
	return page
}

func memberPage(
	loc doc.Locale, reader forms.Viewer, group *apiv1.InitiativeView, person *apiv1.ParticipantView, leaving departure,
) forms.Page {
	page := forms.Page{
		Kind: group.Initiative.GetTitle(), Title: roster{Locale: loc, group: group}.name(person.Participant),
		Links:   doc.Line{loc.Link("page/membership", memberListPath(reader.Workspace, group.Initiative.GetId()))},
		Problem: reader.Problem,
	}

	if person.Constituency != "" {
		page.Notes = append(page.Notes, loc.Constituency(person.Constituency))
	}
	if person.MembershipEnd == nil && person.MemberSince != nil && !person.Guest {
		page.Notes = append(page.Notes, loc.Say("page/member-in-group-since", "day", loc.Date(person.MemberSince)))
	}

	hasOpenVote := slices.ContainsFunc(group.Decisions, func(d *apiv1.DecisionSummary) bool {
		return d.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN
	})

	people := doc.InitiativeAddress(reader.Workspace, group.Initiative.GetId(), "/people")
	addForm := func(action string) *forms.Form { return page.AddForm(loc, reader, action, "", "", "") }
	// If a removal was just rejected, its form must be shown again, so that the typed reason is not lost.
	hasTypedReason := reader.RejectedInput.Text != ""

	switch {
	case person.Guest && reader.Facilitates:
		addForm(actionAdmitGuest)
	case person.MembershipEnd != nil:
		page.Blocks = membershipEndBlocks(loc, person.MembershipEnd)
		endedByAdministrator := person.MembershipEnd.End == eventv1.MembershipEnd_MEMBERSHIP_END_ACCESS_WITHDRAWN
		// A facilitator cannot undo an administrator's decision.
		if reader.AdministersData || (reader.Facilitates && !endedByAdministrator) {
			addForm(actionResumeMembership)
		}
		if reader.Facilitates && !person.Forgotten && person.OrganisationKind() == "" {
			for _, q := range []question{minutesQuestion, researchQuestion} {
				page.Links = append(page.Links, loc.Link(q.label, people+"/"+person.Participant+"/answer/"+q.code))
			}
		}
		if reader.AdministersData && !person.Forgotten {
			erasure := erasureAddress(reader.Workspace, group.Initiative.GetId(), person.Participant)
			page.Links = append(page.Links, doc.Piece{Text: loc.Say("page/person-erase", "name", page.Title), Href: erasure})
		}
	case person.Participant == reader.Me && leaving.isLastFacilitator:
		settings := doc.InitiativeAddress(reader.Workspace, group.Initiative.GetId(), "/settings")
		page.Blocks = []doc.Block{loc.Notice("page/leave-as-facilitator"), doc.Bullets([]doc.Line{
			{loc.Link("page/leave-hand-over", people)}, {loc.Link("page/leave-end", settings+"/end")},
		})}
	case person.Participant == reader.Me:
		if hasOpenVote {
			page.Blocks = append(page.Blocks, loc.Notice("page/leave-during-vote"))
		}
		if form := addForm(actionLeaveGroup); leaving.keepsAccess {
			form.Explanation = loc.Say("page/leave-keeps-access")
		}
	case reader.Facilitates && hasOpenVote && !hasTypedReason: // nobody can be removed during a vote
		page.Blocks = []doc.Block{loc.Notice("page/remove-during-vote")}
	case reader.Facilitates:
		form := addForm(actionRemove)
		if person.OrganisationKind() == "" {
			page.Links = append(page.Links, loc.Link("page/merge-instead", people+"/"+person.Participant+"/merge"))
		}
		if leaving.keepsAccess {
			form.Explanation = loc.Say("page/remove-keeps-access")
		}
		if count := len(leaving.invitations); count > 0 {
			form.Choice = invitationsChoice(loc, count)
			form.Explanation += " " + form.Choice.Label
		}
	default:
		return page.NoteIfEmpty(loc)
	}

	return page
}
