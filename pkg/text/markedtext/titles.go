package markedtext

import (
	_ "embed"
	"encoding/json"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// This file finds the words that a hidden name takes with it. web/client/src/marks/titles.ts is its twin.

//go:embed titles.json
var titlesJSON []byte

var titleWords = func() (words struct {
	// Trades count only with an article or a capital, so that "Diventa direttore Bassi" keeps its meaning.
	Titles, Trades []string
	// Offices count only with an article, because notes also use them as labels, as in "Responsabile Anna".
	Offices []string
	// Prefixes belong to the trade or office that follows, as in "vice direttore".
	Prefixes []string
	// AmbiguousParticles are also prepositions or articles. OtherParticles count only in a member's own name.
	Particles, AmbiguousParticles, OtherParticles []string
	// Articles has the forms in which each preposition joins an article, and the bare articles under "".
	Articles map[string][]string
}) {
	_ = json.Unmarshal(titlesJSON, &words) // the tests read the same file
	return words
}()

var (
	anyParticle = slices.Concat(titleWords.Particles, titleWords.AmbiguousParticles, titleWords.OtherParticles)
	anyTitle    = slices.Concat(titleWords.Titles, titleWords.Trades)
)

// blanks lacks tabs and line breaks, because a title does not reach into the next cell or line.
const blanks = " \u00a0"

// title is what stands before a name and goes with it: in "al sig. De Santis", the article "al " and the words "sig. De ".
type title struct {
	article, words string
	// preposition is what stays of the article, such as "a ".
	preposition string
	// column is the index of the article in its row of titleWords.Articles.
	column int
}

func (t title) typed() string { return t.article + t.words }

// findTitle returns the title with which the text before a name ends. The name is empty if it was erased.
func findTitle(before, name string) title {
	rest := withoutParticle(before)
	for found := true; found; {
		rest, found = cutWord(rest, titleWords.Titles...)
	}
	rest = withoutPost(rest)
	if rest == before && !includesTitle(name) {
		return title{}
	}

	found := findArticle(rest)
	found.words = before[len(rest):]
	return found
}

// withoutPost returns a text without the trade or office with which it ends.
func withoutPost(text string) string {
	lead, isTrade := cutWord(text, titleWords.Trades...)
	if !isTrade {
		lead, _ = cutWord(text, titleWords.Offices...)
	}
	if lead == text {
		return text
	}

	isCapitalTrade := isTrade && hasCapital(text[len(lead):])
	if lead, _ = cutWord(lead, titleWords.Prefixes...); isCapitalTrade || findArticle(lead).article != "" {
		return lead
	}
	return text
}

// withoutParticle judges by the spelling alone, because an erased name cannot be looked up. See also Names.WithParticles.
func withoutParticle(text string) string {
	if rest, found := cutWord(text, titleWords.Particles...); found {
		return rest
	}

	rest, _ := cutWord(text, titleWords.AmbiguousParticles...)
	if previous := lastField(rest); hasCapital(text[len(rest):]) &&
		(endsWithTitle(rest) || previous != "" && strings.TrimFunc(previous, unicode.IsLower) == "") {
		return rest
	}
	return text
}

// includesTitle reports whether the mark of a name begins with a title or a particle, as in "Dott.ssa Gallotti".
func includesTitle(name string) bool {
	name = strings.ReplaceAll(name, "’", "'")
	first := name[:strings.IndexAny(name, " '")+1]
	_, isParticle := cutWord(first, anyParticle...)
	return isParticle || endsWithTitle(first)
}

func endsWithTitle(text string) bool {
	_, found := cutWord(text, anyTitle...)
	return found
}

func findArticle(text string) title {
	for preposition, forms := range titleWords.Articles {
		for column, form := range forms {
			if rest, found := cutWord(text, form); found {
				article := text[len(rest):]
				return title{article: article, column: column, preposition: spellLike(article, preposition)}
			}
		}
	}
	return title{}
}

// cutPreposition also returns the forms in which the preposition at the end of a text joins an article.
func cutPreposition(text string) (rest string, forms []string) {
	for preposition, forms := range titleWords.Articles {
		if rest, found := cutWord(text, preposition); found && preposition != "" {
			return rest, forms
		}
	}
	return text, nil
}

// cutWord returns a text without the longest of the words with which it ends, and without the blanks after that word.
func cutWord(text string, words ...string) (rest string, found bool) {
	rest, trimmed := text, strings.TrimRight(text, blanks)
	for _, word := range words {
		if strings.HasSuffix(trimmed, "’") {
			word = strings.ReplaceAll(word, "'", "’")
		}
		start := len(trimmed) - len(word)
		if start < 0 || start >= len(rest) || !strings.EqualFold(trimmed[start:], word) {
			continue
		}

		previous, _ := utf8.DecodeLastRuneInString(text[:start])
		if !inWord(previous) && (hasCapital(text[start:]) || !hasCapital(word)) {
			rest = text[:start]
		}
	}
	return rest, len(rest) < len(text)
}

func lastField(text string) string {
	text = strings.TrimRight(text, blanks)
	return text[len(strings.TrimRightFunc(text, func(r rune) bool { return !unicode.IsSpace(r) })):]
}

func hasCapital(text string) bool {
	first, _ := utf8.DecodeRuneInString(text)
	return unicode.IsUpper(first)
}

// spellLike returns a word of titleWords with the capitals of the model, and with the space that follows it.
func spellLike(model, word string) string {
	switch {
	case word == "":
		return ""
	case hasCapital(model) && hasCapital(model[1:]):
		word = strings.ToUpper(word)
	case hasCapital(model):
		word = strings.ToUpper(word[:1]) + word[1:]
	}

	if strings.HasSuffix(word, "'") {
		return word
	}
	return word + " "
}
