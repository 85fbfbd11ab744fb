package pages

import "slices"

// The instructions for the feeds, for associations that have never used one. They are public.

// Feeds builds the page. base is the address of this server, and readers
// that of its NATS, or "" if it is not accessible.
func Feeds(lang, base, readers string) Doc {
	l := locale(lang)
	doc := Doc{Kind: "Tavolo", Title: l.Plain("page/feeds"), Actions: Line{l.Link("page/open-public", "/public"), l.Link("page/feeds-sample-atom", "/feeds/sample.atom"), l.Link("page/feeds-sample-json", "/feeds/sample.json")}}

	copied := l.Copyable
	curl := func(id, path, more string) Block {
		return copied(id, "curl "+more+"-H \"Authorization: Bearer $TOKEN\" \""+base+path+"\"")
	}

	paragraph := l.Paragraph
	overNATS := []Block{paragraph("page/feeds-nats-closed")}
	if readers != "" { // any user name works, except those of services
		// --password= allows tokens that begin with a dash. A request lasts
		// up to 30 s and ends with an empty message.
		nats := "nats --server " + readers + ` --user association --password="$TOKEN" --inbox-prefix "feed.$ID" --timeout 40s`
		overNATS = []Block{paragraph("page/feeds-nats"), copied("nats-id", "ID=..."),
			copied("nats", nats+` request "ask.$ID" '{"after":"0"}' --wait-for-empty --reply-timeout 40s`), paragraph("page/feeds-nats-again")}
	}

	program := slices.Concat([]Block{
		paragraph("page/feeds-entries"), curl("entries", "/v1/feeds/entries?after=0", ""),
		paragraph("page/feeds-events"), curl("events", "/v1/feeds/events", "-N "),
		paragraph("page/feeds-live"), copied("live", "{\"after\":\"0\"}"),
	}, overNATS, []Block{paragraph("page/feeds-webhooks"), curl("keys", "/v1/feeds/keys", "")})

	doc.Feed = "/public/feed.atom"
	doc.Blocks = []Block{
		paragraph("page/feeds-what"),
		l.Section("ways", "page/feeds-ways", append([]Block{paragraph("page/feeds-free")}, publicFeedLinks(l, base, "/public")...)...),
		l.Section("code", "page/feeds-code", paragraph("page/feeds-code-why"), numbered(l.Lines("page/feeds-step-1", "page/feeds-step-2", "page/feeds-step-3")),
			para(Line{l.Link("page/feeds-code-give", "/following")})),
		l.Section("reader", "page/feeds-reader-code", paragraph("page/feeds-reader-how"), copied("atom", base+"/v1/feeds/atom"), copied("json", base+"/v1/feeds/json"), paragraph("page/feeds-basic")),
		l.Section("program", "page/feeds-program", append([]Block{copied("token", "TOKEN=..."), paragraph("page/feeds-token")}, program...)...),
		l.Section("promises", "page/feeds-promises", bullets(l.Lines("page/feeds-promise-order", "page/feeds-promise-id", "page/feeds-promise-again", "page/feeds-promise-people", "page/feeds-promise-recall"))),
	}

	setLevels(doc.Blocks, 2)
	return doc
}

// publicFeedLinks returns the three ways to follow public data without a token, with the addresses below path.
func publicFeedLinks(l locale, base, path string) []Block {
	return []Block{
		l.Section("news", "page/feeds-reader", l.Paragraph("page/feeds-reader-free"), l.Copyable("public-atom", base+path+"/feed.atom")),
		l.Section("calendar", "page/feeds-calendar", l.Paragraph("page/feeds-calendar-free"), l.Copyable("public-ics", base+path+"/calendar.ics")),
		l.Section("mail", "page/feeds-mail", l.Paragraph("page/feeds-mail-how")),
	}
}
