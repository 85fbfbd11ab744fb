package markedtext

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/testing/protocmp"

	commandv1 "tavolo/proto/tavolo/command/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

func TestEveryKindOfMarkSurvivesSealing(t *testing.T) {
	comma := Run{Typed: ", "}
	text := Text{
		{Typed: "Nicolò", IsName: true, People: []string{"n"}}, comma,
		{Typed: "Gigi", IsName: true, People: []string{"l"}, NicknameFor: anyName}, comma,
		{Typed: "Olga", IsName: true}, comma, withoutOwner("Ivo"), comma, {Typed: "Massimo", NotAName: true}, {Typed: " 5"},
	}

	offsets := text.Offsets("csm")
	want := []*peoplev1.NameInText{
		{Start: 0, End: 7, Initiative: "csm", Participants: []string{"n"}},
		{Start: 9, End: 13, Initiative: "csm", Participants: []string{"l"}, Chosen: true},
		{Start: 15, End: 19, Initiative: "csm", Chosen: true},
		{Start: 21, End: 24, Initiative: "csm"},
		{Start: 26, End: 33, Initiative: "csm", NotAName: true},
	}
	if d := cmp.Diff(want, offsets, protocmp.Transform()); d != "" {
		t.Errorf("Offsets (-want +got):\n%s", d)
	}
	if d := cmp.Diff(text, FromOffsets(&peoplev1.OpenedWords{Text: text.Typed(), Names: offsets})); d != "" {
		t.Errorf("FromOffsets (-want +got):\n%s", d)
	}
}

func TestWithoutStyle_KeepsOnlyTheMarksOfNames(t *testing.T) {
	bold := Style{Bold: true}
	text := Text{{Typed: "Viene "}, {Typed: "oggi ", Style: bold}, {Typed: "Ivo", IsName: true, Style: bold}}

	if d := cmp.Diff(Text{{Typed: "Viene oggi "}, {Typed: "Ivo", IsName: true}}, text.WithoutStyle()); d != "" {
		t.Errorf("WithoutStyle (-want +got):\n%s", d)
	}
}

func TestAnErasedNameIsNotSealedAgain(t *testing.T) {
	want := []*peoplev1.NameInText{{Start: uint32(len("[…] e ")), End: uint32(len("[…] e Ivo")), Participants: []string{"i"}}}
	if d := cmp.Diff(want, written("=gone e Ivo=i").Offsets(""), protocmp.Transform()); d != "" {
		t.Errorf("Offsets (-want +got):\n%s", d)
	}
}

func TestFromRuns_KeepsWhatTheWriterMarked(t *testing.T) {
	type runs = []*commandv1.TextRun
	of := func(people ...string) *commandv1.NameMark { return &commandv1.NameMark{Participants: people} }
	ada, gap := Run{Typed: "Ada", IsName: true, People: []string{"a"}}, Run{IsName: true, People: []string{"a"}}

	for name, test := range map[string]struct {
		runs runs
		want Text
	}{
		"each person once":                {runs{{Text: "Ada", Name: of("a", "", "a")}}, Text{ada}},
		"a name cannot be dismissed":      {runs{{Text: "Ada", Name: of("a"), NotAName: true}}, Text{ada}},
		"a gap after a name":              {runs{{Text: "Ada", Name: of("a")}, {Name: of("a")}}, Text{ada, gap}},
		"a gap before a name":             {runs{{Name: of("a")}, {Text: "Ada", Name: of("a")}}, Text{gap, ada}},
		"names of two people":             {runs{{Text: "Ada", Name: of("a")}, {Text: "Ivo", Name: of()}}, Text{ada, {Typed: "Ivo", IsName: true}}},
		"words around a person":           {runs{{Text: "a "}, {Text: "Ivo", Name: of()}, {Text: "."}}, Text{{Typed: "a "}, {Typed: "Ivo", IsName: true}, {Typed: "."}}},
		"a nickname of no member":         {runs{{Text: "Ivo", Name: &commandv1.NameMark{Nickname: true}}}, Text{{Typed: "Ivo", IsName: true}}},
		"a link with a reserved sign":     {runs{{Text: "qui", Link: "https://example.org/\uFFFC"}}, Plain("qui")},
		"a link with a control character": {runs{{Text: "qui", Link: "https://example.org/\u0090"}}, Plain("qui")},
		"a name, kept out at its end": {
			runs{{Text: "A", Name: of("a")}, {Text: "da", Name: of("a"), KeptOut: true}},
			Text{{Typed: "Ada", IsName: true, People: []string{"a"}, Style: Style{KeptOut: true}}},
		},
		"a name, kept out at its start": {
			runs{{Text: "A", Name: of("a"), KeptOut: true}, {Text: "da", Name: of("a")}},
			Text{{Typed: "Ada", IsName: true, People: []string{"a"}, Style: Style{KeptOut: true}}},
		},
	} {
		if d := cmp.Diff(test.want, FromRuns(test.runs)); d != "" {
			t.Errorf("%s (-want +got):\n%s", name, d)
		}
	}
}

func TestFill_WritesNoMarksIntoPlainText(t *testing.T) {
	edit := &commandv1.ParagraphEdit{}
	written("Massimo! 5 euro").Fill(edit)
	if got, want := edit.Text.GetClear(), "Massimo 5 euro"; got != want {
		t.Errorf("stored text = %q, want %q", got, want)
	}
}

func TestAWriterGetsBackEveryMark(t *testing.T) {
	sent := []*commandv1.TextRun{
		{Text: "Gigi", Name: &commandv1.NameMark{Participants: []string{"l"}, Nickname: true}}, {Text: " paga ", Bold: true},
		{Text: "Massimo", NotAName: true}, {Text: " qui ", Link: "http://example.org", KeptOut: true},
		{Text: "Ada", Name: &commandv1.NameMark{Participants: []string{"a"}}},
	}
	if d := cmp.Diff(sent, FromRuns(sent).Runs(), protocmp.Transform()); d != "" {
		t.Errorf("Runs (-want +got):\n%s", d)
	}
}
