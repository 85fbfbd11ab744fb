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

// findFullNames tries each word as a beginning, so that the result does not depend on the names before it, which an erasure
// can remove.
func (n *Names) findFullNames(text string) (fullNames []foundName) {
	for words := splitWords(text); len(words) > 0; words = words[1:] {
		form := n.match(words)
		if form == nil {
			continue
		}

		count := len(form.words)
		if rest := words[count:]; len(rest) > 0 && strings.TrimSpace(text[words[count-1].end:rest[0].start]) == "" {
			isBearer := func(id string) bool { return slices.Contains(form.bearers, id) }
			if next := n.match(rest); next != nil && slices.ContainsFunc(next.bearers, isBearer) {
				count += len(next.words)
			}
		}
		if count > 1 {
			fullNames = append(fullNames, foundName{words[0].start, words[count-1].end, form})
		}
	}
	return fullNames
}
