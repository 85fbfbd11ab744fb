package membership

import (
	"cmp"
	"net/http"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// right is a permission as a page offers it.
type right struct {
	grant             apiv1.Grant
	value, text, hint string
}

var (
	memberRights = []right{
		{apiv1.Grant_GRANT_TAKE_PART, "no", "page/person-takes-part", "page/person-takes-part-hint"},
		{apiv1.Grant_GRANT_FACILITATE, "yes", "page/person-facilitates", "page/person-facilitate-hint"},
		{apiv1.Grant_GRANT_ADMINISTER, "administers", "page/person-administers", "page/person-administers-hint"},
	}
	readerRights = []right{
		{apiv1.Grant_GRANT_READ, "reads", "page/reader-reads", "page/reader-reads-hint"},
		{apiv1.Grant_GRANT_UNSPECIFIED, "nothing", "page/reader-nothing", "page/reader-nothing-hint"},
	}
)

// rightField keeps the name that the form had in earlier versions.
const rightField = "facilitates"

func findRight(rights []right, value string) (apiv1.Grant, bool) {
	for _, r := range rights {
		if r.value == value {
			return r.grant, true
		}
	}
	return 0, false
}

func (p roster) rightChoices(rights []right, current apiv1.Grant) (choices []forms.Option) {
	for _, r := range rights {
		if r.grant <= p.grant() {
			choices = append(choices, forms.Option{
				Value: r.value, Text: p.Say(r.text), Hint: p.Say(r.hint), Chosen: r.grant == current,
			})
		}
	}
	return choices
}

// grantOf counts a member without an account as a participant.
func (p roster) grantOf(member *apiv1.ParticipantView) apiv1.Grant {
	return max(p.accountOf(member).GetGrant(), apiv1.Grant_GRANT_TAKE_PART)
}

func (p roster) rightsFact(member *apiv1.ParticipantView) fact {
	grant := p.grantOf(member)
	line := fact{Label: p.Say("page/person-rights"), Value: p.Say(memberRights[grant-apiv1.Grant_GRANT_TAKE_PART].text)}
	inDepartment := p.accountOf(member).GetWholeWorkspace()
	if inDepartment {
		line.Source = p.Say("page/person-rights-department")
	}

	switch {
	case grant > p.grant():
	case inDepartment && grant == apiv1.Grant_GRANT_ADMINISTER:
		if p.caller.AdministersWorkspace(p.workspace) {
			line.Change = doc.WorkspaceAddress(p.workspace, "/rights")
		}
	default:
		line.Change = p.address("/" + member.Participant + "/facilitate")
	}
	return line
}

func (p roster) rightsPage(member *apiv1.ParticipantView) askPage {
	question := radioGroup{
		Name: rightField, Legend: p.Say("page/person-rights"), Choices: p.rightChoices(memberRights, p.grantOf(member)),
	}
	if p.accountOf(member) == nil {
		question.Note = p.Say("page/facilitate-by-card")
	}

	return askPage{
		Title: p.name(member.Participant) + ": " + question.Legend, Questions: []radioGroup{question},
		Button: p.Say("page/person-save"), Links: p.backTo(member),
	}
}

func showRights(r *site.Request, people roster, member *apiv1.ParticipantView) error {
	return r.Show(http.StatusOK, people.rightsPage(member))
}

// A member who has never signed in gets a card with her promotion.
func saveRights(r *site.Request, people roster, member *apiv1.ParticipantView) error {
	form, err := r.ReadForm(site.SmallForm)
	if err != nil {
		return err
	}
	page := people.rightsPage(member)
	grant, ok := findRight(memberRights, cmp.Or(form.Get(rightField), memberRights[0].value))
	if !ok {
		return page.showUnanswered(r)
	}

	var card *cardPage
	if people.accountOf(member) == nil && grant > apiv1.Grant_GRANT_TAKE_PART {
		made, err := people.makeCard(r, member)
		if err != nil {
			return page.showRefused(r, err)
		}
		card = &made
		if people, err = loadRoster(r); err != nil {
			return err
		}
	}

	switch err := people.setMembersGrant(r, member, grant); {
	case err != nil:
		return page.showRefused(r, err)
	case card != nil:
		return r.Show(http.StatusOK, card)
	case member.Participant == people.me: // she may no longer open her page
		return r.Redirect(people.address(""))
	}
	return r.Redirect(people.address("/" + member.Participant))
}

// setMembersGrant raises one account of a member who joined twice, and lowers all.
func (p roster) setMembersGrant(r *site.Request, member *apiv1.ParticipantView, grant apiv1.Grant) error {
	isOwn, main := rpc.AccountsOf(p.group, member.Participant), p.accountOf(member).GetAccount()
	for _, account := range p.access.Grants {
		if account.Account == main || account.Grant > grant && isOwn(account) {
			if err := p.setGrant(r, account, grant); err != nil {
				return err
			}
		}
	}
	return nil
}

func (p roster) setGrant(r *site.Request, account *apiv1.GrantLine, grant apiv1.Grant) error {
	if account.Grant == grant {
		return nil
	}
	_, err := rpc.SetGrant.Call(r.Context(), r.API, &apiv1.SetGrantRequest{
		Workspace: p.workspace, Initiative: p.initiative(), Account: account.Account, Grant: grant,
	})
	return err
}

// readersPage has the people who are no members, and so have no page of their own.
func (p roster) readersPage() askPage {
	page := askPage{
		Title: p.Say("page/reader-list"), Lead: []string{p.Say("page/reader-none")},
		Links: doc.Line{p.Link("page/person-cancel", p.address(""))},
	}
	for _, account := range site.Readers(p.access.Grants) {
		page.Lead, page.Button = nil, p.Say("page/person-save")
		page.Questions = append(page.Questions, radioGroup{
			Name: account.Account, Legend: usertext.Isolate(account.Name), Choices: p.rightChoices(readerRights, account.Grant),
		})
	}
	return page
}

func showReaders(r *site.Request, people roster) error {
	return r.Show(http.StatusOK, people.readersPage())
}

func saveReaders(r *site.Request, people roster) error {
	form, err := r.ReadForm(site.TextForm)
	if err != nil {
		return err
	}

	for _, account := range site.Readers(people.access.Grants) {
		if grant, ok := findRight(readerRights, form.Get(account.Account)); ok {
			if err := people.setGrant(r, account, grant); err != nil {
				return people.readersPage().showRefused(r, err)
			}
		}
	}
	return r.Redirect(people.address(""))
}
