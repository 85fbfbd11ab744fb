package catalogue_test

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/text/catalogue"
)

// entry is a text as a client reads it: a string, or {one, other}.
type entry struct{ One, Other string }

func (e *entry) UnmarshalJSON(data []byte) error {
	if data[0] == '"' {
		return json.Unmarshal(data, &e.Other)
	}
	type forms entry
	return json.Unmarshal(data, (*forms)(e))
}

func (e entry) forms() []string {
	if e.One == "" {
		return []string{e.Other}
	}
	return []string{e.One, e.Other}
}

// books lists the books that Go reads.
var books = map[string]catalogue.Book{
	"page": catalogue.Pages, "notice": catalogue.Notices, "feed": catalogue.Feeds, "rule": catalogue.Rules,
	"minutes": catalogue.Minutes, "export": catalogue.Exports, "cli": catalogue.CommandLine,
}

// bookFiles returns the content of a book's files in a language, by path.
func bookFiles(t *testing.T, book, lang string) map[string][]byte {
	t.Helper()

	paths, err := filepath.Glob(lang + "/" + book + "*.json")
	if err != nil {
		t.Fatal(err)
	}

	contents := map[string][]byte{}
	for _, path := range paths {
		if contents[path], err = os.ReadFile(path); err != nil {
			t.Fatal(err)
		}
	}

	return contents
}

func readBook(t *testing.T, book, lang string) map[string]entry {
	t.Helper()

	texts := map[string]entry{}
	for path, data := range bookFiles(t, book, lang) {
		if err := json.Unmarshal(data, &texts); err != nil {
			t.Fatalf("decode %s: %v", path, err)
		}
	}

	return texts
}

var placeholderPattern = regexp.MustCompile(`\{\{\.([a-z_]+)\}\}`)

func arguments(text string) []string {
	var names []string
	for _, found := range placeholderPattern.FindAllStringSubmatch(text, -1) {
		names = append(names, found[1])
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func codePrefix(code string) string {
	prefix, _, _ := strings.Cut(code, "/")
	return prefix
}

func TestSentence_UsesRequestedLanguage(t *testing.T) {
	t.Parallel()
	const italian, english, easy = "Il tempo per votare è finito. Chiedere a chi facilita che cosa si può fare.",
		"Voting has closed. Ask the facilitator what can be done.", "Il tempo per votare è finito. Chiedi a chi facilita l'incontro."
	for lang, want := range map[string]string{
		"it": italian, "it-IT": italian, "IT": italian, "it-x-facile": easy, "IT-x-Facile": easy,
		"en": english, "en-GB": english, "de": english, "": english, "-": english, "ita": english,
	} {
		if got := catalogue.Sentence("decision/too-late", lang, nil); got != want {
			t.Errorf("Sentence in %q = %q, want %q", lang, got, want)
		}
	}
}

func TestSentence_InsertsArgumentsUnchanged(t *testing.T) {
	t.Parallel()
	got := catalogue.Sentence("decision/no-vote", "en", map[string]string{"participant": "{{.code}} $1 <b>", "code": "x", "other": "y"})
	if want := "{{.code}} $1 <b> has no vote in this decision. They can still speak in the discussion."; got != want {
		t.Errorf("Sentence = %q, want %q", got, want)
	}
}

func TestSentence_SaysAdBeforeANameWithA(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{"Anna": " ad Anna", "Ada": " a Ada", "Enzo": " a Enzo"} {
		if got := catalogue.Pages.Say("it", "page/private-title", "name", name); got != "Chiedi in privato"+want {
			t.Errorf("title = %q, want it to end in %q", got, want)
		}
	}
}

func TestSentence_ElidesItalianArticleBeforeEightAndEleven(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ code, day, want string }{
		{"page/act-due", "8 marzo", "Entro l'8 marzo."},
		{"page/act-due", "11 marzo", "Entro l'11 marzo."},
		{"page/act-due", "18 marzo", "Entro il 18 marzo."},
		{"page/member-since", "8 marzo", "nell'elenco dall'8 marzo"},
		{"page/report-date", "11 marzo", "Rapporto dell'11 marzo."},
	} {
		if got := catalogue.Pages.Say("it", test.code, "day", test.day); got != test.want {
			t.Errorf("Say(%s, %q) = %q, want %q", test.code, test.day, got, test.want)
		}
	}
}

func TestSentence_ShowsEllipsisForMissingArgument(t *testing.T) {
	t.Parallel()
	if got, want := catalogue.Sentence("decision/out-of-reach", "en", map[string]string{"needs": "5", "there_are": ""}),
		"The rule needs 5, but at most … is possible. Lower the threshold, or add voters."; got != want {
		t.Errorf("Sentence = %q, want %q", got, want)
	}

	for _, lang := range catalogue.Languages() {
		for _, code := range catalogue.Codes("it") {
			if got := catalogue.Sentence(code, lang, nil); strings.Contains(got, "{{") || strings.Contains(got, "no value") {
				t.Errorf("%s in %s without arguments = %q, want no placeholder", code, lang, got)
			}
		}
	}
}

func TestSentence_UsesSingularForCountOfOne(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ lang, voters, want string }{
		{"en", "1", "1 participant changes the result in 7 "}, {"en", "3", "3 participants together change the result in 7 "},
		{"en", "0", "0 participants together "}, {"en", "", "… participants together "},
		{"it", "1", "1 partecipante cambia il risultato in 7 "}, {"it", "1000000", "1000000 partecipanti insieme cambiano "},
		{"it-x-facile", "1", "1 partecipante cambia il risultato 7 "}, {"it-x-facile", "2", "2 partecipanti insieme cambiano il risultato 7 "},
	} {
		got := catalogue.Sentence("power/users", c.lang, map[string]string{"voters": c.voters, "hundred": "7", "hundred_blocs": "4"})
		if !strings.HasPrefix(got, c.want) || !strings.Contains(got, "4 ") {
			t.Errorf("Sentence in %s for %q voters = %q, want %q …", c.lang, c.voters, got, c.want)
		}
	}
}

func TestSentence_NamesUnknownCode(t *testing.T) {
	t.Parallel()
	for lang, want := range map[string]string{
		"it":          "Per questo non c'è ancora una spiegazione (decision/never-heard). Farlo sapere a chi gestisce Tavolo.",
		"en":          "There is no explanation for this yet (decision/never-heard). Tell the operator.",
		"it-x-facile": "Qui manca la spiegazione (decision/never-heard). Dillo a chi ti aiuta con Tavolo.",
	} {
		if got := catalogue.Sentence("decision/never-heard", lang, map[string]string{"code": "another"}); got != want {
			t.Errorf("Sentence in %s = %q, want %q", lang, got, want)
		}
	}
}

func TestEasyItalianFallsBackToItalian(t *testing.T) {
	t.Parallel()
	easyCodes, fallbacks := catalogue.Codes("it-x-facile"), 0
	for _, code := range catalogue.Codes("it") {
		if !slices.Contains(easyCodes, code) {
			fallbacks++
			if easy, it := catalogue.Sentence(code, "it-x-facile", nil), catalogue.Sentence(code, "it", nil); easy != it {
				t.Errorf("%s in easy Italian = %q, want the Italian %q", code, easy, it)
			}
		}
	}

	if fallbacks == 0 {
		t.Error("no code falls back to Italian, want some to test")
	}
}

func TestItalianAndEnglishHaveTheSameCodes(t *testing.T) {
	t.Parallel()

	codesByBook := map[string]func(lang string) []string{"codes": catalogue.Codes}
	for name, book := range books {
		codesByBook[name] = book.Codes
	}

	for name, codes := range codesByBook {
		italian := codes("it")
		if diff := cmp.Diff(italian, codes("en")); diff != "" {
			t.Errorf("codes of book %s (-Italian +English):\n%s", name, diff)
		}

		for _, code := range codes("it-x-facile") {
			if !slices.Contains(italian, code) {
				t.Errorf("%s is in easy Italian and not in Italian", code)
			}
		}
	}
}

func TestBooksNameTheSameArgumentsInEnglish(t *testing.T) {
	t.Parallel()

	for name := range books {
		english := readBook(t, name, "en")
		for code, italian := range readBook(t, name, "it") {
			if got, want := arguments(english[code].Other), arguments(italian.Other); !slices.Equal(got, want) {
				t.Errorf("arguments of %s in English = %v, want %v as in Italian", code, got, want)
			}
		}
	}
}

// Only easy Italian may omit arguments, to be shorter.
func TestTranslationsNameTheSameArguments(t *testing.T) {
	t.Parallel()

	it, en := readBook(t, "codes", "it"), readBook(t, "codes", "en")
	for code, text := range it {
		for _, other := range append(en[code].forms(), text.forms()...) {
			if got, want := arguments(other), arguments(text.Other); !slices.Equal(got, want) {
				t.Errorf("%s: %q names %v, the Italian %v", code, other, got, want)
			}
		}
		if (text.One == "") != (en[code].One == "") {
			t.Errorf("%s has {one, other} in one language only", code)
		}
	}

	for code, text := range readBook(t, "codes", "it-x-facile") {
		if (text.One == "") != (it[code].One == "") {
			t.Errorf("%s has {one, other} in one language only", code)
		}
		for _, form := range text.forms() {
			for _, name := range arguments(form) {
				if !slices.Contains(arguments(it[code].Other), name) {
					t.Errorf("%s: easy Italian names %s, Italian does not", code, name)
				}
			}
		}
	}
}

// The first argument of a text is its count, so it must be the same in all languages.
func TestTranslationsUseSameCountArgument(t *testing.T) {
	t.Parallel()
	it := readBook(t, "codes", "it")
	for _, lang := range []string{"en", "it-x-facile"} {
		for code, text := range readBook(t, "codes", lang) {
			if text.One == "" {
				continue
			}
			if got, want := placeholderPattern.FindString(text.Other), placeholderPattern.FindString(it[code].Other); got == "" || got != want {
				t.Errorf("%s in %s counts %q, in Italian %q", code, lang, got, want)
			}
		}
	}
}

// Codes must be sorted and unique, so that languages can be compared and no text hides another.
func TestFilesAreSorted(t *testing.T) {
	t.Parallel()

	keyLine := regexp.MustCompile(`(?m)^ "([^"]+)": `)
	for _, lang := range catalogue.Languages() {
		for _, book := range append(slices.Collect(maps.Keys(books)), "codes") {
			var bookKeys []string
			for path, data := range bookFiles(t, book, lang) {
				var keys []string
				for _, match := range keyLine.FindAllSubmatch(data, -1) {
					keys = append(keys, string(match[1]))
				}

				if !slices.IsSorted(keys) {
					t.Errorf("the keys of %s are not sorted", path)
				}
				bookKeys = append(bookKeys, keys...)
			}

			slices.Sort(bookKeys)
			if diff := cmp.Diff(slices.Sorted(maps.Keys(readBook(t, book, lang))), bookKeys); diff != "" {
				t.Errorf("keys of book %s in %s, each once and on its own line (-want +got):\n%s", book, lang, diff)
			}
		}
	}
}

// Technical terms that participants should not have to learn, words that blame them, and words for people that
// Tavolo does not use.
var avoidedWords = regexp.MustCompile(`(?i)\b(aggregat\w*|commits?|null|projections?|proiezion[ei]|event-?sourc\w*|payload|streams?|backend|endpoint|token|` +
	`patients?|pazient[ei]|malat[oiae]|consumers?|banzhaf|invalid\w*|illegal\w*|forbidden|vietat\w*|must|devi|failed|hai sbagliato|your (error|mistake))\b`)

func TestTextsAvoidJargonAndBlame(t *testing.T) {
	t.Parallel()
	for _, lang := range catalogue.Languages() {
		for code, text := range readBook(t, "codes", lang) {
			for _, form := range text.forms() {
				if codePrefix(code) == "program" { // its readers know the word from the API's guide
					form = strings.ReplaceAll(form, "token", "")
				}
				if found := avoidedWords.FindString(placeholderPattern.ReplaceAllString(form, "")); found != "" {
					t.Errorf("%s in %s says %q: %q", code, lang, found, form)
				}
			}
		}
	}
}

func TestTextsHaveNoStraySpaces(t *testing.T) {
	t.Parallel()
	for _, lang := range catalogue.Languages() {
		for code, text := range readBook(t, "codes", lang) {
			for _, form := range text.forms() {
				if form == "" || form != strings.Join(strings.Fields(form), " ") {
					t.Errorf("%s in %s is empty or has stray spaces: %q", code, lang, form)
				}
				if strings.Contains(placeholderPattern.ReplaceAllString(form, ""), "{{") {
					t.Errorf("%s in %s has a placeholder that no argument fills: %q", code, lang, form)
				}
			}
		}
	}
}

// Easy Italian must cover everything that participants see while they vote or speak, and everything about their
// role.
func TestEasyItalianCoversParticipantTexts(t *testing.T) {
	t.Parallel()
	easy := catalogue.Codes("it-x-facile")
	for _, code := range catalogue.Codes("it") {
		switch codePrefix(code) {
		case "role", "reason", "flag", "remedy", "outcome", "why", "power", "method", "standing", "choice", "decision", "session", "item":
			if !slices.Contains(easy, code) {
				t.Errorf("%s is not in easy Italian", code)
			}
		}
	}
}

func FuzzSentenceTakesAnything(f *testing.F) {
	f.Add("decision/no-vote", "it", "participant", "u1")
	f.Add("", "", "", "")
	f.Add("power/users", "it-x-facile", "voters", "1")

	f.Fuzz(func(t *testing.T, code, lang, name, value string) {
		args := map[string]string{name: value}
		got := catalogue.Sentence(code, lang, args)
		if got == "" {
			t.Errorf("Sentence(%q) is empty", code)
		}
		if !slices.Contains(catalogue.Codes("it"), code) && !strings.Contains(got, code) {
			t.Errorf("Sentence = %q, want it to name the unknown code %q", got, code)
		}
		if len(args) != 1 || args[name] != value {
			t.Errorf("Sentence changed its arguments: %v", args)
		}
	})
}
