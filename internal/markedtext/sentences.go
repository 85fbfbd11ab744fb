package markedtext

import (
	"strings"
	"unicode"
)

// Sentences splits a paragraph of the notes. Each sentence keeps the spaces that follow it.
func (t Text) Sentences() (sentences []Text) {
	names := t.Names()
	for _, sentence := range splitSentences(t.withPlaceholders()) {
		sentences = append(sentences, fromPlaceholders(sentence, names))
		names = names[min(len(names), strings.Count(sentence, placeholder)):]
	}
	return sentences
}

// splitSentences does not cut when in doubt, so that more is withheld rather than less.
func splitSentences(text string) (sentences []string) {
	start, ended := 0, false
	for i, r := range text {
		switch {
		case unicode.IsSpace(r):
			ended = ended || endsSentence(text[start:i])
		case ended && !unicode.IsLower(r):
			sentences = append(sentences, text[start:i])
			start, ended = i, false
		default:
			ended = false
		}
	}
	return append(sentences, text[start:])
}

func endsSentence(text string) bool {
	text = strings.TrimRight(text, `"'»”’)`)
	stem, hasStop := strings.CutSuffix(text, ".")
	if !hasStop {
		return strings.HasSuffix(text, "!") || strings.HasSuffix(text, "?") || strings.HasSuffix(text, "…")
	}

	lastWord := fold(stem[len(strings.TrimRightFunc(stem, unicode.IsLetter)):])
	return len(lastWord) != 1 && !abbreviations[lastWord]
}

var abbreviations = wordSet(`dott ssa sig ra sigg prof avv ing dr mr mrs ms st art es inf ass`)
