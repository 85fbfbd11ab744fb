package confirmation

import (
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/internal/requeststage"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

func loadRequestFormPage(r *site.Request, _ forms.Viewer) (site.FormPage, error) {
	box, err := loadOneAsMember(r)
	if err != nil {
		return site.FormPage{}, err
	}

	request := box.decision.Request
	page := requestPage{
		box: box, loc: r.Locale(),
		ownLink: secretLink{r.CodeKey, box.workspace + "/" + box.decision.Id, request.GetLinks(), request.GetLinkHash()},
		groupLink: secretLink{
			r.CodeKey, box.workspace + "/" + box.group.GetInitiative().GetId(),
			box.management.GetLinks(), box.management.GetLinkHash(),
		},
	}

	return site.FormPage{
		Page: func(reader forms.Viewer) forms.Page {
			page.reader = reader
			return page.build(r.AccessContext().Base, time.Now().In(doc.Rome))
		},
		Check: page.check,
		Before: func(form forms.Submission, send site.SendCommand) error {
			if form.Act == actionNameMember && form.Time == scopeGroup && page.needsOwnMember() {
				return send(page.nameManagement(&form.Subject, nil))
			}
			return nil
		},
		Command: page.command,
	}, nil
}

func (p requestPage) check(form forms.Submission) string {
	switch {
	case form.Act == actionNameMember && form.Subject == "":
		return p.loc.Say("page/request-lacks-member")
	case form.Act == actionWriteAnswer && choiceKeys[form.Subject] == "":
		return p.loc.Say("page/confirm-lacks-answer")
	case form.Act == actionWriteAnswer && form.Subject == choiceNotYet && form.Text == "":
		return p.loc.Say("page/confirm-lacks-words")
	}
	return ""
}

// needsOwnMember reports whether naming the group's member is not enough for this request, because it is unsent or names
// someone.
func (p requestPage) needsOwnMember() bool {
	view := p.box.decision
	return p.isUnsent() || requeststage.IsOpen(view.Summary) && view.Request.Confirmer != ""
}

func (p requestPage) command(form forms.Submission) proto.Message {
	workspace, id := p.box.workspace, p.box.decision.Id
	followUp := func(step eventv1.FollowUpStep) *commandv1.RecordFollowUp {
		return &commandv1.RecordFollowUp{Workspace: workspace, Decision: id, Step: step}
	}

	switch form.Act {
	case actionNameMember:
		if form.Time == scopeGroup && !p.needsOwnMember() {
			return p.nameManagement(&form.Subject, nil)
		}
		return &commandv1.RequestConfirmation{Workspace: workspace, Decision: id, Confirmer: form.Subject}
	case actionCreateLink:
		if form.Subject == scopeGroup {
			return p.nameManagement(nil, p.groupLink.nextHash())
		}
		return &commandv1.RequestConfirmation{Workspace: workspace, Decision: id, LinkHash: p.ownLink.nextHash()}
	case actionReleaseMember:
		return p.nameManagement(new(""), nil)
	case actionEndLink:
		return p.nameManagement(nil, []byte{})
	case actionSetDeadline:
		return &commandv1.RequestConfirmation{Workspace: workspace, Decision: id, Due: form.Subject}
	case actionMarkSent:
		return followUp(eventv1.FollowUpStep_FOLLOW_UP_STEP_SENT)
	case actionStopWaiting:
		return followUp(eventv1.FollowUpStep_FOLLOW_UP_STEP_STOPPED_WAITING)
	case actionMarkDone:
		return followUp(eventv1.FollowUpStep_FOLLOW_UP_STEP_DONE)
	case actionWriteAnswer:
		command := followUp(stepOfChoice[form.Subject])
		command.Due = entry{Choice: form.Subject, Due: form.Time}.day()
		if form.Text != "" {
			command.Reason = rpc.ClearText(form.Text)
		}
		return command
	case actionUndo:
		command := followUp(eventv1.FollowUpStep(eventv1.FollowUpStep_value[form.Subject]))
		command.Undo = true
		return command
	}
	return nil
}

// nameManagement leaves a nil argument as it is.
func (p requestPage) nameManagement(participant *string, linkHash []byte) *commandv1.NameManagement {
	return &commandv1.NameManagement{
		Workspace: p.box.workspace, Initiative: p.box.group.GetInitiative().GetId(),
		Participant: participant, LinkHash: linkHash,
	}
}
