package markedtext

import (
	"slices"
	"strings"
)

// WithGaps returns t with a name without words and people in place of each erased one, and of each for which isHidden
// holds. Such a gap takes in the name's title, and names that follow each other share one. Apply it once: the words
// before a title can look like another.
func (t Text) WithGaps(isHidden func(name Run) bool) (shown Text) {
	for _, run := range t {
		last := len(shown) - 1
		switch {
		case !run.IsName || run.Typed != "" && !isHidden(run):
			shown = append(shown, run)
		case last > 0 && shown[last-1].isGap() && !shown[last].IsName && joinsNames(shown[last].Typed):
			shown = shown[:last]
		default:
			shown = shown.withoutTitle(findTitle(shown.lastWords(), run.Typed))
			shown = append(shown, Run{IsName: true, Style: Style{Bold: run.Style.Bold}})
		}
	}
	return shown
}

// WithoutErasedTitles is WithGaps for the erased names alone, which become the plain words of an Ellipsis.
func (t Text) WithoutErasedTitles() Text {
	return t.WithGaps(func(Run) bool { return false }).Unmark(Run.isGap)
}

// WithoutTitlesAt is WithoutErasedTitles for a text in which a sign stands for each such name. The people service returns
// a title, a wording or a task with an Ellipsis there.
func (t Text) WithoutTitlesAt(sign string) Text {
	var marked Text
	for _, run := range t {
		if run.IsName {
			marked = append(marked, run)
			continue
		}
		for i, words := range strings.Split(run.Typed, sign) {
			if i > 0 {
				marked = append(marked, Run{IsName: true})
			}
			marked = marked.add(run.with(words))
		}
	}
	return marked.WithoutErasedTitles()
}

func (r Run) isGap() bool { return r.IsName && r.Typed == "" }

// joinsNames includes the apostrophe, because both words of "Dell'Acqua" can have a mark of their own.
func joinsNames(between string) bool {
	return strings.Trim(between, " ") == "" || between == "'" || between == "’"
}

// lastWords returns the words at the end of t, in whatever style. A placeholder stands for a name before them, or for
// words that are kept out.
func (t Text) lastWords() string {
	for i, run := range slices.Backward(t) {
		if run.IsName || run.Style.KeptOut {
			return placeholder + t[i+1:].Typed()
		}
	}
	return t.Typed()
}

// withoutTitle and dropEnd modify t.
func (t Text) withoutTitle(title title) Text {
	if t = t.dropEnd(len(title.words)); title.article == "" {
		return t
	}
	preposition := t[len(t)-1].with(title.preposition)
	return t.dropEnd(len(title.article)).add(preposition)
}

func (t Text) dropEnd(bytes int) Text {
	for bytes > 0 {
		last := &t[len(t)-1]
		if bytes < len(last.Typed) {
			last.Typed = last.Typed[:len(last.Typed)-bytes]
			break
		}
		t, bytes = t[:len(t)-1], bytes-len(last.Typed)
	}
	return t
}
