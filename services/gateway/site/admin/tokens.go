package admin

import (
	"net/http"
	"slices"
	"time"

	"tavolo/pkg/decider"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/proto/tavolo/api/v1/apiv1connect"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

// Tokens of programs, for administrators of a department.

// doWithdrawFromList is the act that withdraws a token on this page.
const doWithdrawFromList = "withdraw"

// tokenOffer is an act that creates a token, with the token's right.
type tokenOffer struct {
	Act   string
	Right apiv1.TokenRight
}

// tokenOffers lists the offers in the order of the page.
var tokenOffers = []tokenOffer{
	{"figures", apiv1.TokenRight_TOKEN_RIGHT_FIGURES}, {"feeds", apiv1.TokenRight_TOKEN_RIGHT_FEEDS},
	{"minutes", apiv1.TokenRight_TOKEN_RIGHT_MINUTES},
}

// tokensPage lists the tokens and offers to create and withdraw them. made is a new one, nil if there is none.
func tokensPage(
	l doc.Locale, in forms.Reader, w *apiv1.WorkspaceView, all []*apiv1.TokenView, made *apiv1.CreateTokenResponse,
	now time.Time,
) forms.Page {
	page := forms.Page{
		Kind: l.Say("page/tokens"), Title: doc.PlainText(doc.OwnWords(export.DepartmentName(w))), Problem: in.Problem,
		Notes: []string{l.Say("page/tokens-what")},
	}

	var groups []forms.Option
	titles := map[string]string{}
	for _, i := range w.GetInitiatives() {
		groups = append(groups, forms.Option{Value: i.Id, Text: i.Title})
		titles[i.Id] = i.Title
	}

	if made != nil {
		page.Blocks = append(page.Blocks, l.Notice("page/token-once", "name", made.Token.Name),
			l.Copyable("token", made.Secret))
	}

	var lines []doc.Line
	for _, t := range all {
		line := doc.Strong(t.Name).Add(": " + l.Label(t.Right))
		if t.Initiative != "" {
			line = line.Add(" («" + titles[t.Initiative] + "»)")
		}

		used := l.Say("page/token-unused")
		if t.UsedAt != nil {
			used = l.Say("page/token-used", "when", l.Date(t.UsedAt))
		}

		switch {
		case t.WithdrawnAt != nil:
			used += " " + l.Say("page/token-withdrawn", "when", l.Date(t.WithdrawnAt))
		case !t.ExpiresAt.AsTime().After(now):
			used += " " + l.Say("page/token-expired", "when", l.Date(t.ExpiresAt))
		default:
			used += " " + l.Say("page/token-until", "when", l.Date(t.ExpiresAt))
			page.Forms = append(page.Forms, forms.Form{
				Title: t.Name, Explanation: l.Say("page/token-withdraw-what"), Button: l.Say("page/token-withdraw"),
				Command: in.NewCommandID(), Act: doWithdrawFromList, Subject: t.Id,
			})
		}

		lines = append(lines, line.Add(". "+used))
	}

	page.Blocks = append(page.Blocks, l.BulletsOr(lines, "page/tokens-none"))
	page.Forms = append(newTokenForms(l, in, groups, made == nil, now), page.Forms...)
	return page
}

// newTokenForms returns a form for each right. With keepInput, the last form keeps what the administrator typed.
func newTokenForms(
	l doc.Locale, in forms.Reader, groups []forms.Option, keepInput bool, now time.Time,
) (offers []forms.Form) {
	for _, r := range tokenOffers {
		form := forms.Form{
			Title: l.Say("page/token-new") + " " + l.Label(r.Right), Button: l.Say("page/token-create"),
			Command: in.NewCommandID(), Act: r.Act,
			Text: &forms.Field{Label: l.Say("page/token-name"), Hint: l.Say("page/token-name-hint"), Required: true},
			Time: &forms.Field{
				Label: l.Say("page/token-last"), Value: now.AddDate(1, 0, 0).In(doc.Rome).Format(forms.MomentLayout),
				Required: true,
			},
		}

		if r.Right == apiv1.TokenRight_TOKEN_RIGHT_MINUTES {
			if len(groups) == 0 {
				continue
			}
			form.Choice = &forms.ChoiceField{Label: l.Say("page/token-group"), Options: groups}
		}

		if in.Last.Act == r.Act && keepInput {
			form.Text.Value, form.Time.Value = in.Last.Text, in.Last.Time
		}

		offers = append(offers, form)
	}

	return offers
}

func showTokens(r *site.Request) error {
	return showTokensWith(r, http.StatusOK, "", forms.Submitted{}, nil)
}

// showTokensWith shows the tokens, with the problem and the input of a refused form, or with a new token.
func showTokensWith(
	r *site.Request, status int, problem string, last forms.Submitted, created *apiv1.CreateTokenResponse,
) error {
	if err := requireAdministrator(r, apiv1connect.AccountServiceListTokensProcedure); err != nil {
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

	reader := forms.Reader{Problem: problem, Last: last, NewCommandID: site.NewFormID}
	r.Writer.Header().Set("Cache-Control", "no-store")

	return r.Show(status, tokensPage(r.Locale(), reader, department, list.Tokens, created, time.Now()))
}

// changeTokens creates or withdraws a token. The secret of a new one appears only in this response.
func changeTokens(r *site.Request) error {
	form, err := readSubmitted(r)
	if err != nil {
		return err
	}
	if !r.Administers() {
		return access.NotPermitted(apiv1connect.AccountServiceCreateTokenProcedure)
	}

	var created *apiv1.CreateTokenResponse
	offer := slices.IndexFunc(tokenOffers, func(offer tokenOffer) bool { return offer.Act == form.Act })
	switch {
	case form.Act == doWithdrawFromList:
		request := &apiv1.WithdrawTokenRequest{Workspace: r.Workspace(), Token: form.Subject}
		_, err = rpc.WithdrawToken.Call(r.Context(), r.API, request)
	case offer >= 0:
		expiry, _ := form.Instant()
		created, err = rpc.CreateToken.Call(r.Context(), r.API, &apiv1.CreateTokenRequest{
			Workspace: r.Workspace(), Initiative: form.Subject, Name: form.Text, Right: tokenOffers[offer].Right,
			ExpiresAt: expiry,
		})
	default:
		return decider.Refuse("gateway/not-found")
	}
	if err != nil {
		return r.Explain(err, http.StatusUnprocessableEntity, func(status int, problem string) error {
			return showTokensWith(r, status, problem, form, nil)
		})
	}

	return showTokensWith(r, http.StatusOK, "", forms.Submitted{}, created)
}
