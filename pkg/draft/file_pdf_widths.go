package draft

import (
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// A PDF need not state the character widths of the standard fonts (ISO 32000, 9.6.2.2), so this file has them. With
// wrong widths, the pieces of a line would overlap and their letters would be mixed up.

// asciiWidths has the widths of the printable ASCII characters, in thousandths of the font size.
type asciiWidths ['~' - ' ' + 1]int16

// standardWidth returns the width of a character in the standard font that is closest to the named one. A letter with
// an accent is as wide as the plain letter.
func standardWidth(fontName, text string) float64 {
	const courier, average = 600, 500

	isBold, isItalic := strings.Contains(fontName, "Bold"), strings.Contains(fontName, "Italic")
	widths := &helvetica
	switch isTimes := strings.HasPrefix(fontName, "Times"); {
	case strings.HasPrefix(fontName, "Courier"):
		return courier
	case isTimes && isBold && isItalic:
		widths = &timesBoldItalic
	case isTimes && isBold:
		widths = &timesBold
	case isTimes && isItalic:
		widths = &timesItalic
	case isTimes:
		widths = &timesRoman
	case isBold:
		widths = &helveticaBold
	}

	baseLetter, _ := utf8.DecodeRuneInString(norm.NFD.String(plainSigns.Replace(text)))
	if baseLetter < ' ' || baseLetter > '~' {
		return average
	}
	return float64(widths[baseLetter-' '])
}

var (
	helvetica = asciiWidths{
		278, 278, 355, 556, 556, 889, 667, 191, 333, 333, 389, 584, 278, 333, 278, 278, 556, 556, 556, 556, 556,
		556, 556, 556, 556, 556, 278, 278, 584, 584, 584, 556, 1015, 667, 667, 722, 722, 667, 611, 778, 722, 278,
		500, 667, 556, 833, 722, 778, 667, 778, 722, 667, 611, 722, 667, 944, 667, 667, 611, 278, 278, 278, 469,
		556, 333, 556, 556, 500, 556, 556, 278, 556, 556, 222, 222, 500, 222, 833, 556, 556, 556, 556, 333, 500,
		278, 556, 500, 722, 500, 500, 500, 334, 260, 334, 584,
	}
	helveticaBold = asciiWidths{
		278, 333, 474, 556, 556, 889, 722, 238, 333, 333, 389, 584, 278, 333, 278, 278, 556, 556, 556, 556, 556,
		556, 556, 556, 556, 556, 333, 333, 584, 584, 584, 611, 975, 722, 722, 722, 722, 667, 611, 778, 722, 278,
		556, 722, 611, 833, 722, 778, 667, 778, 722, 667, 611, 722, 667, 944, 667, 667, 611, 333, 278, 333, 584,
		556, 333, 556, 611, 556, 611, 556, 333, 611, 611, 278, 278, 556, 278, 889, 611, 611, 611, 611, 389, 556,
		333, 611, 556, 778, 556, 556, 500, 389, 280, 389, 584,
	}
	timesRoman = asciiWidths{
		250, 333, 408, 500, 500, 833, 778, 180, 333, 333, 500, 564, 250, 333, 250, 278, 500, 500, 500, 500, 500,
		500, 500, 500, 500, 500, 278, 278, 564, 564, 564, 444, 921, 722, 667, 667, 722, 611, 556, 722, 722, 333,
		389, 722, 611, 889, 722, 722, 556, 722, 667, 556, 611, 722, 722, 944, 722, 722, 611, 333, 278, 333, 469,
		500, 333, 444, 500, 444, 500, 444, 333, 500, 500, 278, 278, 500, 278, 778, 500, 500, 500, 500, 333, 389,
		278, 500, 500, 722, 500, 500, 444, 480, 200, 480, 541,
	}
	timesBold = asciiWidths{
		250, 333, 555, 500, 500, 1000, 833, 278, 333, 333, 500, 570, 250, 333, 250, 278, 500, 500, 500, 500, 500,
		500, 500, 500, 500, 500, 333, 333, 570, 570, 570, 500, 930, 722, 667, 722, 722, 667, 611, 778, 778, 389,
		500, 778, 667, 944, 722, 778, 611, 778, 722, 556, 667, 722, 722, 1000, 722, 722, 667, 333, 278, 333, 581,
		500, 333, 500, 556, 444, 556, 444, 333, 500, 556, 278, 333, 556, 278, 833, 556, 500, 556, 556, 444, 389,
		333, 556, 500, 722, 500, 500, 444, 394, 220, 394, 520,
	}
	timesItalic = asciiWidths{
		250, 333, 420, 500, 500, 833, 778, 214, 333, 333, 500, 675, 250, 333, 250, 278, 500, 500, 500, 500, 500,
		500, 500, 500, 500, 500, 333, 333, 675, 675, 675, 500, 920, 611, 611, 667, 722, 611, 611, 722, 722, 333,
		444, 667, 556, 833, 667, 722, 611, 722, 611, 500, 556, 722, 611, 833, 611, 556, 556, 389, 278, 389, 422,
		500, 333, 500, 500, 444, 500, 444, 278, 500, 500, 278, 278, 444, 278, 722, 500, 500, 500, 500, 389, 389,
		278, 500, 444, 667, 444, 444, 389, 400, 275, 400, 541,
	}
	timesBoldItalic = asciiWidths{
		250, 389, 555, 500, 500, 833, 778, 278, 333, 333, 500, 570, 250, 333, 250, 278, 500, 500, 500, 500, 500,
		500, 500, 500, 500, 500, 333, 333, 570, 570, 570, 500, 832, 667, 667, 667, 722, 667, 667, 722, 778, 389,
		500, 667, 611, 889, 722, 722, 611, 722, 667, 556, 611, 722, 667, 889, 667, 611, 611, 333, 278, 333, 570,
		500, 333, 500, 500, 444, 500, 444, 333, 500, 556, 278, 278, 500, 278, 778, 556, 500, 500, 500, 389, 389,
		278, 556, 444, 667, 500, 444, 389, 348, 220, 348, 570,
	}
)
