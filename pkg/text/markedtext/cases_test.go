package markedtext_test

import (
	"encoding/json"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/text/markedtext"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The web client runs the same cases (test/marks.test.ts).
type sharedCases struct {
	People    []markedtext.Person
	Forms     []string
	Names     map[string]string
	Surnames  []string
	Sentences [][]string
	Notes     [][]json.RawMessage

	TitledPeople []string
	Titles       map[string]string
}

func readCases(t *testing.T) (cases sharedCases, names *markedtext.Names) {
	t.Helper()
	file, err := os.ReadFile("testdata/cases.json")
	if err == nil {
		err = json.Unmarshal(file, &cases)
	}
	if err != nil {
		t.Fatal(err)
	}

	names = markedtext.NewNames(cases.People)
	names.AddInitials()
	return cases, names
}

func namesIn(text markedtext.Text) string {
	var found []string
	for _, name := range text.Names() {
		found = append(found, name.String()+"="+strings.Join(name.People, "+"))
	}
	return strings.Join(found, " ")
}

func TestMarkRecognisesNamesAsPeopleTypeThem(t *testing.T) {
	cases, names := readCases(t)

	var forms []string
	for _, form := range names.Forms() {
		prefix := map[bool]string{true: "^"}[form.NeedsCapital]
		if form.IsNickname {
			prefix = "~"
		}
		forms = append(forms, prefix+form.Text+"="+strings.Join(form.People, "+"))
	}
	if d := cmp.Diff(cases.Forms, forms); d != "" {
		t.Errorf("Forms (-want +got):\n%s", d)
	}

	for typed, want := range cases.Names {
		if got := namesIn(names.Mark(markedtext.Plain(typed))); got != want {
			t.Errorf("Mark(%q) = %q, want %q", typed, got, want)
		}
	}
}

func TestAMarkTakesInTheSurname(t *testing.T) {
	cases, names := readCases(t)
	for _, want := range cases.Surnames {
		got, typed := "", strings.NewReplacer("⟦", "", "⟧", "").Replace(want)
		for _, run := range names.WithSurnames(names.Mark(markedtext.Plain(typed))) {
			if run.IsName {
				run.Typed = "⟦" + run.Typed + "⟧"
			}
			got += run.Typed
		}
		if got != want {
			t.Errorf("WithSurnames = %q, want %q", got, want)
		}
	}
}

func TestSentencesEndWhereReadersExpect(t *testing.T) {
	cases, names := readCases(t)
	for _, want := range cases.Sentences {
		var got []string
		for _, sentence := range names.Mark(markedtext.Plain(strings.Join(want, ""))).Sentences() {
			got = append(got, sentence.Typed())
		}
		if d := cmp.Diff(want, got); d != "" {
			t.Errorf("Sentences (-want +got):\n%s", d)
		}
	}
}

func minoIsNotQuoted(person string) markedtext.Privacy {
	return map[string]markedtext.Privacy{"mino": markedtext.Withheld}[person]
}

func TestWithholdingTakesListAndContinuation(t *testing.T) {
	cases, names := readCases(t)
	for _, item := range cases.Notes {
		var notes []markedtext.Note
		var want, got []string
		for _, raw := range item {
			var p struct {
				Text, Kind, KeptOutWords string
				Depth                    uint32
				KeptOut                  bool
			}
			if json.Unmarshal(raw, &p.Text) != nil && json.Unmarshal(raw, &p) != nil {
				t.Fatalf("malformed case %s", raw)
			}

			typed := strings.NewReplacer("⟦", "", "⟧", "").Replace(p.Text)
			text := markedtext.Plain(typed)
			if before, after, _ := strings.Cut(typed, p.KeptOutWords); p.KeptOutWords != "" {
				text = markedtext.Text{{Typed: before}, {Typed: p.KeptOutWords, Style: markedtext.Style{KeptOut: true}}, {Typed: after}}
			}

			note := markedtext.Note{Today: names.Mark(text),
				Layout: &eventv1.ParagraphLayout{
					Kind: eventv1.ParagraphKind(eventv1.ParagraphKind_value["PARAGRAPH_KIND_"+p.Kind]), Depth: p.Depth, KeptOut: p.KeptOut,
				}}
			notes, want = append(notes, note), append(want, regexp.MustCompile(`⟦[^⟧]*?( ?)⟧`).ReplaceAllString(p.Text, "[…]$1"))
		}

		for _, parts := range markedtext.ShowNotes(notes, minoIsNotQuoted) {
			got = append(got, parts.String())
		}
		if d := cmp.Diff(want, got); d != "" {
			t.Errorf("ShowNotes (-want +got):\n%s", d)
		}
	}
}
