package search

import "slices"

// Matcher returns a function that reports whether a text has all the words, in any form that Search would find. The
// function is not safe for concurrent use.
func Matcher(words string) func(text string) bool {
	wanted, stems := parseQuery(words), stemmer{}
	return func(text string) bool {
		terms := stems.termsOf(text)
		return len(wanted) > 0 && !slices.ContainsFunc(wanted, func(word wordTerms) bool { return !terms.containsWord(word) })
	}
}
