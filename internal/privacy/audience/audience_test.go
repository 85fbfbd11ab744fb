package audience_test

import (
	"context"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"

	"tavolo/internal/privacy/audience"
	"tavolo/internal/privacy/markedtext"
	"tavolo/pkg/decider"
	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/initiative"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	csm    = audience.Group{Workspace: "dsm", Initiative: "csm"}
	people = []markedtext.Person{
		{ID: "allows", Name: "Ada"}, {ID: "unasked", Name: "Ivo"}, {ID: "no-name", Name: "Mino"}, {ID: "no-words", Name: "Paola"},
	}
)

func newGroup() *initiative.State {
	facts := []proto.Message{&eventv1.InitiativeOpened{}}
	for _, person := range people {
		facts = append(facts, &eventv1.ParticipantEnrolled{Participant: person.ID})
	}
	facts = append(facts,
		&eventv1.ConsentStated{Participant: "unasked", Consent: initiative.WordsInMinutes, Unasked: true},
		&eventv1.ConsentStated{Participant: "no-name", Consent: initiative.NameInMinutes},
		&eventv1.ConsentStated{Participant: "no-words", Consent: initiative.WordsInMinutes})

	group := &initiative.State{}
	for _, fact := range facts {
		initiative.Evolve(group, decider.Fact{Event: decidertest.At(decidertest.Now, fact)})
	}
	return group
}

func readerIn(place audience.Place) audience.Audience {
	return audience.From(audience.In(audience.ForMembers(context.Background(), csm), place))
}

func TestPlaceDecidesNamesAndQuotations(t *testing.T) {
	type reading struct{ Title, Quoted string }

	group, title := newGroup(), markedtext.NewNames(people).Mark(markedtext.Plain("Ada, Ivo, Mino, Paola"))
	for place, want := range map[audience.Place]reading{
		audience.Room:        {"Ada, Ivo, […], […]", "Ada Ivo Mino "},
		audience.Minutes:     {"Ada, […], […], […]", "Ada Ivo Mino "},
		audience.MinutesFile: {"Ada, […], […], […]", "Ada Mino "},
		audience.OwnData:     {"Ada, […], […], […]", "Ada Ivo Mino Paola "},
		audience.Program:     {"Ada, Ivo, Mino, Paola", "Ada Ivo Mino Paola "},
	} {
		reader := readerIn(place)
		got := reading{Title: reader.ShowInside(group)(title, audience.AsTitle)}
		for _, person := range people {
			if !reader.Withholds(decider.Words{Of: person.ID}, group) {
				got.Quoted += person.Name + " "
			}
		}

		if d := cmp.Diff(want, got); d != "" {
			t.Errorf("%s (-want +got):\n%s", place, d)
		}
	}
}

func TestRefusalToBeQuotedWithholdsSentences(t *testing.T) {
	privacy := audience.Room.Privacy(newGroup())

	got := []markedtext.Privacy{privacy("allows"), privacy("no-name"), privacy("no-words")}
	if d := cmp.Diff([]markedtext.Privacy{markedtext.Named, markedtext.Anonymous, markedtext.Withheld}, got); d != "" {
		t.Errorf("Privacy (-want +got):\n%s", d)
	}
}

func TestMinutesWithoutNamesKeepThemInTheRoom(t *testing.T) {
	group := newGroup()
	group.MinutesWithoutNames = true

	got := []markedtext.Privacy{audience.Room.Privacy(group)("allows"), audience.Minutes.Privacy(group)("allows")}
	if d := cmp.Diff([]markedtext.Privacy{markedtext.Named, markedtext.Anonymous}, got); d != "" {
		t.Errorf("Privacy in the room and in the minutes (-want +got):\n%s", d)
	}
}

func TestHiddenAndUncheckedTextsAreWithheld(t *testing.T) {
	room := readerIn(audience.Room)

	if !room.Withholds(decider.Words{Hidden: true}, newGroup()) {
		t.Error("a text that a facilitator hid is shown")
	}
	if !room.Withholds(decider.Words{Of: "allows"}, nil) {
		t.Error("a member's words are shown without the group's consents")
	}
	if room.Withholds(decider.Words{}, nil) {
		t.Error("a text of the whole group is withheld")
	}
}

func TestNoLaterStepLetsAnOutsiderIn(t *testing.T) {
	for name, ctx := range map[string]context.Context{
		"no place":  audience.ForMinutes(t.Context()),
		"outsider":  audience.ForMembers(audience.ForMinutes(audience.ForOutsiders(t.Context())), csm),
		"addressee": audience.ForMembers(audience.ForAddressee(t.Context()), csm),
		"neighbour": audience.ForMembers(audience.ForProgram(t.Context()), audience.Group{Workspace: "dsm", Initiative: "casa"}),
	} {
		if reader := audience.From(ctx); reader.IsInside(csm) || reader.IsProgram() {
			t.Errorf("%s: the reader is inside the group, want outside", name)
		}
	}
}
