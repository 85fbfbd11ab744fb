// Package feed writes entries about decisions in the formats that associations read: JSON, Atom, JSON Feed,
// CloudEvents. It is pure formatting, without requests or decisions.
//
//	views ─► Entry ─► Numbered (JSON: entries, SSE, WebSocket)       json.go
//	               ─► Atom, RFC 4287, paged by RFC 5005              atom.go
//	               ─► JSON Feed 1.1                                  jsonfeed.go
//	               ─► CloudEvents 1.0 (webhooks, NATS)               cloudevent.go
//	               ─► one sentence for people, in their language     words.go
//
// Every format has the same entries in the same order with the same ids. An id never changes: it is a tag: URI
// (RFC 4151) made of <workspace>:<sequence> and a name that an installation chooses once. Within an installation,
// ids consist only of the part after that name.
//
// The views decide what an entry may contain, the service feeds who may read it.
package feed

import (
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// ID returns the id of a commit's entry within an installation. Tag turns it into the public id.
func ID(workspace string, sequence uint64) string {
	return workspace + ":" + strconv.FormatUint(sequence, 10)
}

// Page returns the path of a decision's public page.
func Page(workspace, decision string) string { return "/w/" + workspace + "/d/" + decision + "/page" }

// DeliveryAttempts is how often Tavolo sends an entry to a webhook.
const DeliveryAttempts = 16

// tagYear is the year in tag: URIs, the one in which their format was defined.
const tagYear = "2026"

// Tag returns the permanent public id of an entry. authority is a host name of the installation, which must not
// change once a reader has read an entry.
func Tag(authority, id string) string { return "tag:" + authority + "," + tagYear + ":" + id }

// Site describes where a feed is published.
type Site struct {
	// Base is the address of the installation, without a trailing slash. If it is empty, links have no host.
	Base string
	// Authority is the host name in tag: URIs.
	Authority string
	// Of names what the feed covers, for its title. Empty: everything public.
	Of string
	// Path is the address of a feed that needs no access code, without its extension, and Home the page that
	// explains it. Empty for the feed of a subscription.
	Path, Home string
	// Sealed contains the public key and the signed checkpoints of the records in the newest page (package
	// history), as text. Empty if there is no signature.
	Sealed string
}

// feed returns the path of the feed in a format and of the page that explains it.
func (s Site) feed(format string) (path, home string) {
	if s.Path == "" {
		return "/v1/feeds/" + format, "/feeds"
	}
	return s.Path + "." + format, s.Home
}

// link returns the address of a path.
func (s Site) link(path string) string { return s.Base + (&url.URL{Path: path}).EscapedPath() }

// Query returns an address with parameters in the given order. Parameters are pairs of name and value; those with
// an empty value are omitted.
func (s Site) Query(path string, pairs ...string) string {
	var q []string
	for p := range slices.Chunk(pairs, 2) {
		if p[1] != "" {
			q = append(q, p[0]+"="+url.QueryEscape(p[1]))
		}
	}

	if len(q) == 0 {
		return s.link(path)
	}

	return s.link(path) + "?" + strings.Join(q, "&")
}

// Matches reports whether a subscription's scope includes an entry. firstOutcome is the outcome in the first entry
// about the decision, so that later entries about it match too.
func Matches(s *feedv1.FeedScope, workspace, initiative string, area, firstOutcome int32) bool {
	here := len(s.GetPlaces()) == 0 || slices.ContainsFunc(s.Places, func(p *feedv1.FeedPlace) bool {
		return p.Workspace == workspace && (p.Initiative == "" || p.Initiative == initiative)
	})

	for _, a := range s.GetAreas() {
		if int32(a) == area {
			area = -1
		}
	}

	for _, o := range s.GetOutcomes() {
		if int32(o) == firstOutcome {
			firstOutcome = -1
		}
	}

	return here && (len(s.GetAreas()) == 0 || area < 0) && (len(s.GetOutcomes()) == 0 || firstOutcome < 0)
}

// instant formats a time as RFC 3339 in UTC, with milliseconds, so that the texts sort chronologically.
func instant(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05.000Z07:00") }
