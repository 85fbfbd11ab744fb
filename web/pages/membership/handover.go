package membership

import (
	"net/http"
	"net/url"
	"slices"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// The fields of a handover, and the two answers to its question.
const (
	giverField, administrationField = "giver", "administration"
	stays, leaves                   = "stay", "leave"
)

// handoverPage shows the answers of a refused form again. Without a form, only the end of the invitations is ticked.
func (p roster) handoverPage(successor *apiv1.ParticipantView, form url.Values) askPage {
	name := p.name(successor.Participant)
	page := askPage{Title: p.Say("page/handover-title", "name", name), Links: p.backTo(successor)}
	if p.accountOf(successor) == nil {
		page.Lead = []string{p.Say("page/handover-no-way-in", "name", name)}
		page.Links = doc.Line{
			p.Link("page/group-invite", p.startAddress()+"/settings#invite"),
			p.Link("page/card-print", p.address("/"+successor.Participant+"/card")),
		}
		return page
	}

	page.Lead = []string{p.Say("page/handover-from-now")}
	page.Points = []string{p.Say("page/handover-minutes"), p.Say("page/handover-people")}
	page.Button, page.ButtonIfLeaving = p.Say("page/handover-send"), p.Say("page/handover-send-leave")
	page.Warning, page.Note = p.Say("page/handover-final"), p.Say("page/handover-letters", "name", name)
	if slices.ContainsFunc(p.access.Grants, func(line *apiv1.GrantLine) bool { return line.CardPrintedAt != nil }) {
		page.Note += " " + p.Say("page/handover-cards", "name", name)
	}

	option := func(field, text, hint string, isChosen bool) forms.Option {
		return forms.Option{Name: field, Value: field, Text: p.Say(text), Hint: p.Say(hint, "name", name), Chosen: isChosen}
	}
	page.Checkboxes = []forms.Option{
		option(endInvitations, "page/handover-invitations", "page/handover-invitations-hint",
			form == nil || form.Has(endInvitations)),
	}

	stayHint, leaveHint := "page/handover-stay-hint", "page/handover-leave-hint"
	switch inDepartment := p.caller.GrantIn(access.InitiativeRef{Workspace: p.workspace}); {
	case inDepartment >= apiv1.Grant_GRANT_FACILITATE:
		text, hint := "page/handover-department", "page/handover-department-hint"
		if p.caller.Administers {
			text, hint = "page/handover-installation", "page/handover-installation-hint"
		}
		page.Checkboxes = append(page.Checkboxes, option(administrationField, text, hint, form.Has(administrationField)))
		stayHint, leaveHint = "page/handover-stay-administers", "page/handover-leave-administers"
	case inDepartment == apiv1.Grant_GRANT_TAKE_PART:
		leaveHint = "page/leave-keeps-access"
	case inDepartment == apiv1.Grant_GRANT_READ:
		page.Warning += " " + p.Say("page/handover-ends-evaluation")
	}

	page.Questions = []radioGroup{{Name: giverField, Legend: p.Say("page/handover-you"), Choices: []forms.Option{
		option(stays, "page/handover-stay", stayHint, form.Get(giverField) == stays),
		option(leaves, "page/handover-leave", leaveHint, form.Get(giverField) == leaves),
	}}}
	return page
}

// stillAdministersPage follows a handover after which the giver can still open the group.
func (p roster) stillAdministersPage(successor *apiv1.ParticipantView, isOffered bool) askPage {
	name := p.name(successor.Participant)
	page := askPage{
		Title: p.Say("page/handover-done", "name", name), Lead: []string{p.Say("page/handover-offered", "name", name)},
		Links: doc.Line{p.Link("page/to-start", "/")},
	}
	if !isOffered {
		page.Lead = []string{p.Say("page/handover-kept")}
		page.Links = append(page.Links, p.Link("page/handover-rest", p.address("/"+successor.Participant+"/handover")))
	}
	return page
}

func showHandover(r *site.Request, people roster, successor *apiv1.ParticipantView) error {
	return r.Show(http.StatusOK, people.handoverPage(successor, nil))
}

func handOver(r *site.Request, people roster, successor *apiv1.ParticipantView) error {
	form, err := r.ReadForm(site.SmallForm)
	if err != nil {
		return err
	}
	page, isLeaving := people.handoverPage(successor, form), form.Get(giverField) == leaves
	if !isLeaving && form.Get(giverField) != stays {
		return page.showUnanswered(r)
	}

	_, err = rpc.HandOver.Call(r.Context(), r.API, &apiv1.HandOverRequest{
		Workspace: people.workspace, Initiative: people.initiative(), Successor: successor.Participant,
		Leave: isLeaving, EndInvitations: isLeaving && form.Has(endInvitations), Administration: form.Has(administrationField),
	})
	switch {
	case err != nil:
		return page.showRefused(r, err)
	case people.caller.Facilitates(access.InitiativeRef{Workspace: people.workspace}):
		return r.Show(http.StatusOK, people.stillAdministersPage(successor, form.Has(administrationField)))
	case isLeaving:
		return r.Redirect(memberListPath(people.workspace, people.initiative()))
	}
	return r.Redirect(people.startAddress())
}
