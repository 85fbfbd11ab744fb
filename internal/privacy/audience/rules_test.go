package audience_test

import (
	"testing"

	"tavolo/internal/privacy/audience"
	"tavolo/internal/privacy/markedtext"
	"tavolo/pkg/domain/aggregate"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

func TestErasedNamesLeaveProseButNotFiles(t *testing.T) {
	members := func() (*markedtext.Names, error) { return markedtext.NewNames(people), nil }
	plain := markedtext.Plain("Mino e la sig.ra Annetta Zorzelli tornano")
	marked := markedtext.Text{
		{Typed: "Mino", IsName: true, LacksOwner: true}, {Typed: " e la sig.ra "},
		{Typed: "Annetta Zorzelli", IsName: true, LacksOwner: true}, {Typed: " tornano"},
	}
	ownerless := []*peoplev1.NamePosition{{Word: 0, Words: 1}, {Word: 5, Words: 2}}
	owned := []*peoplev1.NamePosition{
		{Word: 0, Words: 1, Participants: []string{"no-name"}}, {Word: 5, Words: 2, Participants: []string{"gone"}, Erased: true},
	}

	for name, stored := range map[string]struct {
		text      markedtext.Text
		positions []*peoplev1.NamePosition
	}{
		"positions":                       {plain, owned},
		"positions on marks":              {marked, owned},
		"positions of an earlier version": {plain, ownerless},
		"marks of an earlier version":     {marked, nil},
	} {
		for place, want := range map[audience.Place]string{
			audience.Room:        "Mino e […] tornano",
			audience.Minutes:     "[…] e […] tornano",
			audience.MinutesFile: plain.Typed(),
			audience.Program:     plain.Typed(),
		} {
			reader := readerIn(place)
			text, err := reader.WithPositions(csm, audience.AsProse, stored.text, stored.positions, members)
			if reader.SearchesNames() {
				text = audience.MarkAll(text, markedtext.NewNames(people))
			}
			if got := reader.ShowInside(newGroup())(text, audience.AsProse); got != want || err != nil {
				t.Errorf("%s, %s: got %q, %v; want %q", name, place, got, err, want)
			}
		}
	}
}

func TestPlaceKeepsANameThatNoOneRefused(t *testing.T) {
	text := audience.MarkAll(markedtext.Plain("Sala Ivo, accanto a Mino"), markedtext.NewNames(people))
	show := readerIn(audience.Minutes).ShowInside(newGroup())

	for field, want := range map[string]string{"place": "Sala Ivo, accanto a […]", "title": "Sala […], accanto a […]"} {
		if got := show(text, audience.RuleOf(aggregate.Session, field)); got != want {
			t.Errorf("a meeting's %s = %q, want %q", field, got, want)
		}
	}
}
