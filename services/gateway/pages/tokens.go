package pages

import (
	"time"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Tokens of programs, for administrators of a department.

// TokenRights maps the acts that create a token to its right, in the order of the page. DoWithdraw withdraws one.
var TokenRights = []struct {
	Do    string
	Right apiv1.TokenRight
}{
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
		Kind: l.say("page/tokens"), Title: text(ownWords(DepartmentName(w))), Problem: in.Problem,
		Says: []string{l.say("page/tokens-what")},
	}
	groups, titles := []FormOption{}, map[string]string{}

	for _, i := range w.GetInitiatives() {
		groups, titles[i.Id] = append(groups, FormOption{Value: i.Id, Text: i.Title}), i.Title
	}

	if made != nil {
		page.Blocks = append(page.Blocks, notice(l.say("page/token-once", "name", made.Token.Name)),
			Block{Code: &Code{ID: "token", Text: made.Secret, Copy: l.say("page/copy"), Copied: l.say("page/copied")}})
	}

	var lines []Line
	for _, t := range all {
		line := append(strong(t.Name), Piece{Text: ": " + l.label(t.Right)})
		if t.Initiative != "" {
			line = append(line, Piece{Text: " («" + titles[t.Initiative] + "»)"})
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
				Command: in.Command(), Do: DoWithdraw, Who: t.Id,
			})
		}

		lines = append(lines, append(line, Piece{Text: ". " + used}))
	}

	if len(lines) > 0 {
		page.Blocks = append(page.Blocks, bullets(lines))
	} else {
		page.Blocks = append(page.Blocks, emptyNote(l.say("page/tokens-none")))
	}

	var offers []Form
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

		if in.Last.Do == r.Do && made == nil {
			form.Text.Value, form.When.Value = in.Last.Text, in.Last.When
		}

		offers = append(offers, form)
	}

	page.Forms = append(offers, page.Forms...)
	return page
}
