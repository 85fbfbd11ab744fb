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

	eventv1 "tavolo/proto/tavolo/event/v1"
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
	// Of names the feed's subject, for its title. It is empty for a feed of all public decisions.
	Of string
	// Path is the address of a feed that needs no access code, without its extension, and Home the page that
	// explains it. Empty for the feed of a subscription.
	Path, Home string
	// Sealed contains the public key and the signed checkpoints of the records in the newest page (package
	// history), as text. Empty if there is no signature.
	Sealed string
}

// paths returns the path of the feed in a format and of the page that explains it.
func (s Site) paths(format string) (path, homePath string) {
	if s.Path == "" {
		return "/v1/feeds/" + format, "/feeds"
	}
	return s.Path + "." + format, s.Home
}

func (s Site) link(path string) string { return s.Base + (&url.URL{Path: path}).EscapedPath() }

// Query returns an address with parameters in the given order. Parameters are pairs of name and value; those with
// an empty value are omitted.
func (s Site) Query(path string, pairs ...string) string {
	var parameters []string
	for pair := range slices.Chunk(pairs, 2) {
		if pair[1] != "" {
			parameters = append(parameters, pair[0]+"="+url.QueryEscape(pair[1]))
		}
	}

	if len(parameters) == 0 {
		return s.link(path)
	}

	return s.link(path) + "?" + strings.Join(parameters, "&")
}

// Matches reports whether a subscription's scope includes an entry. firstOutcome is the outcome in the first entry
// about the decision, so that later entries about it match too. A negative area or outcome matches every scope.
func Matches(scope *feedv1.FeedScope, workspace, initiative string, area, firstOutcome int32) bool {
	inPlaces := len(scope.GetPlaces()) == 0 || slices.ContainsFunc(scope.Places, func(p *feedv1.FeedPlace) bool {
		return p.Workspace == workspace && (p.Initiative == "" || p.Initiative == initiative)
	})

	areas, outcomes := scope.GetAreas(), scope.GetOutcomes()
	inAreas := len(areas) == 0 || area < 0 || slices.Contains(areas, eventv1.Area(area))
	inOutcomes := len(outcomes) == 0 || firstOutcome < 0 || slices.Contains(outcomes, eventv1.Outcome(firstOutcome))

	return inPlaces && inAreas && inOutcomes
}

// formatTime formats a time as RFC 3339 in UTC, with milliseconds, so that the texts sort chronologically.
func formatTime(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05.000Z07:00") }
