package backups

import (
	"testing"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestOnlyCorrectedKeysComeBack(t *testing.T) {
	correct := func(from, to string) *eventv1.Event {
		return &eventv1.Event{Fact: &eventv1.Event_ParagraphWritten{ParagraphWritten: &eventv1.ParagraphWritten{
			Text: &eventv1.Sealed{KeyId: []byte(to)}, DestroyedKeys: [][]byte{[]byte(from)},
			Names: []*eventv1.NameWritten{{Name: &eventv1.Sealed{KeyId: []byte("name")}}},
		}}}
	}
	forget := func(key string) *eventv1.Event {
		return &eventv1.Event{Fact: &eventv1.Event_NotesForgotten{NotesForgotten: &eventv1.NotesForgotten{
			Reason: &eventv1.Sealed{KeyId: []byte("reason")}, DestroyedKeys: [][]byte{[]byte(key)},
		}}}
	}
	dropName := &eventv1.Event{Fact: &eventv1.Event_ParticipantNamed{ParticipantNamed: &eventv1.ParticipantNamed{
		DestroyedKeys: [][]byte{[]byte("a")},
	}}}

	type events = []*eventv1.Event
	for name, test := range map[string]struct {
		events            events
		listed, destroyed string
		want              bool
	}{
		"corrected twice":                {events{correct("a", "b"), correct("b", "c")}, "", "b", true},
		"a name in it was erased":        {events{correct("a", "b")}, "name", "name", true},
		"destroyed for no known reason":  {nil, "", "a", false},
		"erased":                         {events{forget("a")}, "", "a", false},
		"replaced by nothing":            {events{dropName}, "", "a", false},
		"corrected, then erased":         {events{correct("a", "b"), correct("b", "c"), forget("c")}, "", "", false},
		"erased after the newest backup": {events{correct("a", "b")}, "b", "", false},
		"last wording expired":           {events{correct("a", "b")}, "", "b", false},
		"erased in another line":         {events{correct("a", "b"), correct("a", "c"), forget("c")}, "", "", false},
	} {
		later := newLaterChanges()
		for _, event := range test.events {
			later.add("dsm", nil, event)
		}

		isListed := func(key string) bool { return key == test.listed }
		isDestroyed := func(key string) bool { return key == test.destroyed }
		if got := later.isOnlyCorrected("a", isListed, isDestroyed); got != test.want {
			t.Errorf("%s: comes back = %t, want %t", name, got, test.want)
		}
	}
}
