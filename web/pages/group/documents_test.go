package group

import (
	"slices"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestOldHouseRulesStandAboveALongListOfDocuments(t *testing.T) {
	t.Parallel()

	letter, houseRules := &apiv1.GroupDocument{Title: "Lettera", Version: 1}, &apiv1.GroupDocument{Title: "Patto", Version: 1}
	latestFirst := slices.Concat(
		slices.Repeat([]*apiv1.GroupDocument{letter}, 2*jointDocumentsPerPage),
		[]*apiv1.GroupDocument{houseRules, letter, letter, letter, {Title: "Bozza"}},
	)

	sections := pageState{Locale: "it"}.withPinnedDocuments(section{}, latestFirst)
	if len(sections) != 2 || len(sections[0].Rows) != maxPinnedDocuments {
		t.Fatalf("sections = %v, want %d documents and then the list", sections, maxPinnedDocuments)
	}
	if got := sections[0].Rows[3].Title; got != houseRules.Title {
		t.Errorf("fourth document = %q, want %q", got, houseRules.Title)
	}
}
