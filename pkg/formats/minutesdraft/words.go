package minutesdraft

import (
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// wordSet is a set of words in lower case.
type wordSet map[string]bool

func newWordSet(lists ...string) wordSet {
	set := wordSet{}
	for word := range strings.FieldsSeq(strings.Join(lists, " ")) {
		set[word] = true
	}
	return set
}

func (s wordSet) anyIn(words []string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return s[word] })
}

// Classes of words that several stages need.
const (
	articleList     = "il lo la l i gli le un una uno the a an"
	prepositionList = "di d del dello della dell dei degli delle a ad al allo alla all ai agli alle da dal dalla dall " +
		"dai in nel nella nell con per su sul sulla sull of at by for from on to with"
)

var articles, prepositions = newWordSet(articleList), newWordSet(prepositionList)

// tokenPattern matches a word, a number with its inner separators ("14/3", "12,5%"), or a single sign.
var tokenPattern = lazy(`\b[eE]'|\pL+|\d+(?:[.,/:]\d+)*(?:\s?%)?|[^\s']`)

// phrase is a text split into lower-case tokens: words, numbers and punctuation signs. An apostrophe ends a word.
type phrase struct {
	text  string
	words []string
	spans [][]int
}

// newPhrase normalizes the typewriter spelling "e'" to "è".
func newPhrase(text string) phrase {
	p := phrase{text: text, spans: tokenPattern().FindAllStringIndex(text, -1)}
	for _, span := range p.spans {
		word := strings.ToLower(text[span[0]:span[1]])
		if word == "e'" {
			word = "è"
		}
		p.words = append(p.words, word)
	}
	return p
}

func (p phrase) at(i int) string { return stringAt(p.words, i) }

// textBefore and textFrom cut the original text at the token with index i, which must exist.
func (p phrase) textBefore(i int) string { return p.text[:p.spans[i][0]] }
func (p phrase) textFrom(i int) string   { return p.text[p.spans[i][0]:] }

func (p phrase) hasAny(sequences ...string) bool {
	joined := " " + strings.Join(p.words, " ") + " "
	return slices.ContainsFunc(sequences, func(words string) bool { return strings.Contains(joined, " "+words+" ") })
}

// isPunctuation reports whether a token has no letter or digit. That includes the "" beyond the ends of a phrase.
func isPunctuation(word string) bool {
	return !strings.ContainsFunc(word, func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) })
}

func lastString(list []string) string { return stringAt(list, len(list)-1) }

func wordCount(text string) int { return len(strings.Fields(text)) }

func hasSeveralWords(name string) bool { return strings.Contains(name, " ") }

func foldedWords(text string) []string {
	text = strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Mn, r) {
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFD.String(text))

	return strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}

func foldedKey(text string) string { return strings.Join(foldedWords(text), " ") }

// shorten returns a text of at most limit characters. A longer text is cut after a whole word and ends in "…".
func shorten(text string, limit int) string {
	runes := []rune(text)
	if len(runes) <= limit {
		return text
	}

	head := string(runes[:limit-2]) // leaves room for " …"
	if space := strings.LastIndexByte(head, ' '); space > 0 {
		head = head[:space]
	}

	return strings.TrimRight(head, ",;:") + " …"
}
