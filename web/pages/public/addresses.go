package public

import (
	"net/url"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/publiclist"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func feedAddress(loc doc.Locale, filter *feedv1.PublicFilter) string {
	return publiclist.Path(filter) + "/feed.atom?" + withLanguage(loc, publiclist.Query(filter))
}

// calendarAddress returns the address of the calendar with a list's meetings and decisions.
func calendarAddress(loc doc.Locale, filter *feedv1.PublicFilter) string {
	query := publiclist.Query(filter)
	if len(query) == 0 {
		query.Set("decisions", "true")
	}
	return publiclist.Path(filter) + "/calendar.ics?" + withLanguage(loc, query)
}

// A feed reader or a calendar does not know which language the person chose on the page.
func withLanguage(loc doc.Locale, query url.Values) string {
	query.Set("lang", string(loc))
	return query.Encode()
}
