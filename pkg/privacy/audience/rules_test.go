package audience_test

import (
	"errors"
	"strings"
	"testing"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/text/markedtext"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

func TestErasedNamesLeaveProseInEveryPlace(t *testing.T) {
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
			audience.MinutesFile: "Mino e […] tornano",
			audience.Program:     "Mino e […] tornano",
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

func TestEachFieldHasTheRuleOfTheManual(t *testing.T) {
	for want, fields := range map[audience.Rule][]string{
		audience.AsTitle: {
			"initiative text", "session title", "item title", "decision question", "decision text", "decision ratifier", "decision reason",
		},
		audience.AsNotes:   {"session text"},
		audience.AsPlace:   {"session place"},
		audience.AsPassage: {"jointdocument text"},
		audience.AsTyped: {
			"workspace contact", "initiative ref", "initiative name",
			"decision link", "decision lot", "decision key", "questionnaire answer",
		},
		audience.AsOption:      {"decision title"},
		audience.AsDepartments: {"workspace text"},
		audience.AsAddress:     {"questionnaire reply_to"},
		audience.AsSignature: {
			"questionnaire sender", "initiative evaluator", "initiative organisation", "initiative right_given_by",
		},
		audience.AsProse: {
			"item text", "item reason", "item place", "initiative title", "jointdocument title", "questionnaire name",
			"session new_field", "decision new_field",
		},
	} {
		for _, name := range fields {
			kind, field, _ := strings.Cut(name, " ")
			if got := audience.RuleOf(aggregate.Kind(kind), field); got != want {
				t.Errorf("RuleOf(%s) = %d, want %d", name, got, want)
			}
		}
	}
}

func TestGapsTakeTitlesOnlyInSomeFields(t *testing.T) {
	for _, test := range []struct {
		kind  aggregate.Kind
		field string
		want  bool
	}{
		{aggregate.Item, "title", true}, {aggregate.Decision, "question", true}, {aggregate.Initiative, "text", true},
		{aggregate.Item, "reason", true},
		{aggregate.Item, "text", false}, {aggregate.Decision, "title", false}, {aggregate.Workspace, "reason", false},
	} {
		if got := audience.RuleOf(test.kind, test.field).SealsNamesApart(test.field); got != test.want {
			t.Errorf("a gap in the %s of a %s counts as an erased name = %v, want %v", test.field, test.kind, got, test.want)
		}
	}
}

// annetta is the position of the name in "Viene Annetta".
func annetta(owner string, isErased bool) []*peoplev1.NamePosition {
	return []*peoplev1.NamePosition{{Word: 1, Words: 1, Participants: []string{owner}, Erased: isErased}}
}

func TestAnErasedPositionGoesByRuleAndPlace(t *testing.T) {
	members := func() (*markedtext.Names, error) { return markedtext.NewNames(people), nil }
	unmarked := markedtext.Plain("Viene Annetta")
	ownerless := markedtext.Text{{Typed: "Viene "}, {Typed: "Annetta", IsName: true, LacksOwner: true}}

	const kept, gap = "Viene Annetta", "Viene […]"
	for name, test := range map[string]struct {
		place audience.Place
		rule  audience.Rule
		text  markedtext.Text
		want  string
	}{
		"a title in the room":                   {audience.Room, audience.AsTitle, unmarked, gap},
		"a title in a minutes file":             {audience.MinutesFile, audience.AsTitle, unmarked, gap},
		"a title whose mark lacks its owner":    {audience.Room, audience.AsTitle, ownerless, gap},
		"the same, as an import compares it":    {audience.Program, audience.AsTitle, ownerless, gap},
		"a contribution in a person's download": {audience.OwnData, audience.AsProse, unmarked, gap},
		"an option":                             {audience.Minutes, audience.AsOption, unmarked, gap},
		"a signature, also for an outsider":     {audience.Outside, audience.AsSignature, unmarked, gap},
		"an address goes whole":                 {audience.Room, audience.AsAddress, unmarked, ""},
		"a passage that the program revises":    {audience.Program, audience.AsPassage, unmarked, kept},
		"a passage keeps its length":            {audience.Room, audience.AsPassage, unmarked, "Viene \xff\xff\xff\xff\xff\xff\xff"},
	} {
		got, err := readerIn(test.place).WithPositions(csm, test.rule, test.text, annetta("gone", true), members)
		if got.Typed() != test.want || err != nil {
			t.Errorf("%s: got %q, %v; want %q", name, got.Typed(), err, test.want)
		}
	}
}

func TestAFormerNameStaysHiddenFromOutsiders(t *testing.T) {
	members := markedtext.NewNames(people)
	neighbour := audience.From(audience.ForMembers(t.Context(), audience.Group{Workspace: "dsm", Initiative: "casa"}))

	for _, field := range []string{"title", "text"} {
		text, err := neighbour.WithPositions(csm, audience.RuleOf(aggregate.Item, field), markedtext.Plain("Viene Annetta"),
			annetta("allows", false), func() (*markedtext.Names, error) { return members, nil })
		got := neighbour.ShowOutside(text, audience.Source{Kind: aggregate.Item, Field: field}, members)
		if want := "Viene […]"; got != want || err != nil {
			t.Errorf("an item's %s = %q, %v; want %q", field, got, err, want)
		}
	}
}

func TestProseIsNotShownWithoutTheMembers(t *testing.T) {
	unavailable := errors.New("no names")
	members := func() (*markedtext.Names, error) { return nil, unavailable }

	for rule, want := range map[audience.Rule]error{audience.AsProse: unavailable, audience.AsTitle: nil, audience.AsNotes: nil} {
		text, err := readerIn(audience.Room).WithPositions(csm, rule, markedtext.Plain("Viene Annetta"), nil, members)
		if !errors.Is(err, want) || (text == nil) != (want != nil) {
			t.Errorf("rule %d: got %v, %v; want the error %v, or else the text", rule, text, err, want)
		}
	}
}

func TestMarkAll_KeepsTheWritersChoice(t *testing.T) {
	chosen := markedtext.Text{{Typed: "Gigi", IsName: true, People: []string{"no-name"}}, {Typed: " e Paola"}}

	text := audience.MarkAll(chosen, markedtext.NewNames(people))
	if got, want := readerIn(audience.Minutes).ShowInside(newGroup())(text, audience.AsProse), "[…] e […]"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
