package catalogue_test

import (
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"
)

// The readability of the Italian texts is measured with Gulpease (Lucisano and Piemontese, 1988), an index made
// for Italian:
//
//	89 + (300 · sentences − 10 · letters) / words
//
// Texts above 80 are easy for readers with primary education, above 60 with lower secondary, above 40 with upper
// secondary education. Words are separated by spaces, so an elided article (l'incontro) does not improve the
// result.

// The required minimum, for all texts together and for each one. Texts with fewer than longText words are labels
// and not measured individually.
const (
	longText = 8

	italianTogether, italianEach = 60, 48
	easyTogether, easyEach       = 80, 70
)

// size contains the counts for Gulpease.
type size struct{ sentences, words, letters int }

var sentenceEnd = regexp.MustCompile(`[.!?]+(\s|$)`)

func measure(text string) size {
	s := size{sentences: max(1, len(sentenceEnd.FindAllString(text, -1)))}
	for word := range strings.FieldsSeq(text) {
		letters := 0
		for _, r := range word {
			if unicode.IsLetter(r) || unicode.IsDigit(r) {
				letters++
			}
		}
		if letters > 0 {
			s.words++
			s.letters += letters
		}
	}

	return s
}

func (s size) plus(o size) size {
	return size{s.sentences + o.sentences, s.words + o.words, s.letters + o.letters}
}

func (s size) gulpease() float64 {
	return 89 + float64(300*s.sentences-10*s.letters)/float64(s.words)
}

func withSampleArguments(text string) string {
	return placeholderPattern.ReplaceAllStringFunc(text, func(placeholder string) string {
		switch placeholderPattern.FindStringSubmatch(placeholder)[1] {
		case "participant":
			return "Daniela"
		case "role":
			return "consultivo"
		case "constituency", "workspace", "service", "file":
			return "familiari"
		default:
			return "12"
		}
	})
}

func TestGulpease_MatchesPublishedFormula(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]float64{
		"Il gatto dorme.":                         89 + (300.0*1-10*12)/3,
		"Il gatto dorme. L'acqua è calda? Sì!":    89 + (300.0*3-10*26)/7,
		"Chi partecipa":                           89 + (300.0*1-10*12)/2,
		"La regola 2/3 vale – dal 2026-03-19 – .": 89 + (300.0*1-10*25)/6,
	} {
		if got := measure(text).gulpease(); math.Abs(got-want) > 1e-9 {
			t.Errorf("Gulpease of %q = %.2f, want %.2f", text, got, want)
		}
	}
}

func TestItalianIsReadable(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		lang           string
		together, each float64
	}{{"it", italianTogether, italianEach}, {"it-x-facile", easyTogether, easyEach}} {
		var total, longTotal size
		var indexes []float64
		for code, e := range readBook(t, "codes", c.lang) {
			for _, form := range e.forms() {
				formSize := measure(withSampleArguments(form))
				total = total.plus(formSize)
				if formSize.words < longText {
					continue
				}
				longTotal = longTotal.plus(formSize)
				indexes = append(indexes, formSize.gulpease())
				if formSize.gulpease() < c.each {
					t.Errorf("%s in %s has Gulpease %.0f, less than %.0f: shorter sentences, shorter words: %q", code, c.lang, formSize.gulpease(), c.each, form)
				}
			}
		}

		// Labels are short and would improve the total, so the longer texts must also reach the minimum on their
		// own.
		for selection, s := range map[string]size{"all texts": total, "the longer texts": longTotal} {
			if s.gulpease() < c.together {
				t.Errorf("%s of %s together have Gulpease %.1f, less than %.0f", selection, c.lang, s.gulpease(), c.together)
			}
		}

		slices.Sort(indexes)
		t.Logf("%s: all texts %.1f; %d longer texts together %.1f, least %.1f, median %.1f", c.lang, total.gulpease(), len(indexes), longTotal.gulpease(), indexes[0], indexes[len(indexes)/2])
	}
}
