package feed

import (
	"encoding/xml"
	"fmt"
	"slices"
	"strings"
	"time"

	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// This file writes Atom (RFC 4287) with paging as in RFC 5005. Readers subscribe to the newest page, and prev-archive
// links lead to older pages, so a reader can catch up after a long absence. An entry that refers to an earlier entry
// links to it with rel=related. As in JSON Feed, the publication time of an entry is when it was released; the date of
// the decision is in its text.

type atomFeed struct {
	XMLName          xml.Name         `xml:"http://www.w3.org/2005/Atom feed"`
	Lang             string           `xml:"xml:lang,attr"`
	HistoryNamespace string           `xml:"xmlns:fh,attr"`
	ID               string           `xml:"id"`
	Title            string           `xml:"title"`
	Updated          string           `xml:"updated"`
	Author           atomAuthor       `xml:"author"`
	Links            []atomLink       `xml:"link"`
	Archive          *struct{}        `xml:"fh:archive"`
	Checkpoints      *atomCheckpoints `xml:"checkpoints"`
	Entries          []atomEntry      `xml:"entry"`
}

// atomCheckpoints holds the signed checkpoints of the event log, for `tavolo verify`. Feed readers ignore the element
// because it has its own namespace.
type atomCheckpoints struct {
	Namespace string `xml:"xmlns,attr"`
	Text      string `xml:",chardata"`
}

type atomAuthor struct {
	Name string `xml:"name"`
}

type atomLink struct {
	Rel  string `xml:"rel,attr"`
	Type string `xml:"type,attr,omitempty"`
	Href string `xml:"href,attr"`
}

type atomCategory struct {
	Term string `xml:"term,attr"`
}

type atomEntry struct {
	ID         string         `xml:"id"`
	Title      string         `xml:"title"`
	Updated    string         `xml:"updated"`
	Published  string         `xml:"published"`
	Links      []atomLink     `xml:"link"`
	Categories []atomCategory `xml:"category"`
	Content    atomText       `xml:"content"`
}

type atomText struct {
	Type string `xml:"type,attr"`
	Text string `xml:",chardata"`
}

// historyNamespace is the XML namespace for paged and archived feeds (RFC 5005).
const historyNamespace = "http://purl.org/syndication/history/1.0"

// checkpointsNamespace is the XML namespace of the checkpoints element.
const checkpointsNamespace = "urn:tavolo:checkpoints"

// Atom formats one page of entries, sorted newest first, as an Atom feed. before and limit are the paging parameters of
// the request: the page has entries with numbers below before, or the newest entries if before is 0.
func Atom(site Site, lang string, page *feedv1.PullResponse, before, limit uint64) ([]byte, error) {
	const mediaType = "application/atom+xml"
	path, homePath := site.paths("atom")

	pageURL := func(before uint64) string {
		return site.Query(path, "before", formatNonZero(before), "limit", formatNonZero(limit), "lang", lang)
	}

	document := atomFeed{
		Lang: languageTag(lang), HistoryNamespace: historyNamespace, ID: Tag(site.Authority, "feeds/"+page.Subscription),
		Title: removeInvalidXML(site.title(lang)), Author: atomAuthor{Name: "Tavolo"},
		Updated: formatTime(time.Unix(0, 0)), // raised below to the time of the latest entry
		Links: []atomLink{
			{Rel: "self", Type: mediaType, Href: pageURL(before)},
			{Rel: "alternate", Type: "text/html", Href: site.homeURL(homePath)},
			{Rel: "current", Type: mediaType, Href: pageURL(0)},
		},
	}
	if before > 0 { // an older page never changes, so mark it as an archive (RFC 5005)
		document.Archive = &struct{}{}
	} else if site.Sealed != "" {
		document.Checkpoints = &atomCheckpoints{Namespace: checkpointsNamespace, Text: "\n" + site.Sealed}
	}

	if page.More && len(page.Entries) > 0 {
		olderPage := pageURL(page.Entries[len(page.Entries)-1].N)
		document.Links = append(document.Links,
			atomLink{Rel: "prev-archive", Type: mediaType, Href: olderPage},
			atomLink{Rel: "next", Type: mediaType, Href: olderPage})
	}

	for _, combined := range combineFollowUps(page) {
		entry := newAtomEntry(site, lang, combined)
		document.Updated = max(document.Updated, entry.Updated)
		document.Entries = append(document.Entries, entry)
	}

	encoded, err := xml.MarshalIndent(document, "", " ")
	if err != nil {
		return nil, fmt.Errorf("feed: encode Atom: %w", err)
	}

	return slices.Concat([]byte(xml.Header), encoded, []byte("\n")), nil
}

func newAtomEntry(site Site, lang string, combined combinedEntry) atomEntry {
	source := combined.Entry
	entry := atomEntry{
		ID: source.Id, Title: removeInvalidXML(Title(lang, source)),
		Updated: formatTime(combined.updated), Published: formatTime(combined.published),
		Links:   []atomLink{{Rel: "alternate", Type: "text/html", Href: site.link(source.Page)}},
		Content: atomText{Type: "text", Text: removeInvalidXML(contentText(lang, source))},
	}

	if source.About != source.Id {
		entry.Links = append(entry.Links, atomLink{Rel: "related", Href: source.About})
	}
	for _, tag := range tags(source) {
		entry.Categories = append(entry.Categories, atomCategory{tag})
	}

	return entry
}

func removeInvalidXML(text string) string {
	return strings.Map(func(r rune) rune {
		isControl := r < 0x20 && r != '\t' && r != '\n' && r != '\r'
		if isControl || r == 0xFFFE || r == 0xFFFF {
			return -1
		}
		return r
	}, text)
}
