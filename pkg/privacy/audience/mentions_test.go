package audience_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/text/markedtext"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestAMemberGetsTheSentencesAboutHerDespiteHerOwnRefusal(t *testing.T) {
	var notes []markedtext.Note
	for _, typed := range []string{
		"We begin. Paola is tired. She leaves early. Ada stays. It rains. Paola calls Ivo and Ada. Mino is away.",
		"- at his sister's", "We end.",
	} {
		notes = append(notes, markedtext.Note{Today: marked(typed)})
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
	title := marked("Mino and Paola meet Ada")

	for participant, want := range map[string]string{"no-name": "Mino and […] meet Ada", "unasked": ""} {
		if got := audience.MentionsOf(participant, newGroup()).InText(title); got != want {
			t.Errorf("%s gets %q, want %q", participant, got, want)
		}
	}
}

func TestADownloadHasNothingAboutOthersAlone(t *testing.T) {
	const deleted = ""
	for name, test := range map[string]struct{ paragraphs, want []string }{
		"what comes before her name":         {[]string{"It rains. Ada stays."}, []string{"Ada stays."}},
		"the list below her sentence":        {[]string{"Ada brings:", "- tea", "- cups", "We end."}, []string{"Ada brings:\n- tea\n- cups"}},
		"the list below her name alone":      {[]string{"Ada", "- tea"}, []string{"Ada\n- tea"}},
		"the list below another's sentence":  {[]string{"Ada stays. Mino takes:", "- his pills"}, []string{"Ada stays."}},
		"a deleted paragraph in her list":    {[]string{"Ada brings:", deleted, "- cups"}, []string{"Ada brings:\n- cups"}},
		"the second of her passages goes on": {[]string{"Ada stays.", "Ada brings:", "- tea"}, []string{"Ada stays.", "Ada brings:\n- tea"}},
		"a refused sentence about another":   {[]string{"Paola is tired."}, nil},
		"her name in a refused list":         {[]string{"Paola says:", "- Ada is rude"}, []string{"[…]"}},
	} {
		var notes []markedtext.Note
		for _, typed := range test.paragraphs {
			notes = append(notes, markedtext.Note{Forgotten: typed == deleted, Today: marked(typed)})
		}
		if d := cmp.Diff(test.want, audience.MentionsOf("allows", newGroup()).InNotes(notes)); d != "" {
			t.Errorf("%s (-want +got):\n%s", name, d)
		}
	}
}

func TestADownloadHasWordsThatWereKeptOut(t *testing.T) {
	notes := []markedtext.Note{{Today: append(marked("Ada"), markedtext.Run{Typed: " cries.", Style: markedtext.Style{KeptOut: true}})}}

	if d := cmp.Diff([]string{"Ada cries."}, audience.MentionsOf("allows", newGroup()).InNotes(notes)); d != "" {
		t.Errorf("InNotes (-want +got):\n%s", d)
	}
	if !notes[0].Today[1].Style.KeptOut {
		t.Error("the download has put the words back into the caller's notes")
	}
}

func TestADownloadCoversBothOfHerIDs(t *testing.T) {
	group := newGroup(&eventv1.SeatsMerged{Participant: "no-name", Into: "unasked"})

	for _, participant := range []string{"no-name", "unasked"} {
		got := audience.MentionsOf(participant, group).InText(marked("Ivo, Mino, Paola e il dott. […]"))
		if want := "Ivo, Mino, […] e […]"; got != want {
			t.Errorf("%s gets %q, want %q", participant, got, want)
		}
	}
}
