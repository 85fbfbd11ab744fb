package markedtext

import (
	"slices"
)

// Mark returns t with a mark on each name that has none and was not dismissed, for example because its owner joined
// after t was written. It searches across the marks that t has, so that it finds the rest of a name of which only one
// word is marked.
func (n *Names) Mark(t Text) Text { return n.WithParticles(n.markWords(t)) }

func (n *Names) markWords(t Text) Text {
	words := n.split(t.Typed())
	return t.withMarks(n.findIn(words)).withMarks(n.findOverlapping(words))
}

func (t Text) withMarks(found []foundName) (marked Text) {
	start := 0
	for _, run := range t {
		end := start + len(run.String())
		for len(found) > 0 && found[0].end <= start {
			found = found[1:]
		}

		if run.IsName || run.NotAName {
			marked = append(marked, run)
		} else {
			marked = marked.addMarking(run, start, found)
		}
		start = end
	}

	return marked
}

// addMarking adds a run that begins at offset in the text to which the positions of found refer.
func (t Text) addMarking(run Run, offset int, found []foundName) Text {
	words, copied := run.Typed, 0
	for _, name := range found {
		from, to := max(0, name.start-offset), min(len(words), name.end-offset)
		if from >= len(words) {
			break
		}

		if own := splitWords(words[from:to]); len(own) > 0 {
			from, to = from+own[0].start, from+own[len(own)-1].end
			t = t.add(run.with(words[copied:from])).addJoiningNames(Run{
				Typed: words[from:to], IsName: true, People: name.People, NicknameFor: name.nicknameFor, Style: run.Style,
			})
			copied = to
		}
	}

	return t.add(run.with(words[copied:]))
}

type foundName struct {
	start, end int
	*Form
}

// markName is Mark for words that are known to be a name, and have lost the title that showed it.
func (n *Names) markName(name string) Text {
	words := splitWords(name)
	for i := range words {
		words[i].isIntroduced = true
	}
	return n.WithParticles(Plain(name).withMarks(n.findIn(words)))
}

func (n *Names) findIn(words []word) (found []foundName) {
	for len(words) > 0 {
		form := n.match(words)
		if form == nil {
			words = words[1:]
			continue
		}

		found = append(found, foundName{words[0].start, words[len(form.words)-1].end, form})
		words = words[len(form.words):]
	}
	return found
}

// findOverlapping also returns the rest of a name that begins inside another, such as "re" in "costa nicolo re".
func (n *Names) findOverlapping(words []word) (found []foundName) {
	taken := 0
	for i := range words {
		if form := n.match(words[i:]); form != nil && i+len(form.words) > taken {
			start := words[max(i, taken)].start
			taken = i + len(form.words)
			found = append(found, foundName{start, words[taken-1].end, form})
		}
	}
	return found
}

// Update returns t as it reads today: with the new name of a member who has taken one, and with all names marked.
func (n *Names) Update(t Text) Text { return n.WithNewNames(n.Mark(t)) }

// WithNewNames is Update for the names that have a mark already.
func (n *Names) WithNewNames(t Text) Text {
	t = slices.Clone(t)
	for i, run := range t {
		switch {
		case !n.isOutdated(run):
		case t[i+1:].beginsAddress(): // the new name would make an address that does not exist
			t[i].Typed, t[i].NicknameFor = "", ""
		default:
			t[i].Typed, t[i].NicknameFor = n.byID[run.People[0]].Name, ""
		}
	}
	return t
}

// WithoutOutdatedNames returns t with a gap where WithNewNames would put a new name.
func (n *Names) WithoutOutdatedNames(t Text) Text {
	t = slices.Clone(t)
	for i, run := range t {
		if n.isOutdated(run) {
			t[i].Typed, t[i].NicknameFor = "", ""
		}
	}
	return t
}

func (n *Names) isOutdated(run Run) bool {
	return run.isSealedApart() && run.Typed != "" && !n.isCurrent(run)
}

func (n *Names) isCurrent(name Run) bool {
	return slices.ContainsFunc(name.People, func(id string) bool {
		now, isKnown := n.byID[id]
		return !isKnown || name.NicknameFor == anyName || name.NicknameFor != "" && name.NicknameFor == now.NameKey ||
			hasWords(now.Name, name.Typed)
	})
}
