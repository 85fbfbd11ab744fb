package markedtext_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"tavolo/pkg/text/markedtext"
)

func name(typed string, people ...string) markedtext.Run {
	return markedtext.Run{Typed: typed, IsName: true, People: people}
}

func TestACorrectionKeepsItsMarks(t *testing.T) {
	earlier := markedtext.Text{
		name("Gigi", "luigi"), {Typed: " e "}, name("Anna", "anna1"), {Typed: " "}, name("Rossi", "anna1"), {Typed: " prtano "},
		{Typed: "Massimo", NotAName: true}, {Typed: " 50 euro a "}, name("", "erased"), {Typed: "."},
	}
	names := markedtext.NewNames([]markedtext.Person{{ID: "max", Name: "Massimo"}, {ID: "ada", Name: "Ada"}})

	const asBefore = "Gigi=luigi Anna=anna1 Rossi=anna1 […]=erased"
	for corrected, want := range map[string]string{
		"Gigi e Anna Rossi portano Massimo 50 euro a […].": asBefore,
		"[…] e […] portano Massimo 50 euro a […].":         asBefore,
		"Gigi e […] portano Massimo 60 euro ad Ada":        "Gigi=luigi Anna=anna1 Rossi=anna1 Ada=ada",
		"Massimo 50 euro a […], da Gigi":                   "[…]=erased Gigi=luigi",
		"Gigi e Massimo portano Massimo 50 euro":           "Gigi=luigi Massimo=max",
	} {
		if got := namesIn(names.Mark(markedtext.Carry(earlier, markedtext.Plain(corrected)))); got != want {
			t.Errorf("Carry(%q) marks %q, want %q", corrected, got, want)
		}
	}
}

func TestAGapWithoutAnEarlierNameStaysAsTyped(t *testing.T) {
	want := markedtext.Plain("«Il Centro […] riapre»")
	if d := cmp.Diff(want, markedtext.Carry(markedtext.Plain("«Il Centro riapre»"), want)); d != "" {
		t.Errorf("Carry (-want +got):\n%s", d)
	}
}

func TestCorrectingALetterKeepsEveryMark(t *testing.T) {
	pieces := rapid.SampledFrom([]markedtext.Run{
		name("Gigi", "luigi"), name("Anna Rossi", "anna1"), name("", "erased"), name("Rosa"), {Typed: "Rosa", NotAName: true},
		{Typed: "lago"}, {Typed: "va,"}, {Typed: "sì."}, {Typed: "50", Style: markedtext.Style{Bold: true}},
	})
	rapid.Check(t, func(t *rapid.T) {
		runs := rapid.SliceOf(pieces).Draw(t, "runs")
		typo := rapid.IntRange(0, len(runs)).Draw(t, "typo")
		with := func(word string) (text markedtext.Text) {
			for i, run := range append(runs, markedtext.Run{Typed: "fine"}) {
				if i == typo {
					text = text.Append(markedtext.Plain(word + " "))
				}
				text = text.Append(markedtext.Text{run, {Typed: " e "}})
			}
			return text
		}

		got := markedtext.Carry(with("gtia"), markedtext.Plain(strings.Replace(with("gtia").Typed(), "gtia", "gita", 1)))
		if d := cmp.Diff(with("gita"), got); d != "" {
			t.Fatalf("Carry (-want +got):\n%s", d)
		}
	})
}

func TestACorrectionsOwnMarksWin(t *testing.T) {
	earlier := markedtext.Text{name("Massimo", "max"), {Typed: " e "}, name("Anna", "anna1"), {Typed: " e "}, {Typed: "Rosa", NotAName: true}}
	want := markedtext.Text{{Typed: "Massimo", NotAName: true}, {Typed: " e "}, name("Anna", "anna2"), {Typed: " e "}, name("Rosa", "rosa")}
	if d := cmp.Diff(want, markedtext.Carry(earlier, want)); d != "" {
		t.Errorf("Carry (-want +got):\n%s", d)
	}
}

func TestCarry_FillsAGapAndKeepsStyles(t *testing.T) {
	bold := markedtext.Run{Typed: "molto bene", Style: markedtext.Style{Bold: true}}
	earlier := markedtext.Text{name("Gigi", "luigi"), {Typed: " e "}, name("Ada", "ada"), {Typed: " stanno "}, bold}
	corrected := markedtext.Text{name(""), {Typed: " e "}, name("", "erased"), {Typed: " cantano molto bene"}}

	want := markedtext.Text{name("Gigi", "luigi"), {Typed: " e "}, name("", "erased"), {Typed: " cantano "}, bold}
	if d := cmp.Diff(want, markedtext.Carry(earlier, corrected)); d != "" {
		t.Errorf("Carry (-want +got):\n%s", d)
	}
}

func TestCarry_RestoresNoTitleThatWasKeptOut(t *testing.T) {
	earlier := markedtext.Text{{Typed: "Dott. ", Style: markedtext.Style{KeptOut: true}}, name("Bassi", "b"), {Typed: " prla"}}
	if got, want := markedtext.Carry(earlier, markedtext.Plain("[…] parla")).Typed(), "Bassi parla"; got != want {
		t.Errorf("Carry = %q, want %q", got, want)
	}
}

func TestAGapBecomesTheWholeHiddenName(t *testing.T) {
	rest := markedtext.Run{Typed: " in piazza con la torta"}
	for _, test := range []struct {
		earlier                markedtext.Text
		shown, corrected, want string
	}{
		{
			markedtext.Text{name("Gigi", "luigi"), {Typed: " con "}, name("", "erased"), rest},
			"Gigi con […] in piazza con la torta", "[…] in piazza con la torta", "[…]=erased",
		},
		{
			markedtext.Text{name("Anna", "anna1"), {Typed: " "}, name("Rossi", "anna1"), {Typed: " slauta "}, name("Anna", "anna2"), rest},
			"[…] slauta Anna in piazza con la torta", "[…] saluta Anna in piazza con la torta", "Anna=anna1 Rossi=anna1 Anna=anna2",
		},
	} {
		got, _ := markedtext.Correct([]markedtext.Earlier{{Text: test.earlier, Shown: test.shown}}, markedtext.Plain(test.corrected))
		if namesIn(got) != test.want {
			t.Errorf("%q in place of %q marks %q, want %q", test.corrected, test.shown, namesIn(got), test.want)
		}
	}
}
