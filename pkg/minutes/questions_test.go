package minutes_test

import (
	"strings"
	"testing"

	"tavolo/pkg/minutes"
)

// The import asks questions if a file would change another person or replace another meeting.

func TestQuestions_OtherNameForKnownPerson(t *testing.T) {
	t.Parallel()

	f := parse(t, "f", []byte(strings.Replace(small("Aprile", "2026-04-09T16:00:00+02:00"), "participants: []", "participants: [{id: u1, name: Ada Rossi}]", 1)))
	for was, asks := range map[string]bool{
		// An addition, a typing error, or an unknown name.
		"Ada Rossi": false, "Ada": false, "ada rossi": false, "Àda Rosi": false, "Rossi, Ada": false, "": false,
		"Zeno": true, "Ada Bianchi": true, "Eva Rossi": true,
	} {
		recorded := &minutes.Recorded{Members: map[string]minutes.Member{"u1": {Participant: "p", Name: was}}}
		asked := minutes.Questions(f, recorded, minutes.Answers{})
		if (len(asked) > 0) != asks {
			t.Errorf("%q, now Ada Rossi: asked %v, want %v", was, asked, asks)
		}
		if asks && (!strings.Contains(asked[0].Text("it"), was) || !strings.Contains(asked[0].Text("en"), "--same-person u1")) {
			t.Errorf("%s", asked[0].Text("it"))
		}
		if left := minutes.Questions(f, recorded, minutes.Answers{SamePerson: []string{"u1"}}); len(left) > 0 {
			t.Errorf("%q: asked again after the answer: %v", was, left)
		}
	}
}

func TestQuestions_OtherDayAndTitleForKnownSession(t *testing.T) {
	t.Parallel()

	march := parse(t, "f", []byte(small("Primo incontro", "2026-03-05T16:00:00+01:00")))
	for text, asks := range map[string]bool{
		small("Primo incontro", "2026-03-05T17:00:00+01:00"):   false,
		small("Primo incontro", "2026-03-06T16:00:00+01:00"):   false, // the day was wrong
		small("Orari", "2026-03-05T16:00:00+01:00"):            false, // the title was wrong
		small("Secondo incontro", "2026-04-09T16:00:00+02:00"): true,
	} {
		f := parse(t, "f", []byte(text))
		recorded := &minutes.Recorded{Session: march}
		asked := minutes.Questions(f, recorded, minutes.Answers{})
		if (len(asked) > 0) != asks {
			t.Errorf("%s\nasked %v, want %v", text, asked, asks)
		}
		if asks && !strings.Contains(asked[0].Text("it"), "2026-03-05 «Primo incontro»") {
			t.Errorf("%s", asked[0].Text("it"))
		}
		if left := minutes.Questions(f, recorded, minutes.Answers{Replace: true}); len(left) > 0 {
			t.Errorf("asked again after the answer: %v", left)
		}
	}
}
