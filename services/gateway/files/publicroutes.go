package files

import (
	"net/http"

	"tavolo/services/gateway/reply"
)

// The feeds and calendars below /public/ need no token and no header, so that every feed reader and calendar can use
// them. They are cached (publiccache.go).

// PublicFeedRoutes registers the routes for public feeds and calendars.
func (fl *Files) PublicFeedRoutes(handle func(pattern string, handler reply.Handler)) {
	queue := newExportQueue(maxOpenDataBuilds, maxQueuedOpenDataBuilds)
	for _, base := range []string{"/public/", "/public/{workspace}/"} {
		for name, format := range feedFormats {
			handle("GET "+base+"feed."+name, forAnyOrigin(fl.publicFeed(queue, format)))
		}
		handle("GET "+base+"entries.json", forAnyOrigin(fl.publicEntryPages(queue)))
		handle("GET "+base+"calendar.ics", forAnyOrigin(fl.publicCalendar))
	}
}

// forAnyOrigin lets the scripts of other sites read the response. Browsers allow that only for requests without cookies.
func forAnyOrigin(serve reply.Handler) reply.Handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		w.Header().Set("Access-Control-Allow-Origin", "*")
		return serve(w, r)
	}
}
