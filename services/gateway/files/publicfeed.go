package files

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"tavolo/internal/call/feedcall"
	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/feed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/internal/calendar"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// Feeds and calendars of public data, for anyone. They need no token and no
// header, so that every feed reader and calendar can use them.
//
// /public/feed.atom, .json                            all public decisions
// /public/calendar.ics                                all meetings of public initiatives
// /public/{workspace}/feed.atom, .json, calendar.ics  those of one department
//
// They contain the same as a subscription to everything. A page of a feed is generated at most once a minute,
// however many clients ask, and again when an initiative becomes public or stops being public.

// publicFeeds caches recent pages.
type publicFeeds struct {
	mu    sync.Mutex // guards the fields below
	pages map[string]publicFeed
	size  int // of all pages, in bytes
}

type publicFeed struct {
	data []byte
	made time.Time
}

// maxPublicFeeds limits the cached pages, in bytes.
const maxPublicFeeds = 64 << 20

func (p *publicFeeds) get(key string) []byte {
	p.mu.Lock()
	defer p.mu.Unlock()
	if f := p.pages[key]; time.Since(f.made) < openDataTTL {
		return f.data
	}
	return nil
}

func (p *publicFeeds) store(key string, data []byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.pages == nil || p.size+len(data) > maxPublicFeeds {
		p.pages, p.size = map[string]publicFeed{}, 0
	}
	p.size += len(data) - len(p.pages[key].data)
	p.pages[key] = publicFeed{data, time.Now()}
}

// PublicFeedRoutes registers the routes for public feeds and calendars.
func (fl *Files) PublicFeedRoutes(handle func(pattern string, h func(http.ResponseWriter, *http.Request) error)) {
	making := newExportQueue(openAtOnce, openWaiting)
	for _, base := range []string{"/public/", "/public/{workspace}/"} {
		handle("GET "+base+"feed.atom", fl.publicFeed(making, "application/atom+xml; charset=utf-8", feed.Atom))
		handle("GET "+base+"feed.json", fl.publicFeed(making, "application/feed+json; charset=utf-8", feed.JSONFeed))
		handle("GET "+base+"calendar.ics", fl.publicCalendar)
	}
}

// publicDepartment returns the department in the address if it has public initiatives, and an empty view if the
// address names none. An unknown department and one without public initiatives get the same refusal. public lists
// the public initiatives of all departments.
func (fl *Files) publicDepartment(r *http.Request) (of *apiv1.WorkspaceView, public []access.InitiativeRef, err error) {
	all, err := fl.API.Workspaces(r.Context())
	if err != nil {
		return nil, nil, err
	}

	public = listPublic(all)
	id := r.PathValue("workspace")
	if id == "" {
		return &apiv1.WorkspaceView{}, public, nil
	}

	at := slices.IndexFunc(all, func(w *apiv1.WorkspaceView) bool { return w.Id == id })
	if at < 0 || !slices.ContainsFunc(public, func(h access.InitiativeRef) bool { return h.Workspace == id }) {
		return nil, nil, decider.Refuse("gateway/not-found")
	}

	return all[at], public, nil
}

// listPublic returns the public initiatives.
func listPublic(all []*apiv1.WorkspaceView) (public []access.InitiativeRef) {
	for _, w := range all {
		for _, i := range w.Initiatives {
			if i.Public {
				public = append(public, access.InitiativeRef{Workspace: w.Id, Initiative: i.Id})
			}
		}
	}

	return public
}

// publicFeed serves the newest public decisions, or with ?before= older ones.
func (fl *Files) publicFeed(
	making *exportQueue, contentType string,
	write func(feed.Site, string, *feedv1.PullResponse, uint64, uint64) ([]byte, error),
) func(http.ResponseWriter, *http.Request) error {
	return func(w http.ResponseWriter, r *http.Request) error {
		before, limit, lang, err := feedParameters(r, "before")
		if err != nil {
			return err
		}

		of, public, err := fl.publicDepartment(r)
		if err != nil {
			return err
		}

		key := strings.Join(
			[]string{
				access.FromContext(r.Context()).Base, r.URL.Path, lang, strconv.FormatUint(before, 10),
				strconv.FormatUint(linkedLimit(r, limit), 10), fmt.Sprint(public),
			},
			"\n",
		)

		data := fl.publicFeeds.get(key)
		if data == nil {
			err = making.run(w, r, func() (err error) {
				if data = fl.publicFeeds.get(key); data != nil { // another request generated it in the meantime
					return nil
				}

				var scope *feedv1.FeedScope
				if of.Id != "" {
					scope = &feedv1.FeedScope{Places: []*feedv1.FeedPlace{{Workspace: of.Id}}}
				}

				page, err := recentEntries(r, before, func(before uint64) (*feedv1.PullResponse, error) {
					return bus.Call(r.Context(), fl.Conn, feedcall.Entries, &feedv1.EntriesRequest{
						Scope: scope, After: before, Limit: limit, NewestFirst: true,
					})
				})
				if err != nil {
					return err
				}

				page.Subscription = strings.TrimSuffix("public/"+of.Id, "/")
				s := feedSite(r, page.Authority)
				s.Path, _, _ = strings.Cut(r.URL.Path, ".")

				s.Home, s.Of = strings.TrimSuffix(s.Path, "/feed"), of.Name
				if data, err = write(s, lang, page, before, linkedLimit(r, limit)); err == nil {
					fl.publicFeeds.store(key, data)
				}

				return err
			})
		}

		if err != nil {
			return err
		}

		w.Header().Set("Content-Language", lang)
		reply.WriteWithETag(w, r, contentType, data)
		return nil
	}
}

// publicCalendar serves the meetings of public initiatives.
func (fl *Files) publicCalendar(w http.ResponseWriter, r *http.Request) error {
	of, _, err := fl.publicDepartment(r)
	if err != nil {
		return err
	}

	all, err := fl.publicMeetings(r.Context())
	if err != nil {
		return err
	}

	var meetings []calendar.Meeting
	for _, i := range all {
		if of.Id == "" || i.workspace == of.Id {
			meetings = append(meetings, i.meetings...)
		}
	}

	reply.WriteWithETag(
		w, r, "text/calendar; charset=utf-8",
		calendar.Public(reply.Language(r.Header), of.Name, meetings, time.Now().UTC().Truncate(24*time.Hour)),
	)

	return nil
}

// feedTitle returns the title of a feed: the names of up to three initiatives or departments of its subscription,
// or "" for more, or for everything.
func (fl *Files) feedTitle(ctx context.Context, scope *feedv1.FeedScope) string {
	const named = 3
	if len(scope.GetPlaces()) == 0 || len(scope.Places) > named {
		return ""
	}

	all, err := fl.API.Workspaces(ctx)
	if err != nil {
		return "" // the feed works without a title
	}

	var names []string
	for _, p := range scope.Places {
		for _, w := range all {
			if w.Id != p.Workspace {
				continue
			}
			name := w.Name
			for _, i := range w.Initiatives {
				if i.Id == p.Initiative && i.Public {
					name = i.Title + " (" + w.Name + ")"
				}
			}
			names = append(names, name)
		}
	}

	return strings.Join(slices.DeleteFunc(names, func(name string) bool { return name == "" }), ", ")
}

// publicMeetings returns the meetings of all public initiatives. Concurrent callers wait for the first query.
func (fl *Files) publicMeetings(ctx context.Context) ([]publicInitiative, error) {
	all, err := fl.API.Workspaces(ctx)
	if err != nil {
		return nil, err
	}

	f := fl.feedState
	f.meetingsMu.Lock()
	defer f.meetingsMu.Unlock()

	if time.Since(f.meetingsAt) < meetingsTTL {
		open := listPublic(all)
		return slices.DeleteFunc(slices.Clone(f.meetings), func(i publicInitiative) bool {
			return !slices.Contains(open, access.InitiativeRef{Workspace: i.workspace, Initiative: i.initiative})
		}), nil
	}

	asked, met := time.Now(), []publicInitiative(nil)
	for _, ws := range all {
		for _, i := range ws.Initiatives {
			if !i.Public { // skips most initiatives without a query
				continue
			}

			view, err := rpc.GetInitiative.Unredacted(ctx, fl.API, &apiv1.GetInitiativeRequest{
				Workspace: ws.Id, Initiative: i.Id,
			})
			if err != nil {
				return nil, err
			}

			if view.Public {
				met = append(met, publicInitiative{ws.Id, i.Id, int32(i.Area), calendar.DatedMeetings(ws.Id, view)})
			}
		}
	}

	f.meetings, f.meetingsAt = met, asked
	return met, nil
}
