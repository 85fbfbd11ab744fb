package pages

import (
	"time"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Tokens of programs, for administrators of a department.

// doWithdrawFromList is the act that withdraws a token on this page.
const doWithdrawFromList = "withdraw"

// tokenOffer is an act that creates a token, with the token's right.
type tokenOffer = struct {
	Do    string
	Right apiv1.TokenRight
}

// TokenRights lists the offers in the order of the page.
var TokenRights = []tokenOffer{
	{"figures", apiv1.TokenRight_TOKEN_RIGHT_FIGURES}, {"feeds", apiv1.TokenRight_TOKEN_RIGHT_FEEDS},
	{"minutes", apiv1.TokenRight_TOKEN_RIGHT_MINUTES},
}

// TokensPage lists the tokens and offers to create and withdraw them. made is a new one, nil if there is none.
func TokensPage(
	lang string, in FormReader, w *apiv1.WorkspaceView, all []*apiv1.TokenView, made *apiv1.CreateTokenResponse,
	now time.Time,
) FormPage {
	l := locale(lang)
	page := FormPage{
		Kind: l.say("page/tokens"), Title: plainText(ownWords(DepartmentName(w))), Problem: in.Problem,
		Says: []string{l.say("page/tokens-what")},
	}

	var groups []FormOption
	titles := map[string]string{}
	for _, i := range w.GetInitiatives() {
		groups = append(groups, FormOption{Value: i.Id, Text: i.Title})
		titles[i.Id] = i.Title
	}

	if made != nil {
		page.Blocks = append(page.Blocks, l.Notice("page/token-once", "name", made.Token.Name),
			l.Copyable("token", made.Secret))
	}

	var lines []Line
	for _, t := range all {
		line := strong(t.Name).Add(": " + l.label(t.Right))
		if t.Initiative != "" {
			line = line.Add(" («" + titles[t.Initiative] + "»)")
		}

		used := l.say("page/token-unused")
		if t.UsedAt != nil {
			used = l.say("page/token-used", "when", l.date(t.UsedAt))
		}

		switch {
		case t.WithdrawnAt != nil:
			used += " " + l.say("page/token-withdrawn", "when", l.date(t.WithdrawnAt))
		case !t.ExpiresAt.AsTime().After(now):
			used += " " + l.say("page/token-expired", "when", l.date(t.ExpiresAt))
		default:
			used += " " + l.say("page/token-until", "when", l.date(t.ExpiresAt))
			page.Forms = append(page.Forms, Form{
				Title: t.Name, Says: l.say("page/token-withdraw-what"), Button: l.say("page/token-withdraw"),
				Command: in.Command(), Do: doWithdrawFromList, Who: t.Id,
			})
		}

		lines = append(lines, line.Add(". "+used))
	}

	page.Blocks = append(page.Blocks, l.BulletsOr(lines, "page/tokens-none"))
	page.Forms = append(newTokenForms(l, in, groups, made == nil, now), page.Forms...)
	return page
}

// newTokenForms returns a form for each right. With keepInput, the last form keeps what the administrator typed.
func newTokenForms(l locale, in FormReader, groups []FormOption, keepInput bool, now time.Time) (offers []Form) {
	for _, r := range TokenRights {
		form := Form{
			Title: l.say("page/token-new") + " " + l.label(r.Right), Button: l.say("page/token-create"),
			Command: in.Command(), Do: r.Do,
			Text: &Field{Label: l.say("page/token-name"), Hint: l.say("page/token-name-hint"), Must: true},
			When: &Field{Label: l.say("page/token-last"), Value: now.AddDate(1, 0, 0).In(rome).Format(momentLayout), Must: true},
		}

		if r.Right == apiv1.TokenRight_TOKEN_RIGHT_MINUTES {
			if len(groups) == 0 {
				continue
			}
			form.Choice = &ChoiceField{Label: l.say("page/token-group"), Options: groups}
		}

		if in.Last.Do == r.Do && keepInput {
			form.Text.Value, form.When.Value = in.Last.Text, in.Last.When
		}

		offers = append(offers, form)
	}

	return offers
}
