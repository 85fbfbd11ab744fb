package initiative

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// SameName reports whether two names have the same words, regardless of their order, capitals, accents and punctuation.
func SameName(a, b string) bool { return sameWords(nameWords(a), nameWords(b)) }

func sameWords(x, y []string) bool {
	return len(x) > 0 && slices.Equal(slices.Sorted(slices.Values(x)), slices.Sorted(slices.Values(y)))
}

// Alike reports whether two names can belong to one person: they are the same, or one has an initial in place of a
// word, as in "Anna R." and "Anna Rossi".
//
// Deprecated: use AlikeAmong.
func Alike(a, b string) bool { return len(AlikeAmong([]string{a, b})[0]) > 0 }

// AlikeAmong returns for each name the indexes of the others that can belong to the same person.
func AlikeAmong(names []string) [][]int {
	words, alike := make([][]string, len(names)), make([][]int, len(names))
	byInitials := map[string][]int{}
	for i, name := range names {
		words[i] = nameWords(name)
		if len(words[i]) == 0 {
			continue
		}

		var initials []string // names that are alike have the same initials
		for _, w := range words[i] {
			first, _ := utf8.DecodeRuneInString(w)
			if unicode.IsDigit(first) { // a number has no initial
				initials = append(initials, w+" ")
				continue
			}
			initials = append(initials, string(first))
		}

		slices.Sort(initials)
		key := strings.Join(initials, "")
		for _, j := range byInitials[key] {
			if areAlike(words[i], words[j]) {
				alike[i], alike[j] = append(alike[i], j), append(alike[j], i)
			}
		}

		byInitials[key] = append(byInitials[key], i)
	}

	return alike
}

// areAlike is Alike for the words of two names. Initials alone do not suffice: one whole word must be the same.
func areAlike(x, y []string) bool {
	if len(x) != len(y) || len(x) == 0 {
		return false
	}

	sharesWord := false
	for i := range x {
		switch {
		case x[i] == y[i]:
			sharesWord = sharesWord || len([]rune(x[i])) > 1
		case isInitial(x[i], y[i]), isInitial(y[i], x[i]):
		default:
			return sameWords(x, y)
		}
	}

	return sharesWord || sameWords(x, y)
}

func isInitial(letter, word string) bool {
	return len([]rune(letter)) == 1 && strings.HasPrefix(word, letter)
}

// nameWords returns the words of a name in lower case, without accents.
func nameWords(name string) []string {
	plain := strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Mn, r) {
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFD.String(name))
	return strings.FieldsFunc(plain, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}
