package jointdocument

import (
	"cmp"
	"math"
	"net/url"

	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

// The acts on organisations.
var (
	actAddBody = forms.DeclareAct("body-add", forms.ActTexts{
		Title: "page/text-body-add", TextLabel: "page/text-body-name", Button: "page/text-add-yes",
		IfEmpty: "page/lacks-text",
	})
	actSendDelegate = forms.DeclareAct("delegate-send", forms.ActTexts{
		Title: "page/text-send", Button: "page/text-add-yes",
	})
	actRecallDelegate = forms.DeclareAct("delegate-recall", forms.ActTexts{
		Title: "page/text-recall", Button: "page/text-remove-yes",
	})
	actSetSeats = forms.DeclareAct("seats-set", forms.ActTexts{
		Title: "page/text-seats", TextLabel: "page/text-seats-text", TextHint: "page/text-seats-hint",
		Button: "page/text-write-yes",
	})
)

// organisationsPage builds the page with the organisations of a group and their delegates. Facilitators change the
// delegates of the selected one; "" selects none.
func organisationsPage(loc doc.Locale, reader forms.Reader, group *apiv1.InitiativeView, selected string) forms.Page {
	builder := newTextPage(loc, reader, group, nil, group.GetInitiative().GetTitle())
	id := group.GetInitiative().GetId()
	here := doc.InitiativeAddress(reader.Workspace, id, "/organisations")
	builder.page.Kind = builder.Say("page/text-bodies")
	builder.link("page/ask-to-group", doc.InitiativeAddress(reader.Workspace, id, ""))
	builder.link("page/texts", doc.InitiativeAddress(reader.Workspace, id, "/texts"))
	builder.page.Notes = []string{builder.Say("page/text-bodies-what")}

	var lines []doc.Line
	for _, participant := range group.GetParticipants() {
		if participant.Body == "" && participant.Delegation == nil || participant.Forgotten {
			continue
		}

		name := doc.Piece{Text: builder.Name(participant.Participant), Strong: true}
		if reader.Facilitates {
			name = doc.Piece{Text: name.Text, Href: here + "?of=" + url.QueryEscape(participant.Participant)}
		}

		delegates := cmp.Or(builder.Names(participant.GetDelegation().GetDelegates()), builder.Say("page/text-no-delegate"))

		if seats := participant.GetDelegation().GetSeats(); seats > 0 {
			taken := doc.Itoa(len(participant.Delegation.Delegates))
			delegates += " (" + builder.Say("page/text-seats-taken", "n", taken, "seats", seats) + ")"
		}

		lines = append(lines, doc.Line{name, {Text: ": " + delegates}})
		if reader.Facilitates && participant.Participant == selected {
			builder.offerDelegates(participant)
		}
	}

	builder.show(builder.BulletsOr(lines, "page/text-no-bodies"))
	if reader.Facilitates { // among few delegates, the numbers would tell the others who uses the services
		builder.showBalance()
	}

	builder.showPlenaries()
	if reader.Facilitates && selected == "" {
		builder.offer(actAddBody, "", "")
	}

	return builder.build()
}

// plannedExperts is the number of experts for each professional that conferences plan.
const plannedExperts = 3

// showBalance shows the free seats of the organisations, and how many of their delegates are experts and professionals.
func (t *textPage) showBalance() {
	constituency := map[string]string{}
	for _, participant := range t.group.GetParticipants() {
		constituency[participant.Participant] = participant.Constituency
	}

	experts, professionals, free := 0, 0, 0
	for _, participant := range t.group.GetParticipants() {
		if participant.Forgotten {
			continue
		}

		delegates := participant.GetDelegation().GetDelegates()
		free += max(0, int(participant.GetDelegation().GetSeats())-len(delegates))

		for _, who := range delegates {
			switch constituency[who] {
			case role.User, role.Family, role.PSW:
				experts++
			case "professional", "director":
				professionals++
			}
		}
	}

	if free > 0 {
		t.show(t.Paragraph("page/text-seats-free", "n", free))
	}
	if professionals == 0 {
		return
	}

	ratio := t.Decimal(math.Round(100*float64(experts)/float64(professionals)) / 100)
	blocks := []doc.Block{t.Paragraph(
		"page/text-experts-count", "experts", experts, "professionals", professionals, "ratio", ratio,
	)}

	if missing, changes := initiative.MissingExperts(experts, professionals, plannedExperts); missing > 0 {
		blocks = append(blocks, t.Paragraph("page/text-experts-missing", "n", missing, "seats", changes))
	}

	blocks = append(blocks, t.Note("page/text-experts-what"))
	t.show(t.Section("experts", "page/text-experts", blocks...))
}

// showPlenaries links to the working groups of the meetings that are not over.
func (t *textPage) showPlenaries() {
	var lines []doc.Line
	for _, session := range t.group.GetSessions() {
		notOver := session.Phase == apiv1.SessionPhase_SESSION_PHASE_PREPARED ||
			session.Phase == apiv1.SessionPhase_SESSION_PHASE_OPEN
		if notOver && session.GetPartOf() == "" {
			lines = append(lines, doc.Line{{
				Text: session.Title, Href: "/w/" + t.reader.Workspace + "/s/" + session.Id + "/groups",
			}})
		}
	}

	t.show(t.OptionalList("groups", "page/groups", lines)...)
}

// offerDelegates offers to change who represents an organisation. People who represent another one are omitted.
func (t *textPage) offerDelegates(organisation *apiv1.ParticipantView) {
	represents, who := map[string]bool{}, t.Name(organisation.Participant)
	for _, participant := range t.group.GetParticipants() {
		for _, delegate := range participant.GetDelegation().GetDelegates() {
			represents[delegate] = true
		}
	}

	free := &forms.ChoiceField{Label: t.Say("page/text-person")}
	for _, participant := range doc.Members(t.group.GetParticipants()) {
		if participant.Body == "" && participant.Delegation == nil && !represents[participant.Participant] {
			free.Options = append(free.Options, forms.Option{
				Value: organisation.Participant + " " + participant.Participant, Text: t.Name(participant.Participant),
			})
		}
	}

	if len(free.Options) > 0 {
		t.offer(actSendDelegate, organisation.Participant, "", "who", who).Choice = free
	}

	seats := ""
	if limit := organisation.GetDelegation().GetSeats(); limit > 0 {
		seats = doc.Itoa(limit)
	}

	t.offer(actSetSeats, organisation.Participant, seats, "who", who)
	for _, delegate := range organisation.GetDelegation().GetDelegates() {
		t.offer(actRecallDelegate, organisation.Participant+" "+delegate, "", "who", who, "person", t.Name(delegate))
	}
}
