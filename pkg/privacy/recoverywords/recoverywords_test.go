package recoverywords

import (
	"errors"
	"math"
	"slices"
	"strings"
	"testing"

	"tavolo/pkg/domain/decider"
)

func TestWordList_WordsDifferByTwoTypos(t *testing.T) {
	t.Parallel()
	for a, i := range wordIndex {
		for b, j := range wordIndex {
			if i != j && oneTypoApart(a, b) {
				t.Errorf("%s and %s are one typo apart, want at least two", a, b)
			}
		}
	}

	if bits := Length * math.Log2(float64(len(wordList))); len(wordList) != 335 || bits < 50 {
		t.Errorf("%d words give %.1f bits; SECURITY.md says 335 and 50", len(wordList), bits)
	}
}

func TestRead_AcceptsUsualSpellings(t *testing.T) {
	t.Parallel()

	want := []Word{
		{"mela", "apple"}, {"fiume", "river"}, {"tavolo", "table"}, {"lunedì", "monday"}, {"libro", "book"},
		{"amico", "friend"},
	}
	for _, typed := range []string{
		"mela fiume tavolo lunedì libro amico",
		"  MELA, Fiume; tavolo\nlunedi'  libro – amico. ",
		"apple river table monday book friend",
		"La mela, il fiume, the table, lunedì, libro, l'amico",
		"1. mela 2. fiume 3. tavolo 4. lunedi\u0300 5. libro 6. amico",
		"mela-fiume-tavolo-lunedi-libro-amico",
		"mella fiune tavloo lunedì livro amicco", // a typing error in most words
	} {
		got, err := Read(typed)
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("Read(%q) = %v, %v, want %v", typed, got, err, want)
		}
	}

	if got, want := Secret(want), "mela-fiume-tavolo-lunedi-libro-amico"; got != want {
		t.Errorf("Secret = %q, want %q", got, want)
	}
}

func TestRead_RefusalNamesPosition(t *testing.T) {
	t.Parallel()

	for typed, want := range map[string]error{
		"mela fume tavolo lunedì libro amico":    decider.Refuse("account/word-unknown", "number", "2"), // fiume or fumo
		"mela fiume xylofono lunedì libro amico": decider.Refuse("account/word-unknown", "number", "3"),
		"mela fiume tavolo":                      decider.Refuse("account/words-number", "number", "3"),
		"":                                       decider.Refuse("account/words-number", "number", "0"),
		strings.Repeat("mela ", 7):               decider.Refuse("account/words-number", "number", "7"),
		"mela fiume tavolo lunedì libro amico eccoo": decider.Refuse("account/words-number", "number", "7"),
	} {
		if _, err := Read(typed); !errors.Is(err, want) || err.Error() != want.Error() {
			t.Errorf("Read(%q): got error %v, want %v", typed, err, want)
		}
	}
}

func TestRead_AcceptsNewWordsInBothLanguages(t *testing.T) {
	t.Parallel()

	seen := map[string]bool{}
	for range 200 {
		words, err := New()
		if err != nil {
			t.Fatal(err)
		}

		var it, en []string
		for _, w := range words {
			it, en = append(it, w.It), append(en, w.En)
		}

		for _, typed := range [][]string{it, en} {
			if got, err := Read(strings.Join(typed, " ")); err != nil || !slices.Equal(got, words) {
				t.Fatalf("Read(%v) = %v, %v, want %v", typed, got, err, words)
			}
		}

		seen[Secret(words)] = true
	}

	if len(seen) != 200 {
		t.Errorf("New gave %d different secrets, want 200", len(seen))
	}
}
