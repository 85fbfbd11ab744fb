package admin

import (
	"net/http"
	"strings"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// invitationDays is the number of days for which an invitation link from the access rights page is valid.
const invitationDays = 7

func showAccessRights(r *site.Request) error {
	return renderAccessRights(r, http.StatusOK, RightsInput{})
}

func renderAccessRights(r *site.Request, status int, input RightsInput) error {
	if err := requireAdministrator(r, apipath.AccountServiceListRights); err != nil {
		return err
	}

	ctx, workspace := r.Context(), r.Workspace()
	rights, err := rpc.ListRights.Call(ctx, r.API, &apiv1.ListRightsRequest{Workspace: workspace})
	if err != nil {
		return err
	}
	tokens, err := rpc.ListTokens.Call(ctx, r.API, &apiv1.ListTokensRequest{Workspace: workspace})
	if err != nil {
		return err
	}
	invitations, err := rpc.ListInvitations.Call(ctx, r.API, &apiv1.ListInvitationsRequest{Workspace: workspace})
	if err != nil {
		return err
	}
	if input.Workspace, err = site.LoadDepartment(r); err != nil {
		return err
	}

	if input.LeftBehind = rights.LeftBehind; len(input.LeftBehind) > 0 {
		list, err := rpc.ListSubscriptions.Call(ctx, r.API, &apiv1.ListSubscriptionsRequest{})
		if err != nil {
			return err
		}
		input.Subscriptions = list.Subscriptions
	}

	input.Rights, input.Tokens, input.Invitations = rights.Rights, tokens.Tokens, invitations.Invitations
	input.Ended, input.ViewerAccount, input.Now = rights.EndedEvaluations, r.Caller().Account, r.Now()

	return r.Show(status, rightsPage(r.Locale(), input))
}

// changeRights handles the forms of the rights page, which withdraw or renew a right or invite a person. It renders the
// page directly instead of redirecting, because the link of a new invitation is available only in this response.
func changeRights(r *site.Request) error {
	form, err := readSubmitted(r)
	if err != nil {
		return err
	}
	if err := requireAdministrator(r, apipath.AccountServiceWithdrawRight); err != nil {
		return err
	}

	result, err := applyRightsForm(r, form)
	if err != nil {
		return r.ShowFormError(err, http.StatusUnprocessableEntity, func(status int, problem string) error {
			pageInput := RightsInput{Problem: problem, RejectedForm: form}
			if reason, ok := strings.CutPrefix(decider.CodeOf(err), "account/passkey-"); ok {
				pageInput.PasskeyProblem = reason // the page then asks for a passkey
			}
			return renderAccessRights(r, status, pageInput)
		})
	}

	withdrewOwnRight := form.Act == actionRevokeAccess && form.Subject == r.Caller().Account
	if withdrewOwnRight {
		return r.Redirect("/") // the caller may no longer see this page
	}
	return renderAccessRights(r, http.StatusOK, result)
}

func applyRightsForm(r *site.Request, form forms.Submission) (result RightsInput, err error) {
	ctx, workspace := r.Context(), r.Workspace()
	expiry, hasExpiry := form.EndOfDay()
	if (form.Act == actionRenewAccess || form.Act == actionInvitePerson) && !hasExpiry {
		return result, decider.Refuse("account/last-day")
	}

	switch form.Act {
	case actionRevokeAccess:
		account, initiative, _ := strings.Cut(form.Subject, " ") // "account", or "account group" for a group's right
		result.SuccessMessage = r.Say("page/right-withdrawn", "who", form.Text)
		if initiative != "" {
			result.SuccessMessage = r.Say("page/right-withdrawn-group", "who", form.Text)
		}
		_, err = rpc.WithdrawRight.Call(ctx, r.API, &apiv1.WithdrawRightRequest{
			Workspace: workspace, Initiative: initiative, Account: account,
		})
	case actionRenewAccess:
		result.SuccessMessage = r.Say("page/right-renewed", "who", form.Text, "when", r.Locale().Date(expiry))
		_, err = rpc.RenewRight.Call(ctx, r.API, &apiv1.RenewRightRequest{
			Workspace: workspace, Account: form.Subject, EndsAt: expiry,
		})
	case actionInvitePerson:
		grant := apiv1.Grant_GRANT_READ
		if form.Subject == "administer" {
			grant = apiv1.Grant_GRANT_ADMINISTER
		}
		invitation, err := rpc.Invite.Call(ctx, r.API, &apiv1.InviteRequest{
			Workspace: workspace, Grant: grant, Hours: invitationDays * 24, Uses: 1, RightEndsAt: expiry,
		})
		return RightsInput{SuccessMessage: r.Say("page/right-link"), InvitationLink: invitation.GetLink()}, err
	case actionRevokeInvitation:
		result.SuccessMessage = r.Say("page/right-revoked")
		_, err = rpc.RevokeInvitation.Call(ctx, r.API, &apiv1.RevokeInvitationRequest{Workspace: workspace, Id: form.Subject})
	case actionRevokeToken:
		result.SuccessMessage = r.Say("page/right-withdrawn-program", "who", form.Text)
		_, err = rpc.WithdrawToken.Call(ctx, r.API, &apiv1.WithdrawTokenRequest{Workspace: workspace, Token: form.Subject})
	case actionEndSubscription:
		result.SuccessMessage = r.Say("page/right-withdrawn-program", "who", form.Text)
		_, err = rpc.RevokeSubscription.Call(ctx, r.API, &apiv1.RevokeSubscriptionRequest{Subscription: form.Subject})
	default:
		err = decider.Refuse("gateway/not-found")
	}

	return result, err
}
