package search

import (
	"hash/maphash"
	"iter"
	"slices"
	"strings"
	"unicode"

	"github.com/blevesearch/snowballstem"
	"github.com/blevesearch/snowballstem/english"
	"github.com/blevesearch/snowballstem/italian"
	"golang.org/x/text/unicode/norm"
)

// term is the hash of a word's stem. The hash seed is random for each process and is never stored.
type term uint64

// termSeed seeds the hashes of search terms. It is random for each process.
var termSeed = maphash.MakeSeed()

// wordTerms holds the three search terms of one word: its Italian stem, its English stem, and the word without its
// final vowel. Both stems are needed because a text's language is unknown. The third term matches Italian plurals such
// as "camere", which the Italian stemmer mistakes for verbs.
type wordTerms [3]term

// stemWord returns the three search terms of a word, ignoring case and accents: the hashes of its Italian stem, of its
// English stem, and of the word without its final vowel.
func stemWord(word string) wordTerms {
	normalized := withoutAccents(strings.ToLower(word))
	hashStem := func(languagePrefix string, stem func(*snowballstem.Env) bool) term {
		env := snowballstem.NewEnv(normalized)
		stem(env)
		return term(maphash.String(termSeed, languagePrefix+env.Current()))
	}

	trimmedWord := normalized
	if len(trimmedWord) >= minLengthToTrimVowel && strings.ContainsAny(trimmedWord[len(trimmedWord)-1:], "aeio") {
		trimmedWord = trimmedWord[:len(trimmedWord)-1]
	}

	trimmedHash := term(maphash.String(termSeed, "root:"+trimmedWord)) // the word without its final vowel
	return wordTerms{hashStem("it:", italian.Stem), hashStem("en:", english.Stem), trimmedHash}
}

// minLengthToTrimVowel is the length from which a word is also indexed without its final vowel.
const minLengthToTrimVowel = 5

// matches reports whether the two words share at least one term.
func (w wordTerms) matches(other wordTerms) bool {
	return slices.ContainsFunc(w[:], func(t term) bool { return slices.Contains(other[:], t) })
}

// withoutAccents removes diacritics from text, so that "città" becomes "citta".
func withoutAccents(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Mn, r) { // an accent, which NFKD has split from its letter
			return -1
		}
		return r
	}, norm.NFKD.String(text))
}

// isSeparator reports whether a character separates words.
func isSeparator(r rune) bool {
	isApostropheLike := 'ʹ' <= r && r <= 'ʿ' // U+02B9 to U+02BF, which Unicode classifies as letters
	return isApostropheLike || !unicode.In(r, unicode.Letter, unicode.Number, unicode.Mark)
}

// splitWords yields each word of a text with its offset in bytes.
func splitWords(text string) iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		offset := 0
		for word := range strings.FieldsFuncSeq(text, isSeparator) {
			offset += strings.Index(text[offset:], word)
			if !yield(offset, word) {
				return
			}
			offset += len(word)
		}
	}
}

// termSet is the sorted set of the search terms in a text.
type termSet []term

// stemmer computes the search terms of texts. It caches the terms of each word, because most words repeat.
type stemmer map[string]wordTerms

// termsOf returns the sorted set of the search terms in text. Each word yields several terms, one for each way of
// stemming it.
func (s stemmer) termsOf(text string) (terms termSet) {
	for _, word := range splitWords(text) {
		stems, isCached := s[word]
		if !isCached {
			stems = stemWord(word)
			s[word] = stems
		}
		terms = append(terms, stems[:]...)
	}

	slices.Sort(terms)
	return slices.Clone(slices.Compact(terms)) // the clone drops the unused capacity
}

// containsWord reports whether any of a word's search terms is in the set.
func (set termSet) containsWord(word wordTerms) bool {
	return slices.ContainsFunc(word[:], func(wanted term) bool {
		_, found := slices.BinarySearch(set, wanted)
		return found
	})
}

// stopWords lists Italian and English articles and prepositions, including their elided forms. A query ignores them if
// it has other words, so that "l'orto" finds "nell'orto".
var stopWords = strings.Fields(`il lo la i gli le l un uno una di d del dello della dei degli delle dell a al allo alla
	ai agli alle all da dal dalla dall in nel nella nell su sul sulla sull con per e the an of to and s`)

// parseQuery splits a search query into words. It drops stop words, unless the query has no other words.
func parseQuery(text string) []wordTerms {
	var allWords, significantWords []wordTerms
	for _, word := range splitWords(text) {
		stems := stemWord(word)
		allWords = append(allWords, stems)
		if !slices.Contains(stopWords, strings.ToLower(word)) {
			significantWords = append(significantWords, stems)
		}
	}

	if len(significantWords) == 0 {
		return allWords
	}
	return significantWords
}

// These constants set the start and the length of the excerpt that a search result shows.
const wordsBeforeMatch, maxExcerptWords = 6, 24

// excerpt returns the part of text around the first occurrence of any wanted word, with "…" where it was cut.
func excerpt(text string, wanted []wordTerms) string {
	var wordOffsets []int // the byte offset of each word seen so far
	startWord := -1       // the index of the excerpt's first word; -1 until a wanted word is found
	endOffset := len(text)
	for offset, word := range splitWords(text) {
		wordIndex := len(wordOffsets)
		if startWord >= 0 && wordIndex == startWord+maxExcerptWords { // the excerpt is full
			endOffset = offset
			break
		}

		if startWord < 0 && slices.ContainsFunc(wanted, stemWord(word).matches) {
			startWord = max(0, wordIndex-wordsBeforeMatch)
		}
		wordOffsets = append(wordOffsets, offset)
	}

	part := text[:endOffset]
	if startWord > 0 {
		part = "… " + text[wordOffsets[startWord]:endOffset]
	}
	if endOffset < len(text) {
		part += " …"
	}

	return strings.Join(strings.Fields(part), " ") // collapses whitespace
}
