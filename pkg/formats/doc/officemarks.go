package doc

import (
	"math"
	"slices"
	"strings"

	"tavolo/pkg/domain/followup"
	"tavolo/pkg/wording/squaretext"
)

// This file draws squares and bars with shaded characters, so that a Word or ODT file needs no picture.

// mark is some characters. They are shaded if paints has their kind.
type mark struct {
	text, kind string
	isSquare   bool
}

// paint has the colours of style.css. The fills differ in lightness, so that they survive a photocopy.
type paint struct {
	fill, ink, rim string
	// rimWidth is in eighths of a point.
	rimWidth int
}

var paints = map[string]paint{
	"decisive": {"00664A", "FFFFFF", "00664A", 4}, "consultative": {"F7D48A", "17212B", "A86D00", 4},
	"none": {"FFFFFF", "17212B", "A32032", 12}, "other": {"8C99A6", "17212B", "455B71", 4},
	"questioned": {"EFEAFB", "4B2E9B", "4B2E9B", 4},
}

// squareFont comes with Windows and has every sign. Other systems substitute a font.
const squareFont = "Segoe UI Symbol"

// Neither space breaks a line. LibreOffice would give the usual such space a shade of its own.
const digitSpace, narrowSpace = "\u2007", "\u202f"

// signCharacters are padded to about the same width.
var signCharacters = map[followup.Sign]string{
	followup.SignDone: "✓", followup.SignInPart: "½", followup.SignWaiting: "…", followup.SignStopped: "✕",
	followup.SignOverdue: narrowSpace + "!" + narrowSpace, followup.SignDropped: "Ø", followup.NoSign: digitSpace + narrowSpace,
}

// The width of a whole bar, in digits.
const digitsInChart, digitsInCell = 22, 8

// A chart's column has room for maxDigitsInChart beside its labels. The rim of a part and the gap after it take
// digitsAroundPart.
const maxDigitsInChart, digitsAroundPart = 32, 2

func marksOf(piece Piece) (marks []mark) {
	switch tally := piece.Tally; {
	case piece.Square != nil:
		return []mark{squareMark(*piece.Square), {text: digitSpace}}
	case tally == nil:
		return nil
	case tally.IsBar:
		return barMarks(tally)
	}

	for _, run := range piece.Tally.Runs {
		for range run.N {
			marks = append(marks, squareMark(Square{run.Kind, run.Sign}), mark{text: " "})
		}
	}
	return marks
}

func squareMark(square Square) mark {
	if square.Kind == "questioned" {
		return mark{narrowSpace + "?" + narrowSpace, square.Kind, true}
	}
	return mark{signCharacters[square.Sign], square.Kind, true}
}

func barMarks(tally *Tally) (marks []mark) {
	width, signs := float64(digitsInCell), squaretext.BySign(tally.Runs)
	if tally.Scale > 0 {
		width, signs = digitsInChart, nil
	}

	var numbers []string
	var paddings []int
	roles, excess := squaretext.ByRole(tally.Runs), -maxDigitsInChart
	for _, role := range roles {
		number := Itoa(role.N)
		if role.Kind == "questioned" { // in black and white, its fill is close to that of a consultative role
			number += "(?)"
		}
		padding := max(0, int(math.Round(width*tally.share(role)))-len(number))
		numbers, paddings = append(numbers, number), append(paddings, padding)
		excess += len(number) + padding + digitsAroundPart
	}

	// Small parts are wider than their share, so the widest gives way before the bar would wrap.
	for ; excess > 0 && slices.Max(paddings) > 0; excess-- {
		paddings[slices.Index(paddings, slices.Max(paddings))]--
	}

	for i, role := range roles {
		number, spaces := numbers[i], paddings[i]
		text := narrowSpace + strings.Repeat(digitSpace, spaces/2) + number + strings.Repeat(digitSpace, spaces-spaces/2) + narrowSpace
		marks = append(marks, mark{text: text, kind: role.Kind}, mark{text: " "})
	}
	for _, sign := range signs {
		marks = append(marks, squareMark(BareSign(sign.Sign)), mark{text: narrowSpace + Itoa(sign.N) + "   "})
	}
	return marks
}

// keyLines returns a line for the fills, and one for the signs if there are any.
func keyLines(key []KeyEntry) []Line {
	var fills, signs Line
	for _, entry := range key {
		switch {
		case entry.IsUnused:
		case entry.Kind != "":
			fills = append(fills, Piece{Text: entry.Word + ":", Strong: true, Square: &Square{Kind: entry.Kind}}).Add(" " + entry.Meaning + "  ")
		case entry.Sign != followup.NoSign:
			signs = append(signs, Piece{Text: entry.Meaning + ".  ", Square: new(BareSign(entry.Sign))})
		default:
			signs = signs.Add(entry.Meaning + ".  ")
		}
	}
	return append(OptionalLine(fills), OptionalLine(signs)...)
}
