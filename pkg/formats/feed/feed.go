// Package feed formats entries about decisions for the associations that follow them: as JSON, Atom, JSON Feed or
// CloudEvents. It performs no I/O.
//
//	views ─► Entry ─► Numbered (JSON: entries, SSE, WebSocket)       json.go
//	               ─► Atom, RFC 4287, paged by RFC 5005              atom.go
//	               ─► JSON Feed 1.1                                  jsonfeed.go
//	               ─► CloudEvents 1.0 (webhooks, NATS)               cloudevent.go
//	               ─► sentences for people, in their language        news.go, words.go, summary.go
//
// Every format has the same entries in the same order with the same ids. Within an installation, an entry's id is
// <workspace>:<sequence>, or <workspace>:<line>:<sequence> after a restore. Its public id is a tag URI (RFC 4151) that
// adds a host name, which the installation chooses once. Ids never change, and no two events have the same.
//
// The views service decides what an entry may contain, and the feeds service decides who may read it.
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

// ID returns the installation-local id of the feed entry for a commit. Tag turns it into the public id.
func ID(workspace string, sequence uint64) string {
	return workspace + ":" + strconv.FormatUint(sequence, 10)
}

// IDInLine is like ID, for a commit in a named line of history. A record that was restored from a backup uses the
// sequences of its lost commits again, so only the line's name keeps their ids apart. The first line has no name.
func IDInLine(workspace, line string, sequence uint64) string {
	if line == "" {
		return ID(workspace, sequence)
	}
	return ID(workspace+":"+line, sequence)
}

// Page builds the URL path of the public web page of a decision.
func Page(workspace, decision string) string { return "/w/" + workspace + "/d/" + decision + "/page" }

// DeliveryAttempts is the maximum number of attempts to deliver an entry to a webhook.
const DeliveryAttempts = 23

// tagYear is the date part of the tag URIs. It is the year in which their format was defined, and must never change.
const tagYear = "2026"

// Tag returns the permanent public id of an entry, as a tag URI (RFC 4151). authority is a host name of the
// installation, and must not change once entries have been published.
func Tag(authority, id string) string { return "tag:" + authority + "," + tagYear + ":" + id }

// Site holds the addresses and the metadata of the website that publishes a feed.
type Site struct {
	// Base is the address of the installation, without a trailing slash. If it is empty, links have no host.
	Base string
	// Authority is the host name in tag: URIs.
	Authority string
	// Of completes the feed's title: it names whose decisions the feed lists, such as a department. It is empty for the
	// feed of all public decisions.
	Of string
	// Path is the URL path of a public feed, without its file extension. It is empty for the feed of a subscription.
	Path string
	// Home is the URL path of the page that explains a public feed.
	Home string
	// Filter is the encoded query that selects the decisions of a public feed, or "".
	Filter string
	// Sealed is plain text, not ciphertext: the signed checkpoints of the event logs and the public key that verifies
	// them, or "" if there are none. Only the newest page of a feed includes it.
	Sealed string
}

func (s Site) paths(format string) (path, homePath string) {
	if s.Path == "" {
		return "/v1/feeds/" + format, "/feeds"
	}
	return s.Path + "." + format, s.Home
}

func (s Site) homeURL(homePath string) string {
	return strings.TrimSuffix(s.link(homePath)+"?"+s.Filter, "?")
}

func (s Site) link(path string) string { return s.Base + (&url.URL{Path: path}).EscapedPath() }

// Query returns the URL of path with query parameters, in the given order. pairs are alternating names and values; a
// parameter with an empty value is omitted. The site's Filter comes first.
func (s Site) Query(path string, pairs ...string) string {
	var parameters []string
	if s.Filter != "" {
		parameters = append(parameters, s.Filter)
	}
	for pair := range slices.Chunk(pairs, 2) {
		if name, value := pair[0], pair[1]; value != "" {
			parameters = append(parameters, name+"="+url.QueryEscape(value))
		}
	}

	if len(parameters) == 0 {
		return s.link(path)
	}

	return s.link(path) + "?" + strings.Join(parameters, "&")
}

// Matches reports whether a feed entry passes the filters in a subscription's scope. An empty filter accepts
// everything.
//
// area is an eventv1.Area and firstOutcome is an eventv1.Outcome; a negative value skips that filter. firstOutcome
// comes from the decision's first entry, so that a later change of outcome does not hide the decision from a
// subscriber. An entry without an initiative concerns the whole workspace, so only the workspace is compared.
func Matches(scope *feedv1.FeedScope, workspace, initiative string, area, firstOutcome int32) bool {
	if initiative == "" {
		inWorkspace := func(place *feedv1.FeedPlace) bool { return place.Workspace == workspace }
		return len(scope.GetPlaces()) == 0 || slices.ContainsFunc(scope.Places, inWorkspace)
	}

	isEntryOrigin := func(originFilter *feedv1.FeedPlace) bool {
		initiativeMatches := originFilter.Initiative == "" || originFilter.Initiative == initiative
		return originFilter.Workspace == workspace && initiativeMatches
	}
	passesOriginFilter := len(scope.GetPlaces()) == 0 || slices.ContainsFunc(scope.Places, isEntryOrigin)

	areas, outcomes := scope.GetAreas(), scope.GetOutcomes()
	passesAreaFilter := len(areas) == 0 || area < 0 || // a negative argument turns the filter off
		slices.Contains(areas, eventv1.Area(area))
	passesOutcomeFilter := len(outcomes) == 0 || firstOutcome < 0 || // a negative argument turns the filter off
		slices.Contains(outcomes, eventv1.Outcome(firstOutcome))

	return passesOriginFilter && passesAreaFilter && passesOutcomeFilter
}

// formatTime formats a time as RFC 3339 in UTC, with milliseconds, so that the texts sort chronologically.
func formatTime(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05.000Z07:00") }
