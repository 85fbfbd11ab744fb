package public

import (
	"net"
	"net/http"
	"net/url"
	"slices"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/feed"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/site"
)

// This file serves the public instructions for the feeds. They are written for associations that have never used a feed.

func feedsPage(loc doc.Locale, base, natsURL string, offersMail bool) doc.Document {
	document := doc.Document{
		Kind: "Tavolo", Title: loc.Plain("page/feeds"),
		Actions: doc.Line{
			loc.Link("page/open-public", "/public"), loc.Link("page/feeds-sample-atom", "/feeds/sample.atom"),
			loc.Link("page/feeds-sample-json", "/feeds/sample.json"),
		},
	}

	codeBlock, paragraph := loc.Copyable, loc.Paragraph
	curl := func(id, path, flags string) doc.Block {
		return codeBlock(id, "curl "+flags+`-H "Authorization: Bearer $TOKEN" "`+base+path+`"`)
	}

	apiBlocks := slices.Concat([]doc.Block{
		paragraph("page/feeds-entries-free"), codeBlock("public-entries", `curl "`+base+`/public/entries.json?after=0"`),
		codeBlock("token", "TOKEN=..."), paragraph("page/feeds-token"),
		paragraph("page/feeds-entries"), curl("entries", "/v1/feeds/entries?after=0", ""),
		paragraph("page/feeds-events"), curl("events", "/v1/feeds/events", "-N "),
		paragraph("page/feeds-live"), codeBlock("live", "{\"after\":\"0\"}"),
	}, natsInstructions(loc, natsURL), []doc.Block{
		paragraph("page/feeds-webhook-add"),
		curl("webhook", apipath.FeedServiceAddWebhook, `--json '{"url":"https://example.org/tavolo"}' `),
		paragraph("page/feeds-webhook-type"), codeBlock("type", feed.CloudEventType),
		paragraph("page/feeds-webhooks"), curl("keys", "/v1/feeds/keys", ""),
	})

	publicBlocks := []doc.Block{paragraph("page/feeds-free")}
	if offersMail {
		publicBlocks = append(publicBlocks, loc.Section("mail", "page/feeds-mail", paragraph("page/summary-what"),
			doc.Paragraph(doc.Line{loc.Link("page/summary-get", "/summaries")})))
	}
	publicBlocks = append(publicBlocks,
		loc.Section("news", "page/feeds-reader",
			paragraph("page/feeds-reader-free"), codeBlock("public-atom", base+feedAddress(loc, nil))),
		loc.Section("calendar", "page/feeds-calendar",
			paragraph("page/feeds-calendar-free"), codeBlock("public-ics", base+calendarAddress(loc, nil))))
	guarantees := loc.Lines("page/feeds-promise-order", "page/feeds-promise-id", "page/feeds-promise-again",
		"page/feeds-promise-people", "page/feeds-promise-recall")

	document.Feed = feedAddress(loc, nil)
	document.Add(
		paragraph("page/feeds-what"),
		loc.Section("ways", "page/feeds-ways", publicBlocks...),
		loc.Section("code", "page/feeds-code", paragraph("page/feeds-code-why"),
			doc.Numbered(loc.Lines("page/feeds-step-1", "page/feeds-step-2", "page/feeds-step-3")),
			doc.Paragraph(doc.Line{loc.Link("page/feeds-code-give", "/following")})),
		loc.Section("reader", "page/feeds-reader-code", paragraph("page/feeds-reader-how"),
			codeBlock("atom", base+"/v1/feeds/atom"), codeBlock("json", base+"/v1/feeds/json"),
			paragraph("page/feeds-basic")),
		loc.Section("program", "page/feeds-program", apiBlocks...),
		loc.Section("promises", "page/feeds-promises", doc.Bullets(guarantees)),
	)

	return document
}

func natsInstructions(loc doc.Locale, natsURL string) []doc.Block {
	if natsURL == "" {
		return []doc.Block{loc.Paragraph("page/feeds-nats-closed")}
	}

	// Any user name will do except the name of a Tavolo service. The form --password=X also works if X begins with "-".
	shellCommand := "nats --server " + natsURL +
		` --user association --password="$TOKEN" --inbox-prefix "feed.$ID" --timeout 40s`
	// The server replies for up to 30 s, and then sends an empty message.
	requestArgs := ` request "ask.$ID" '{"after":"0"}' --wait-for-empty --reply-timeout 40s`
	return []doc.Block{
		loc.Paragraph("page/feeds-nats"), loc.Copyable("nats-id", "ID=..."), loc.Copyable("nats", shellCommand+requestArgs),
		loc.Paragraph("page/feeds-nats-again"),
	}
}

func showFeeds(r *site.Request) error {
	if err := r.Authenticate(); err != nil {
		return err
	}
	base := r.AccessContext().Base
	return r.Show(http.StatusOK, feedsPage(r.Locale(), base, natsURLForClient(r.ReadersURL, base), offersMail(r)))
}

// natsURLForClient returns the NATS URL to show to a client, or "" if that client cannot reach NATS. configuredURL is
// the configured NATS URL, and serverURL is the URL at which the client reached this server.
func natsURLForClient(configuredURL, serverURL string) string {
	natsURL, err := url.Parse(configuredURL)
	if err != nil || configuredURL == "" {
		return ""
	}
	server, err := url.Parse(serverURL)
	if err != nil {
		return ""
	}

	natsHost := natsURL.Hostname()
	switch {
	case natsHost == "": // only a port is configured, so use this server's host
		natsURL.Host = net.JoinHostPort(server.Hostname(), natsURL.Port())
	case access.IsLoopback(natsHost) && !access.IsLoopback(server.Hostname()): // the client is on another machine
		return ""
	}

	return natsURL.String()
}
