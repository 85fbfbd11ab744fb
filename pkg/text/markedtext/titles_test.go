package markedtext_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	"tavolo/pkg/text/markedtext"
)

func everyName(markedtext.Run) bool { return true }

func anonymous(string) markedtext.Privacy { return markedtext.Anonymous }

func TestAHiddenNameTakesItsTitle(t *testing.T) {
	cases, _ := readCases(t)
	names := titledNames(t)
	for typed, want := range cases.Titles {
		marked := names.Mark(markedtext.Plain(typed))
		expectHidden(t, marked, typed, want)
		expectHidden(t, names.WithSurnames(marked), typed, want)
	}
}

func titledNames(t *testing.T) *markedtext.Names {
	cases, _ := readCases(t)
	var people []markedtext.Person
	for _, name := range cases.TitledPeople {
		people = append(people, markedtext.Person{ID: name, Name: name})
	}
	return markedtext.NewNames(people)
}

func expectHidden(t *testing.T, text markedtext.Text, typed, want string) {
	t.Helper()
	if inTitle, inNotes := text.Hide(everyName).String(), text.Show(anonymous).String(); inTitle != want || inNotes != want {
		t.Errorf("%q: Hide = %q, Show = %q, want %q", typed, inTitle, inNotes, want)
	}
	if got := text.Hide(func(markedtext.Run) bool { return false }).String(); got != typed {
		t.Errorf("with its names = %q, want %q", got, typed)
	}
	if !markedtext.Fills(typed, want) {
		t.Errorf("Fills(%q, %q) = false", typed, want)
	}

	earlier := []markedtext.Earlier{{Text: text, Shown: want}}
	if got, _ := markedtext.Copy(earlier, markedtext.Plain(want)); got.Typed() != typed {
		t.Errorf("Copy(%q) = %q, want %q", want, got.Typed(), typed)
	}
	if got, _ := markedtext.Correct(earlier, markedtext.Plain(want+" Fine")); got.Typed() != typed+" Fine" {
		t.Errorf("Correct(%q) = %q, want %q", want+" Fine", got.Typed(), typed+" Fine")
	}
}

func TestOnlyTitleArticleAndParticleAreHidden(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	draw := func(choices ...string) string { return choices[random.IntN(len(choices))] }
	names := titledNames(t)

	for i := 0; i < 2000 && !t.Failed(); i++ {
		var stored markedtext.Text
		var want string
		for range 1 + random.IntN(3) {
			lead := draw("Si parla ", "Il dottore tace. ", "la sala, ", "Chi\t", "we moved on. ", "il sig. Neri e ")
			title := draw("", "sig. ", "Sig.ra ", "dott.ssa ", "prof. dott. ", "avv.", "signor ", "don ", "Mrs ", "Dr. ")
			article := draw("|", "di |di ", "da |da ", "con |con ", "to |to ")
			if title != "" {
				article = draw(article, "il |", "La |", "l’|", "the |", "al |a ", "Della |Di ", "dall'|da ", "nel |in ", "con la |con ")
			}
			article, preposition, _ := strings.Cut(article, "|")
			particle, surname, _ := strings.Cut(draw("|Anna", "|Gallotti", "De |Santis", "Di |Maio", "D'|Amico", "van der |Berg"), "|")
			end := draw(" risponde. ", ", ", ".\n")

			// As in stored texts, the mark has only the surname.
			stored = stored.Append(markedtext.Text{
				{Typed: lead + article, Style: markedtext.Style{Bold: random.IntN(2) == 0}}, {Typed: title + particle},
				names.Mark(markedtext.Plain(surname))[0], {Typed: end},
			})
			want += lead + preposition + markedtext.Ellipsis + end
		}
		expectHidden(t, names.Update(stored), stored.Typed(), want)
	}
}

func TestACorrectionFitsTheTitleToItsPlace(t *testing.T) {
	earlier := titledNames(t).Mark(markedtext.Plain("Lo chiediamo al sig. De Santis."))
	for corrected, want := range map[string]string{
		"Lo diciamo a […] oggi.":     "Lo diciamo al sig. De Santis oggi.",
		"Lo sappiamo da […].":        "Lo sappiamo dal sig. De Santis.",
		"Lo chiediamo per […].":      "Lo chiediamo per il sig. De Santis.",
		"[…] lo chiede.":             "Il sig. De Santis lo chiede.",
		"Piove. […] lo chiede.":      "Piove. Il sig. De Santis lo chiede.",
		"Lo chiediamo al dott. […].": "Lo chiediamo al dott. De Santis.",
		"Lo diciamo al sig. De […].": "Lo diciamo al sig. De Santis.",
		"Lo chiediamo a De Santis.":  "Lo chiediamo a De Santis.",
		"Lo chiediamo a tutti.":      "Lo chiediamo a tutti.",
	} {
		if got := markedtext.Carry(earlier, markedtext.Plain(corrected)).Typed(); got != want {
			t.Errorf("Carry(%q) = %q, want %q", corrected, got, want)
		}
	}
}

func TestAnErasedNameTakesItsTitle(t *testing.T) {
	for opened, want := range map[string]string{
		"De […] scrive alla dott.ssa Di […].": "[…] scrive a […].",
		"Di […] parla il sig. Neri.":          "Di […] parla il sig. Neri.",
	} {
		if got := markedtext.Plain(opened).WithoutTitlesAt(markedtext.Ellipsis).Typed(); got != want {
			t.Errorf("WithoutTitlesAt(%q) = %q, want %q", opened, got, want)
		}
	}
}

func TestFillsRejectsAnotherPreposition(t *testing.T) {
	if markedtext.Fills("Una lettera al sig. Bassi.", "Una lettera di […].") {
		t.Error("Fills takes a correction for the recorded text")
	}
}
