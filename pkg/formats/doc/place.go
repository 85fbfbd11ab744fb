package doc

import (
	"regexp"
	"slices"
	"strings"
)

// placeAddress also matches the capital with which a phone begins a field.
var placeAddress = regexp.MustCompile(`(?i)` + urlPattern.String())

// Place returns the place of a meeting with a link for each web address. Its counterpart in the client is
// parts/place.tsx.
func Place(text string) (line Line) {
	offset := 0
	for _, bounds := range placeAddress.FindAllStringIndex(text, -1) {
		address := text[bounds[0]:bounds[1]]
		if hasLostName := strings.Contains(address, "…"); hasLostName {
			continue
		}
		line = append(line, Piece{Text: text[offset:bounds[0]], Verbatim: true},
			Piece{Text: address, Href: address, Verbatim: true, TypedLink: true})
		offset = bounds[1]
	}

	line = append(line, UserText(text[offset:])...)
	return slices.DeleteFunc(line, func(piece Piece) bool { return piece.Text == "" })
}
