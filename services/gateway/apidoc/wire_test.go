package apidoc_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// These are the published addresses, so they are written out.
func TestAsyncAPI_HasOnlyChannelsForOtherPrograms(t *testing.T) {
	var got []string
	for _, channel := range asyncAPI(t)["channels"].(map[string]any) {
		got = append(got, channel.(map[string]any)["address"].(string))
	}
	slices.Sort(got)

	want := []string{"/events", "/live", "/v1/live", "ask.{subscription}", "feed.{subscription}.entries", "{url}"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("channels (-want +got):\n%s", diff)
	}
}
