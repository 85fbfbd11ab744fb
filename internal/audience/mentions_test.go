package audience_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/internal/audience"
	"tavolo/internal/markedtext"
)

func TestAMemberGetsTheSentencesAboutHerDespiteHerOwnRefusal(t *testing.T) {
	paragraph := markedtext.NewNames(people).Mark(markedtext.Plain(
		"We begin. Paola is tired. She leaves early. Ada stays. It rains. Paola calls Ivo and Ada. Mino is away."))

	for participant, want := range map[string][]string{
		"no-words": {"Paola is tired. She leaves early.", "Paola calls […] and Ada."},
		"allows":   {"Ada stays. It rains. […]"},
		"no-name":  {"Mino is away."},
		"stranger": nil,
	} {
		if d := cmp.Diff(want, audience.MentionsOf(participant, newGroup()).InNotes(paragraph)); d != "" {
			t.Errorf("%s (-want +got):\n%s", participant, d)
		}
	}
}

func TestAMemberGetsTheTitlesThatNameHer(t *testing.T) {
	title := markedtext.NewNames(people).Mark(markedtext.Plain("Mino and Paola meet Ada"))

	for participant, want := range map[string]string{"no-name": "Mino and […] meet Ada", "unasked": ""} {
		if got := audience.MentionsOf(participant, newGroup()).InText(title); got != want {
			t.Errorf("%s gets %q, want %q", participant, got, want)
		}
	}
}
