package markedtext

import (
	"slices"
	"strings"
)

// KeepFullNames returns t with a name in place of each dismissed word that is part of a member's full name, in either
// order. That name has no people, so the group reads it as typed, and only outsiders do not.
func (n *Names) KeepFullNames(t Text) (kept Text) {
	if !slices.ContainsFunc(t, func(run Run) bool { return run.NotAName }) {
		return t
	}

	fullNames, start := n.findFullNames(t.Typed()), 0
	for _, run := range t {
		end := start + len(run.String())
		overlaps := func(name foundName) bool { return name.start < end && start < name.end }
		if run.NotAName && slices.ContainsFunc(fullNames, overlaps) {
			run = Run{Typed: run.Typed, IsName: true}
		}
		kept, start = kept.add(run), end
	}
	return kept
}

// HasFullName reports whether a text has two or more words of one person's name in a row, in either order.
func (n *Names) HasFullName(text string) bool { return len(n.findFullNames(text)) > 0 }

// findFullNames tries each word as a beginning, and each form besides the longest, so that the result does not depend on
// the words around a name, which an erasure can remove.
func (n *Names) findFullNames(text string) (fullNames []foundName) {
	for words := n.split(text); len(words) > 0; words = words[1:] {
		for _, form := range n.byFirstWord[words[0].folded] {
			if !form.begins(words) {
				continue
			}

			count := len(form.words)
			if rest := words[count:]; len(rest) > 0 && strings.TrimSpace(text[words[count-1].end:rest[0].start]) == "" {
				count += n.wordsOfSameBearer(form, rest)
			}
			if count > 1 {
				fullNames = append(fullNames, foundName{words[0].start, words[count-1].end, form})
			}
		}
	}
	return fullNames
}

// wordsOfSameBearer returns how many of the first words name a person who also has the form.
func (n *Names) wordsOfSameBearer(form *Form, words []word) int {
	isBearer := func(id string) bool { return slices.Contains(form.bearers, id) }
	for _, next := range n.byFirstWord[words[0].folded] {
		if next.begins(words) && slices.ContainsFunc(next.bearers, isBearer) {
			return len(next.words)
		}
	}
	return 0
}
