package markedtext

import "strings"

// Fills reports whether whole is the text with gaps, with anything in place of each Ellipsis. A text that is only a gap
// matches only itself.
func Fills(whole, withGaps string) bool {
	pieces := strings.Split(withGaps, Ellipsis)
	if len(pieces) == 1 || withGaps == Ellipsis {
		return whole == withGaps
	}

	rest, fits := strings.CutSuffix(whole, pieces[len(pieces)-1])
	for i := 0; fits && i < len(pieces)-1; i++ {
		var skipped string
		skipped, rest, fits = cutPiece(rest, pieces[i])
		fits = fits && (i > 0 || skipped == "")
	}
	return fits
}

// cutPiece is strings.Cut for the words before a gap. "Lo dice a " also matches "Lo dice al ", whose article went with a
// title.
func cutPiece(text, piece string) (before, after string, found bool) {
	before, after, found = strings.Cut(text, piece)
	stem, forms := cutPreposition(piece)
	for _, form := range forms {
		form = spellLike(piece[len(stem):], form)
		other := otherJoints.Replace(form)
		for _, spelling := range []string{form, other, strings.ToUpper(form), strings.ToUpper(other)} {
			reach := min(len(text), len(before)+len(stem)+len(spelling))
			if start := strings.Index(text[:reach], stem+spelling); start >= 0 {
				before, after, found = text[:start], text[start+len(stem)+len(spelling):], true
			}
		}
	}
	return before, after, found
}

var otherJoints = strings.NewReplacer("'", "’", " ", "\u00a0")
