package minutes

import (
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// The record accepts any text as a person's short id or a mandate ("Associazione Sole"). Files accept only valid
// ids, because ids become parts of addresses.

// toIDs maps each text to a valid id. It keeps valid ids and transliterates other texts. Different texts get
// different ids, and the same list always gives the same ids. The empty text stays empty.
func toIDs(words []string) map[string]string {
	ids, taken := map[string]string{"": ""}, map[string]bool{}
	for _, w := range words {
		if validID(w) && w != Electorate {
			ids[w], taken[w] = w, true
		}
	}

	for _, w := range words {
		if _, known := ids[w]; known {
			continue
		}
		stem := transliterate(w)
		id := stem
		for n := 2; taken[id]; n++ {
			end := "-" + strconv.Itoa(n)
			id = stem[:min(len(stem), MaxIDLength-len(end))] + end
		}
		ids[w], taken[id] = id, true
	}

	return ids
}

// unnamed is the id of texts without a plain letter or digit.
const unnamed = "x"

func transliterate(words string) string {
	var b strings.Builder
	for _, c := range norm.NFKD.String(words) {
		switch {
		case unicode.Is(unicode.M, c):
		case isIDCharacter(c):
			b.WriteRune(c)
		case !strings.HasSuffix(b.String(), "-"):
			b.WriteByte('-')
		}
		if b.Len() == MaxIDLength {
			break
		}
	}

	id := strings.Trim(b.String(), "-_")
	if id == "" || id == Electorate {
		return unnamed
	}

	return id
}
