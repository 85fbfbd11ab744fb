package doc

import (
	"regexp"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestName_TellsNoSideOfAPersonWhoRefusesHerName(t *testing.T) {
	t.Parallel()

	refusal := []*eventv1.ConsentStated{{Consent: "name_in_minutes"}}
	people := NewHandoutPeople("it", []*apiv1.ParticipantView{{Participant: "x", Ref: "u4", Name: "Olga", Consents: refusal}})
	if got := people.Name("x"); !regexp.MustCompile(`^Partecipante \d+$`).MatchString(got) {
		t.Errorf("a handout calls her %q, want a number alone", got)
	}
}

func TestName_ShowsNoCodeForUnnamedPeople(t *testing.T) {
	t.Parallel()

	for _, tt := range []struct{ shortID, withinGroup, inMinutes string }{
		{"t10", "Partecipante 10", "Partecipante 10"},
		{"p-00ff2c7b10", "Partecipante 255", "Partecipante 255"},
		{"u3", "Partecipante u3", "u3"},
		{"persona 7", "persona 7", "persona 7"},
	} {
		participants := []*apiv1.ParticipantView{{Participant: "x", Ref: tt.shortID}}
		if got := NewGroupPeople("it", participants).Name("x"); got != tt.withinGroup {
			t.Errorf("%s within the group: got %q, want %q", tt.shortID, got, tt.withinGroup)
		}
		if got := NewPeople("it", participants).Name("x"); got != tt.inMinutes {
			t.Errorf("%s in minutes: got %q, want %q", tt.shortID, got, tt.inMinutes)
		}
	}
}
