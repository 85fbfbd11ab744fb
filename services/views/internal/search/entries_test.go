package search

import (
	"strings"
	"testing"

	"tavolo/pkg/decider"
)

func TestAmendedTextIsSearchedOnlyAsFarAsListsShowIt(t *testing.T) {
	t.Parallel()

	decrypt := func(decider.Words) string { return strings.Repeat("Apriamo il sabato ", 20) + "per Rossi" }
	for headlineOnly, want := range map[bool]bool{true: false, false: true} {
		if got := strings.Contains(indexedText{onlyStartSearchable: headlineOnly}.decryptWith(decrypt), "Rossi"); got != want {
			t.Errorf("headline only: %t; the last word is found: %t, want %t", headlineOnly, got, want)
		}
	}
}
