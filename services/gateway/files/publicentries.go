package files

import (
	"fmt"
	"net/http"
	"strings"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/feedcall"
	"tavolo/pkg/formats/feed"
	"tavolo/pkg/formats/publiclist"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/reply"
)

// publicEntryPages serves the public entries after a cursor, oldest first, as a subscription gets them.
//
// Of the public page's filter it takes only the group. The words and the label of a decision can change after a cursor
// has passed its entries, which the reader would then never get.
func (fl *Files) publicEntryPages(queue *exportQueue) reply.Handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		after, limit, _, err := feedParameters(r, "after", "group")
		if err != nil {
			return err
		}

		filter, err := publiclist.Parse(r.PathValue("workspace"), r.URL.Query())
		if err != nil {
			return err
		}

		selection := []string{filter.Initiative, fmt.Sprint(after, limit)}
		content, err := fl.cachedFeedPage(w, r, queue, selection, func() ([]byte, error) {
			return fl.buildPublicEntryPage(r, filter, after, limit)
		})
		if err != nil {
			return err
		}

		reply.WriteWithETag(w, r, "application/json", content)
		return nil
	}
}

func (fl *Files) buildPublicEntryPage(
	r *http.Request, filter *feedv1.PublicFilter, after uint64, limit uint32,
) ([]byte, error) {
	departments, err := fl.followedDepartments(r.Context(), filter)
	if err != nil {
		return nil, err
	}

	// A scope without places selects everything. A filter that matches no department was refused above.
	scope := &feedv1.FeedScope{}
	if filter.Workspace != "" || filter.Initiative != "" {
		for _, department := range departments {
			scope.Places = append(scope.Places, &feedv1.FeedPlace{Workspace: department.Id, Initiative: filter.Initiative})
		}
	}

	request := &feedv1.EntriesRequest{Scope: scope, After: after, Limit: limit}
	page, err := bus.Call(r.Context(), fl.Conn, feedcall.Entries, request)
	if err != nil {
		return nil, err
	}
	page.Subscription = strings.TrimPrefix(publiclist.Address(filter, ""), "/")

	site := feedSite(r, page.Authority)
	site.Filter = publiclist.Query(filter).Encode()
	return feed.Entries(site, r.URL.Path, page, limit)
}
