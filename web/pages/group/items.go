package group

import (
	"cmp"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

var actionProposeItem = forms.DeclareAct("item-propose", forms.TextKeys{
	Title: "page/group-propose", TextLabel: "page/propose-text", TextHint: "page/propose-hint", Button: "page/propose-send",
	IfEmpty: "page/propose-missing",
	Readers: "page/who-reads-item",
})

// itemStatusByPhase has the status badge for each phase of an agenda item. Each Text is a catalogue key that still has
// to be translated.
var itemStatusByPhase = map[apiv1.ItemPhase]doc.Status{
	apiv1.ItemPhase_ITEM_PHASE_PROPOSED:  {Text: "page/group-item-proposed", Tone: "wait", Icon: "wait"},
	apiv1.ItemPhase_ITEM_PHASE_ADMITTED:  {Text: "page/group-item-admitted", Tone: "go", Icon: "check"},
	apiv1.ItemPhase_ITEM_PHASE_REFUSED:   {Text: "page/group-item-refused", Icon: "cross"},
	apiv1.ItemPhase_ITEM_PHASE_WITHDRAWN: {Text: "page/group-item-withdrawn", Icon: "dash"},
}

func buildAgendaItemList(req groupRequest) (doc.Page, error) {
	onlyItemID := req.http.URL.Query().Get("item")
	people, peopleErr := req.loadPeople()
	items, itemsErr := rpc.ListGroupItems.Call(req.http.Context(), req.http.API, &apiv1.ListGroupItemsRequest{
		Workspace: req.Workspace, Initiative: req.groupID, Page: req.requestedPage(),
		AtLeastSequence: req.http.MinSequence(), Item: onlyItemID,
	})
	if err := cmp.Or(peopleErr, itemsErr); err != nil {
		return nil, err
	}

	rows := mapRows(items.Items, func(item *apiv1.GroupItem) doc.Row { return req.itemRow(people, item) })
	listSection := req.pagedSection(rows, items.Extent, "page/group-no-items")
	if onlyItemID != "" {
		listSection.Years = nil
		listSection.Links = []link{req.pageLink("page/group-all", "/items")}
	}

	page := listPage{Title: req.Say("page/group-items"), Sections: []section{listSection}}
	if req.canParticipate && !req.hasEnded {
		page.PrimaryButton = req.pageLink("page/group-propose", "/items/new")
	}

	return page, nil
}

func (s pageState) itemRow(people doc.People, entry *apiv1.GroupItem) doc.Row {
	item := entry.Item
	row := doc.Row{Title: s.displayTitle(item.Title), Note: s.Date(entry.ProposedAt)}
	if item.ProposedBy != "" {
		row.Note = s.Say("page/group-item-proposed-on", "day", row.Note, "who", people.Name(item.ProposedBy))
	}

	status, hasStatus := itemStatusByPhase[item.Phase]
	if wasDiscussed := entry.Session != ""; wasDiscussed {
		row.Href = doc.SessionAddress(s.Workspace, entry.Session) + "/minutes"
		status = doc.Status{Text: "page/group-item-discussed", Tone: "go", Icon: "done"}
	}
	if hasStatus {
		status.Text = s.Say(status.Text)
		row.Status = &status
	}

	if item.Phase == apiv1.ItemPhase_ITEM_PHASE_REFUSED && item.Reason != "" {
		row.Lines = []string{s.Say("page/because") + " " + usertext.Isolate(item.Reason)}
	}

	return row
}

func loadNewItemFormPage(r *site.Request, reader forms.Viewer) (site.FormPage, error) {
	req := newGroupRequest(r, reader)
	itemIDPrefix := req.groupID + ":"
	permissionErr := r.API.Permit(r.Context(), &commandv1.ProposeItem{Workspace: req.Workspace, Item: itemIDPrefix})
	view, groupErr := req.loadGroup()

	return site.FormPage{
		Page: func(reader forms.Viewer) forms.Page {
			req.Viewer = reader
			return req.proposalPage(view.GetGroup())
		},
		Check: func(form forms.Submission) string {
			minutes := form.Time // this form uses the generic field Time for the item's duration
			if isWholeNumber := minutes == doc.Itoa(parseNumber(minutes)); minutes != "" && !isWholeNumber {
				return req.Say("page/propose-minutes-wrong")
			}
			return ""
		},
		Command: func(form forms.Submission) proto.Message {
			commandID, valid := form.ID()
			if form.Act != actionProposeItem || !valid {
				return nil
			}
			// This form submits the selected purpose in the generic field Subject, as the name of an enum value.
			purpose := eventv1.ItemPurpose(eventv1.ItemPurpose_value[form.Subject])
			return &commandv1.ProposeItem{
				Workspace: req.Workspace, Item: itemIDPrefix + site.NewID("a", commandID), ProposedBy: req.Proposer(form.Initial),
				Title: rpc.ClearText(usertext.Line(form.Text)), Minutes: parseNumber(form.Time), Purpose: purpose,
			}
		},
		Next: req.address("/items"),
	}, cmp.Or(permissionErr, groupErr)
}

func (s pageState) proposalPage(group *apiv1.InitiativeView) forms.Page {
	previousInput := s.formValues(actionProposeItem, forms.Submission{})
	// All forms share the same field names. The field "who" arrives as Subject, and here it carries the purpose.
	purposeField := forms.ExtraField{Name: "who", Label: s.Say("page/propose-purpose")}
	for enumNumber := range int32(len(eventv1.ItemPurpose_name)) {
		purpose := eventv1.ItemPurpose(enumNumber)
		label := cmp.Or(s.Label(purpose), s.Say("page/propose-unsaid")) // the unspecified purpose has no label
		option := forms.Option{Value: purpose.String(), Text: label, Chosen: purpose.String() == previousInput.Subject}
		purposeField.Options = append(purposeField.Options, option)
	}
	// The shared field "when" arrives as Time, and here it carries the duration in minutes.
	durationField := forms.ExtraField{
		Name: "when", Type: "number",
		Label: s.Say("page/propose-minutes"), Hint: s.Say("page/propose-minutes-hint"), Value: previousInput.Time,
	}

	page := s.formPage("page/group-propose")
	form := s.addUntitledForm(&page, actionProposeItem, previousInput.Subject)
	form.Details = []forms.ExtraField{purposeField, durationField}
	if s.Facilitates {
		form.Details = append(form.Details, s.proposerField(group, previousInput.Initial))
	}

	return page
}

// proposerField arrives in Submission.Initial, the one shared field that the form has left.
func (s pageState) proposerField(group *apiv1.InitiativeView, chosen string) forms.ExtraField {
	field := forms.ExtraField{
		Name: "initial", Label: s.Say("page/propose-proposer"),
		Options: []forms.Option{{Text: s.Say("page/propose-proposer-unsaid")}},
	}

	members, _ := splitMembers(group)
	names := doc.NewGroupPeople(s.Locale, group.GetParticipants())
	for _, member := range members {
		id := member.Participant
		field.Options = append(field.Options, forms.Option{Value: id, Text: names.Name(id), Chosen: id == chosen})
	}
	return field
}
