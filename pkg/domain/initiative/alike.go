package initiative

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// SameName reports whether two personal names have the same words, ignoring their order, case, accents and punctuation.
func SameName(a, b string) bool { return sameWords(nameWords(a), nameWords(b)) }

// sameWords reports whether x and y are not empty and contain the same words in any order.
func sameWords(x, y []string) bool {
	return len(x) > 0 && slices.Equal(slices.Sorted(slices.Values(x)), slices.Sorted(slices.Values(y)))
}

// Alike reports whether two names can belong to one person: they are the same, or one has an initial in place of a
// word, as in "Anna R." and "Anna Rossi".
//
// Deprecated: use AlikeAmong.
func Alike(a, b string) bool { return len(AlikeAmong([]string{a, b})[0]) > 0 }

// maxSimilarNames is the maximum number of similar names that AlikeAmong returns for one name. Without it, a thousand
// equal names would give a million pairs.
const maxSimilarNames = 50

// spelling groups the personal names that have the same normalized words in the same order.
type spelling struct {
	words          []string
	nameIndexes    []int // the input names with this spelling, at most maxSimilarNames+1
	similarIndexes []int // the input names that are similar but have another spelling
}

// AlikeAmong finds personal names that may belong to the same person, such as "Anna R." and "Anna Rossi". Element i of
// the result holds the indexes of the names that are similar to names[i], at most maxSimilarNames of them.
func AlikeAmong(names []string) [][]int {
	// Group equal names, so that each spelling is compared only once.
	var distinctSpellings []*spelling
	spellingOfName := make([]*spelling, len(names)) // nil for a name without words
	spellingsByText := map[string]*spelling{}
	for i, name := range names {
		words := nameWords(name)
		if len(words) == 0 {
			continue
		}

		text := strings.Join(words, " ")
		s := spellingsByText[text]
		if s == nil {
			s = &spelling{words: words}
			spellingsByText[text] = s
			distinctSpellings = append(distinctSpellings, s)
		}

		spellingOfName[i] = s
		if len(s.nameIndexes) <= maxSimilarNames { // one extra, because a name is not listed as similar to itself
			s.nameIndexes = append(s.nameIndexes, i)
		}
	}

	linkSimilarSpellings(distinctSpellings)

	alike := make([][]int, len(names))
	for i, s := range spellingOfName {
		if s == nil || len(s.nameIndexes)+len(s.similarIndexes) == 1 { // only the name itself
			continue
		}

		similarNames := slices.Concat(s.nameIndexes, s.similarIndexes)
		similarNames = slices.DeleteFunc(similarNames, func(j int) bool { return j == i })
		slices.Sort(similarNames)
		alike[i] = similarNames[:min(len(similarNames), maxSimilarNames)]
	}

	return alike
}

// linkSimilarSpellings finds the spellings of names that may belong to one person, and adds them to each other's
// similarIndexes. To avoid comparing all pairs, it compares a spelling only with earlier spellings that can match.
func linkSimilarSpellings(spellings []*spelling) {
	byInitials, abbreviatedByInitials := map[string][]*spelling{}, map[string][]*spelling{}
	unabbreviatedByWords := map[string][]*spelling{}
	for _, s := range spellings {
		initials, isAbbreviated := sortedInitials(s.words)
		sortedWords := strings.Join(slices.Sorted(slices.Values(s.words)), " ")

		var candidates []*spelling
		if isAbbreviated { // "anna r" can match any name with the same initials
			candidates = byInitials[initials]
			abbreviatedByInitials[initials] = append(abbreviatedByInitials[initials], s)
		} else { // "anna rossi" can match only an abbreviation, or the same words in another order
			candidates = slices.Concat(abbreviatedByInitials[initials], unabbreviatedByWords[sortedWords])
			unabbreviatedByWords[sortedWords] = append(unabbreviatedByWords[sortedWords], s)
		}
		byInitials[initials] = append(byInitials[initials], s)

		for _, other := range candidates {
			if areAlike(s.words, other.words) {
				s.similarIndexes = append(s.similarIndexes, other.nameIndexes...)
				other.similarIndexes = append(other.similarIndexes, s.nameIndexes...)
			}
		}
	}
}

// sortedInitials returns the first letters of the words, sorted and joined, and whether any word is a single letter.
func sortedInitials(words []string) (key string, isAbbreviated bool) {
	var initials []string
	for _, word := range words {
		initial, initialBytes := utf8.DecodeRuneInString(word)
		if unicode.IsDigit(initial) { // a number cannot be abbreviated, so keep all of it
			initials = append(initials, word+" ")
			continue
		}
		initials = append(initials, string(initial))
		isAbbreviated = isAbbreviated || initialBytes == len(word)
	}

	slices.Sort(initials)
	return strings.Join(initials, ""), isAbbreviated
}

// areAlike reports whether two names, given as normalized words, may belong to the same person. That is so if they have
// the same words in any order ("anna rossi", "rossi anna"). It is also so if they share a whole word and differ only by
// initials ("anna r", "anna rossi").
func areAlike(x, y []string) bool {
	if len(x) != len(y) || len(x) == 0 {
		return false
	}

	sharesWholeWord := false
	for i := range x {
		switch {
		case x[i] == y[i]:
			sharesWholeWord = sharesWholeWord || len([]rune(x[i])) > 1
		case isInitial(x[i], y[i]), isInitial(y[i], x[i]):
			continue
		default: // a mismatch, unless the words are only in another order
			return sameWords(x, y)
		}
	}

	return sharesWholeWord || sameWords(x, y)
}

// isInitial reports whether letter is a single character with which word starts.
func isInitial(letter, word string) bool {
	return len([]rune(letter)) == 1 && strings.HasPrefix(word, letter)
}

// nameWords returns the words of a name in lower case, without accents.
func nameWords(name string) []string {
	plain := strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Mn, r) { // drop the accents, which NFD has separated from their letters
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFD.String(name))
	return strings.FieldsFunc(plain, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}
