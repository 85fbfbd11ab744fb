// Package wayback generates and parses recovery words, with which participants regain their account on a new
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
package wayback

import (
	"crypto/rand"
	_ "embed"
	"math/big"
	"strconv"
	"strings"
	"unicode"

	"tavolo/pkg/decider"
)

// Length is the number of words. With 335 words to choose from they have 50 bits of entropy.
const Length = 6

// Word is an entry of the list.
type Word struct{ It, En string }

//go:embed words.txt
var listed string

var (
	list      []Word
	wordIndex = map[string]int{} // index in list by both forms, normalized by fold
)

func init() {
	for line := range strings.Lines(listed) {
		it, en, _ := strings.Cut(strings.TrimSpace(line), " ")
		wordIndex[fold(it)], wordIndex[fold(en)] = len(list), len(list)
		list = append(list, Word{it, en})
	}
}

// New returns randomly chosen words.
func New() ([]Word, error) {
	words := make([]Word, Length)
	for i := range words {
		n, err := rand.Int(rand.Reader, big.NewInt(int64(len(list))))
		if err != nil {
			return nil, err
		}
		words[i] = list[n.Int64()]
	}

	return words, nil
}

// Secret returns the canonical form of the words, which is hashed.
func Secret(words []Word) string {
	its := make([]string, len(words))
	for i, w := range words {
		its[i] = fold(w.It)
	}
	return strings.Join(its, "-")
}

// articles are ignored before a word, since people may type "la mela" from their card.
var articles = map[string]bool{"il": true, "lo": true, "la": true, "i": true, "gli": true, "le": true, "l": true, "un": true, "una": true, "the": true, "a": true, "an": true}

// Read parses the words that a person typed. Refusals: account/words-number, and account/word-unknown with the
// position of the word.
func Read(typed string) ([]Word, error) {
	var words []Word
	parts := strings.FieldsFunc(typed, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.Is(unicode.Mn, r) })
	for _, part := range parts {
		if part = fold(part); part == "" || articles[part] {
			continue
		}
		at, ok := find(part)
		if !ok && len(words) < Length {
			return nil, decider.Refuse("account/word-unknown", "number", strconv.Itoa(len(words)+1))
		}
		words = append(words, list[at])
	}

	if len(words) != Length {
		return nil, decider.Refuse("account/words-number", "number", strconv.Itoa(len(words)))
	}

	return words, nil
}

// find returns the index of a word in the list. It accepts one typing error if only one word matches.
func find(word string) (at int, ok bool) {
	if at, ok = wordIndex[word]; ok {
		return at, true
	}

	at = -1
	for w, i := range wordIndex {
		if i == at || !oneTypoApart(word, w) {
			continue
		}
		if at >= 0 {
			return 0, false
		}
		at = i
	}

	return max(at, 0), at >= 0
}

// oneTypoApart reports whether two words differ by one extra, missing or wrong letter, or by two swapped neighbouring
// letters.
func oneTypoApart(a, b string) bool {
	x, y := []rune(a), []rune(b)
	if len(x) > len(y) {
		x, y = y, x
	}
	if len(y)-len(x) > 1 {
		return false
	}

	i := 0
	for i < len(x) && x[i] == y[i] {
		i++
	}

	same := func(p, q []rune) bool { return string(p) == string(q) }
	if len(x) < len(y) {
		return same(x[i:], y[i+1:])
	}

	return i == len(x) || same(x[i+1:], y[i+1:]) || i+1 < len(x) && x[i] == y[i+1] && x[i+1] == y[i] && same(x[i+2:], y[i+2:])
}

// accentRemover removes accents that the list, or a keyboard's corrections, can contain.
var accentRemover = strings.NewReplacer("à", "a", "á", "a", "è", "e", "é", "e", "ì", "i", "í", "i", "ò", "o", "ó",
	"o", "ù", "u", "ú", "u",
	"\u0300", "", "\u0301", "") // combining accents, which some keyboards send

// fold removes capitals and accents from a word.
func fold(word string) string { return accentRemover.Replace(strings.ToLower(word)) }
