package pages_test

import (
	"encoding/json"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"
)

var (
	argument    = regexp.MustCompile(`\{\{\.([a-z_]+)\}\}`)
	used        = regexp.MustCompile(`"(page/[a-z0-9-]+)"`)
	sentenceEnd = regexp.MustCompile(`[.!?]+(\s|$)`)
)

// words returns the texts of a language with all their forms.
func words(t *testing.T, lang string) map[string][]string {
	t.Helper()

	data, err := os.ReadFile("words/" + lang + ".json")
	if err != nil {
		t.Fatal(err)
	}

	raw := map[string]json.RawMessage{}
	if err := json.Unmarshal(data, &raw); err != nil {
		t.Fatal(err)
	}

	all := map[string][]string{}
	for key, text := range raw {
		var one string
		var forms struct{ One, Other string }
		switch {
		case json.Unmarshal(text, &one) == nil:
			all[key] = []string{one}
		case json.Unmarshal(text, &forms) == nil:
			all[key] = []string{forms.One, forms.Other}
		default:
			t.Fatalf("%s: %s", key, text)
		}
	}

	return all
}

// arguments returns those of the last form, because other forms may omit a number.
func arguments(forms []string) (names []string) {
	for _, m := range argument.FindAllStringSubmatch(forms[len(forms)-1], -1) {
		names = append(names, m[1])
	}
	slices.Sort(names)
	return names
}

// Gulpease index: 89 + (300 · sentences − 10 · letters) / words. Most people can read texts from 60, people with
// five years of school from 80. Short labels would raise the total, so the longer texts are also tested alone.
func TestTextsReachTheGulpeaseIndex(t *testing.T) {
	t.Parallel()

	for lang, least := range map[string]float64{"it": 60, "it-x-facile": 80} {
		texts := words(t, "it")
		if lang != "it" { // texts without an easy version are shown in Italian
			for key, forms := range words(t, lang) {
				texts[key] = forms
			}
		}

		var all, long [3]float64
		for key, forms := range texts {
			for _, form := range forms {
				s := size(argument.ReplaceAllString(form, "Ada"))
				for i := range s {
					all[i] += s[i]
				}

				if s[1] < 6 {
					continue
				}

				for i := range s {
					long[i] += s[i]
				}

				if g := gulpease(s); g < least-15 {
					t.Errorf("%s in %s has Gulpease %.0f: %q", key, lang, g, form)
				}
			}
		}

		t.Logf("%s: all texts %.1f, the longer ones %.1f", lang, gulpease(all), gulpease(long))
		if gulpease(all) < least || gulpease(long) < least {
			t.Errorf("%s: Gulpease %.1f, the longer texts %.1f; want %.0f", lang, gulpease(all), gulpease(long), least)
		}
	}
}

func size(text string) [3]float64 {
	s := [3]float64{max(1, float64(len(sentenceEnd.FindAllString(text, -1)))), 0, 0}
	for _, word := range strings.Fields(text) {
		letters := 0.0
		for _, r := range word {
			if unicode.IsLetter(r) || unicode.IsDigit(r) {
				letters++
			}
		}
		if letters > 0 {
			s[1]++
			s[2] += letters
		}
	}

	return s
}

func gulpease(s [3]float64) float64 { return 89 + (300*s[0]-10*s[2])/s[1] }
