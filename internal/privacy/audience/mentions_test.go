package audience_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/internal/privacy/audience"
	"tavolo/internal/privacy/markedtext"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestAMemberGetsTheSentencesAboutHerDespiteHerOwnRefusal(t *testing.T) {
	var notes []markedtext.Note
	for _, typed := range []string{
		"We begin. Paola is tired. She leaves early. Ada stays. It rains. Paola calls Ivo and Ada. Mino is away.",
		"- at his sister's", "We end.",
	} {
		notes = append(notes, markedtext.Note{Today: markedtext.NewNames(people).Mark(markedtext.Plain(typed))})
	}
	notes[1].Layout = &eventv1.ParagraphLayout{KeptOut: true}

	for participant, want := range map[string][]string{
		"no-words": {"Paola is tired. She leaves early.", "Paola calls […] and Ada."},
		"allows":   {"Ada stays. It rains. […]"},
		"no-name":  {"Mino is away.\n- at his sister's"},
		"stranger": nil,
	} {
		if d := cmp.Diff(want, audience.MentionsOf(participant, newGroup()).InNotes(notes)); d != "" {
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
