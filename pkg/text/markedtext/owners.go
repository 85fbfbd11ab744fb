package markedtext

import (
	"slices"
	"strings"

	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// Outside titles, wording and tasks, a member's name is sealed without its owner, and so are the positions that earlier
// versions listed for such texts. A further position on the same words says whose name it is.

func hasOwner(position *peoplev1.NamePosition) bool {
	return position.Erased || len(position.Participants) > 0
}

// LacksOwners reports whether t has a member's name without its owner.
func (t Text) LacksOwners() bool {
	return slices.ContainsFunc(t, func(run Run) bool { return run.LacksOwner })
}

// ownerless returns a position for each name of a sealed text that lacks its owner, and the text without these marks.
// It joins no runs, so that every word keeps its index.
func (t Text) ownerless() (positions []*peoplev1.NamePosition, bare Text) {
	runs, bare := t.runsAt(t.countedWords()), slices.Clone(t)
	for word, run := range runs {
		switch {
		case !t[run].LacksOwner:
		case word > 0 && runs[word-1] == run:
			positions[len(positions)-1].Words++
		default:
			positions, bare[run] = append(positions, &peoplev1.NamePosition{Word: uint32(word), Words: 1}), Run{Typed: t[run].Typed}
		}
	}
	return positions, bare
}

// Owners returns a position with the members for each name that is marked in a sealed text, or known, without its owner.
func (n *Names) Owners(sealed Text, known []*peoplev1.NamePosition) (found []*peoplev1.NamePosition) {
	typed, words := sealed.Typed(), sealed.countedWords()
	runs := sealed.runsAt(words)
	marks, _ := sealed.ownerless()

	for _, name := range slices.Concat(marks, known) {
		isOwned := func(other *peoplev1.NamePosition) bool { return other.Word == name.Word && hasOwner(other) }
		end := int(name.Word + name.Words)
		if end > len(words) || sealed[runs[name.Word]].NotAName || slices.ContainsFunc(known, isOwned) {
			continue
		}

		if people := n.bearersOf(typed[words[name.Word].start:words[end-1].end]); len(people) > 0 {
			found = append(found, &peoplev1.NamePosition{Word: name.Word, Words: name.Words, Participants: people})
		}
	}
	return found
}

// bearersOf returns no one unless every word of the name is recognised.
func (n *Names) bearersOf(name string) []string {
	marked := n.markName(name)
	if slices.ContainsFunc(marked, func(run Run) bool { return !run.IsName && len(splitWords(run.Typed)) > 0 }) {
		return nil
	}
	return slices.Compact(slices.Sorted(slices.Values(marked.People())))
}

// WithOwners is WithPositions, but a position with owners also applies to a name that is marked without them. Each byte
// of an erased name becomes fill, which is empty unless the text must keep its length.
func (t Text) WithOwners(positions []*peoplev1.NamePosition, fill string) Text {
	owned := slices.DeleteFunc(slices.Clone(positions), func(p *peoplev1.NamePosition) bool { return !hasOwner(p) })
	marks, bare := t.ownerless()
	return bare.withPositions(slices.Concat(owned, positions, marks), fill)
}

// WithoutOwners returns t with marks that no longer say whose name they are, so that only outsiders lose the names.
func (t Text) WithoutOwners() Text {
	t = slices.Clone(t)
	for i, run := range t {
		if len(run.People) > 0 {
			t[i].People, t[i].NicknameFor, t[i].LacksOwner = nil, "", true
		}
	}
	return t
}

// WithoutFormerNames erases each name that lacks its owner, and that no member has any more. fill is as in WithOwners.
func (n *Names) WithoutFormerNames(t Text, fill string) Text {
	t = slices.Clone(t)
	for i, run := range t {
		if run.LacksOwner && len(n.bearersOf(run.Typed)) == 0 {
			t[i].Typed, t[i].LacksOwner = strings.Repeat(fill, len(run.Typed)), false
		}
	}
	return t
}
