package markedtext

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/testing/protocmp"

	peoplev1 "tavolo/proto/tavolo/people/v1"
)

type positions = []*peoplev1.NamePosition

func at(word, words uint32, people ...string) *peoplev1.NamePosition {
	return &peoplev1.NamePosition{Word: word, Words: words, Participants: people}
}

func withoutOwner(typed string) Run { return Run{Typed: typed, IsName: true, LacksOwner: true} }

func annaAndIvo() *Names {
	return NewNames([]Person{{ID: "a", Name: "Anna Rossi"}, {ID: "i", Name: "Ivo"}})
}

func TestOwners_AreFoundOnceForEachName(t *testing.T) {
	plain := Plain("Viene Anna Rossi")
	for name, test := range map[string]struct {
		sealed      Text
		known, want positions
	}{
		"marks without owners": {
			Text{withoutOwner("Anna Rossi"), {Typed: " e "}, withoutOwner("Ivo")}, nil, positions{at(0, 2, "a"), at(3, 1, "i")},
		},
		"a mark at the second word":     {Text{{Typed: "Con "}, withoutOwner("Anna Rossi")}, nil, positions{at(1, 2, "a")}},
		"the surname first":             {Text{withoutOwner("Rossi Anna")}, nil, positions{at(0, 2, "a")}},
		"a position without an owner":   {plain, positions{at(1, 2)}, positions{at(1, 2, "a")}},
		"its owner is known":            {plain, positions{at(1, 2), at(1, 2, "namesake")}, nil},
		"it was erased":                 {plain, positions{at(1, 2), {Word: 1, Words: 2, Erased: true}}, nil},
		"another name's owner is known": {Plain("Ivo e Anna"), positions{at(0, 1, "i"), at(2, 1)}, positions{at(2, 1, "a")}},
		"a position beyond the text":    {plain, positions{at(2, 2)}, nil},
		"words declared to be no name":  {written("coro Anna_Rossi!"), positions{at(1, 2)}, nil},
		"only one word is a member's":   {Text{withoutOwner("Anna Verdi")}, nil, nil},
		"a name that no one has marked": {plain, nil, nil},
	} {
		if d := cmp.Diff(test.want, annaAndIvo().Owners(test.sealed, test.known), protocmp.Transform()); d != "" {
			t.Errorf("%s (-want +got):\n%s", name, d)
		}
	}
}

func TestWithOwners_PrefersThePositionWithAnOwner(t *testing.T) {
	sealed := Text{withoutOwner("Anna Rossi"), {Typed: ", "}, withoutOwner("Ivo"), {Typed: " e Olga"}}
	known := positions{at(4, 1), at(0, 2, "a"), {Word: 4, Words: 1, Participants: []string{"o"}, Erased: true}}

	want := Text{
		{Typed: "Anna Rossi", IsName: true, People: []string{"a"}}, {Typed: ", "}, withoutOwner("Ivo"), {Typed: " e "},
		{Typed: "####", IsName: true, People: []string{"o"}},
	}
	if d := cmp.Diff(want, sealed.WithOwners(known, "#")); d != "" {
		t.Errorf("WithOwners (-want +got):\n%s", d)
	}
}

func TestANameThatNoMemberHasIsErased(t *testing.T) {
	text := Text{withoutOwner("Ivo"), {Typed: ", "}, withoutOwner("Olga"), {Typed: " e "}, {Typed: "Kira", IsName: true}}
	for fill, want := range map[string]string{"": "Ivo, […] e Kira", "#": "Ivo, #### e Kira"} {
		if got := annaAndIvo().WithoutFormerNames(text, fill).Typed(); got != want {
			t.Errorf("WithoutFormerNames with the fill %q = %q, want %q", fill, got, want)
		}
	}
}

func TestFindOwners_LeavesChosenNamesAlone(t *testing.T) {
	text := Text{withoutOwner("Ivo"), {Typed: " "}}.Append(written("e Anna=namesake e Ivo="))

	found := annaAndIvo().FindOwners(text)
	if got, want := notationOf(found), "Ivo=i e Anna=namesake e Ivo="; got != want {
		t.Errorf("FindOwners = %q, want %q", got, want)
	}
	if !text.LacksOwners() || found.LacksOwners() {
		t.Errorf("owners are lacking before: %v, and afterwards: %v; want only before", text.LacksOwners(), found.LacksOwners())
	}
}

func TestPositions_CoverOnlyNamesWithoutAMark(t *testing.T) {
	names := NewNames([]Person{{ID: "a", Name: "Anna Rossi"}, {ID: "i", Name: "Ivo"}, {ID: "n", Name: "Nicolò D'Orsi"}, {ID: "r", Name: "Rossi Re"}})
	for name, test := range map[string]struct {
		sealed string
		want   positions
	}{
		"a name with an apostrophe":         {"Con Nicolò D'Orsi", positions{at(1, 3, "n")}},
		"two members, one after the other":  {"Ivo Anna", positions{at(0, 1, "i"), at(1, 1, "a")}},
		"the same member twice":             {"Ivo e Ivo, Ivo", positions{at(0, 1, "i"), at(2, 1, "i"), at(3, 1, "i")}},
		"a sealed name is not counted":      {"Anna=a e Ivo", positions{at(1, 1, "i")}},
		"a marked person who is no member":  {"Ivo= e Ivo", positions{at(2, 1, "i")}},
		"a word declared to be no name":     {"Ivo! e Ivo", positions{at(2, 1, "i")}},
		"a full name declared to be none":   {"coro Anna_Rossi!", positions{at(1, 2)}},
		"a name that begins inside another": {"Anna Rossi Re", positions{at(0, 2, "a"), at(2, 1, "r")}},
	} {
		if d := cmp.Diff(test.want, names.Positions(written(test.sealed), nil), protocmp.Transform()); d != "" {
			t.Errorf("%s (-want +got):\n%s", name, d)
		}
	}
}

func TestWithPositions_KeepsTheMarksOfTheWriter(t *testing.T) {
	for _, test := range []struct {
		sealed   string
		position *peoplev1.NamePosition
		want     string
	}{
		{"Anna=a Ivo", at(0, 1, "i"), "Anna=a Ivo=i"},
		{"Con Ivo= oggi", at(1, 1, "i"), "Con Ivo= oggi"},
	} {
		if got := notationOf(written(test.sealed).WithPositions(positions{test.position})); got != test.want {
			t.Errorf("WithPositions(%q) = %q, want %q", test.sealed, got, test.want)
		}
	}
}

func TestAPositionIsKeptOutWithEitherWord(t *testing.T) {
	keptOut := Style{KeptOut: true}
	want := Text{{Typed: "Anna Rossi", IsName: true, People: []string{"a"}, Style: keptOut}}

	for _, sealed := range []Text{{{Typed: "Anna ", Style: keptOut}, {Typed: "Rossi"}}, {{Typed: "Anna "}, {Typed: "Rossi", Style: keptOut}}} {
		if d := cmp.Diff(want, sealed.WithPositions(positions{at(0, 2, "a")})); d != "" {
			t.Errorf("WithPositions (-want +got):\n%s", d)
		}
	}
}

func TestWithPositions_LeavesOtherWordsKeptOut(t *testing.T) {
	keptOut := Run{Typed: "Sta male. ", Style: Style{KeptOut: true}}

	want := Text{keptOut, {Typed: "Viene "}, {Typed: "Ivo", IsName: true, People: []string{"i"}}}
	if d := cmp.Diff(want, Text{keptOut, {Typed: "Viene Ivo"}}.WithPositions(positions{at(3, 1, "i")})); d != "" {
		t.Errorf("WithPositions (-want +got):\n%s", d)
	}
}

func TestADismissedFullNameIsNeverErased(t *testing.T) {
	text := written("coro Giuseppe_Verdi!").WithPositions(positions{at(1, 2)})
	if got, want := annaAndIvo().WithoutFormerNames(text, "").Typed(), "coro Giuseppe Verdi"; got != want {
		t.Errorf("the group reads %q, want %q", got, want)
	}
}

func TestAreIn_FindsANameOrItsMark(t *testing.T) {
	for text, want := range map[string]bool{
		"Viene Ivo": true, "viene rossi oggi": true, "Viene Gigi=i": true, "Viene Olga=o": false, "Non viene nessuno": false,
	} {
		if got := annaAndIvo().AreIn(written(text)); got != want {
			t.Errorf("AreIn(%q) = %v, want %v", text, got, want)
		}
	}
}
