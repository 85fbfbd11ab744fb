package site

import (
	"net/http"
	"slices"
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

// TokensPage shows administrators the tokens of programs.
func (st *Site) TokensPage(w http.ResponseWriter, r *http.Request) error {
	return st.showTokens(w, r, http.StatusOK, "", pages.SubmittedForm{}, nil)
}

func (st *Site) showTokens(
	w http.ResponseWriter, r *http.Request, status int, problem string, last pages.SubmittedForm,
	made *apiv1.CreateTokenResponse,
) error {
	ws, v := r.PathValue("workspace"), access.FromContext(r.Context())
	if v.GrantIn(access.InitiativeRef{Workspace: ws}) < apiv1.Grant_GRANT_ADMINISTER {
		if !v.Authenticated() {
			return decider.Refuse("account/signed-out")
		}
		return access.NotPermitted(apiv1connect.AccountServiceListTokensProcedure)
	}

	in, err := st.pageReader(r)
	if err != nil {
		return err
	}

	in.Problem, in.Last = problem, last
	department, err := st.workspaceOf(r.Context(), ws)
	if err != nil {
		return err
	}

	all, err := rpc.ListTokens.Call(r.Context(), st.API, &apiv1.ListTokensRequest{Workspace: ws})
	if err != nil {
		return err
	}

	w.Header().Set("Cache-Control", "no-store")
	return st.showActs(w, r, status, pages.TokensPage(
		access.PageLanguage(w, r), in, department, all.Tokens, made, time.Now(),
	))
}

// ChangeTokens creates or withdraws a token. The secret of a new one appears only in this response.
func (st *Site) ChangeTokens(w http.ResponseWriter, r *http.Request) error {
	form, err := st.form(w, r, textFormBytes)
	if err != nil {
		return err
	}

	ws, v := r.PathValue("workspace"), access.FromContext(r.Context())
	if v.GrantIn(access.InitiativeRef{Workspace: ws}) < apiv1.Grant_GRANT_ADMINISTER {
		return access.NotPermitted(apiv1connect.AccountServiceCreateTokenProcedure)
	}

	sent := pages.SubmittedForm{
		Do: form.Get("do"), Who: form.Get("who"), When: form.Get("when"), Text: strings.TrimSpace(form.Get("text")),
	}
	var made *apiv1.CreateTokenResponse

	at := slices.IndexFunc(pages.TokenRights, func(x struct {
		Do    string
		Right apiv1.TokenRight
	}) bool {
		return x.Do == sent.Do
	})

	switch {
	case sent.Do == pages.DoWithdraw:
		_, err = rpc.WithdrawToken.Call(r.Context(), st.API, &apiv1.WithdrawTokenRequest{
			Workspace: ws, Token: sent.Who,
		})
	case at >= 0:
		expires, _ := sent.Moment()
		made, err = rpc.CreateToken.Call(r.Context(), st.API, &apiv1.CreateTokenRequest{
			Workspace: ws, Initiative: sent.Who, Name: sent.Text, Right: pages.TokenRights[at].Right, ExpiresAt: expires,
		})
	default:
		return decider.Refuse("gateway/not-found")
	}

	if err != nil {
		refusal := st.Replies.RefusalFor(r.Context(), err)
		if reply.IsTemporary(refusal.Code) {
			return refusal
		}
		w.Header().Set(reply.HeaderCode, refusal.Code)
		problem := st.Replies.SentenceFor(refusal, access.PageLanguage(w, r))
		return st.showTokens(w, r, http.StatusUnprocessableEntity, problem, sent, nil)
	}

	return st.showTokens(w, r, http.StatusOK, "", pages.SubmittedForm{}, made)
}
