package minutesfile_test

import (
	"strings"
	"testing"

	"tavolo/pkg/formats/minutesfile"
)

// The import asks questions if a file would change another person or replace another meeting.

func TestQuestions_OtherNameForKnownPerson(t *testing.T) {
	t.Parallel()

	f := parse(t, "f", []byte(strings.Replace(fileWithSession("Aprile", "2026-04-09T16:00:00+02:00"), "participants: []", "participants: [{id: u1, name: Ada Rossi}]", 1)))
	for recordedName, wantQuestion := range map[string]bool{
		// An addition, a typing error, or an unknown name.
		"Ada Rossi": false, "Ada": false, "ada rossi": false, "Àda Rosi": false, "Rossi, Ada": false, "": false,
		"Zeno": true, "Ada Bianchi": true, "Eva Rossi": true,
	} {
		recorded := &minutesfile.Recorded{Members: map[string]minutesfile.Member{"u1": {Participant: "p", Name: recordedName}}}
		questions := minutesfile.Questions(f, recorded, minutesfile.Answers{})
		if (len(questions) > 0) != wantQuestion {
			t.Errorf("Questions for %q renamed to Ada Rossi = %v, want a question: %v", recordedName, questions, wantQuestion)
		}
		if wantQuestion && (!strings.Contains(questions[0].Text("it"), recordedName) || !strings.Contains(questions[0].Text("en"), "--same-person u1")) {
			t.Errorf("question = %q, want it to have the recorded name and --same-person", questions[0].Text("it"))
		}
		if remaining := minutesfile.Questions(f, recorded, minutesfile.Answers{SamePerson: []string{"u1"}}); len(remaining) > 0 {
			t.Errorf("Questions for %q after the answer = %v, want none", recordedName, remaining)
		}
	}
}

func TestQuestions_OtherDayAndTitleForKnownSession(t *testing.T) {
	t.Parallel()

	march := parse(t, "f", []byte(fileWithSession("Primo incontro", "2026-03-05T16:00:00+01:00")))
	for text, wantQuestion := range map[string]bool{
		fileWithSession("Primo incontro", "2026-03-05T17:00:00+01:00"):   false,
		fileWithSession("Primo incontro", "2026-03-06T16:00:00+01:00"):   false, // the day was wrong
		fileWithSession("Orari", "2026-03-05T16:00:00+01:00"):            false, // the title was wrong
		fileWithSession("Secondo incontro", "2026-04-09T16:00:00+02:00"): true,
	} {
		f := parse(t, "f", []byte(text))
		recorded := &minutesfile.Recorded{Session: march}
		questions := minutesfile.Questions(f, recorded, minutesfile.Answers{})
		if (len(questions) > 0) != wantQuestion {
			t.Errorf("Questions for\n%s= %v, want a question: %v", text, questions, wantQuestion)
		}
		if wantQuestion && !strings.Contains(questions[0].Text("it"), "2026-03-05 «Primo incontro»") {
			t.Errorf("question = %q, want it to have the recorded day and title", questions[0].Text("it"))
		}
		if remaining := minutesfile.Questions(f, recorded, minutesfile.Answers{Replace: true}); len(remaining) > 0 {
			t.Errorf("Questions after the answer = %v, want none", remaining)
		}
	}
}
