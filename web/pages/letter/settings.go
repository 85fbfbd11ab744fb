package letter

import (
	"bytes"
	"cmp"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// This file is the part of a group's settings that says who can answer for the management. Earlier versions and
// programs also make links for the whole group and for one request.

var (
	actionNameMember = forms.DeclareAct("management-member", forms.TextKeys{
		Title: "page/management-member", Explanation: "page/management-member-what", Button: "page/management-save",
	})

	revokeTexts = forms.TextKeys{
		Title: "page/management-revoke", Explanation: "page/management-revoke-what", Button: "page/management-revoke",
	}
	actionRevokeLetter  = forms.DeclareLastingAct("revoke-letter-link", revokeTexts)
	actionRevokeGroup   = forms.DeclareAct("revoke-group-link", revokeTexts)
	actionRevokeRequest = forms.DeclareAct("revoke-request-link", revokeTexts)
)

type settings struct {
	r        *site.Request
	members  []*apiv1.ParticipantView
	letters  []*apiv1.LetterView
	requests *apiv1.ListOutcomesResponse
}

func loadSettings(r *site.Request, _ forms.Viewer) (site.FormPage, error) {
	r.ReadAs(access.AsCaller)
	letters, err := queryLetters(r)
	if err != nil {
		return site.FormPage{}, err
	}

	group, groupErr := site.LoadInitiative(r, groupID(r))
	requests, requestsErr := rpc.ListOutcomes.Unredacted(r.Context(), r.API,
		&apiv1.ListOutcomesRequest{Workspace: r.Workspace(), Initiative: groupID(r)})
	s := settings{r: r, members: doc.Members(group.GetParticipants()), letters: letters.Letters, requests: requests}
	return site.FormPage{Page: s.page, Command: s.command}, cmp.Or(groupErr, requestsErr)
}

func (s settings) page(reader forms.Viewer) forms.Page {
	loc, management := s.r.Locale(), s.requests.GetManagement()
	people := doc.NewGroupPeople(loc, s.members)
	page := forms.Page{
		Title: loc.Say("page/management-title"), Problem: reader.Problem, Notes: []string{loc.Say("page/management-by-letter")},
		Links: doc.Line{loc.Link("page/management-back", address(s.r, "/settings")), loc.Link("page/letters", address(s.r, "/letter"))},
	}
	if member := management.GetParticipant(); member != "" {
		page.Notes[0] = loc.Say("page/management-is", "name", people.Name(member))
	}

	options := []forms.Option{{Text: loc.Say("page/management-no-member")}}
	for _, member := range s.members {
		id := member.Participant
		options = append(options, forms.Option{Value: id, Text: people.Name(id), Chosen: id == management.GetParticipant()})
	}
	form := page.AddForm(loc, reader, actionNameMember, "", "", "")
	form.Details = []forms.ExtraField{{Name: "who", Options: options, Label: loc.Say("page/who")}}

	addLink := func(action, subject, name, quote string) {
		form := page.AddForm(loc, reader, action, subject, quote, "")
		form.Title, form.Folded = name, true
	}
	for _, letter := range s.letters {
		if len(letter.LinkHashes) > 0 {
			addLink(actionRevokeLetter, letter.Id, loc.Say("page/management-letter-link", "day", loc.Moment(letter.SentAt)),
				listTitle(loc, letter, len(letter.Requests), len(letter.Reminders)))
		}
	}
	if len(management.GetLinkHash()) > 0 {
		addLink(actionRevokeGroup, "", loc.Say("page/management-group-link"), "")
	}
	for _, request := range s.requests.GetOutcomes() {
		if hash := request.Request.GetLinkHash(); len(hash) > 0 && !bytes.Equal(hash, decision.RevokedLinkHash()) {
			addLink(actionRevokeRequest, request.Id, loc.Say("page/management-request-link", "what", request.Summary.GetWording()), "")
		}
	}
	return page
}

func (s settings) command(form forms.Submission) proto.Message {
	workspace, group := s.r.Workspace(), groupID(s.r)
	switch form.Act {
	case actionNameMember:
		return &commandv1.NameManagement{Workspace: workspace, Initiative: group, Participant: &form.Subject}
	case actionRevokeLetter:
		return &commandv1.RevokeLetterLink{Workspace: workspace, Initiative: group, Letter: form.Subject}
	case actionRevokeGroup:
		return &commandv1.NameManagement{Workspace: workspace, Initiative: group, LinkHash: []byte{}}
	case actionRevokeRequest:
		return &commandv1.RequestConfirmation{Workspace: workspace, Decision: form.Subject, LinkHash: decision.RevokedLinkHash()}
	}
	return nil
}
