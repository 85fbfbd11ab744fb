package public

import (
	"net/url"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/testing/protocmp"

	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestFollowerPage_PromisesOnlyWhatWasDone(t *testing.T) {
	list := func(words string, confirmed bool) []*feedv1.FollowedList {
		follower := &feedv1.Follower{Filter: &feedv1.PublicFilter{Words: words}}
		return []*feedv1.FollowedList{{Follower: follower, Confirmed: confirmed}}
	}

	for want, link := range map[string]*feedv1.FollowLinkResponse{
		"You get no more summaries. Your address is deleted.": {Stopped: list("bus", true)},
		"You get no more summaries of this list: “bus”.":      {Stopped: list("bus", true), Lists: list("lake", true)},
		"We have deleted this request: “bus”.":                {Stopped: list("bus", false), Lists: list("bus", true)},
		"You have confirmed. These are your lists.":           {ConfirmedLists: 1, Lists: list("bus", true)},
		"Nothing was changed. These are your lists now.":      {Lists: list("bus", true)},
		"This link has ended, and nothing was changed. Do you still get summaries? Then use the link in the latest one. " +
			"You can also ask again on the page of public decisions.": {},
	} {
		page := followerPage{loc: "en", link: link, wasPosted: true}.build()
		if d := cmp.Diff([]string{want}, page.Notes); d != "" {
			t.Errorf("notes (-want +got):\n%s", d)
		}
	}
}

func TestFollowLinkRequest_DeletesShownListsWithoutTick(t *testing.T) {
	got := followLinkRequest("t", linkAction{form: url.Values{"do": {actionChooseLists}, "who": {"a b c"}, "list": {"b"}}})
	want := &feedv1.FollowLinkRequest{Token: "t", ConfirmLists: []string{"b"}, StopLists: []string{"a", "c"}}
	if d := cmp.Diff(want, got, protocmp.Transform()); d != "" {
		t.Errorf("request (-want +got):\n%s", d)
	}
}
