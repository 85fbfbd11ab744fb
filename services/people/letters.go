package people

import (
	"strconv"
	"strings"
	"time"
	_ "time/tzdata" // the clock of the meetings, also where the machine has no list of them

	"tavolo/pkg/catalogue"
)

// Messages to people appear in mailboxes and on locked screens. So they contain nothing about the recipient, the
// group or its topics. Links lead to the page in question if its address reveals nothing either, and otherwise to
// the start page; both require a sign-in.

// rome is the time zone of the meetings.
var rome = func() *time.Location {
	l, err := time.LoadLocation("Europe/Rome")
	if err != nil {
		panic("people: " + err.Error()) // cannot happen: the program embeds the time zones
	}
	return l
}()

// message is the content of an e-mail or a browser notification.
type message struct {
	title, text string
	// short is the text for a locked screen.
	short string
	// page is the path of the linked page, below the public address.
	page string
	// stop is the address that ends the notices with one tap, or "" if there is none yet.
	stop string
}

func (n *news) linkURL(w channel) string { return n.base + "/news/" + n.token(w.id) }

// localizedLink returns the link with the recipient's language.
func (n *news) localizedLink(w channel) string { return n.linkURL(w) + "?lang=" + w.language }

// confirmationMessage returns the message that asks a person to confirm an address.
func (n *news) confirmationMessage(w channel) message {
	say := func(key string, pairs ...string) string { return sentence(w.language, key, pairs...) }
	return message{
		title: say("news/ask-title"),
		text: strings.Join(
			[]string{say("news/hello"), say("news/ask"), n.localizedLink(w), say("news/ask-not"), ""}, "\n\n",
		),
	}
}

// newsMessage returns the message with a person's news.
func (n *news) newsMessage(w channel, told []notice) message {
	say := func(key string, pairs ...string) string { return sentence(w.language, key, pairs...) }
	count := strconv.Itoa(len(told))
	var lines []string
	page := "/"

	if len(told) == 1 && len(told[0].pages) > 0 {
		page = told[0].pages[0]
	}

	for _, t := range told {
		at := t.when
		if t.kind == questionsWait { // people need the last day, not the day of the reminder
			at = t.until
		}
		lines = append(lines, "- "+say("news/"+t.kind, "day", day(w.language, at), "time", at.In(rome).Format("15:04")))
		for _, p := range t.pages {
			lines = append(lines, "  "+n.base+p)
		}
	}

	return message{
		title: say("news/title"), short: say("news/short", "n", count), page: page, stop: n.linkURL(w),
		text: strings.Join(
			[]string{
				say("news/hello"), say("news/new", "n", count), strings.Join(lines, "\n"), say("news/open"), n.base + "/",
				say("news/stop"), n.localizedLink(w), "",
			},
			"\n\n",
		),
	}
}

// day writes a day without its year, in Italian time.
func day(lang string, at time.Time) string {
	at = at.In(rome)
	return sentence(lang, "news/day-"+strconv.Itoa(int(at.Weekday()))) + " " + strconv.Itoa(at.Day()) + " " +
		sentence(lang, "news/month-"+strconv.Itoa(int(at.Month())))
}

func sentence(lang, key string, pairs ...string) string {
	return catalogue.Notices.Say(lang, key, pairs...)
}
