package minutesdraft

import (
	"strings"
	"unicode/utf8"
)

// bullet replaces the unmapped characters of symbol fonts, which usually are the bullets of a list.
const bullet = "•"

// symbolFontPattern matches the name of a symbol font, such as "Wingdings".
var symbolFontPattern = lazy(`(?i)symbol|wingdings`)

// dingbats maps the character codes of Microsoft's symbol fonts to Unicode checkboxes and ticks, by font name.
var dingbats = map[string]map[byte]rune{
	"wingdings": {0x6f: '☐', 0x71: '☐', 0x72: '☐', 0xa8: '☐',
		0x78: '☒', 0xfb: '✗', 0xfc: '✓', 0xfd: '☒', 0xfe: '☑'},
	"wingdings 2": {0x2a: '☐', 0x30: '☐', 0xa3: '☐',
		0x4f: '✗', 0x50: '✓', 0x51: '☒', 0x52: '☑', 0x53: '☒', 0x54: '☒'},
	"webdings": {0x61: '✓', 0x63: '☐', 0x72: '✗'},
}

// dingbat returns the Unicode checkbox or tick that a character represents in a symbol font, and whether there is one.
// It also accepts codes that Word has shifted into the private use area at U+F000.
func dingbat(font string, c rune) (rune, bool) {
	if c >= 0xf000 && c <= 0xf0ff {
		c -= 0xf000
	}
	if c > 0xff {
		return 0, false
	}
	sign, ok := dingbats[strings.ToLower(strings.Trim(font, `'" `))][byte(c)]
	return sign, ok
}

func toUnicode(font, text string) string {
	if dingbats[strings.ToLower(strings.Trim(font, `'" `))] == nil {
		return text
	}
	return strings.Map(func(c rune) rune {
		if sign, ok := dingbat(font, c); ok {
			return sign
		}
		return c
	}, text)
}

// privateToUnicode replaces private-use characters whose font is unknown, as in copied text. Word's bullets, checkboxes
// and ticks become their Unicode equivalents. U+E000 to U+EFFF become the replacement character U+FFFD.
func privateToUnicode(text string) string {
	return strings.Map(func(c rune) rune {
		if c >= 0xe000 && c < 0xf000 { // often a ligature, which cannot be decoded without the font
			return utf8.RuneError
		}
		if c < 0xf000 || c > 0xf0ff {
			return c
		}
		if c == 0xf0b7 || c == 0xf0a7 || c == 0xf0d8 { // the bullets of Word
			return '•'
		}
		for _, font := range []string{"wingdings", "wingdings 2"} {
			if sign, ok := dingbat(font, c); ok {
				return sign
			}
		}
		return c
	}, text)
}

// looseAccentPattern matches a vowel with a grave accent before it or after it, as TeX prints "città" in a PDF.
var looseAccentPattern = lazy("(?i)([aeiou])?`([aeiou])\\b|([aeiou])`")

// joinAccents puts each loose accent on its vowel: "Niccol`o" becomes "Niccolò".
func joinAccents(line string) string {
	line = strings.ReplaceAll(line, "`ı", "ì") // the i has no dot
	return looseAccentPattern().ReplaceAllString(line, "$1$2$3\u0300")
}
