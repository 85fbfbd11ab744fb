package files

import (
	"encoding/hex"
	"errors"
	"net/http"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/feedcall"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/feed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
)

// Routes for associations that follow decisions:
//
// GET /v1/feeds/entries?after=n&limit=   JSON in order; next is the cursor of the next page
// GET /v1/feeds/atom                     Atom, newest first, older pages by prev-archive
// GET /v1/feeds/json                     JSON Feed, newest first, older pages by next_url
// GET /v1/feeds/events                   server-sent events after Last-Event-ID (feedstream.go)
// GET /v1/feeds/live                     a WebSocket with entries after a cursor (feedstream.go)
// GET /v1/feeds/calendar.ics             the meetings of public initiatives
// GET /public/…/feed.atom, calendar.ics  public data without a token (publicfeed.go)
// GET /public/…/entries.json?after=n     the same as /v1/feeds/entries, without a token (publicentries.go)
// GET /v1/feeds/keys                     the public key of the subscription's webhook signatures
// GET /feeds                             the instructions, for anyone
//
// A reader sends the token of a subscription in a header: as Authorization: Bearer, or as the password of Basic,
// which feed readers and calendars support. It is never part of an address, because logs and histories keep
// addresses. The token gives access to these routes only.

const (
	// defaultPageSize and maxPageSize are the default and the maximum number of entries in a page.
	defaultPageSize, maxPageSize = 50, 500
	// requestsPerTokenPerSecond and requestBurstPerToken are the rate limit for the requests with one token.
	requestsPerTokenPerSecond, requestBurstPerToken = 5, 60
)

// feedHandler handles a request that carries a feed token. tokenHash is the hash of that token.
type feedHandler func(w http.ResponseWriter, r *http.Request, tokenHash []byte) error

type feedFormat struct {
	contentType string
	write       func(site feed.Site, lang string, page *feedv1.PullResponse, before, limit uint64) ([]byte, error)
}

// feedFormats maps the format names used in URLs to the formats.
var feedFormats = map[string]feedFormat{
	"atom": {"application/atom+xml; charset=utf-8", feed.Atom},
	"json": {"application/feed+json; charset=utf-8", feed.JSONFeed},
}

// FeedRoutes registers the feeds with which outside organisations follow decisions. The two streaming routes bypass the
// limit on concurrent requests (Edge.Limited), because they stay open.
func (fl *Files) FeedRoutes(handle func(pattern string, handler http.Handler)) {
	handle("GET /v1/feeds/entries", fl.Edge.Limited(fl.withFeedToken(fl.feedEntries)))
	handle("GET /v1/feeds/calendar.ics", fl.Edge.Limited(fl.withFeedToken(fl.feedCalendar)))
	handle("GET /v1/feeds/keys", fl.Edge.Limited(fl.withFeedToken(fl.feedKeys)))
	handle("GET /v1/feeds/events", fl.withFeedToken(fl.feedEvents))
	handle("GET /v1/feeds/live", fl.withFeedToken(fl.feedLive))

	for name, format := range feedFormats {
		handle("GET /v1/feeds/"+name, fl.Edge.Limited(fl.withFeedToken(fl.feedDocument(format))))
		handle("GET /feeds/sample."+name, fl.Replies.Serve(format.serveSample))
	}
}

func (fl *Files) withFeedToken(handle feedHandler) http.Handler {
	return fl.Replies.Serve(func(w http.ResponseWriter, r *http.Request) error {
		tokenHash, err := feedTokenHash(r)
		if err == nil && !fl.feedState.requestLimiter.Allow(hex.EncodeToString(tokenHash)) {
			w.Header().Set("Retry-After", "10")
			return decider.Refuse("feeds/too-fast")
		}

		if err == nil {
			r, err = fl.withAPITokenScope(r, tokenHash)
		}
		if err == nil {
			err = handle(w, r, tokenHash)
		}

		if code := decider.CodeOf(err); code == "feeds/token-missing" || code == "feeds/token-unknown" {
			w.Header().Add("WWW-Authenticate", `Bearer realm="Tavolo feeds"`)
			w.Header().Add("WWW-Authenticate", `Basic realm="Tavolo feeds", charset="UTF-8"`)
		}

		return err
	})
}

func (fl *Files) feedEntries(w http.ResponseWriter, r *http.Request, tokenHash []byte) error {
	after, limit, _, err := feedParameters(r, "after")
	if err != nil {
		return err
	}

	page, err := fl.fetchFeedPage(r.Context(), &feedv1.PullRequest{Token: tokenHash, After: after, Limit: limit})
	if err != nil {
		return err
	}

	data, err := feed.Entries(feedSite(r, page.Authority), r.URL.Path, page, limit)
	if err != nil {
		return err
	}

	reply.WriteWithETag(w, r, "application/json", data)
	return nil
}

func (fl *Files) feedDocument(format feedFormat) feedHandler {
	return func(w http.ResponseWriter, r *http.Request, tokenHash []byte) error {
		before, limit, lang, err := feedParameters(r, "before")
		if err != nil {
			return err
		}

		// recentEntries may fetch several pages. Only the first fetch counts as a use of the token.
		isLaterPage := false
		page, err := fl.recentEntries(r, before, func(before uint64) (*feedv1.PullResponse, error) {
			req := &feedv1.PullRequest{
				Token: tokenHash, After: before, Limit: limit, NewestFirst: true, // in this order, After means older
				Uncounted: isLaterPage,
			}
			isLaterPage = true
			return fl.fetchFeedPage(r.Context(), req)
		})
		if err != nil {
			return err
		}

		site := feedSite(r, page.Authority)
		site.Of = fl.feedTitle(r.Context(), page.Scope)
		if before == 0 {
			// Only the newest page carries signed checkpoints of the event logs, in the field Sealed.
			site.Sealed = fl.todaysCheckpoints(r.Context(), page.Entries)
		}

		data, err := format.write(site, lang, page, before, explicitLimit(r, limit))
		if err != nil {
			return err
		}

		w.Header().Set("Content-Language", lang)
		reply.WriteWithETag(w, r, format.contentType, data)
		return nil
	}
}

func (fl *Files) feedCalendar(w http.ResponseWriter, r *http.Request, tokenHash []byte) error {
	// Request no entries. This call only checks the token and returns what the subscription covers.
	page, err := fl.fetchFeedPage(r.Context(), &feedv1.PullRequest{
		Token: tokenHash, After: access.AfterAllEntries, Limit: 1,
	})
	if err != nil {
		return err
	}

	// Meetings have no outcome, so keep only the filters by department or group (Places) and by subject area.
	const noOutcome = 0
	scope := &feedv1.FeedScope{Places: page.Scope.GetPlaces(), Areas: page.Scope.GetAreas()}
	isSubscribed := func(workspace string, group *apiv1.InitiativeSummary) bool {
		return feed.Matches(scope, workspace, group.Id, int32(group.Area), noOutcome)
	}
	content, err := fl.buildSubscribedCalendar(r, fl.feedTitle(r.Context(), page.Scope), scope, isSubscribed)
	if err != nil {
		return err
	}

	reply.WriteWithETag(w, r, calendarContentType, content)
	return nil
}

func (fl *Files) feedKeys(w http.ResponseWriter, r *http.Request, tokenHash []byte) error {
	keys, err := bus.Call(r.Context(), fl.Conn, feedcall.Keys, &feedv1.KeysRequest{Token: tokenHash})
	if err == nil {
		reply.WriteJSON(w, http.StatusOK, map[string][]string{"keys": keys.Keys})
	}
	return err
}

func (f feedFormat) serveSample(w http.ResponseWriter, r *http.Request) error {
	const newestPage, noLimit = 0, 0
	data, err := f.write(feedSite(r, feed.SampleAuthority), reply.Language(r.Header), feed.Sample(), newestPage, noLimit)
	if err == nil {
		reply.WriteWithETag(w, r, f.contentType, data)
	}
	return err
}

// errDisconnected ends a stream whose client has disconnected.
var errDisconnected = errors.New("gateway: the client disconnected")
