package markedtext

import (
	_ "embed"
	"encoding/json"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// This file splits a text into words, in a form that is the same for all spellings of a name: lists from offices have
// "NICOLO'" and "WALEK" for Nicolò and Wałek.

//go:embed spellings.json
var spellingsJSON []byte

var spellings = func() (file struct {
	Letters                                    map[string]string
	StressedWords, ShortWords, JoinedParticles []string
}) {
	_ = json.Unmarshal(spellingsJSON, &file) // the tests read the same file
	return file
}()

var stressedWords = wordSet(fold(strings.Join(spellings.StressedWords, " ")))

type word struct {
	// end includes an apostrophe that stands for an accent.
	start, end int
	folded     string
	capital    bool
	// endsInAccent holds for "Nicolò", and endsInApostrophe for "Nicolo'".
	endsInAccent, endsInApostrophe bool
	hasUmlaut                      bool
	// joint is the punctuation between the previous word and this one, without spaces, hyphens and apostrophes.
	joint string
	// isIntroduced is true if the words around it show that it is a name. Only Names.split sets it.
	isIntroduced bool
}

func (w word) letters() int {
	return utf8.RuneCountInString(strings.TrimFunc(w.folded, unicode.IsDigit))
}

func (w word) isStressed() bool { return w.endsInAccent || w.endsInApostrophe }

func inWord(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) || unicode.IsMark(r) }

const apostrophes = "'’‘`´"

var openingQuote = regexp.MustCompile(`[\s(]['‘]$`)

func splitWords(text string) (words []word) {
	isQuoted := false // in 'viene Anna', the apostrophe is no accent
	for at := 0; ; {
		skipped := strings.IndexFunc(text[at:], inWord)
		if skipped < 0 {
			return words
		}

		start, end := at+skipped, len(text)
		if length := strings.IndexFunc(text[start:], func(r rune) bool { return !inWord(r) }); length >= 0 {
			end = start + length
		}

		first, _ := utf8.DecodeRuneInString(text[start:])
		w := word{
			start: start, end: end, folded: fold(text[start:end]), capital: !unicode.IsLower(first),
			endsInAccent: endsInAccent(text[start:end]), hasUmlaut: hasUmlaut(text[start:end]), joint: jointOf(text[at:start]),
		}

		if between := text[at:start]; strings.ContainsAny(between, apostrophes) {
			isQuoted = at == 0 || openingQuote.MatchString(between) || isQuoted && utf8.RuneCountInString(between) == 1
		}
		if length := finalApostrophe(text[end:]); length > 0 && !isQuoted && strings.ContainsAny(text[end-1:end], "aeiouAEIOU") {
			w.end, w.endsInApostrophe = end+length, true
		}

		words, at = append(words, w), w.end
	}
}

// finalApostrophe returns the length of the apostrophe with which the rest of a text begins, unless a word follows it.
func finalApostrophe(rest string) int {
	sign, length := utf8.DecodeRuneInString(rest)
	if next, _ := utf8.DecodeRuneInString(rest[length:]); !strings.ContainsRune(apostrophes, sign) || inWord(next) {
		return 0
	}
	return length
}

func jointOf(between string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsSpace(r) || strings.ContainsRune(apostrophes+"-", r) {
			return -1
		}
		return r
	}, between)
}

func fold(text string) string {
	var folded strings.Builder
	for _, r := range norm.NFD.String(text) {
		r = unicode.ToLower(r)
		if r < utf8.RuneSelf {
			folded.WriteRune(r)
		} else if plain, isListed := spellings.Letters[string(r)]; isListed {
			folded.WriteString(plain)
		} else if !unicode.Is(unicode.Mn, r) {
			folded.WriteRune(r)
		}
	}
	return folded.String()
}

func endsInAccent(typed string) bool {
	last, _ := utf8.DecodeLastRuneInString(norm.NFD.String(typed))
	return unicode.Is(unicode.Mn, last)
}
