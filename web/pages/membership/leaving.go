package membership

import (
	"slices"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// departure says what the end of a membership would mean, so that each sentence about it is true.
type departure struct {
	// keepsAccess is true if the person has a right in the whole department.
	keepsAccess       bool
	isLastFacilitator bool
	// invitations lists the open invitations with which a removed member could enter again under another name.
	invitations []*apiv1.Invitation
}

func loadDeparture(
	r *site.Request, reader forms.Viewer, group *apiv1.InitiativeView, participant string,
) (departure, error) {
	if !reader.Facilitates {
		inDepartment := r.Caller().GrantIn(access.InitiativeRef{Workspace: reader.Workspace})
		return departure{keepsAccess: inDepartment >= apiv1.Grant_GRANT_TAKE_PART}, nil
	}

	list, err := rpc.ListGrants.Call(r.Context(), r.API,
		&apiv1.ListGrantsRequest{Workspace: reader.Workspace, Initiative: group.Initiative.GetId()})
	if err != nil {
		return departure{}, err
	}

	open, err := rpc.ListInvitations.Call(r.Context(), r.API,
		&apiv1.ListInvitationsRequest{Workspace: reader.Workspace, Initiative: group.Initiative.GetId()})
	if err != nil {
		return departure{}, err
	}

	isOwn := rpc.AccountsOf(group, participant)
	return departure{
		keepsAccess: slices.ContainsFunc(list.Grants, func(line *apiv1.GrantLine) bool {
			return line.WholeWorkspace && isOwn(line)
		}),
		isLastFacilitator: rpc.IsLastFacilitator(group, list.Grants, isOwn),
		invitations:       open.Invitations,
	}, nil
}

// endInvitations is the answer with which a removal also revokes the group's open invitations.
const endInvitations = "end-invitations"

// invitationsChoice preselects nothing, because the invitations are also everyone else's.
func invitationsChoice(loc doc.Locale, count int) *forms.ChoiceField {
	return &forms.ChoiceField{Label: loc.Say("page/remove-invitations", "n", count), Cards: true, Options: []forms.Option{
		{Value: endInvitations, Text: loc.Say("page/remove-invitations-end")},
		{Value: "keep-invitations", Text: loc.Say("page/remove-invitations-keep")},
	}}
}

func revokeInvitations(r *site.Request, invitations []*apiv1.Invitation) error {
	for _, invitation := range invitations {
		_, err := rpc.RevokeInvitation.Call(r.Context(), r.API, &apiv1.RevokeInvitationRequest{
			Workspace: r.Workspace(), Initiative: r.PathValue("initiative"), Id: invitation.Id,
		})
		if err != nil {
			return err
		}
	}
	return nil
}
