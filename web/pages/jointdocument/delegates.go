package jointdocument

import (
	"cmp"
	"math"
	"net/url"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/forms"
)

// The form actions that add an organisation to a group and change its delegates. The submitted action names and the
// translation keys say "body" for an organisation, "send" for adding a delegate, and "seats" for the delegate limit.
var (
	actionAddOrganisation = forms.DeclareAct("body-add", forms.TextKeys{
		Title: "page/text-body-add", TextLabel: "page/text-body-name", Button: "page/text-add-yes",
		IfEmpty: "page/lacks-text",
	})
	actionAddDelegate = forms.DeclareAct("delegate-send", forms.TextKeys{
		Title: "page/text-send", Button: "page/text-add-yes",
	})
	actionRemoveDelegate = forms.DeclareAct("delegate-recall", forms.TextKeys{
		Title: "page/text-recall", Button: "page/text-remove-yes",
	})
	actionSetDelegateLimit = forms.DeclareAct("seats-set", forms.TextKeys{
		Title: "page/text-seats", TextLabel: "page/text-seats-text", TextHint: "page/text-seats-hint",
		Button: "page/text-write-yes",
	})
)

func organisationsPage(loc doc.Locale, viewer forms.Viewer, group *apiv1.InitiativeView, selectedID string) forms.Page {
	builder := newPageBuilder(loc, viewer, group, nil, loc.Say("page/text-bodies"))
	groupID := group.GetInitiative().GetId()
	pagePath := doc.InitiativeAddress(viewer.Workspace, groupID, "/organisations")
	builder.page.Kind = group.GetInitiative().GetTitle()
	builder.addLink("page/ask-to-group", doc.InitiativeAddress(viewer.Workspace, groupID, ""))
	builder.addLink("page/texts", doc.InitiativeAddress(viewer.Workspace, groupID, "/texts"))
	builder.page.Notes = []string{builder.Say("page/text-bodies-what")}

	var lines []doc.Line
	for _, participant := range group.GetParticipants() {
		isOrganisation := participant.OrganisationKind() != "" || participant.Delegation != nil
		if !isOrganisation || participant.Forgotten {
			continue
		}

		name := doc.Piece{Text: builder.Name(participant.Participant), Strong: true}
		if viewer.Facilitates {
			name = doc.Piece{Text: name.Text, Href: pagePath + "?of=" + url.QueryEscape(participant.Participant)}
		}

		delegateIDs := participant.GetDelegation().GetDelegates()
		delegatesText := cmp.Or(builder.Names(delegateIDs), builder.Say("page/text-no-delegate"))
		if delegateLimit := participant.GetDelegation().GetSeats(); delegateLimit > 0 {
			seatsTaken := builder.Say("page/text-seats-taken", "n", doc.Itoa(len(delegateIDs)), "seats", delegateLimit)
			delegatesText += " (" + seatsTaken + ")"
		}

		lines = append(lines, doc.Line{name, {Text: ": " + delegatesText}})
		if viewer.Facilitates && participant.Participant == selectedID {
			builder.addDelegateForms(participant)
		}
	}

	builder.addBlocks(builder.BulletsOr(lines, "page/text-no-bodies"))
	if viewer.Facilitates { // hidden from others, because small counts could reveal who is a service user
		builder.addDelegateStatistics()
	}

	builder.addWorkingGroupLinks()
	if viewer.Facilitates && selectedID == "" {
		builder.addForm(actionAddOrganisation, "", "")
	}

	return builder.build()
}

// expertsPerProfessional is the ratio that conferences aim for among their delegates: three experts by experience
// (service users, relatives or peer support workers) per professional.
const expertsPerProfessional = 3

func (b *pageBuilder) addDelegateStatistics() {
	capacities := map[string]decision.Capacity{}
	for _, participant := range b.group.GetParticipants() {
		capacities[participant.Participant] = decision.StatedCapacity(participant)
	}

	// Peers are service users, relatives and peer support workers. The page's texts call them "experts".
	peerDelegates, staffDelegates, unfilledPositions := 0, 0, 0
	for _, participant := range b.group.GetParticipants() {
		if participant.Forgotten {
			continue
		}

		delegates := participant.GetDelegation().GetDelegates()
		unfilledPositions += max(0, int(participant.GetDelegation().GetSeats())-len(delegates))

		for _, delegate := range delegates {
			switch capacity := capacities[delegate]; {
			case decision.BroadUsers.Includes(capacity):
				peerDelegates++
			case capacity.Constituency == "professional", capacity.Constituency == "director":
				staffDelegates++
			}
		}
	}

	if unfilledPositions > 0 {
		b.addBlocks(b.Paragraph("page/text-seats-free", "n", unfilledPositions))
	}
	if staffDelegates == 0 {
		return
	}

	ratio := b.Decimal(math.Round(100*float64(peerDelegates)/float64(staffDelegates)) / 100) // 2 decimals
	blocks := []doc.Block{b.Paragraph(
		"page/text-experts-count", "experts", peerDelegates, "professionals", staffDelegates, "ratio", ratio,
	)}

	// The group reaches the target ratio by adding experts, or by replacing some professionals with experts.
	toAdd, toReplace := initiative.MissingExperts(peerDelegates, staffDelegates, expertsPerProfessional)
	if toAdd > 0 {
		blocks = append(blocks, b.Paragraph("page/text-experts-missing", "n", toAdd, "seats", toReplace))
	}

	blocks = append(blocks, b.Note("page/text-experts-what"))
	b.addBlocks(b.Section("experts", "page/text-experts", blocks...))
}

func (b *pageBuilder) addWorkingGroupLinks() {
	var lines []doc.Line
	for _, session := range b.group.GetSessions() {
		isPlannedOrOpen := session.Phase == apiv1.SessionPhase_SESSION_PHASE_PREPARED ||
			session.Phase == apiv1.SessionPhase_SESSION_PHASE_OPEN
		if isPlannedOrOpen && session.GetPartOf() == "" { // a working group is part of another session
			lines = append(lines, doc.Line{{
				Text: session.Title, Href: "/w/" + b.viewer.Workspace + "/s/" + session.Id + "/groups",
			}})
		}
	}

	b.addBlocks(b.OptionalList("groups", "page/groups", lines)...)
}

// A person who is already a delegate of any organisation cannot be added. In the forms' titles, the placeholder "who"
// stands for the organisation's name.
func (b *pageBuilder) addDelegateForms(organisation *apiv1.ParticipantView) {
	isDelegate, organisationName := map[string]bool{}, b.Name(organisation.Participant)
	for _, participant := range b.group.GetParticipants() {
		for _, delegate := range participant.GetDelegation().GetDelegates() {
			isDelegate[delegate] = true
		}
	}

	candidates := &forms.ChoiceField{Label: b.Say("page/text-person")}
	for _, participant := range doc.Members(b.group.GetParticipants()) {
		isPerson := participant.OrganisationKind() == "" && participant.Delegation == nil
		if isPerson && !isDelegate[participant.Participant] {
			candidates.Options = append(candidates.Options, forms.Option{
				Value: organisation.Participant + " " + participant.Participant, Text: b.Name(participant.Participant),
			})
		}
	}

	if len(candidates.Options) > 0 {
		b.addForm(actionAddDelegate, organisation.Participant, "", "who", organisationName).Choice = candidates
	}

	limitText := ""
	if limit := organisation.GetDelegation().GetSeats(); limit > 0 {
		limitText = doc.Itoa(limit)
	}

	b.addForm(actionSetDelegateLimit, organisation.Participant, limitText, "who", organisationName)
	for _, delegate := range organisation.GetDelegation().GetDelegates() {
		organisationAndDelegate := organisation.Participant + " " + delegate
		b.addForm(actionRemoveDelegate, organisationAndDelegate, "", "who", organisationName, "person", b.Name(delegate))
	}
}
