package feed

import (
	"slices"
	"testing"

	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestTagsHaveTheLabel(t *testing.T) {
	for name, summary := range map[string]*feedv1.Summary{"today": {Label: "refused"}, "earlier version": {State: "refused"}} {
		if got := tags(&feedv1.Entry{Decision: "g:s:d", Summary: summary}); !slices.Contains(got, "label:refused") {
			t.Errorf("%s: tags = %v, want label:refused among them", name, got)
		}
	}
}
