// Package alphabet orders and finds names as an Italian index does.
package alphabet

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// numberWidth is the number of digits up to which numbers in names are ordered by their value.
const numberWidth = 9

var numberPattern = regexp.MustCompile(`[0-9]+`)

// Compare orders two names without regard to case and accents, and "ASL 2" before "ASL 10". Only equal names compare
// as equal.
func Compare(a, b string) int {
	return cmp.Or(cmp.Compare(sortKey(a), sortKey(b)), cmp.Compare(a, b))
}

// Matches reports whether a name contains each word of the query, in any order. It ignores case, accents, punctuation and
// the name's spaces, so "deluca, lucja" finds Łucja De Luca.
func Matches(name, query string) bool {
	parts := typedWords(name)
	return !slices.ContainsFunc(typedWords(query), func(word string) bool { return !hasWord(parts, word) })
}

// hasWord lets a word span several parts only from the start of one, or "anna" would find Ivan Nardi.
func hasWord(parts []string, word string) bool {
	for i, part := range parts {
		if strings.Contains(part, word) || strings.HasPrefix(strings.Join(parts[i:], ""), word) {
			return true
		}
	}
	return false
}

// keyboardLetters replaces the letters that Unicode does not split into a plain letter and an accent.
var keyboardLetters = strings.NewReplacer("ł", "l", "ø", "o", "đ", "d", "ı", "i", "ß", "ss", "æ", "ae", "œ", "oe")

func typedWords(text string) []string {
	isGap := func(r rune) bool { return unicode.IsSpace(r) || unicode.In(r, unicode.Punct, unicode.Sk) }
	return strings.FieldsFunc(keyboardLetters.Replace(plainLetters(text)), isGap)
}

func plainLetters(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Mn, r) {
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFD.String(strings.ReplaceAll(name, "’", "'")))
}

func sortKey(name string) string {
	return numberPattern.ReplaceAllStringFunc(plainLetters(name), func(number string) string {
		return strings.Repeat("0", max(0, numberWidth-len(number))) + number
	})
}
