package markedtext

import (
	"strings"
	"unicode"
)

// This file finds members in the e-mail and web addresses of a text. An address has no capitals, without which a surname
// would pass for an everyday word.

// addressJoints are the signs that stand for a space in an address.
const addressJoints = "._+-"

// capitaliseInAddresses treats a word as if it had a capital if it is joined to another word of the same member's
// name, as in "rita.neri", or stands before an @ with at most an initial. "prenotazioni.sala@" is not Mr Sala's.
func (n *Names) capitaliseInAddresses(text string, words []word) {
	for i, w := range words {
		followsWord := i > 0 && areJoined(text, words[i-1], w) && words[i-1].letters() > 1
		if strings.HasPrefix(text[w.end:], "@") && !followsWord {
			words[i] = n.asName(w)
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

// beginsAddress reports whether a text begins inside an e-mail address, before its @.
func (t Text) beginsAddress() bool {
	rest := t.Typed()
	end := strings.IndexFunc(rest, func(r rune) bool { return !inWord(r) && !strings.ContainsRune(addressJoints, r) })
	return end >= 0 && rest[end] == '@'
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
