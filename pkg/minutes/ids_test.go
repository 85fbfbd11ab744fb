package minutes_test

import (
	"strings"
	"testing"

	"pgregory.net/rapid"

	"tavolo/pkg/minutes"
)

func TestIDsOf_ConvertsTextsToValidIDs(t *testing.T) {
	t.Parallel()

	words := []string{"u1", "Ada Néri", "Ada-Neri", "סרה", "electorate", "", "-x-", strings.Repeat("à ", 60), "Ada Neri"}
	ids := minutes.IDsOf(words)
	for i, want := range []string{"u1", "Ada-Neri-2", "Ada-Neri", "x", "x-2", "", "x-3", strings.Repeat("a-", 31) + "a", "Ada-Neri-3"} {
		if got := ids[words[i]]; got != want {
			t.Errorf("%q: %q, want %q", words[i], got, want)
		}
	}

	rapid.Check(t, func(t *rapid.T) {
		words := rapid.SliceOf(rapid.String()).Draw(t, "words")
		of := map[string]string{}
		for word, id := range minutes.IDsOf(words) {
			if word != "" && !minutes.ValidID(id) {
				t.Fatalf("%q: %q is no id", word, id)
			}
			if other, taken := of[id]; taken {
				t.Fatalf("%q and %q are both %q", word, other, id)
			}
			of[id] = word
		}
	})
}
