// Package recoverywords generates and parses recovery words, with which participants regain their account on a new
// device: six words, written on a card or kept as a picture.
//
//	New ──► mela fiume tavolo sole libro amico ──(on paper)──► "Mela, fiume, tavlo…" ──Read──► the same six
//
// Each word names something that one can picture and has an Italian and an English form. Both are accepted, even
// mixed, so a card stays valid when the page's language changes. Any two words of the list differ by more than one
// typing error, in both languages, so a word with one error can usually still be recognized; otherwise the refusal
// names its position. The order matters.
//
// services/people stores the hash of the words; services/gateway limits the attempts.
package recoverywords

import (
	"crypto/rand"
	_ "embed"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"tavolo/pkg/domain/decider"
)

// Length is the number of words in a recovery phrase. With 335 words to choose from, a phrase has 50 bits of entropy.
const Length = 6

// Word is one recovery word, in Italian and in English.
type Word struct{ It, En string }

//go:embed words.txt
var wordsFile string

var (
	wordList  []Word
	wordIndex = map[string]int{}
)

func init() {
	for line := range strings.Lines(wordsFile) {
		italian, english, _ := strings.Cut(strings.TrimSpace(line), " ")
		index := len(wordList)
		wordIndex[normalize(italian)], wordIndex[normalize(english)] = index, index
		wordList = append(wordList, Word{It: italian, En: english})
	}
}

// New returns a new recovery phrase of Length random words.
func New() ([]Word, error) {
	words := make([]Word, Length)
	for i := range words {
		n, err := rand.Int(rand.Reader, big.NewInt(int64(len(wordList))))
		if err != nil {
			return nil, err
		}
		words[i] = wordList[n.Int64()]
	}

	return words, nil
}

// Secret turns a recovery phrase into the secret string that is hashed like a password: the normalized Italian words,
// joined by hyphens. The result is the same whichever language the words were typed in.
func Secret(words []Word) string {
	italian := make([]string, len(words))
	for i, w := range words {
		italian[i] = normalize(w.It)
	}
	return strings.Join(italian, "-")
}

// articles are the Italian and English articles, which Read ignores because people may type "la mela" for "mela".
var articles = []string{"il", "lo", "la", "i", "gli", "le", "l", "un", "una", "the", "a", "an"}

// Read parses a recovery phrase that a person typed, tolerating articles, accents, case and single typos. It fails with
// the code account/word-unknown, giving the word's position, or with account/words-number if there are not exactly
// Length words.
func Read(typed string) ([]Word, error) { return read(typed, Length) }

func read(typed string, length int) ([]Word, error) {
	var words []Word
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.Is(unicode.Mn, r) } // Mn: accents
	for _, token := range strings.FieldsFunc(typed, isSeparator) {
		if token = normalize(token); token == "" || slices.Contains(articles, token) {
			continue
		}

		index, ok := find(token)
		if !ok && len(words) < length { // surplus words are only counted, and reported below
			return nil, decider.Refuse("account/word-unknown", "number", strconv.Itoa(len(words)+1))
		}
		words = append(words, wordList[index])
	}

	if len(words) != length {
		return nil, decider.Refuse("account/words-number", "number", strconv.Itoa(len(words)))
	}

	return words, nil
}

// find accepts one typo, provided that only one word of the list is that close.
func find(word string) (index int, ok bool) {
	if index, ok = wordIndex[word]; ok {
		return index, true
	}

	found := false
	for candidate, candidateIndex := range wordIndex {
		if !oneTypoApart(word, candidate) {
			continue
		}
		if found && candidateIndex != index { // two different words are equally close
			return 0, false
		}
		index, found = candidateIndex, true
	}

	return index, found
}

// oneTypoApart reports whether two words differ by at most one typo: an extra, missing or wrong letter, or two swapped
// neighbouring letters.
func oneTypoApart(a, b string) bool {
	short, long := []rune(a), []rune(b)
	if len(short) > len(long) {
		short, long = long, short
	}
	if len(long)-len(short) > 1 {
		return false
	}

	// Skip the common prefix. The typo must come right after it.
	for len(short) > 0 && short[0] == long[0] {
		short, long = short[1:], long[1:]
	}
	switch {
	case len(short) < len(long):
		return slices.Equal(short, long[1:])
	case len(short) == 0, slices.Equal(short[1:], long[1:]):
		return true
	}

	firstTwoSwapped := len(short) > 1 && short[0] == long[1] && short[1] == long[0]
	return firstTwoSwapped && slices.Equal(short[2:], long[2:])
}

// accentRemover removes the accents that can occur in the word list, or that a keyboard's autocorrection can add.
var accentRemover = strings.NewReplacer(
	"à", "a", "á", "a", "è", "e", "é", "e", "ì", "i", "í", "i", "ò", "o", "ó", "o", "ù", "u", "ú", "u",
	"\u0300", "", "\u0301", "")

func normalize(word string) string { return accentRemover.Replace(strings.ToLower(word)) }
