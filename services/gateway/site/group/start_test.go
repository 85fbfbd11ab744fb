package group

import (
	"slices"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestStartListsRevisedAndOldDocumentsFirst(t *testing.T) {
	t.Parallel()

	latestFirst := []*apiv1.GroupDocument{
		{Title: "Appello", Version: 1}, {Title: "Il nostro patto", Version: 2}, {Title: "Programma", Version: 1},
		{Title: "Lettera", Version: 1}, {Title: "Vecchia bozza"},
	}
	list := pageState{Locale: "it"}.topDocumentsSection(latestFirst)

	var got []string
	for _, link := range list.Links {
		got = append(got, link.Text)
	}
	if want := []string{"Il nostro patto", "Lettera", "Programma"}; !slices.Equal(got, want) {
		t.Errorf("documents = %q, want %q", got, want)
	}
	if list.SeeAll.Href == "" {
		t.Error("the section has no link to the documents that it leaves out")
	}
}

func TestStartListsTheLatestDrafts(t *testing.T) {
	t.Parallel()

	latestFirst := []*apiv1.GroupDocument{{Title: "2026"}, {Title: "2025"}, {Title: "Patto", Version: 1}, {Title: "2017"}}

	var got []string
	for _, link := range (pageState{Locale: "it"}).topDocumentsSection(latestFirst).Links {
		got = append(got, link.Text)
	}
	if want := []string{"Patto", "2026", "2025"}; !slices.Equal(got, want) {
		t.Errorf("documents = %q, want %q", got, want)
	}
}
