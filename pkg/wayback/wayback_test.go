package wayback

import (
	"errors"
	"math"
	"slices"
	"strings"
	"testing"

	"tavolo/pkg/decider"
)

func TestWordList_WordsDifferByTwoTypos(t *testing.T) {
	t.Parallel()
	for a, i := range wordIndex {
		for b, j := range wordIndex {
			if i != j && oneTypoApart(a, b) {
				t.Errorf("%s and %s are one slip apart", a, b)
			}
		}
	}

	if bits := Length * math.Log2(float64(len(list))); len(list) != 335 || bits < 50 {
		t.Errorf("%d words give %.1f bits; SECURITY.md says 335 and 50", len(list), bits)
	}
}

func TestRead_AcceptsUsualSpellings(t *testing.T) {
	t.Parallel()

	want := []Word{{"mela", "apple"}, {"fiume", "river"}, {"tavolo", "table"}, {"lunedì", "monday"}, {"libro", "book"}, {"amico", "friend"}}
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
			t.Errorf("%q is read as %v, %v", typed, got, err)
		}
	}

	if Secret(want) != "mela-fiume-tavolo-lunedi-libro-amico" {
		t.Errorf("the secret is %q", Secret(want))
	}
}

func TestRead_RefusalNamesPosition(t *testing.T) {
	t.Parallel()

	for typed, want := range map[string]*decider.Refusal{
		// either fiume or fumo
		"mela fume tavolo lunedì libro amico":    {Code: "account/word-unknown", Args: map[string]string{"number": "2"}},
		"mela fiume xylofono lunedì libro amico": {Code: "account/word-unknown", Args: map[string]string{"number": "3"}},
		"mela fiume tavolo":                      {Code: "account/words-number", Args: map[string]string{"number": "3"}},
		"":                                       {Code: "account/words-number", Args: map[string]string{"number": "0"}},
		strings.Repeat("mela ", 7):               {Code: "account/words-number", Args: map[string]string{"number": "7"}},
		"mela fiume tavolo lunedì libro amico eccoo": {Code: "account/words-number", Args: map[string]string{"number": "7"}},
	} {
		_, err := Read(typed)
		var r *decider.Refusal
		if !errors.As(err, &r) || r.Error() != want.Error() {
			t.Errorf("%q: %v, want %v", typed, err, want)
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
				t.Fatalf("%v is read as %v, %v", typed, got, err)
			}
		}

		seen[Secret(words)] = true
	}

	if len(seen) != 200 {
		t.Errorf("%d different of 200", len(seen))
	}
}
