package catalogue

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"sync"

	"tavolo/pkg/domain/edition"
)

// translation holds one set of messages, such as the e-mail texts, in one language.
type translation struct {
	texts map[string]text
	// sortedKeys returns the sorted keys of texts.
	sortedKeys func() []string
	// fallback has the texts that this language lacks. It is nil for a complete language.
	fallback *translation
}

func embeddedTranslations(name string) Book {
	return newBook(files, func(lang string) string { return lang + "/" + name + "*.json" })
}

func newBook(files fs.FS, globFor func(lang string) string) Book {
	// A variant, such as easy Italian, has only some texts, and takes the others from its fallback language.
	translations := map[string]func() *translation{}
	add := func(name, fallbackName string, read func() map[string]text) {
		translations[name] = sync.OnceValue(func() *translation {
			texts := read()
			t := &translation{texts: texts, sortedKeys: sync.OnceValue(func() []string { return slices.Sorted(maps.Keys(texts)) })}
			if fallback, found := translations[fallbackName]; found {
				t.fallback = fallback()
			}
			return t
		})
	}

	for lang, fallback := range map[string]string{Italian: "", English: "", EasyItalian: Italian} {
		add(lang, fallback, func() map[string]text { return load(files, globFor(lang)) })

		for number := range edition.Current {
			add(edition.Language(lang, number), edition.Language(fallback, number), func() map[string]text {
				former := load(files, fmt.Sprintf("%s/edition-%d.json", lang, number))
				return translations[edition.Language(lang, number+1)]().replaced(former)
			})
		}
	}

	return Book{translations: translations}
}

// replaced returns the texts of t with the former ones in their place. It skips the keys of other books, which would
// hide the easy Italian of a shared message.
func (t *translation) replaced(former map[string]text) map[string]text {
	texts := maps.Clone(t.texts)
	for key, text := range former {
		if _, isOfBook := t.find(key); isOfBook {
			texts[key] = text
		}
	}
	return texts
}

// translation returns the book's texts in lang. It falls back to the base language, such as "it" for "it-IT", and then
// to English.
func (b Book) translation(lang string) *translation {
	lang = strings.ToLower(lang)
	base, _, _ := strings.Cut(lang, "-")
	for _, name := range []string{lang, base} {
		if loadOnce, found := b.translations[name]; found {
			return loadOnce()
		}
	}

	return b.translations[English]()
}

// load panics on an error, because the files are embedded and tested.
func load(files fs.FS, pattern string) map[string]text {
	names, err := fs.Glob(files, pattern)
	must("list "+pattern, err)

	texts := map[string]text{}
	for _, name := range names {
		data, err := fs.ReadFile(files, name)
		must("read "+name, err)
		must("decode "+name, json.Unmarshal(data, &texts))
	}

	return texts
}

func (t *translation) find(code string) (text, bool) {
	text, found := t.texts[code]
	if !found && t.fallback != nil {
		return t.fallback.find(code)
	}

	return text, found
}

func must(operation string, err error) {
	if err != nil {
		panic(fmt.Sprintf("catalogue: %s: %v", operation, err))
	}
}
