package pages

import apiv1 "tavolo/proto/tavolo/api/v1"

// The acts on a contribution.
var (
	DoCorrect     = DeclareAct("correct", ActTexts{Title: "page/do-correct", Explanation: "page/do-correct-what", TextLabel: "page/do-correct-text", Button: "page/do-correct-yes", IfEmpty: "page/lacks-text"})
	DoWithdraw    = DeclareAct("withdraw", ActTexts{Title: "page/do-withdraw", Explanation: "page/do-withdraw-what", Button: "page/do-withdraw-yes"})
	DoForgetWords = DeclareAct("forget", ActTexts{Title: "page/do-forget", Explanation: "page/do-forget-what", TextLabel: "page/do-forget-text", Button: "page/do-forget-yes", IfEmpty: "page/lacks-reason"})
)

// WordsActs builds the page with the acts on contributions that the reader made or typed for another person;
// administrators of the data see all contributions.
func WordsActs(lang string, in FormReader, s *apiv1.SessionView) FormPage {
	l := locale(lang)
	p := newGroupPeople(l, s.GetSeats())
	page := FormPage{
		Kind: l.say("page/my-words"), Title: s.GetSession().GetTitle(), Problem: in.Problem,
		Links: sessionLinks(l, in.Workspace, s.GetSession().GetId()),
	}

	for _, i := range s.GetItems() {
		for _, c := range i.Contributions {
			mine := in.Me != "" && c.By == in.Me
			typed := in.Me != "" && c.EnteredBy == in.Me && !mine
			hasWords := c.Text != "" || c.WordsGone == apiv1.WordsGone_WORDS_GONE_HIDDEN ||
				c.WordsGone == apiv1.WordsGone_WORDS_GONE_WITHHELD
			who := i.Id + " " + n(c.Number)
			title := []string{"item", i.Title, "n", n(c.Number)}

			if in.AdministersData && !mine && hasWords {
				page.Forms = append(page.Forms, in.form(l, DoForgetWords, who, c.Text, "", title...))
			}
			if !mine && (!typed || len(s.ApprovedBy) > 0) {
				continue
			}

			if c.Text != "" {
				f := in.form(l, DoCorrect, who, "", c.Text, title...)
				if typed {
					f.Says = l.say("page/do-correct-typing", "who", p.name(c.By))
				}
				page.Forms = append(page.Forms, f)
			}

			if mine && hasWords {
				f := in.form(l, DoWithdraw, who, c.HiddenReason, "", title...)
				if missing := p.missingWords(c.WordsGone); missing != "" {
					f.Says = missing + " " + f.Says
				}
				page.Forms = append(page.Forms, f)
			}
		}
	}

	return page.noteIfEmpty(l)
}
