package feed

import (
	"slices"
	"testing"

	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestTagsHaveTheLabel(t *testing.T) {
	got := tags(&feedv1.Entry{
		Kind: feedv1.EntryKind_ENTRY_KIND_RECORDED, Workspace: "dsm", Initiative: "g", Decision: "g:s:d",
		Summary: &feedv1.Summary{Label: "refused"},
	})
	if want := []string{"recorded", "workspace:dsm", "initiative:g", "label:refused"}; !slices.Equal(got, want) {
		t.Errorf("tags = %v, want %v", got, want)
	}
}
