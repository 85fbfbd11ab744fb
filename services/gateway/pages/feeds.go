package pages

import "slices"

// The instructions for the feeds, for associations that have never used one. They are public.

// Feeds builds the page. base is the address of this server, and readers
// that of its NATS, or "" if it is not accessible.
func Feeds(lang, base, readers string) Doc {
	l := locale(lang)
	doc := Doc{Kind: "Tavolo", Title: plain(l.say("page/feeds")), Actions: Line{{Text: l.say("page/open-public"), Href: "/public"}, {Text: l.say("page/feeds-sample-atom"), Href: "/feeds/sample.atom"}, {Text: l.say("page/feeds-sample-json"), Href: "/feeds/sample.json"}}}

	copied := func(id, text string) Block {
		return Block{Code: &Code{ID: id, Text: text, Copy: l.say("page/copy"), Copied: l.say("page/copied")}}
	}

	curl := func(id, path, more string) Block {
		return copied(id, "curl "+more+"-H \"Authorization: Bearer $TOKEN\" \""+base+path+"\"")
	}

	paragraph := func(key string) Block { return para(plain(l.say(key))) }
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
		section("ways", plain(l.say("page/feeds-ways")), append([]Block{paragraph(
			"page/feeds-free",
		)}, publicFeedLinks(l, base, "/public")...)...),
		section("code", plain(l.say("page/feeds-code")), paragraph("page/feeds-code-why"), numbered([]Line{plain(l.say("page/feeds-step-1")), plain(l.say("page/feeds-step-2")), plain(l.say("page/feeds-step-3"))}),
			para(Line{{Text: l.say("page/feeds-code-give"), Href: "/following"}})),
		section("reader", plain(l.say("page/feeds-reader-code")), paragraph("page/feeds-reader-how"), copied("atom", base+"/v1/feeds/atom"), copied("json", base+"/v1/feeds/json"), paragraph("page/feeds-basic")),
		section("program", plain(l.say("page/feeds-program")), append([]Block{copied("token", "TOKEN=..."), paragraph("page/feeds-token")}, program...)...),
		section("promises", plain(l.say("page/feeds-promises")), bullets([]Line{plain(l.say("page/feeds-promise-order")), plain(l.say("page/feeds-promise-id")), plain(l.say("page/feeds-promise-again")),
			plain(l.say("page/feeds-promise-people")), plain(l.say("page/feeds-promise-recall"))})),
	}

	level(doc.Blocks, 2)
	return doc
}

// publicFeedLinks returns the three ways to follow public data without a token, with the addresses below path.
func publicFeedLinks(l locale, base, path string) []Block {
	copied := func(id, text string) Block {
		return Block{Code: &Code{ID: id, Text: text, Copy: l.say("page/copy"), Copied: l.say("page/copied")}}
	}

	return []Block{
		section("news", plain(l.say("page/feeds-reader")), para(plain(l.say("page/feeds-reader-free"))), copied("public-atom", base+path+"/feed.atom")),
		section("calendar", plain(l.say("page/feeds-calendar")), para(plain(l.say("page/feeds-calendar-free"))), copied("public-ics", base+path+"/calendar.ics")),
		section("mail", plain(l.say("page/feeds-mail")), para(plain(l.say("page/feeds-mail-how")))),
	}
}
