package minutesfile

import (
	"cmp"
	"slices"
	"strings"

	"tavolo/pkg/domain/session"
	"tavolo/pkg/text/markedtext"
)

// Tavolo keeps no erased name, so it cannot find one in a text that was changed in an older file. This file recognises
// such a text by the gap that it lacks.

// gapFinder looks for a text of a file that may have an erased name where the record has a gap.
type gapFinder struct {
	recorded *Recorded
	// predatesErasure makes every change of a text with a gap suspect, since the file's own gaps may hide other names.
	predatesErasure bool
}

// refilledGaps reports only the first such text, because the whole file must be replaced.
func refilledGaps(f *File, recorded *Recorded, predatesErasure bool) Problems {
	kept := normalize(f)
	changes := keepErasedTexts(kept, recorded).changes
	finder := gapFinder{recorded, predatesErasure}

	text := cmp.Or(finder.inChanges(changes), finder.inContributions(kept), finder.inNotes(kept), finder.inMovedTexts(kept))
	if text == "" {
		return nil
	}

	path := ""
	for _, n := range f.root.texts() {
		if n.value == text {
			path = n.path()
			break
		}
	}
	return Problems{f.problemAt(path, "minutes/erased-name")}
}

// suspect returns one of the added texts if they lack a gap of those that they replace, and otherwise "".
func (g gapFinder) suspect(added, replaced []string) string {
	countGaps := func(texts []string) int { return strings.Count(strings.Join(texts, " "), markedtext.Ellipsis) }

	lacksGap := countGaps(added) < countGaps(replaced) || g.predatesErasure && countGaps(replaced) > 0
	if !lacksGap {
		return ""
	}
	return cmp.Or(added...)
}

func (g gapFinder) inChanges(changes []textChange) string {
	contributions := contributionTexts(g.recorded.items())
	for _, change := range changes {
		if slices.Contains(contributions, change.from) { // it may only have moved
			continue
		}
		if text := g.suspect([]string{change.to}, []string{change.from}); text != "" {
			return text
		}
	}
	return ""
}

func (g gapFinder) inContributions(f *File) string {
	items := slices.Clone(f.Items)
	for i, item := range items {
		for _, recorded := range g.recorded.items() {
			if recorded.ID == item.ID {
				items[i].Contributions, _ = g.recorded.withProtectedTexts(item, recorded.Contributions)
			}
		}
	}

	inFile, recorded := contributionTexts(items), contributionTexts(g.recorded.items())
	return g.suspect(without(inFile, recorded), without(recorded, inFile))
}

func (g gapFinder) inNotes(f *File) string {
	compare := func(key string, texts []string) string {
		added := slices.Clone(texts)
		var replaced []string
		for _, paragraph := range g.recorded.Notes[key] {
			if paragraph.Forgotten { // an import leaves these notes alone
				return ""
			}
			if !slices.ContainsFunc(texts, paragraph.equals) {
				replaced = append(replaced, paragraph.Typed)
			}
			added = slices.DeleteFunc(added, paragraph.equals)
		}
		return g.suspect(added, replaced)
	}

	text := cmp.Or(compare(notesKey(session.Opening), f.OpeningNotes), compare(notesKey(session.Closing), f.ClosingNotes))
	for _, item := range f.Items {
		text = cmp.Or(text, compare(item.ID, item.Notes))
	}
	return text
}

// inMovedTexts finds a recorded text that the file has under another id or day, with words in place of its gaps.
func (g gapFinder) inMovedTexts(f *File) string {
	if g.recorded.Session == nil {
		return ""
	}

	inFile, recorded := allTexts(f), allTexts(g.recorded.Session)
	added := without(inFile, recorded)
	for _, omitted := range without(recorded, inFile) {
		for _, text := range added {
			if markedtext.Fills(text, omitted) && g.suspect([]string{text}, []string{omitted}) != "" {
				return text
			}
		}
	}
	return ""
}

func (r *Recorded) items() []Item {
	if r.Session == nil {
		return nil
	}
	return r.Session.Items
}

func contributionTexts(items []Item) (texts []string) {
	for _, item := range items {
		for _, contribution := range item.Contributions {
			texts = append(texts, contribution.Text)
		}
	}
	return texts
}

// allTexts omits the documents, which an import compares in its own way and never changes.
func allTexts(f *File) []string {
	f = normalize(f)
	for i := range f.Items {
		f.Items[i].Documents = nil
	}
	return mapSlice(fileCodec.write(f).texts(), func(n *node) string { return n.value })
}

func without(texts, others []string) []string {
	isOther := map[string]bool{}
	for _, text := range others {
		isOther[text] = true
	}
	return slices.DeleteFunc(slices.Clone(texts), func(text string) bool { return isOther[text] })
}
