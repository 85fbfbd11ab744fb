package files

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/feedcall"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/publiclist"
	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
)

// The public feeds for news readers take the filter of the public page, and list the newest entries first.

// An unknown department or group gets the same refusal as one that is not public.
func (fl *Files) followedDepartments(ctx context.Context, filter *feedv1.PublicFilter) ([]*apiv1.WorkspaceView, error) {
	all, err := fl.API.Workspaces(ctx)
	if err != nil {
		return nil, err
	}
	if err := publiclist.RequireReadable(all, filter.Workspace); err != nil {
		return nil, err
	}

	named := &feedv1.PublicFilter{Workspace: filter.Workspace, Initiative: filter.Initiative}
	departments := publiclist.Departments(named, all)
	if len(departments) == 0 && named.Workspace+named.Initiative != "" {
		return nil, decider.Refuse("gateway/not-found")
	}

	return publiclist.Departments(filter, departments), nil
}

func (fl *Files) publicFeed(queue *exportQueue, format feedFormat) reply.Handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		before, limit, lang, err := feedParameters(r, "before", publiclist.Parameters...)
		if err != nil {
			return err
		}

		filter, err := publiclist.Parse(r.PathValue("workspace"), r.URL.Query())
		if err != nil {
			return err
		}

		selection := []string{publiclist.Query(filter).Encode(), lang, fmt.Sprint(before, explicitLimit(r, limit))}
		content, err := fl.cachedFeedPage(w, r, queue, selection, func() ([]byte, error) {
			return fl.buildPublicFeed(r, filter, format, lang, before, limit)
		})
		if err != nil {
			return err
		}

		w.Header().Set("Content-Language", lang)
		reply.WriteWithETag(w, r, format.contentType, content)

		return nil
	}
}

// cachedFeedPage returns a page of a public feed from the cache, or else waits in the queue to build it. selection has
// all that the page depends on besides its path.
func (fl *Files) cachedFeedPage(
	w http.ResponseWriter, r *http.Request, queue *exportQueue, selection []string, build func() ([]byte, error),
) ([]byte, error) {
	// A feed entry appears shortly after its commit. So the cache key must also change whenever the feeds service
	// announces new entries.
	announcementCount := fmt.Sprint(fl.feedState.announcementCount.Load())
	requestKey := append([]string{access.FromContext(r.Context()).Base, r.URL.Path, announcementCount}, selection...)
	key, err := fl.publicCacheKey(r.Context(), r.PathValue("workspace"), requestKey)
	if err != nil {
		return nil, err
	}

	content, isCached := fl.cacheFor(r).get(key)
	if isCached {
		return content, nil
	}

	err = queue.run(w, r, func() (err error) {
		// Check the cache again, because another request may have built the page while this one waited.
		content, err = fl.cacheFor(r).getOrBuild(key, build)
		return err
	})
	return content, err
}

// If before is 0, buildPublicFeed returns the newest page.
func (fl *Files) buildPublicFeed(
	r *http.Request, filter *feedv1.PublicFilter, format feedFormat, lang string, before uint64, limit uint32,
) ([]byte, error) {
	departments, err := fl.followedDepartments(r.Context(), filter)
	if err != nil {
		return nil, err
	}

	page, err := fl.publicEntries(r, filter, before, limit)
	if err != nil {
		return nil, err
	}

	site := feedSite(r, page.Authority)
	site.Path, _, _ = strings.Cut(r.URL.Path, ".")
	site.Home = strings.TrimSuffix(site.Path, "/feed")
	site.Filter = publiclist.Query(filter).Encode()
	site.Of = publiclist.Title(lang, filter, departments)
	if site.Of != "" && filter.GetWorkspace() == "" && filter.GetInitiative() == "" {
		site.Of = catalogue.Feeds.Say(lang, "feed/all-departments", "filter", site.Of)
	}

	return format.write(site, lang, page, before, explicitLimit(r, limit))
}

func (fl *Files) publicEntries(
	r *http.Request, filter *feedv1.PublicFilter, before uint64, limit uint32,
) (*feedv1.PullResponse, error) {
	request := &feedv1.EntriesRequest{Limit: limit, NewestFirst: true}
	if len(publiclist.Query(filter)) > 0 {
		request.Filter = filter
	} else if filter.Workspace != "" {
		request.Scope = &feedv1.FeedScope{Places: []*feedv1.FeedPlace{{Workspace: filter.Workspace}}}
	}

	page, err := fl.recentEntries(r, before, func(before uint64) (*feedv1.PullResponse, error) {
		request.After = before // newest first, the cursor is an upper limit
		return bus.Call(r.Context(), fl.Conn, feedcall.Entries, request)
	})
	if err != nil {
		return nil, err
	}

	// The feed's id needs a subscription, so the list's address stands in for one.
	page.Subscription = strings.TrimPrefix(publiclist.Address(filter, ""), "/")
	return page, nil
}

// feedTitle returns "" if the subscription covers everything, or more than three departments or groups.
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
	for _, place := range scope.Places {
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
