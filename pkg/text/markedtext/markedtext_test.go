package markedtext_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"tavolo/pkg/text/markedtext"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

var group = []markedtext.Person{
	{ID: "ada", Name: "Ada"},
	{ID: "mino", Name: "Mino Costa"},
	{ID: "chiara", Name: "Chiara Della Valle"},
	{ID: "nicolo", Name: "Nicolò D'Amico"},
	{ID: "anna1", Name: "Anna Rossi"},
	{ID: "anna2", Name: "Anna B."},
	{ID: "anna3", Name: "Anna Verdi", Distance: 2},
	{ID: "li", Name: "Li"},
}

func TestShowObeysEachMembersPrivacy(t *testing.T) {
	names := markedtext.NewNames(group)
	privacy := map[string]markedtext.Privacy{"mino": markedtext.Anonymous, "anna2": markedtext.Withheld}
	for typed, want := range map[string]string{
		"Mino ne ha vista una. Ada no.":                        "[…] ne ha vista una. Ada no.",
		"Piove. Anna B. sta male. Prende farmaci. Ada saluta.": "Piove. […] Ada saluta.",
		"Anna dice che il dott. Costa sbaglia.":                "[…]",
		"Anna Rossi porta il tè.":                              "Anna Rossi porta il tè.",
	} {
		parts := names.Mark(markedtext.Plain(typed)).Show(func(person string) markedtext.Privacy { return privacy[person] })
		if got := parts.String(); got != want {
			t.Errorf("Show(%q) = %q, want %q", typed, got, want)
		}
	}
}

func TestShowFollowsLaterNames(t *testing.T) {
	written := markedtext.NewNames(group).Mark(markedtext.Plain("Mino accompagna Paola."))
	later := markedtext.NewNames([]markedtext.Person{{ID: "mino", Name: "Gelso"}, {ID: "paola", Name: "Paola"}})

	parts := later.Update(written).Show(func(person string) markedtext.Privacy {
		return map[string]markedtext.Privacy{"paola": markedtext.Anonymous}[person]
	})
	if got, want := parts.String(), "Gelso accompagna […]."; got != want {
		t.Errorf("Show = %q, want %q", got, want)
	}
}

func TestMarkFindsTheRestOfAMarkedName(t *testing.T) {
	written := markedtext.NewNames([]markedtext.Person{{ID: "other", Name: "Mino"}}).Mark(markedtext.Plain("Viene mino costa, e costa poco."))

	got := markedtext.NewNames(group).Mark(written).Hide(func(markedtext.Run) bool { return true }).String()
	if want := "Viene […], e costa poco."; got != want {
		t.Errorf("Hide = %q, want %q", got, want)
	}
}

func TestMarkingLosesNoCharacter(t *testing.T) {
	names := markedtext.NewNames(group)
	pieces := rapid.SampledFrom([]string{"Ada", "anna", "Rossi", "Costa", " ", ". ", "! ", "è", "’", "\n", "👩‍🦽", "B", "«"})
	rapid.Check(t, func(t *rapid.T) {
		typed := strings.Join(rapid.SliceOf(pieces).Draw(t, "pieces"), "")
		paragraph := names.Mark(markedtext.Plain(typed))

		if got := paragraph.Typed(); got != typed {
			t.Fatalf("Typed = %q, want %q", got, typed)
		}
		if got := paragraph.Show(func(string) markedtext.Privacy { return markedtext.Named }).String(); got != typed {
			t.Fatalf("Show with every consent = %q, want %q", got, typed)
		}

		opened := &peoplev1.OpenedWords{Text: typed, Names: paragraph.Offsets("csm")}
		if d := cmp.Diff(paragraph, markedtext.FromOffsets(opened)); d != "" {
			t.Fatalf("after sealing with offsets (-want +got):\n%s", d)
		}
		if d := cmp.Diff(paragraph, names.Mark(paragraph)); d != "" {
			t.Fatalf("after marking again (-want +got):\n%s", d)
		}
	})
}
