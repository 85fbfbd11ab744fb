package minutesfile

import (
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// The event log accepts any text as a person's short id or as the name of a mandate, for example "Associazione Sole".
// Minutes files accept only valid ids, because ids become parts of URLs. This file converts such texts for an export.

// toIDs maps each text to a valid id. A text that is already a valid id is kept. Any other text is converted by
// slugify, and gets a suffix such as "-2" if that id is taken. The same list always gives the same ids. The empty text
// stays empty.
func toIDs(texts []string) map[string]string {
	idByText, usedIDs := map[string]string{"": ""}, map[string]bool{}
	for _, text := range texts { // valid ids first, so that no generated id takes their place
		if validID(text) && text != Electorate { // "electorate" is a reserved id
			idByText[text], usedIDs[text] = text, true
		}
	}

	for _, text := range texts {
		if _, hasID := idByText[text]; hasID {
			continue
		}

		slug := slugify(text)
		id := slug
		for n := 2; usedIDs[id]; n++ {
			suffix := "-" + strconv.Itoa(n)
			id = slug[:min(len(slug), MaxIDLength-len(suffix))] + suffix
		}
		idByText[text], usedIDs[id] = id, true
	}

	return idByText
}

// fallbackID is the id given to a text that has no ASCII letter or digit, or that would give a reserved id.
const fallbackID = "x"

// slugify converts text to a valid id. It drops accents, replaces other invalid characters with hyphens, and
// truncates the result to MaxIDLength.
func slugify(text string) string {
	var builder strings.Builder
	for _, c := range norm.NFKD.String(text) {
		switch {
		case unicode.Is(unicode.M, c):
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
	if id == "" || id == Electorate { // "electorate" is a reserved id
		return fallbackID
	}

	return id
}
