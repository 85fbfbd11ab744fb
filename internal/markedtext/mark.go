package markedtext

import (
	"slices"
	"strings"
)

// Mark returns t with a mark on each name that has none, for example because its owner joined after t was written. It
// searches across the marks that t has, so that it finds the rest of a name of which only one word is marked.
func (n *Names) Mark(t Text) (marked Text) {
	found := n.find(t.Typed())

	start := 0
	for _, run := range t {
		end := start + len(run.String())
		for len(found) > 0 && found[0].end <= start {
			found = found[1:]
		}

		if run.IsName {
			marked = append(marked, run)
		} else {
			marked = marked.addMarking(run.Typed, start, found)
		}
		start = end
	}

	return marked
}

// addMarking adds words that begin at offset in the text to which the positions of found refer.
func (t Text) addMarking(words string, offset int, found []foundName) Text {
	copied := 0
	for _, name := range found {
		from, to := max(0, name.start-offset), min(len(words), name.end-offset)
		if from >= len(words) {
			break
		}

		if own := splitWords(words[from:to]); len(own) > 0 {
			from, to = from+own[0].start, from+own[len(own)-1].end
			t = append(t.addWords(words[copied:from]), Run{Typed: words[from:to], IsName: true, People: name.people})
			copied = to
		}
	}

	return t.addWords(words[copied:])
}

type foundName struct {
	start, end int
	people     []string
}

func (n *Names) find(text string) (found []foundName) {
	for words := splitWords(text); len(words) > 0; {
		form := n.match(words)
		if form == nil {
			words = words[1:]
			continue
		}

		found = append(found, foundName{words[0].start, words[len(form.words)-1].end, form.People})
		words = words[len(form.words):]
	}
	return found
}

// MarkNotes is Mark for a paragraph as it was typed. It drops the character that the stored form reserves.
func (n *Names) MarkNotes(typed string) Text {
	return n.Mark(Plain(strings.ReplaceAll(typed, placeholder, "")))
}

// Update returns t as it reads today: with the new name of a member who has taken one, and with all names marked.
func (n *Names) Update(t Text) Text {
	t = slices.Clone(t)
	for i, run := range t {
		if run.IsName && run.Typed != "" {
			t[i].Typed = n.current(run)
		}
	}
	return n.Mark(t)
}

func (n *Names) current(name Run) string {
	typed := splitWords(name.Typed)
	for _, person := range name.People {
		now, isKnown := n.nameByID[person]
		if !isKnown || slices.ContainsFunc(formsOf(now), func(form *Form) bool { return sameWords(form.words, typed) }) {
			return name.Typed
		}
	}
	if len(name.People) == 0 {
		return name.Typed
	}
	return n.nameByID[name.People[0]]
}
