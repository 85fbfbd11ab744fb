package markedtext

import (
	"strings"
	"unicode"
)

// This file finds members in the e-mail and web addresses of a text. An address has no capitals, without which a surname
// would pass for an everyday word.

// addressJoints are the signs that stand for a space in an address.
const addressJoints = "._+-"

// capitaliseInAddresses treats a word as if it had a capital if it stands before the @ of an e-mail address, or is
// joined to another word of the same member's name, as in "rita.neri".
func (n *Names) capitaliseInAddresses(text string, words []word) {
	for i := len(words) - 1; i >= 0; i-- {
		if !strings.HasPrefix(text[words[i].end:], "@") {
			continue
		}
		for words[i] = n.asName(words[i]); i > 0 && areJoined(text, words[i-1], words[i]); i-- {
			words[i-1] = n.asName(words[i-1])
		}
	}

	for i := 1; i < len(words); i++ {
		if !areJoined(text, words[i-1], words[i]) {
			continue
		}
		first, second := n.asName(words[i-1]), n.asName(words[i])
		if form := n.match([]word{first}); form != nil && n.sharesBearer(form, second) {
			words[i-1], words[i] = first, second
		}
	}
}

func areJoined(text string, first, second word) bool {
	return second.start == first.end+1 && strings.Contains(addressJoints, text[first.end:second.start])
}

// asName returns the word with a capital, and without a number unless a member's name has it.
func (n *Names) asName(w word) word {
	if w.capital = true; n.byFirstWord[w.folded] == nil {
		w.folded = withoutNumber(w.folded)
	}
	return w
}

// withoutNumber removes the digits that make an address such as "neri75" unique.
func withoutNumber(word string) string { return strings.TrimRightFunc(word, unicode.IsDigit) }
