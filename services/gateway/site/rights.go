package site

import (
	"bytes"
	"net/http"
	"strings"
	"time"

	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/proto/tavolo/api/v1/apiv1connect"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/pages"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// invitationDays is how long the link of an invitation from this page is valid.
const invitationDays = 7

// RightsPage shows administrators who has which right in a department.
func (st *Site) RightsPage(w http.ResponseWriter, r *http.Request) error {
	return st.showRights(w, r, http.StatusOK, pages.RightsInput{})
}

// checkAdministers refuses a reader who does not administer the department.
func checkAdministers(r *http.Request, procedure string) error {
	v := access.FromContext(r.Context())
	switch {
	case !v.Authenticated():
		return decider.Refuse("account/signed-out")
	case v.GrantIn(access.InitiativeRef{Workspace: r.PathValue("workspace")}) < apiv1.Grant_GRANT_ADMINISTER:
		return access.NotPermitted(procedure)
	}

	return nil
}

func (st *Site) showRights(w http.ResponseWriter, r *http.Request, status int, in pages.RightsInput) error {
	if err := checkAdministers(r, apiv1connect.AccountServiceListRightsProcedure); err != nil {
		return err
	}

	ctx, ws, v := r.Context(), r.PathValue("workspace"), access.FromContext(r.Context())

	rights, err := rpc.ListRights.Call(ctx, st.API, &apiv1.ListRightsRequest{Workspace: ws})
	if err != nil {
		return err
	}

	tokens, err := rpc.ListTokens.Call(ctx, st.API, &apiv1.ListTokensRequest{Workspace: ws})
	if err != nil {
		return err
	}

	invitations, err := rpc.ListInvitations.Call(ctx, st.API, &apiv1.ListInvitationsRequest{Workspace: ws})
	if err != nil {
		return err
	}

	if in.Workspace, err = st.workspaceOf(ctx, ws); err != nil {
		return err
	}

	in.Rights, in.Tokens, in.Invitations = rights.Rights, tokens.Tokens, invitations.Invitations
	in.Me, in.Now = v.Account, time.Now()
	w.Header().Set("Cache-Control", "no-store")
	page := pages.NewRights(access.PageLanguage(w, r), in)

	return st.showPage(w, r, status, func(b *bytes.Buffer, f pages.Frame) error { return f.Rights(b, page) })
}

// ChangeRights withdraws or renews a right, or invites a person. The link of an invitation appears only in this response.
func (st *Site) ChangeRights(w http.ResponseWriter, r *http.Request) error {
	form, err := st.form(w, r, textFormBytes)
	if err != nil {
		return err
	}

	if err := checkAdministers(r, apiv1connect.AccountServiceWithdrawRightProcedure); err != nil {
		return err
	}

	sent := pages.SubmittedForm{
		Do: form.Get("do"), Who: form.Get("who"), When: form.Get("when"), Text: strings.TrimSpace(form.Get("text")),
	}
	in, err := st.changeRight(r, access.PageLanguage(w, r), sent)

	switch own := access.FromContext(r.Context()).Account; {
	case err == nil && sent.Do == pages.DoWithdrawRight && sent.Who == own:
		http.Redirect(w, r, "/", http.StatusSeeOther) // the reader no longer administers the department
		return nil
	case err == nil:
		return st.showRights(w, r, http.StatusOK, in)
	}

	refusal := st.Replies.RefusalFor(r.Context(), err)
	if reply.IsTemporary(refusal.Code) {
		return refusal
	}

	w.Header().Set(reply.HeaderCode, refusal.Code)
	in = pages.RightsInput{Problem: st.Replies.SentenceFor(refusal, access.PageLanguage(w, r)), Last: sent}
	if lacks, ok := strings.CutPrefix(refusal.Code, "account/passkey-"); ok {
		in.Passkey = lacks
	}

	return st.showRights(w, r, http.StatusUnprocessableEntity, in)
}

// changeRight does what a form says, and returns what the page says about it.
func (st *Site) changeRight(r *http.Request, lang string, f pages.SubmittedForm) (in pages.RightsInput, err error) {
	ctx, ws := r.Context(), r.PathValue("workspace")
	lastDay, dated := f.LastDay()
	if (f.Do == pages.DoRenewRight || f.Do == pages.DoInviteRight) && !dated {
		return in, decider.Refuse("account/last-day")
	}

	switch f.Do {
	case pages.DoWithdrawRight:
		account, initiative, _ := strings.Cut(f.Who, " ")
		in.Done = pages.Say(lang, "page/right-withdrawn", "who", f.Text)
		if initiative != "" {
			in.Done = pages.Say(lang, "page/right-withdrawn-group", "who", f.Text)
		}
		_, err = rpc.WithdrawRight.Call(ctx, st.API, &apiv1.WithdrawRightRequest{
			Workspace: ws, Initiative: initiative, Account: account,
		})
	case pages.DoRenewRight:
		in.Done = pages.Say(lang, "page/right-renewed", "who", f.Text, "when", pages.Day(lang, lastDay))
		_, err = rpc.RenewRight.Call(ctx, st.API, &apiv1.RenewRightRequest{
			Workspace: ws, Account: f.Who, EndsAt: lastDay,
		})
	case pages.DoInviteRight:
		grant := apiv1.Grant_GRANT_READ
		if f.Who == "administer" {
			grant = apiv1.Grant_GRANT_ADMINISTER
		}
		made, err := rpc.Invite.Call(ctx, st.API, &apiv1.InviteRequest{
			Workspace: ws, Grant: grant, Hours: invitationDays * 24, Uses: 1, RightEndsAt: lastDay,
		})
		in.Done, in.Link = pages.Say(lang, "page/right-link"), made.GetLink()
		return in, err
	case pages.DoRevoke:
		in.Done = pages.Say(lang, "page/right-revoked")
		_, err = rpc.RevokeInvitation.Call(ctx, st.API, &apiv1.RevokeInvitationRequest{
			Workspace: ws, Id: f.Who,
		})
	case pages.DoWithdrawToken:
		in.Done = pages.Say(lang, "page/right-withdrawn-program", "who", f.Text)
		_, err = rpc.WithdrawToken.Call(ctx, st.API, &apiv1.WithdrawTokenRequest{
			Workspace: ws, Token: f.Who,
		})
	default:
		err = decider.Refuse("gateway/not-found")
	}

	return in, err
}
