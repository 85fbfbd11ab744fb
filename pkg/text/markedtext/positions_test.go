package markedtext_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/text/markedtext"
)

func TestPositionSpansStylesAndOutlastsAnErasure(t *testing.T) {
	bold := markedtext.Style{Bold: true}
	written := func(first string) markedtext.Text {
		return markedtext.Text{
			{Typed: first, IsName: true, People: []string{"ivo"}}, {Typed: " chiama Nicolò "},
			{Typed: "D’Orsi, domani", Style: bold}, {Typed: "."},
		}
	}
	names := markedtext.NewNames([]markedtext.Person{{ID: "nico", Name: "Nicolò D'Orsi"}})
	positions := names.Positions(written("Ivo De Costa"), nil)

	want := markedtext.Text{
		{IsName: true, People: []string{"ivo"}}, {Typed: " chiama "},
		{Typed: "Nicolò D’Orsi", IsName: true, People: []string{"nico"}}, {Typed: ", domani", Style: bold}, {Typed: "."},
	}
	if diff := cmp.Diff(want, written("").WithPositions(positions)); diff != "" {
		t.Errorf("after the erasure of the first name (-want +got):\n%s", diff)
	}
	if again := names.Positions(written(""), positions); len(again) > 0 {
		t.Errorf("a second search found %v, want nothing new", again)
	}
}

func TestErasedPositionTakesAWordOfTwoStyles(t *testing.T) {
	written := markedtext.Text{{Typed: "Viene Zor"}, {Typed: "zelli oggi", Style: markedtext.Style{Bold: true}}}
	positions := markedtext.NewNames([]markedtext.Person{{ID: "a", Name: "Annetta Zorzelli"}}).Positions(written, nil)
	positions[0].Erased = true

	if got, want := written.WithPositions(positions).Typed(), "Viene […] oggi"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestPositionsKeepTheCellsOfARow(t *testing.T) {
	names := markedtext.NewNames([]markedtext.Person{{ID: "a", Name: "Annetta Zorzelli"}})
	if positions := names.Positions(markedtext.Plain("Annetta\tZorzelli\t5 euro"), nil); len(positions) != 2 {
		t.Errorf("got %v, want a position in each of two cells", positions)
	}
}

func TestDismissedFullNameStaysHiddenAfterADeparture(t *testing.T) {
	names := markedtext.NewNames([]markedtext.Person{
		{ID: "former", Name: "Giuseppe Verdi", Distance: 2}, {ID: "member", Name: "Giuseppe Neri", Distance: 1},
	})
	if kept := names.KeepFullNames(markedtext.Text{{Typed: "Verdi Giuseppe", NotAName: true}}); len(kept.Names()) != 1 {
		t.Errorf("got %+v, want one name", kept)
	}
}
