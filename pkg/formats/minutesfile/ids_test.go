package minutesfile_test

import (
	"strings"
	"testing"

	"pgregory.net/rapid"

	"tavolo/pkg/formats/minutesfile"
)

func TestToIDs_ConvertsTextsToValidIDs(t *testing.T) {
	t.Parallel()

	words := []string{"u1", "Ada Néri", "Ada-Neri", "סרה", "electorate", "", "-x-", strings.Repeat("à ", 60), "Ada Neri"}
	ids := minutesfile.ToIDs(words)
	for i, want := range []string{"u1", "Ada-Neri-2", "Ada-Neri", "x", "x-2", "", "x-3", strings.Repeat("a-", 31) + "a", "Ada-Neri-3"} {
		if got := ids[words[i]]; got != want {
			t.Errorf("id of %q = %q, want %q", words[i], got, want)
		}
	}

	rapid.Check(t, func(t *rapid.T) {
		words := rapid.SliceOf(rapid.String()).Draw(t, "words")
		wordByID := map[string]string{}
		for word, id := range minutesfile.ToIDs(words) {
			if word != "" && !minutesfile.ValidID(id) {
				t.Fatalf("id of %q = %q, want a valid id", word, id)
			}
			if other, taken := wordByID[id]; taken {
				t.Fatalf("%q and %q both have the id %q, want different ones", word, other, id)
			}
			wordByID[id] = word
		}
	})
}
