package search

import (
	"strings"
	"testing"
)

func TestTerms_IgnoreCaseAccentsApostrophesAndEndings(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		query, text string
		want        bool
	}{
		{"gita", "Le gite al lago", true},
		{"GITE", "una gita", true},
		{"zattera", "Le zattere", true},
		{"camere", "una camera", true},
		{"parco", "i parchi", true},
		{"attivita", "Nuove attività", true},
		{"attivita'", "Nuove ATTIVITÀ", true},
		{"perché", "perche\u0300", true},
		{"l'orto", "I semi dell’orto", true},
		{"orto", "nellʼorto", true},
		{"meetings", "The meeting room", true},
		{"cook", "Cooking on Tuesdays", true},
		{"gita al mare", "Una gita in montagna", false},
		{"orto", "Il porto", false},
		{"la", "il lago", false},
	} {
		s := searcher{queryWords: parseQuery(c.query)}
		if got := s.allWordsIn([]indexedText{{terms: stemmer{}.termsOf(c.text)}}); got != c.want {
			t.Errorf("%q finds %q = %v, want %v", c.query, c.text, got, c.want)
		}
	}
}

func TestExcerpt_SurroundsTheFirstMatch(t *testing.T) {
	t.Parallel()

	text := strings.Repeat("prima ", 30) + "le\ngite, " + strings.Repeat("dopo ", 30)
	want := "… " + strings.Repeat("prima ", 5) + "le gite, " + strings.Repeat("dopo ", 17) + "…"
	if got := excerpt(text, parseQuery("gita")); got != want {
		t.Errorf("excerpt = %q, want %q", got, want)
	}
}
