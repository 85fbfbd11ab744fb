package catalogue_test

import (
	"fmt"
	"slices"
	"testing"

	"tavolo/pkg/domain/edition"
	"tavolo/pkg/text/catalogue"
)

func TestEditionsFallBackWithinTheirOwnTime(t *testing.T) {
	t.Parallel()

	for _, c := range []struct{ lang, key, former, current string }{
		{"it", "page/outcome-no", "Votato: no", "Respinta"},
		{"it", "outcome/done", "Fatta", "Attuata"},
		{"it-x-facile", "outcome/done", "È stata fatta", "È stata fatta"},
		{"it-x-facile", "page/were-absent", "Non c'erano", "Chi mancava"},
		{"it-x-facile", "page/written-by", "Ha scritto", "Chi scrive il verbale"},
		{"it-x-facile", "page/first-of-month", "1", "1°"},
		{"en", "outcome/done", "Done", "Done"},
	} {
		for number, want := range map[uint32]string{edition.Original: c.former, edition.Current: c.current} {
			if got := catalogue.Pages.Say(edition.Language(c.lang, number), c.key); got != want {
				t.Errorf("%s in %s, edition %d = %q, want %q", c.key, c.lang, number, got, want)
			}
		}
	}
}

// The code fills in the arguments of today's text, so a former text must need no other.
func TestFormerTextsKeepKeyAndArguments(t *testing.T) {
	t.Parallel()

	for _, lang := range catalogue.Languages() {
		for number := range edition.Current {
			for key, former := range readBook(t, fmt.Sprint("edition-", number), lang) {
				book := catalogue.Pages
				if catalogue.Rules.Has(key) {
					book = catalogue.Rules
				}
				if current := book.Template(lang, key); !book.Has(key) || !slices.Equal(arguments(current), arguments(former.Other)) {
					t.Errorf("%s in %s = %q, want a text with the arguments of %q", key, lang, current, former.Other)
				}
			}
		}
	}
}
