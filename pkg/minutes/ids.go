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
func toIDs(texts []string) map[string]string {
	ids, taken := map[string]string{"": ""}, map[string]bool{}
	for _, text := range texts {
		if validID(text) && text != Electorate {
			ids[text], taken[text] = text, true
		}
	}

	for _, text := range texts {
		if _, known := ids[text]; known {
			continue
		}

		stem := transliterate(text)
		id := stem
		for n := 2; taken[id]; n++ {
			suffix := "-" + strconv.Itoa(n)
			id = stem[:min(len(stem), MaxIDLength-len(suffix))] + suffix
		}
		ids[text], taken[id] = id, true
	}

	return ids
}

// fallbackID is the id of texts without a plain letter or digit.
const fallbackID = "x"

func transliterate(text string) string {
	var builder strings.Builder
	for _, c := range norm.NFKD.String(text) {
		switch {
		case unicode.Is(unicode.M, c): // an accent is dropped
		case isIDCharacter(c):
			builder.WriteRune(c)
		case !strings.HasSuffix(builder.String(), "-"):
			builder.WriteByte('-')
		}
		if builder.Len() == MaxIDLength {
			break
		}
	}

	id := strings.Trim(builder.String(), "-_")
	if id == "" || id == Electorate {
		return fallbackID
	}

	return id
}
