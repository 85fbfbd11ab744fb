// Package catalogue contains the texts that people read for every stable code: the sentence of each refusal, the
// reason for each role, the name of each method, standing or choice. They are in Italian, English, and easy
// Italian for people who have difficulty reading.
//
//	it.json           the Italian texts, complete, with impersonal verb forms ("Indicare la persona")
//	en.json           the same in English, complete
//	it-x-facile.json  easy Italian, with informal "tu"; the Italian text applies where it has none
//
// The files use the format of go-i18n v2, which translation tools support: code -> text, or code -> {one, other}
// if a count changes the words. {{.name}} stands for an argument. In a text with {one, other}, the first argument
// in other is the count. The web client reads the same files. Codes are sorted, so that two languages can be
// compared side by side.
//
// The sentence of a refusal says what happened and what to do next. It contains neither blame nor technical terms.
// The members of a group are called participants (partecipanti). Tests enforce these rules, including one sentence
// per code, one code per sentence, and the readability of the Italian texts (Gulpease).
//
// Refusals are defined where they are decided; package minutes has the sentences about minutes files.
package catalogue

import (
	"bytes"
	"cmp"
	"embed"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"tavolo/pkg/typed"
)

// The languages, as in the file names and in HTML lang attributes.
const (
	Italian     = "it"
	English     = "en"
	EasyItalian = "it-x-facile"
)

// missingArgument replaces a missing argument in a sentence.
const missingArgument = "…"

// missingCode is the code of the sentence that is shown for a code without a text.
const missingCode = "catalogue/missing"

// text is an entry of a file.
type text struct {
	// one is the text for a count of exactly 1, empty if the words do not depend on a count.
	one string
	// other is the text for all other cases.
	other string
	// count names the argument that selects between them.
	count string
}

// languageTexts holds the texts of one language.
type languageTexts struct {
	own   []string // sorted codes with a text in the language itself
	texts map[string]text
	json  func() []byte
}

// languages holds the languages by name. Each is loaded on first use, because a command needs only one.
type languages map[string]func() *languageTexts

//go:embed it.json en.json it-x-facile.json
var files embed.FS

var common = loadAll(files)

func loadAll(files fs.FS) languages {
	reading := func(names ...string) func() *languageTexts {
		return sync.OnceValue(func() *languageTexts { return read(files, names...) })
	}

	return languages{
		Italian:     reading(Italian),
		English:     reading(English),
		EasyItalian: reading(Italian, EasyItalian), // texts of later files replace those of earlier ones
	}
}

// Book contains the texts of one part of the program, in three files with the same names and format as here.
type Book struct{ tongues languages }

// Open returns the Book with the given files, which are loaded on first use. They are embedded in the program, so
// an unreadable file is a build error and causes a panic.
func Open(files fs.FS) Book { return Book{loadAll(files)} }

// Has reports whether the book or the catalogue has a text for a code.
func (b Book) Has(code string) bool {
	_, own := b.tongues[Italian]().texts[code]
	_, here := common[Italian]().texts[code]
	return own || here
}

// Sentence works like the function Sentence, but prefers the texts of the book.
func (b Book) Sentence(code, lang string, args map[string]string) string {
	if t := b.tongues.find(lang); t.texts[code] != (text{}) {
		return t.sentence(code, args)
	}
	return Sentence(code, lang, args)
}

// Languages returns the languages. The first two are complete, the last one falls back to the first.
func Languages() []string { return []string{Italian, English, EasyItalian} }

// Codes returns the sorted codes that have a text in the language itself, without fallbacks. For an unknown
// language it uses English.
func Codes(lang string) []string { return slices.Clone(findLanguage(lang).own) }

// JSON returns all texts of a language, including fallbacks, as one object with sorted keys. This is everything
// that a client needs, and the bytes are always the same. For an unknown language it uses English.
func JSON(lang string) []byte { return bytes.Clone(findLanguage(lang).json()) }

// Sentence returns the text of a code in a language. A regional variant (it-IT) uses its base language, an unknown
// language English. For a code without a text it returns a sentence that says so and contains the code. Missing
// arguments appear as an ellipsis. Arguments are inserted without escaping, so callers that write HTML must escape
// the result. Right-to-left arguments are isolated (typed.Own).
func Sentence(code, lang string, args map[string]string) string {
	return findLanguage(lang).sentence(code, args)
}

func (t *languageTexts) sentence(code string, args map[string]string) string {
	x, known := t.texts[code]
	if !known {
		x, args = t.texts[missingCode], map[string]string{"code": code}
	}

	words := x.other
	if x.one != "" && args[x.count] == "1" {
		words = x.one
	}

	return argument.ReplaceAllStringFunc(words, func(place string) string {
		return cmp.Or(typed.Own(args[argument.FindStringSubmatch(place)[1]]), missingArgument)
	})
}

// findLanguage returns the texts of a language.
func findLanguage(lang string) *languageTexts { return common.find(lang) }

func (t languages) find(lang string) *languageTexts {
	lang = strings.ToLower(lang)
	main, _, _ := strings.Cut(lang, "-")
	for _, name := range []string{lang, main} {
		if read, known := t[name]; known {
			return read()
		}
	}

	return t[English]()
}

// argument matches a placeholder for an argument.
var argument = regexp.MustCompile(`\{\{\.([a-z_]+)\}\}`)

// read loads the texts of a language from files; later files replace texts of earlier ones. The files are embedded
// and tested, so an unreadable one is a build error.
func read(files fs.FS, names ...string) *languageTexts {
	t := &languageTexts{texts: map[string]text{}}
	var all [][]byte
	for _, name := range names {
		data, err := fs.ReadFile(files, name+".json")
		must(err)
		texts := map[string]text{}
		must(json.Unmarshal(data, &texts))
		all = append(all, data)
		maps.Copy(t.texts, texts)
		t.own = slices.Sorted(maps.Keys(texts))
	}

	t.json = sync.OnceValue(func() []byte { return mergeJSON(all) })
	return t
}

// mergeJSON merges JSON objects; later ones replace entries of earlier ones.
func mergeJSON(files [][]byte) []byte {
	all := map[string]json.RawMessage{}
	for _, data := range files {
		must(json.Unmarshal(data, &all))
	}

	var out bytes.Buffer
	e := json.NewEncoder(&out)
	e.SetEscapeHTML(false)
	must(e.Encode(all))

	return out.Bytes()
}

// UnmarshalJSON decodes a text or {one, other}. It refuses other plural forms, since Italian and English need only
// these for whole numbers below a million.
func (x *text) UnmarshalJSON(data []byte) error {
	if json.Unmarshal(data, &x.other) == nil {
		return nil
	}

	var forms struct{ One, Other *string }
	d := json.NewDecoder(bytes.NewReader(data))
	d.DisallowUnknownFields()

	if err := d.Decode(&forms); err != nil {
		return err
	}
	if forms.One == nil || forms.Other == nil {
		return fmt.Errorf("a text is a string or {one, other}: %s", data)
	}

	counted := argument.FindStringSubmatch(*forms.Other)
	if counted == nil {
		return fmt.Errorf("a text with a form for one names no count: %s", data)
	}

	x.one, x.other, x.count = *forms.One, *forms.Other, counted[1]
	return nil
}

func must(err error) {
	if err != nil {
		panic("catalogue: " + err.Error())
	}
}
