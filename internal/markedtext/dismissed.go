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

func (n *Names) findFullNames(text string) (fullNames []foundName) {
	previous := foundName{Form: &Form{}}
	for _, name := range n.find(text) {
		sharesOwner := slices.ContainsFunc(name.bearers, func(id string) bool { return slices.Contains(previous.bearers, id) })
		if sharesOwner && strings.TrimSpace(text[previous.end:name.start]) == "" {
			name.start = previous.start
		}
		if len(splitWords(text[name.start:name.end])) > 1 {
			fullNames = append(fullNames, name)
		}
		previous = name
	}
	return fullNames
}
