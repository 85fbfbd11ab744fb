package feed

import (
	"bytes"
	"encoding/xml"
	"strings"
	"time"

	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Atom (RFC 4287) with paging by RFC 5005. Readers subscribe to the newest page; prev-archive links lead page by
// page to older entries, so that a reader finds them all after a long absence. An entry that refers to an earlier
// one links to it with rel=related. In every format an entry is published when it was recorded; the day of the
// decision is in its text.

type atomFeed struct {
	XMLName xml.Name    `xml:"http://www.w3.org/2005/Atom feed"`
	Lang    string      `xml:"xml:lang,attr"`
	History string      `xml:"xmlns:fh,attr"`
	ID      string      `xml:"id"`
	Title   string      `xml:"title"`
	Updated string      `xml:"updated"`
	Author  atomAuthor  `xml:"author"`
	Links   []atomLink  `xml:"link"`
	Archive *struct{}   `xml:"fh:archive"`
	Sealed  *atomSealed `xml:"checkpoints"`
	Entries []atomEntry `xml:"entry"`
}

// atomSealed holds the checkpoints for `tavolo verify`. Feed readers ignore elements of other namespaces.
type atomSealed struct {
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

// historyNamespace is the namespace of RFC 5005.
const historyNamespace = "http://purl.org/syndication/history/1.0"

// sealedNamespace is Tavolo's own namespace. It is a name, not an address.
const sealedNamespace = "urn:tavolo:checkpoints"

// Atom writes a page, newest entry first, from the response to a pull with newest_first. before is the number
// below which the page's entries had to be, 0 for the newest page. A page with before is an archive: its entries
// never change, and none are added.
func Atom(s Site, lang string, p *feedv1.PullResponse, before, limit uint64) ([]byte, error) {
	const kind = "application/atom+xml"
	path, home := s.feed("atom")

	at := func(before uint64) string {
		return s.Query(path, "before", number(before), "limit", number(limit), "lang", lang)
	}

	f := atomFeed{Lang: language(lang), History: historyNamespace, ID: Tag(s.Authority, "feeds/"+p.Subscription), Title: clean(s.title(lang)),
		Updated: instant(time.Unix(0, 0)), Author: atomAuthor{"Tavolo"},
		Links: []atomLink{{"self", kind, at(before)}, {"alternate", "text/html", s.link(home)}, {"current", kind, at(0)}}}
	if before > 0 {
		f.Archive = &struct{}{}
	} else if s.Sealed != "" {
		f.Sealed = &atomSealed{sealedNamespace, "\n" + s.Sealed}
	}

	if p.More && len(p.Entries) > 0 {
		older := at(p.Entries[len(p.Entries)-1].N)
		f.Links = append(f.Links, atomLink{"prev-archive", kind, older}, atomLink{"next", kind, older})
	}

	for _, e := range combineFollowUps(p.Entries) {
		x := e.Entry
		entry := atomEntry{ID: x.Id, Title: clean(Title(lang, x)), Updated: instant(e.updated), Published: instant(e.published),
			Links:   []atomLink{{"alternate", "text/html", s.link(x.Page)}},
			Content: atomText{"text", clean(strings.Join(append([]string{Title(lang, x)}, Lines(lang, x)...), "\n"))}}

		if x.About != x.Id {
			entry.Links = append(entry.Links, atomLink{"related", "", x.About})
		}

		for _, t := range tags(x) {
			entry.Categories = append(entry.Categories, atomCategory{t})
		}

		f.Updated = max(f.Updated, entry.Updated)
		f.Entries = append(f.Entries, entry)
	}

	var b bytes.Buffer
	b.WriteString(xml.Header)
	e := xml.NewEncoder(&b)
	e.Indent("", " ")

	if err := e.Encode(f); err != nil {
		return nil, err
	}

	b.WriteByte('\n')
	return b.Bytes(), nil
}

// clean removes the characters that XML does not allow.
func clean(text string) string {
	return strings.Map(func(r rune) rune {
		if r < 0x20 && r != '\t' && r != '\n' && r != '\r' || r == 0xFFFE || r == 0xFFFF {
			return -1
		}
		return r
	}, text)
}
