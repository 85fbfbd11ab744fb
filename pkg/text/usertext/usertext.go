// Package usertext contains the rules for every text that people type, wherever it comes from and goes to.
//
//	API, pages, minutes files, command line ──Text──► without control characters ──► encrypted, recorded
//	event log ──Text, Isolate──► screens without JavaScript, files, terminals
//
// Text removes control characters, such as terminal escapes, bells and NUL. Count counts characters as people perceive
// them, so a letter with accents or a family emoji counts as one. Isolate prevents a name in a right-to-left script
// from reordering the words around it. The web client has the same rules for Count and Isolate
// (web/client/src/typed.ts), and a test keeps the two in step.
//
// The code that accepts a text is responsible for limiting its length. Invalid ids and codes are rejected, never
// cleaned up.
package usertext

import (
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/rivo/uniseg"
)

// IsControl reports whether c is a forbidden control character: C0 (except tab and line ends), DEL or C1.
func IsControl(c rune) bool {
	isForbiddenBelowSpace := c < ' ' && c != '\n' && c != '\t' && c != '\r'
	isDELOrC1 := c >= 0x7f && c <= 0x9f
	return isForbiddenBelowSpace || isDELOrC1
}

// Line breaks other than LF and CRLF, as word processors and other systems produce them. Vertical tab, form feed
// and NEL are control characters; U+2028 and U+2029 are not.
const (
	lineBreakControls = "\v\f\u0085"
	lineSeparators    = "\u2028\u2029"
)

// BreakLines normalizes unusual line breaks: each vertical tab, form feed, NEL, U+2028 and U+2029 becomes replacement.
// Removing them instead would join the adjacent words. LF and CR are left alone.
func BreakLines(s, replacement string) string {
	return replaceAny(s, lineBreakControls+lineSeparators, replacement)
}

func replaceAny(s, chars, replacement string) string {
	// strings.ContainsAny takes many times as long if one of the characters is outside ASCII.
	if !strings.ContainsFunc(chars, func(c rune) bool { return strings.ContainsRune(s, c) }) {
		return s
	}

	var b strings.Builder
	for _, c := range s {
		if strings.ContainsRune(chars, c) {
			b.WriteString(replacement)
		} else {
			b.WriteRune(c)
		}
	}

	return b.String()
}

// Text cleans up user input. It removes control characters, and turns unusual line breaks such as U+2028 into "\n".
func Text(s string) string { return WithoutControls(replaceAny(s, lineSeparators, "\n")) }

// WithoutControls removes control characters from s, except tabs and line ends. Vertical tab, form feed and NEL become
// "\n". Unlike Text, it keeps U+2028 and U+2029, for files that must be read back unchanged.
func WithoutControls(s string) string {
	s = replaceAny(s, lineBreakControls, "\n")
	if !strings.ContainsFunc(s, IsControl) {
		return s
	}

	return strings.Map(func(c rune) rune {
		if IsControl(c) {
			return -1
		}
		return c
	}, s)
}

var lineBreakPattern = regexp.MustCompile(`[\t\r\n]+`)

// Line cleans up a single-line input such as a name. It works like Text, but also replaces line breaks and tabs with
// spaces, and trims the result.
func Line(s string) string { return strings.TrimSpace(lineBreakPattern.ReplaceAllString(Text(s), " ")) }

// maxRunesPerCharacter is the number of code points that may count as a single character. Without this limit, a letter
// with thousands of combining accents would pass a length check. The longest common characters (flag and family emoji)
// have seven code points.
const maxRunesPerCharacter = 10

// Count returns the number of user-perceived characters (grapheme clusters) in s. An abnormally long cluster, such as a
// letter with hundreds of accents, counts as several characters.
func Count(s string) int {
	minCount := (utf8.RuneCountInString(s) + maxRunesPerCharacter - 1) / maxRunesPerCharacter // rounded up
	return max(uniseg.GraphemeClusterCount(s), minCount)
}

// MaxText is the length of the longest text that Tavolo stores, in characters: about eight printed pages.
const MaxText = 20_000

// Excess returns how many characters s has over the limit, or 0 if s fits. It counts characters as a reader sees them,
// so an emoji that consists of several Unicode code points counts once.
func Excess(s string, limit int) int {
	if utf8.RuneCountInString(s) <= limit { // a text never has more characters than code points
		return 0
	}
	return max(0, Count(s)-limit)
}

// These are the code points that change the reading direction of adjacent text: right-to-left scripts and
// invisible marks.
const (
	bidiMarks      = `\x{202A}-\x{202E}\x{2066}-\x{2069}`
	bidiCharacters = `\x{0590}-\x{08FF}\x{200F}\x{FB1D}-\x{FDFF}\x{FE70}-\x{FEFC}` +
		`\x{10800}-\x{10FFF}\x{1E800}-\x{1EFFF}` + bidiMarks
)

var (
	// bidiIsolatePattern matches text between U+2068 and U+2069, which isolate its writing direction from its context.
	bidiIsolatePattern = regexp.MustCompile(`\x{2068}[^\x{2066}-\x{2069}]*\x{2069}`)
	bidiPattern        = regexp.MustCompile(`[` + bidiCharacters + `]`)
	bidiMarkPattern    = regexp.MustCompile(`[` + bidiMarks + `]`)
)

// Isolate gives user-written text its own writing direction, so that its right-to-left characters cannot reorder the
// sentence around it. It removes direction marks and wraps s in a Unicode bidi isolate (U+2068 … U+2069). Text that
// needs no isolation is returned unchanged.
func Isolate(s string) string {
	if !bidiPattern.MatchString(s) {
		return s
	}

	outsideIsolates := bidiIsolatePattern.ReplaceAllString(s, "")
	if !bidiPattern.MatchString(outsideIsolates) { // all right-to-left text is already isolated
		return s
	}
	return "\u2068" + bidiMarkPattern.ReplaceAllString(s, "") + "\u2069"
}
