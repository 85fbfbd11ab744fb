package confirmation

import (
	"slices"
	"time"

	"tavolo/internal/outcometext"
	"tavolo/internal/requeststage"
	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

// This file builds the page on which a facilitator sends a request, says who answers, and writes down what came of it
// between meetings.

var (
	actionNameMember = forms.DeclareAct("confirm-name", forms.TextKeys{
		Title: "page/request-member", Explanation: "page/request-member-what", Button: "page/request-member-yes",
	})
	actionCreateLink = forms.DeclareAct("confirm-link", forms.TextKeys{
		Title: "page/request-link", Explanation: "page/request-link-what", Button: "page/request-link-yes",
	})
	// Tavolo cannot see a link being sent, so the facilitator says when she has.
	actionMarkSent = forms.DeclareAct("confirm-sent", forms.TextKeys{
		Title: "page/request-otherwise", Explanation: "page/request-sent-what", Button: "page/request-handed-over",
	})
	actionSetDeadline = forms.DeclareAct("confirm-day", forms.TextKeys{
		Title: "page/request-day", Button: "page/request-day-yes",
	})
	actionReleaseMember = forms.DeclareAct("request-no-member", forms.TextKeys{
		Title: "page/request-no-member", Explanation: "page/request-no-member-what", Button: "page/request-no-member-yes",
	})
	actionEndLink = forms.DeclareAct("request-no-link", forms.TextKeys{
		Title: "page/request-no-link", Explanation: "page/request-no-link-what", Button: "page/request-no-link-yes",
	})

	actionWriteAnswer = forms.DeclareAct("request-answer", forms.TextKeys{
		Title: "page/request-answer", Explanation: "page/request-answer-what", Button: "page/request-answer-yes",
		TextLabel: "page/request-reason", TextHint: "page/request-reason-hint",
	})
	actionStopWaiting = forms.DeclareAct("request-stop", forms.TextKeys{
		Title: "page/request-stop", Explanation: "page/request-stop-what", Button: "page/request-stop-yes",
	})
	actionMarkDone = forms.DeclareAct("request-done", forms.TextKeys{
		Title: "page/request-done", Button: "page/request-done-yes",
	})
	actionUndo = forms.DeclareAct("request-undo", forms.TextKeys{
		Title: "page/request-undo", Button: "page/request-undo-yes",
	})
)

// scopeGroup makes a member or a link serve all requests of the group. Without it they serve the page's request.
const scopeGroup = "group"

// deadlineDayChoices lists the deadlines that the page offers for the management's answer, in days from today.
var deadlineDayChoices = []int{7, 15, 30, 60, 90}

// requestPage collects the forms for one request.
type requestPage struct {
	forms.Page
	box                inbox
	loc                doc.Locale
	reader             forms.Viewer
	ownLink, groupLink secretLink
}

func (p requestPage) build(baseURL string, today time.Time) forms.Page {
	view, loc := p.box.decision, p.loc
	p.Page = forms.Page{
		Kind: loc.Say("page/request-follow"), Title: wording(loc, view.Summary), Problem: p.reader.Problem,
		Links: doc.Line{loc.Link("page/to-decision", p.box.address(view.Id))}, Blocks: []doc.Block{p.box.status(loc)},
	}
	if !p.reader.Facilitates {
		return p.NoteIfEmpty(loc)
	}

	if p.isUnsent() {
		p.Kind = loc.Say("page/request")
		p.addSending()
		p.addAddressee(baseURL)
		p.addSteps()
	} else {
		p.addSteps()
		p.addAddressee(baseURL)
	}

	if requeststage.IsOpen(view.Summary) && view.Request.GetDue() == "" && view.Charter.GetConfirmWithinDays() == 0 {
		p.addDeadline(today)
	}
	return p.NoteIfEmpty(loc)
}

func (p *requestPage) add(action, subject string) *forms.Form {
	return p.AddForm(p.loc, p.reader, action, subject, "", "")
}

func (p *requestPage) isUnsent() bool {
	return requeststage.IsOpen(p.box.decision.Summary) && requeststage.IsUnsent(p.box.decision.Summary)
}

func (p *requestPage) goesToManagement() bool {
	request := p.box.decision.Summary.GetRequest()
	return request != nil && !request.ToOtherBody
}

func (p *requestPage) usualMember() string {
	if !p.goesToManagement() {
		return ""
	}
	return p.box.management.GetParticipant()
}

func (p *requestPage) hasLink() bool {
	return p.ownLink.exists() || p.goesToManagement() && p.groupLink.exists()
}

func (p *requestPage) name(participant string) string {
	return doc.NewGroupPeople(p.loc, p.box.group.GetParticipants()).Name(participant)
}

func (p *requestPage) addSending() {
	if member := p.usualMember(); member != "" {
		form := p.add(actionNameMember, member)
		form.Title, form.Primary = p.loc.Say("page/request-usual", "name", p.name(member)), true
	}

	form := p.add(actionMarkSent, "")
	if p.hasLink() {
		form.Title, form.Button = p.loc.Say("page/request-sent"), p.loc.Say("page/request-sent-yes")
		form.Primary = p.usualMember() == ""
	}
	if p.goesToManagement() && p.groupLink.exists() {
		form.Explanation = p.loc.Say("page/request-sent-link") + " " + form.Explanation
	}
}

// addAddressee adds the forms that say who answers. Those for the whole group remain after the answer, so that a link
// can always be ended.
func (p *requestPage) addAddressee(baseURL string) {
	view := p.box.decision
	isOpen := requeststage.IsOpen(view.Summary)
	var scopes []forms.Option
	if p.goesToManagement() {
		scopes = append(scopes, forms.Option{Value: scopeGroup, Text: p.loc.Say("page/request-scope-group")})
	}
	if isOpen {
		scopes = append(scopes, forms.Option{Text: p.loc.Say("page/request-scope-one")})
	}
	if len(scopes) == 0 {
		return
	}

	if isOpen {
		p.showLinks(baseURL)
	}
	isSettled := !p.isUnsent() || p.hasLink() || p.usualMember() != ""
	p.addMemberForm(p.scopeField("when", scopes)).Folded = isSettled

	linkForm := p.add(actionCreateLink, "")
	linkForm.Details, linkForm.Folded = []forms.ExtraField{p.scopeField("who", scopes)}, isSettled
	if p.hasLink() {
		linkForm.Title, linkForm.Button = p.loc.Say("page/request-link-again-yes"), p.loc.Say("page/request-link-again-yes")
		linkForm.Explanation = p.loc.Say("page/request-link-again")
	}

	if member := p.usualMember(); member != "" {
		form := p.add(actionReleaseMember, "")
		form.Quote, form.Folded = p.name(member), true
	}
	if p.goesToManagement() && p.groupLink.exists() {
		p.add(actionEndLink, "").Folded = true
	}
}

func (p *requestPage) scopeField(name string, scopes []forms.Option) forms.ExtraField {
	if len(scopes) == 1 {
		return forms.ExtraField{Name: name, Type: "hidden", Field: forms.Field{Value: scopes[0].Value}}
	}
	return forms.ExtraField{Name: name, Options: scopes, Field: forms.Field{Label: p.loc.Say("page/request-scope")}}
}

func (p *requestPage) showLinks(baseURL string) {
	workspace, loc := p.box.workspace, p.loc
	if secret := p.groupLink.current(); secret != "" && p.goesToManagement() {
		address := baseURL + groupLinkPath(workspace, p.box.group.GetInitiative().GetId(), secret)
		p.Blocks = append(p.Blocks, loc.Paragraph("page/request-link-group"), loc.Copyable("link", address))
	} else if p.groupLink.exists() && p.goesToManagement() {
		p.Blocks = append(p.Blocks, loc.Paragraph("page/request-link-hidden"))
	}

	if secret := p.ownLink.current(); secret != "" {
		address := baseURL + requestLinkPath(workspace, p.box.decision.Id, secret)
		p.Blocks = append(p.Blocks, loc.Paragraph("page/request-link-send"), loc.Copyable("own-link", address))
	}
}

func (p *requestPage) addMemberForm(scope forms.ExtraField) *forms.Form {
	options := []forms.Option{{Text: p.loc.Say("page/request-choose")}}
	for _, person := range doc.Members(p.box.group.GetParticipants()) {
		options = append(options, forms.Option{Value: person.Participant, Text: p.name(person.Participant)})
	}

	form := p.add(actionNameMember, "")
	form.Choice = &forms.ChoiceField{Label: p.loc.Say("page/who"), Options: options}
	form.Details = []forms.ExtraField{scope}
	if p.usualMember() != "" {
		form.Title = p.loc.Say("page/request-member-other")
	}
	if !p.isUnsent() {
		form.Button = p.loc.Say("page/request-member-name")
	}
	if p.ownLink.exists() {
		form.Explanation += " " + p.loc.Say("page/request-member-ends-link")
	}
	return form
}

func (p *requestPage) addSteps() {
	view := p.box.decision
	summary := view.Summary
	isDoneByTasks := summary.GetKind() == string(decision.KindDecision) && slices.ContainsFunc(view.Tasks, isOpenTask)
	if requeststage.IsToBeDone(summary) && !isDoneByTasks {
		p.add(actionMarkDone, "").Primary = true
	}
	if requeststage.IsOpen(summary) || requeststage.HasWrittenAnswer(summary) {
		p.addAnswerForm()
	}
	if requeststage.IsWaiting(summary) {
		p.add(actionStopWaiting, "").Folded = true
	}

	if act := lastUndoable(view); act != nil {
		p.add(actionUndo, act.Step.String()).Quote = outcometext.Step(string(p.loc), act.Step, "")
	}
}

func (p *requestPage) addAnswerForm() {
	summary := p.box.decision.Summary
	var rejected forms.Submission
	if p.reader.RejectedInput.Act == actionWriteAnswer {
		rejected = p.reader.RejectedInput
	}

	form := p.add(actionWriteAnswer, rejected.Subject)
	form.Choice = &forms.ChoiceField{
		Label: p.loc.Say("page/request-which"), Options: answerChoices(p.loc, summary, rejected.Subject), Cards: true,
	}
	if !summary.Request.OpenQuestion {
		day := forms.Field{
			Label: p.loc.Say("page/confirm-day"), Hint: p.loc.Say("page/request-due-hint"), Value: rejected.Time,
		}
		form.Details = []forms.ExtraField{{Name: "when", Type: "date", Field: day}}
	}
	if requeststage.HasWrittenAnswer(summary) {
		form.Title = p.loc.Say("page/confirm-correct")
		isNotYet := func(option forms.Option) bool { return option.Value == choiceNotYet }
		form.Choice.Options = slices.DeleteFunc(form.Choice.Options, isNotYet)
	}

	form.Primary = requeststage.IsWaiting(summary)
	form.Folded = !form.Primary && rejected.Act == ""
}

func (p *requestPage) addDeadline(today time.Time) {
	field := &forms.ChoiceField{Label: p.loc.Say("page/request-day-label")}
	for _, daysAhead := range deadlineDayChoices {
		day := today.AddDate(0, 0, daysAhead)
		field.Options = append(field.Options, forms.Option{Value: day.Format(time.DateOnly), Text: p.loc.Day(day)})
	}
	p.add(actionSetDeadline, "").Choice = field
}

func isOpenTask(task *apiv1.TaskView) bool { return task.End == eventv1.TaskEnd_TASK_END_UNSPECIFIED }

// lastUndoable returns the last step if the group wrote it down between meetings. A meeting's step is in its minutes.
func lastUndoable(view *apiv1.DecisionView) *apiv1.ActView {
	for _, act := range slices.Backward(view.Acts) {
		if act.Step == 0 {
			continue
		}

		isOwnWord := act.RecordedBy == act.Act.By // in person, or by a link and without either
		switch request := view.Summary.GetRequest(); {
		case decision.IsAnswer(act.Step):
			isOwnWord = !request.GetWrittenDown()
		case act.Step == eventv1.FollowUpStep_FOLLOW_UP_STEP_SENT:
			isOwnWord = !request.GetHandedOver()
		case act.Step != eventv1.FollowUpStep_FOLLOW_UP_STEP_NOT_YET && act.Act.By == "":
			isOwnWord = false
		}
		if isOwnWord || act.Act.InSession != "" || act.Act.FromTasks {
			return nil
		}
		return act
	}
	return nil
}
