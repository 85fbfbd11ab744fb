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

func sameWords(x, y []string) bool {
	return len(x) > 0 && slices.Equal(slices.Sorted(slices.Values(x)), slices.Sorted(slices.Values(y)))
}

// maxSimilarNames is the maximum number of similar names that AlikeAmong returns for one name. Without it, a thousand
// equal names would give a million pairs.
const maxSimilarNames = 50

// equalNames is a set of personal names that are equal once normalized, such as "Anna Rossi" and "anna rossi".
type equalNames struct {
	words          []string // the words of the name, in lower case and without accents
	nameIndexes    []int    // the indexes of these names in the input, at most maxSimilarNames+1
	similarIndexes []int    // the indexes of other input names that are similar but not equal
}

// AlikeAmong finds personal names that may belong to the same person, such as "Anna R." and "Anna Rossi". Element i of
// the result holds the indexes of the names that are similar to names[i], at most maxSimilarNames of them.
func AlikeAmong(names []string) [][]int {
	// Group equal names into sets, so that each distinct name is compared only once.
	var nameSets []*equalNames
	setByNameIndex := make([]*equalNames, len(names)) // nil for a name that has no letters or digits
	setByText := map[string]*equalNames{}
	for i, name := range names {
		words := nameWords(name)
		if len(words) == 0 {
			continue
		}

		text := strings.Join(words, " ")
		set := setByText[text]
		if set == nil {
			set = &equalNames{words: words}
			setByText[text] = set
			nameSets = append(nameSets, set)
		}

		setByNameIndex[i] = set
		if len(set.nameIndexes) <= maxSimilarNames { // one extra, because a name is not listed as similar to itself
			set.nameIndexes = append(set.nameIndexes, i)
		}
	}

	linkSimilarNames(nameSets)

	similarIndexesByName := make([][]int, len(names))
	for i, set := range setByNameIndex {
		if set == nil || len(set.nameIndexes)+len(set.similarIndexes) == 1 { // only the name itself
			continue
		}

		similarIndexes := slices.Concat(set.nameIndexes, set.similarIndexes)
		similarIndexes = slices.DeleteFunc(similarIndexes, func(j int) bool { return j == i })
		slices.Sort(similarIndexes)
		similarIndexesByName[i] = similarIndexes[:min(len(similarIndexes), maxSimilarNames)]
	}

	return similarIndexesByName
}

// linkSimilarNames avoids comparing all pairs: it compares a set only with earlier sets that can match.
func linkSimilarNames(nameSets []*equalNames) {
	byInitials, abbreviatedByInitials := map[string][]*equalNames{}, map[string][]*equalNames{}
	fullNamesByWords := map[string][]*equalNames{}
	for _, s := range nameSets {
		initials, isAbbreviated := sortedInitials(s.words)
		sortedWords := strings.Join(slices.Sorted(slices.Values(s.words)), " ")

		var possibleMatches []*equalNames
		if isAbbreviated { // "anna r" can match any name with the same initials
			possibleMatches = byInitials[initials]
			abbreviatedByInitials[initials] = append(abbreviatedByInitials[initials], s)
		} else { // "anna rossi" can match only an abbreviation, or the same words in another order
			possibleMatches = slices.Concat(abbreviatedByInitials[initials], fullNamesByWords[sortedWords])
			fullNamesByWords[sortedWords] = append(fullNamesByWords[sortedWords], s)
		}
		byInitials[initials] = append(byInitials[initials], s)

		for _, other := range possibleMatches {
			if areAlike(s.words, other.words) {
				s.similarIndexes = append(s.similarIndexes, other.nameIndexes...)
				other.similarIndexes = append(other.similarIndexes, s.nameIndexes...)
			}
		}
	}
}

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
		default:
			return sameWords(x, y)
		}
	}

	return sharesWholeWord || sameWords(x, y)
}

// ShortenedAmong returns the pairs of indexes in which one name is the other's first or last words, as "Carla" and
// "Rota" are of "Carla Rota". Each pair has the lower index first.
func ShortenedAmong(names []string) (pairs [][2]int) {
	words, indexesByName := make([][]string, len(names)), map[string][]int{}
	for i, name := range names {
		words[i] = nameWords(name)
		if key := strings.Join(words[i], " "); len(indexesByName[key]) < maxSimilarNames {
			indexesByName[key] = append(indexesByName[key], i)
		}
	}

	for i, whole := range words {
		var shorter []int
		for cut := 1; cut < len(whole); cut++ {
			shorter = append(shorter, indexesByName[strings.Join(whole[:cut], " ")]...)
			shorter = append(shorter, indexesByName[strings.Join(whole[cut:], " ")]...)
		}

		slices.Sort(shorter)
		for _, j := range slices.Compact(shorter) {
			pairs = append(pairs, [2]int{min(i, j), max(i, j)})
		}
	}

	return pairs
}

func isInitial(letter, word string) bool {
	return len([]rune(letter)) == 1 && strings.HasPrefix(word, letter)
}

func nameWords(name string) []string {
	plain := strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Mn, r) { // drop the accents, which NFD has separated from their letters
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFD.String(name))
	return strings.FieldsFunc(plain, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}
