package public

import (
	"net"
	"net/http"
	"net/url"
	"slices"

	"tavolo/services/gateway/access"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
)

// The instructions for the feeds, for associations that have never used one. They are public.

// feedsPage builds the page. base is the address of this server, and readers
// that of its NATS, or "" if it is not accessible.
func feedsPage(l doc.Locale, base, readers string) doc.Document {
	document := doc.Document{
		Kind: "Tavolo", Title: l.Plain("page/feeds"),
		Actions: doc.Line{
			l.Link("page/open-public", "/public"), l.Link("page/feeds-sample-atom", "/feeds/sample.atom"),
			l.Link("page/feeds-sample-json", "/feeds/sample.json"),
		},
	}

	copied := l.Copyable
	curl := func(id, path, more string) doc.Block {
		return copied(id, "curl "+more+"-H \"Authorization: Bearer $TOKEN\" \""+base+path+"\"")
	}

	paragraph := l.Paragraph
	overNATS := []doc.Block{paragraph("page/feeds-nats-closed")}
	if readers != "" { // any user name works, except those of services
		// --password= allows tokens that begin with a dash. A request lasts
		// up to 30 s and ends with an empty message.
		nats := "nats --server " + readers + ` --user association --password="$TOKEN" --inbox-prefix "feed.$ID" --timeout 40s`
		overNATS = []doc.Block{paragraph("page/feeds-nats"), copied("nats-id", "ID=..."),
			copied("nats", nats+` request "ask.$ID" '{"after":"0"}' --wait-for-empty --reply-timeout 40s`),
			paragraph("page/feeds-nats-again")}
	}

	program := slices.Concat([]doc.Block{
		paragraph("page/feeds-entries"), curl("entries", "/v1/feeds/entries?after=0", ""),
		paragraph("page/feeds-events"), curl("events", "/v1/feeds/events", "-N "),
		paragraph("page/feeds-live"), copied("live", "{\"after\":\"0\"}"),
	}, overNATS, []doc.Block{paragraph("page/feeds-webhooks"), curl("keys", "/v1/feeds/keys", "")})

	document.Feed = "/public/feed.atom"
	document.Blocks = []doc.Block{
		paragraph("page/feeds-what"),
		l.Section(
			"ways", "page/feeds-ways",
			append([]doc.Block{paragraph("page/feeds-free")}, publicFeedLinks(l, base, "/public")...)...,
		),
		l.Section("code", "page/feeds-code", paragraph("page/feeds-code-why"),
			doc.Numbered(l.Lines("page/feeds-step-1", "page/feeds-step-2", "page/feeds-step-3")),
			doc.Paragraph(doc.Line{l.Link("page/feeds-code-give", "/following")})),
		l.Section(
			"reader", "page/feeds-reader-code", paragraph("page/feeds-reader-how"), copied("atom", base+"/v1/feeds/atom"),
			copied("json", base+"/v1/feeds/json"), paragraph("page/feeds-basic"),
		),
		l.Section(
			"program", "page/feeds-program",
			append([]doc.Block{copied("token", "TOKEN=..."), paragraph("page/feeds-token")}, program...)...,
		),
		l.Section(
			"promises", "page/feeds-promises",
			doc.Bullets(l.Lines(
				"page/feeds-promise-order", "page/feeds-promise-id", "page/feeds-promise-again", "page/feeds-promise-people",
				"page/feeds-promise-recall",
			)),
		),
	}

	doc.SetLevels(document.Blocks, 2)
	return document
}

// publicFeedLinks returns the three ways to follow public data without a token, with the addresses below path.
func publicFeedLinks(l doc.Locale, base, path string) []doc.Block {
	return []doc.Block{
		l.Section(
			"news", "page/feeds-reader", l.Paragraph("page/feeds-reader-free"),
			l.Copyable("public-atom", base+path+"/feed.atom"),
		),
		l.Section(
			"calendar", "page/feeds-calendar", l.Paragraph("page/feeds-calendar-free"),
			l.Copyable("public-ics", base+path+"/calendar.ics"),
		),
		l.Section("mail", "page/feeds-mail", l.Paragraph("page/feeds-mail-how")),
	}
}

func showFeeds(r *site.Request) error {
	if err := r.Authenticate(); err != nil {
		return err
	}
	base := r.Visit().Base
	return r.Show(http.StatusOK, feedsPage(r.Locale(), base, reachableNATS(r.ReadersURL, base)))
}

// reachableNATS returns the NATS address for a client that reached the server at base, or "" if that client cannot
// reach NATS.
func reachableNATS(readersURL, base string) string {
	address, err := url.Parse(readersURL)
	if err != nil || readersURL == "" {
		return ""
	}
	server, err := url.Parse(base)
	if err != nil {
		return ""
	}

	switch host := address.Hostname(); {
	case host == "":
		address.Host = net.JoinHostPort(server.Hostname(), address.Port())
	case access.IsLoopback(host) && !access.IsLoopback(server.Hostname()): // the client is on another machine
		return ""
	}

	return address.String()
}
