package files

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"tavolo/internal/call/feedcall"
	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/internal/calendar"
	"tavolo/services/gateway/reply"
)

// The feeds and calendars below /public/ need no token and no header, so that every feed reader and calendar can use
// them. They contain the same as a subscription to everything or to one department, and are cached (publiccache.go).

// PublicFeedRoutes registers the routes for public feeds and calendars.
func (fl *Files) PublicFeedRoutes(handle func(pattern string, handler reply.Handler)) {
	queue := newExportQueue(maxOpenDataBuilds, maxQueuedOpenDataBuilds)
	for _, base := range []string{"/public/", "/public/{workspace}/"} {
		for name, format := range feedFormats {
			handle("GET "+base+"feed."+name, fl.publicFeed(queue, format))
		}
		handle("GET "+base+"calendar.ics", fl.publicCalendar)
	}
}

// publicDepartment returns the department in the request's path, or an empty view if the path names none. An unknown
// department and a department without public initiatives get the same refusal, gateway/not-found.
func (fl *Files) publicDepartment(r *http.Request) (*apiv1.WorkspaceView, error) {
	id := r.PathValue("workspace")
	if id == "" {
		return &apiv1.WorkspaceView{}, nil
	}

	department, err := fl.findDepartment(r.Context(), id)
	if err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(department.Initiatives, (*apiv1.InitiativeSummary).GetPublic) {
		return nil, decider.Refuse("gateway/not-found")
	}

	return department, nil
}

// publicFeed returns the handler that serves the newest public decisions, or older ones if the request has ?before=.
func (fl *Files) publicFeed(queue *exportQueue, format feedFormat) reply.Handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		before, limit, lang, err := feedParameters(r, "before")
		if err != nil {
			return err
		}

		// A feed entry appears shortly after its commit. So the cache key must also change whenever the feeds service
		// announces new entries.
		announcementCount := fl.feedState.announcementCount.Load()
		requestKey := []string{
			access.FromContext(r.Context()).Base, r.URL.Path, lang,
			fmt.Sprint(before, explicitLimit(r, limit), announcementCount),
		}
		key, err := fl.publicCacheKey(r.Context(), r.PathValue("workspace"), requestKey)
		if err != nil {
			return err
		}

		content, isCached := fl.publicCache.get(key)
		if !isCached {
			build := func() ([]byte, error) { return fl.buildPublicFeed(r, format, lang, before, limit) }
			err := queue.run(w, r, func() (err error) {
				// Check the cache again, because another request may have built the feed while this one waited.
				content, err = fl.publicCache.getOrBuild(key, build)
				return err
			})
			if err != nil {
				return err
			}
		}

		w.Header().Set("Content-Language", lang)
		reply.WriteWithETag(w, r, format.contentType, content)

		return nil
	}
}

// buildPublicFeed returns one page of the feed in the request's path, with the entries whose numbers are below before.
// If before is 0, it returns the newest page.
func (fl *Files) buildPublicFeed(
	r *http.Request, format feedFormat, lang string, before uint64, limit uint32,
) ([]byte, error) {
	department, err := fl.publicDepartment(r)
	if err != nil {
		return nil, err
	}

	page, err := fl.publicEntries(r, department.Id, before, limit)
	if err != nil {
		return nil, err
	}

	site := feedSite(r, page.Authority)
	site.Path, _, _ = strings.Cut(r.URL.Path, ".") // without the file extension, for example "/public/feed"
	site.Home = strings.TrimSuffix(site.Path, "/feed")
	site.Of = department.Name // the subject in the feed's title

	return format.write(site, lang, page, before, explicitLimit(r, limit))
}

// publicEntries returns a page of the public feed entries of a workspace, or of all workspaces if workspace is empty.
func (fl *Files) publicEntries(
	r *http.Request, workspace string, before uint64, limit uint32,
) (*feedv1.PullResponse, error) {
	var scope *feedv1.FeedScope
	if workspace != "" {
		scope = &feedv1.FeedScope{Places: []*feedv1.FeedPlace{{Workspace: workspace}}} // only this workspace
	}

	page, err := recentEntries(r, before, func(before uint64) (*feedv1.PullResponse, error) {
		return bus.Call(r.Context(), fl.Conn, feedcall.Entries, &feedv1.EntriesRequest{
			Scope: scope, After: before, Limit: limit, NewestFirst: true, // in this order, After means older
		})
	})
	if err != nil {
		return nil, err
	}

	// A public feed has no subscription, so a name such as "public/dsm" stands in for the subscription id.
	page.Subscription = strings.TrimSuffix("public/"+workspace, "/")
	for _, numbered := range page.Entries {
		access.RedactPublicEntry(numbered.Entry)
	}

	return page, nil
}

// publicCalendar serves the meetings of public initiatives.
func (fl *Files) publicCalendar(w http.ResponseWriter, r *http.Request) error {
	requestKey := []string{access.FromContext(r.Context()).Base, r.URL.Path, reply.Language(r.Header)}
	content, err := fl.PublicContent(r.Context(), r.PathValue("workspace"), requestKey, func() ([]byte, error) {
		department, err := fl.publicDepartment(r)
		if err != nil {
			return nil, err
		}

		isRequested := func(workspace string, _ *apiv1.InitiativeSummary) bool {
			return department.Id == "" || workspace == department.Id // an empty id means all departments
		}
		return fl.buildPublicCalendar(r, department.Name, isRequested)
	})
	if err != nil {
		return err
	}

	reply.WriteWithETag(w, r, calendarContentType, content)
	return nil
}

// buildPublicCalendar returns a calendar of public meetings, from one year ago onwards. includes selects the groups.
func (fl *Files) buildPublicCalendar(
	r *http.Request, title string, includes func(workspace string, group *apiv1.InitiativeSummary) bool,
) ([]byte, error) {
	workspaces, err := fl.API.Workspaces(r.Context())
	if err != nil {
		return nil, err
	}

	var meetings []calendar.Meeting
	for _, workspace := range workspaces {
		titlesByGroup := map[string]string{} // only of the included groups
		for _, group := range workspace.Initiatives {
			if group.Public && includes(workspace.Id, group) {
				titlesByGroup[group.Id] = group.Title
			}
		}
		if len(titlesByGroup) == 0 {
			continue
		}

		departmentMeetings, err := fl.PublicMeetings(r.Context(), workspace, time.Now().AddDate(-1, 0, 0))
		if err != nil {
			return nil, err
		}

		for _, meeting := range departmentMeetings {
			groupID, _, _ := strings.Cut(meeting.Session, ":") // a session's id starts with its group's id
			if groupTitle, isIncluded := titlesByGroup[groupID]; isIncluded {
				address := pageURL(r, "/public/"+workspace.Id) + "?group=" + groupID
				meetings = append(meetings, calendar.Meeting{
					PublicMeeting: meeting, Workspace: workspace.Id, GroupTitle: groupTitle, Address: address,
				})
			}
		}
	}

	// Use the start of the day as the calendar's timestamp, so that its ETag does not change with each request.
	today := time.Now().UTC().Truncate(24 * time.Hour)
	return calendar.Public(reply.Language(r.Header), title, meetings, today), nil
}

// feedTitle returns the title for a subscription's feed: the names of the initiatives or departments that it covers. It
// returns "" if the subscription covers everything or more than three of them.
func (fl *Files) feedTitle(ctx context.Context, scope *feedv1.FeedScope) string {
	const maxNames = 3
	if len(scope.GetPlaces()) == 0 || len(scope.Places) > maxNames {
		return ""
	}

	workspaces, err := fl.API.Workspaces(ctx)
	if err != nil {
		return "" // the feed works without a title
	}

	var names []string
	for _, place := range scope.Places { // a place is a department, or one initiative in a department
		for _, workspace := range workspaces {
			if workspace.Id != place.Workspace {
				continue
			}
			name := workspace.Name
			for _, initiative := range workspace.Initiatives {
				if initiative.Id == place.Initiative && initiative.Public {
					name = initiative.Title + " (" + workspace.Name + ")"
				}
			}
			names = append(names, name)
		}
	}

	names = slices.DeleteFunc(names, func(name string) bool { return name == "" })
	return strings.Join(names, ", ")
}
