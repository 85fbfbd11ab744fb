package admin

import (
	"net/http"
	"slices"
	"time"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// This file serves the page on which a department's administrators create and revoke API tokens.

// actionRevokeOnTokensPage is the form action that revokes a token on the tokens page.
const actionRevokeOnTokensPage = "withdraw"

// tokenKind describes the form that creates one kind of API token.
type tokenKind struct {
	formAction string
	permission apiv1.TokenRight
	// explanation is the key of a text that says what the token reads, or "".
	explanation string
}

// tokenKinds lists the kinds of API token that an administrator can create, the narrowest first.
var tokenKinds = []tokenKind{
	{formAction: "figures", permission: apiv1.TokenRight_TOKEN_RIGHT_FIGURES},
	{formAction: "feeds", permission: apiv1.TokenRight_TOKEN_RIGHT_FEEDS},
	{formAction: "minutes", permission: apiv1.TokenRight_TOKEN_RIGHT_MINUTES},
	{formAction: "evaluate", permission: apiv1.TokenRight_TOKEN_RIGHT_EVALUATE, explanation: "page/token-evaluates"},
	{formAction: "facilitate", permission: apiv1.TokenRight_TOKEN_RIGHT_FACILITATE, explanation: "page/token-facilitates"},
}

func tokensPage(
	loc doc.Locale, viewer forms.Viewer, department *apiv1.WorkspaceView, tokens []*apiv1.TokenView,
	created *apiv1.CreateTokenResponse, now time.Time,
) forms.Page {
	page := forms.Page{
		Kind: export.DepartmentName(department), Title: loc.Say("page/tokens"),
		Problem: viewer.Problem, Notes: []string{loc.Say("page/tokens-what")},
	}

	var groupOptions []forms.Option
	groupTitlesByID := map[string]string{}
	for _, group := range department.GetInitiatives() {
		groupOptions = append(groupOptions, forms.Option{Value: group.Id, Text: group.Title})
		groupTitlesByID[group.Id] = group.Title
	}

	if created != nil { // the secret is shown only this once
		page.Blocks = append(page.Blocks, loc.Notice("page/token-once", "name", created.Token.Name),
			loc.Copyable("token", created.Secret))
	}

	var lines []doc.Line
	for _, token := range tokens {
		line := doc.Strong(token.Name).Add(": " + loc.Label(token.Right))
		if token.Initiative != "" {
			line = line.Add(" (" + loc.Quoted(groupTitlesByID[token.Initiative]) + ")")
		}

		statusText := tokenLastUseText(loc, token)
		switch {
		case token.WithdrawnAt != nil:
			statusText += " " + loc.Say("page/token-withdrawn", "when", loc.Date(token.WithdrawnAt))
		case !token.ExpiresAt.AsTime().After(now):
			statusText += " " + loc.Say("page/token-expired", "when", loc.Date(token.ExpiresAt))
		default:
			statusText += " " + loc.Say("page/token-until", "when", loc.Date(token.ExpiresAt))
			page.Forms = append(page.Forms, forms.Form{
				Title: token.Name, Explanation: loc.Say("page/token-withdraw-what"), Button: loc.Say("page/token-withdraw"),
				Command: viewer.NewCommandID(), Act: actionRevokeOnTokensPage, Subject: token.Id,
			})
		}

		lines = append(lines, line.Add(". "+statusText))
	}

	page.Blocks = append(page.Blocks, loc.BulletsOr(lines, "page/tokens-none"))
	keepInput := created == nil
	page.Forms = append(newTokenForms(loc, viewer, groupOptions, keepInput, now), page.Forms...)
	return page
}

func tokenLastUseText(loc doc.Locale, token *apiv1.TokenView) string {
	if token.UsedAt == nil {
		return loc.Say("page/token-unused")
	}
	return loc.Say("page/token-used", "when", loc.Date(token.UsedAt))
}

func newTokenForms(
	loc doc.Locale, viewer forms.Viewer, groups []forms.Option, keepInput bool, now time.Time,
) (tokenForms []forms.Form) {
	defaultExpiry := now.AddDate(1, 0, 0).In(doc.Rome).Format(forms.MomentLayout)
	for _, kind := range tokenKinds {
		form := forms.Form{
			Title: loc.Say("page/token-new") + " " + loc.Label(kind.permission), Button: loc.Say("page/token-create"),
			Command: viewer.NewCommandID(), Act: kind.formAction,
			Text: &forms.Field{Label: loc.Say("page/token-name"), Hint: loc.Say("page/token-name-hint"), Required: true},
			Time: &forms.Field{Label: loc.Say("page/token-last"), Value: defaultExpiry, Required: true},
		}

		if kind.explanation != "" {
			form.Explanation = loc.Say(kind.explanation) + " " + loc.Say("page/token-is-seen")
		}

		if kind.permission.NeedsInitiative() {
			if len(groups) == 0 {
				continue
			}
			form.Choice = &forms.ChoiceField{Label: loc.Say("page/token-group"), Options: groups}
		}

		if submitted := viewer.RejectedInput; submitted.Act == kind.formAction && keepInput {
			form.Text.Value, form.Time.Value = submitted.Text, submitted.Time
		}

		tokenForms = append(tokenForms, form)
	}

	return tokenForms
}

// tokenFormResult is the outcome of a form on the API tokens page. The zero value means that there is nothing to
// report.
type tokenFormResult struct {
	problem      string
	rejectedForm forms.Submission
	created      *apiv1.CreateTokenResponse
}

func showTokens(r *site.Request) error { return showTokensWith(r, http.StatusOK, tokenFormResult{}) }

func showTokensWith(r *site.Request, status int, result tokenFormResult) error {
	if err := requireAdministrator(r, apipath.AccountServiceListTokens); err != nil {
		return err
	}

	department, err := site.LoadDepartment(r)
	if err != nil {
		return err
	}
	list, err := rpc.ListTokens.Call(r.Context(), r.API, &apiv1.ListTokensRequest{Workspace: r.Workspace()})
	if err != nil {
		return err
	}

	formState := forms.Viewer{Problem: result.problem, RejectedInput: result.rejectedForm, NewCommandID: site.NewFormID}

	return r.Show(status, tokensPage(r.Locale(), formState, department, list.Tokens, result.created, r.Now()))
}

// changeTokens handles the forms that create or revoke an API token. A new token's secret appears only in this
// response.
func changeTokens(r *site.Request) error {
	form, err := readSubmitted(r)
	if err != nil {
		return err
	}
	if !r.Administers() {
		return access.NotPermitted(apipath.AccountServiceCreateToken)
	}

	var created *apiv1.CreateTokenResponse
	kindIndex := slices.IndexFunc(tokenKinds, func(kind tokenKind) bool { return kind.formAction == form.Act })
	switch {
	case form.Act == actionRevokeOnTokensPage:
		request := &apiv1.WithdrawTokenRequest{Workspace: r.Workspace(), Token: form.Subject}
		_, err = rpc.WithdrawToken.Call(r.Context(), r.API, request)
	case kindIndex >= 0:
		expiry, _ := form.Instant() // nil if the date is invalid
		created, err = rpc.CreateToken.Call(r.Context(), r.API, &apiv1.CreateTokenRequest{
			Workspace: r.Workspace(), Initiative: form.Subject, Name: form.Text, Right: tokenKinds[kindIndex].permission,
			ExpiresAt: expiry,
		})
	default:
		return decider.Refuse("gateway/not-found")
	}
	if err != nil {
		return r.ShowFormError(err, http.StatusUnprocessableEntity, func(status int, problem string) error {
			return showTokensWith(r, status, tokenFormResult{problem: problem, rejectedForm: form})
		})
	}

	return showTokensWith(r, http.StatusOK, tokenFormResult{created: created})
}
