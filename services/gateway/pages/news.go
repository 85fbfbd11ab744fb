package pages

// The acts on the page behind the links in notices.
const (
	DoConfirmNews = "news-confirm"
	DoStopNews    = "news-stop"
)

// NewsPage builds the page behind a link in a notice. It does not reveal the recipient.
func NewsPage(lang string, known, confirmed, stopped bool) FormPage {
	l := locale(lang)
	page := FormPage{Kind: "Tavolo", Title: l.say("page/news")}
	add := func(do, button string) { page.Forms = append(page.Forms, Form{Do: do, Button: l.say(button)}) }
	switch {
	case stopped:
		page.Says = []string{l.say("page/news-stopped")}
	case !known:
		page.Says = []string{l.say("page/news-gone")}
	case !confirmed:
		page.Says = []string{l.say("page/news-confirm")}
		add(DoConfirmNews, "page/news-confirm-yes")
		add(DoStopNews, "page/news-confirm-no")
	default:
		page.Says = []string{l.say("page/news-on")}
		add(DoStopNews, "page/news-stop-yes")
	}

	return page
}
