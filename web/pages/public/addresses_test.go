package public

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestOfferedAddressesKeepThePagesLanguage(t *testing.T) {
	group := &feedv1.PublicFilter{Workspace: "dsm", Initiative: "orari"}

	got := []string{
		feedAddress("en", nil), calendarAddress("en", nil), feedAddress("it", group), calendarAddress("it", group),
	}
	want := []string{
		"/public/feed.atom?lang=en", "/public/calendar.ics?decisions=true&lang=en",
		"/public/dsm/feed.atom?group=orari&lang=it", "/public/dsm/calendar.ics?group=orari&lang=it",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("addresses (-want +got):\n%s", diff)
	}
}
