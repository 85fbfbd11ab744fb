// Package catalogue contains all user-facing texts, in Italian, English, and easy Italian for people who have
// difficulty reading. The files are <language>/<area>.json:
//
//	it/           complete; error messages use impersonal verb forms ("Indicare la persona")
//	en/           complete
//	it-x-facile/  informal "tu"; missing texts fall back to Italian
//
// The files <book>.json and <book>-<subject>.json together form a Book. The package-level functions read the book
// "codes", which has a text for every stable code: the message of each error, the reason for each role, and the name of
// each voting method, entitlement or choice. The other books are package variables, except "web", which only the
// client's build reads (web/client/words.mjs). In that book, a text "@:<key>" stands for the text of another
// key.
//
// The file edition-<number>.json has the texts that the next edition reworded, for approved minutes and for exports (see
// package tavolo/pkg/domain/edition).
//
// The files use the format of go-i18n v2, which translation tools support. A key maps to a text, or to {one, other} if
// the text depends on a count. {{.name}} is a placeholder for an argument. In a text with {one, other}, the first
// placeholder in other is the count. Keys are sorted, so that two languages can be compared side by side.
//
// An error message says what happened and what to do next, without blame or technical terms. Texts use the words of
// docs/glossary.md, and call the members of a group participants (partecipanti). Tests enforce these rules, check that
// codes and messages correspond one to one, and measure the readability of the Italian texts (Gulpease index).
package catalogue

import (
	"embed"
	"fmt"
	"slices"
)

// The languages, as in the folder names and in HTML lang attributes.
const (
	Italian     = "it"
	English     = "en"
	EasyItalian = "it-x-facile"
)

// The pattern leaves out web-*.json, which the program already contains as part of the built client.
//
//go:embed */[^w]*.json
var files embed.FS

var (
	// Pages holds the translated texts of the web pages that need no JavaScript.
	Pages = embeddedTranslations("page")
	// Notices has the texts of e-mails and browser notifications.
	Notices = embeddedTranslations("notice")
	// Feeds has the texts of feed entries.
	Feeds = embeddedTranslations("feed")
	// Rules holds the translated sentences that describe voting rules.
	Rules = embeddedTranslations("rule")
	// Minutes holds the translated messages about problems in files of meeting minutes.
	Minutes = embeddedTranslations("minutes")
	// Exports holds the translated labels for the tables, columns and values in data exports.
	Exports = embeddedTranslations("export")
	// CommandLine holds the translated messages and help texts of the tavolo command.
	CommandLine = embeddedTranslations("cli")

	// sharedMessages has the messages for error codes. Every other Book falls back to it.
	sharedMessages = embeddedTranslations("codes")
)

// Languages returns the supported languages: Italian, English and easy Italian.
func Languages() []string { return []string{Italian, English, EasyItalian} }

// Codes returns the sorted keys of the shared messages, such as error messages, that are translated into lang. Keys
// that only a fallback language has are omitted. An unknown language is treated as English.
func Codes(lang string) []string { return sharedMessages.Codes(lang) }

// Sentence returns the translated message for a code, with its placeholders replaced by args. A regional variant such
// as it-IT uses its base language, and an unknown language uses English.
//
// An unknown code gives a generic message that contains the code, and a missing argument appears as an ellipsis.
// Right-to-left arguments are wrapped in Unicode isolates. Arguments are not HTML-escaped.
func Sentence(code, lang string, args map[string]string) string {
	return sharedMessages.Sentence(code, lang, args)
}

// missingCode is the code of the sentence that is shown for a code without a text.
const missingCode = "catalogue/missing"

// Book is the set of translated texts for one part of the program. Each language is loaded on first use, because a
// command needs only one.
type Book struct {
	// translations has a function for each language that loads its texts once.
	translations map[string]func() *translation
}

// Has reports whether the message key code has a text, either in the translations b or in the shared error messages.
func (b Book) Has(code string) bool {
	_, found := b.find(code, Italian) // Italian has every text
	return found
}

// Codes returns the sorted message keys that the translations b define for lang. It omits keys that only fallbacks
// have.
func (b Book) Codes(lang string) []string { return slices.Clone(b.translation(lang).sortedKeys()) }

// Sentence returns the translated text for a code, with its placeholders replaced by args. It looks in b, and then in
// the shared book "codes". An unknown code gives a generic message that contains the code.
func (b Book) Sentence(code, lang string, args map[string]string) string {
	text, found := b.find(code, lang)
	if !found {
		return Sentence(missingCode, lang, map[string]string{"code": code})
	}

	return text.fill(args)
}

// Say returns the message with the key code, translated into lang. pairs holds alternating names and values for the
// message's placeholders. Each value is a string or an integer.
func (b Book) Say(lang, code string, pairs ...any) string {
	args := make(map[string]string, len(pairs)/2)
	for i := 0; i+1 < len(pairs); i += 2 {
		args[fmt.Sprint(pairs[i])] = fmt.Sprint(pairs[i+1])
	}

	return b.Sentence(code, lang, args)
}

// Template returns the translated message with the key code, with its placeholders unfilled, for callers that insert
// the arguments themselves. An unknown code gives a generic message that contains the code.
func (b Book) Template(lang, code string) string {
	if text, found := b.find(code, lang); found {
		return text.pluralOrOnly
	}

	return b.Sentence(code, lang, nil)
}

func (b Book) find(code, lang string) (text, bool) {
	if text, found := b.translation(lang).find(code); found {
		return text, true
	}

	return sharedMessages.translation(lang).find(code)
}
