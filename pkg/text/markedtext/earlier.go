package markedtext

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// This file finds the title, wording or task from which a text was made, so that Carry can keep its marks.

// minResemblance is the share of common words from which one text counts as a correction of another.
const minResemblance = 0.5

// Earlier is a recorded text that a writer may have corrected or copied.
type Earlier struct {
	Text Text
	// Shown is the text as the room reads it.
	Shown string
}

// HasGap reports whether t has an Ellipsis, which can stand for a name that its writer could not read.
func (t Text) HasGap() bool { return strings.Contains(t.Typed(), Ellipsis) }

// Correct returns t with the marks of the text that it replaces: the most alike of these, or the last of several. A text
// that was written anew keeps only members' names, because "not a name" was said of other words. ok is false if t
// has a gap that none of them explains.
func Correct(replaced []Earlier, t Text) (corrected Text, ok bool) {
	var source Earlier
	best := -1.0
	for _, earlier := range replaced {
		if share := earlier.resemblance(t); share >= best {
			source, best = earlier, share
		}
	}

	switch {
	case best >= minResemblance:
		return carry(source.Text, t, source.Shown), true
	case best < 0 || t.HasGap() && !strings.Contains(source.Shown, Ellipsis):
		return t, false
	}
	return carry(source.Text.onlyMembers(), t, source.Shown), true
}

// MarkFillings is for a correction that has fewer gaps than the recorded text, and may be older than an erasure. The erased
// name can no longer be recognised, so each new word with a capital is marked as a person who is no member.
func MarkFillings(recorded string, t Text) Text {
	if strings.Count(t.Typed(), Ellipsis) >= strings.Count(recorded, Ellipsis) {
		return t
	}

	var fillings []foundName
	typed, known := t.Typed(), wordSet(keyOf(splitWords(recorded)))
	for _, w := range splitWords(typed) {
		if first, _ := utf8.DecodeRuneInString(typed[w.start:]); w.capital && unicode.IsLetter(first) && !known[w.folded] {
			fillings = append(fillings, foundName{w.start, w.end, &Form{}})
		}
	}
	return t.withMarks(fillings)
}

// Copy returns t with the marks of the text from which it was copied. A copy has the very same words, unless a gap shows
// that it was not typed anew. ok is false if there is no such text, or if equal texts name different people.
func Copy(sources []Earlier, t Text) (copied Text, ok bool) {
	best := minResemblance
	for _, source := range sources {
		share := source.resemblance(t)
		hasNames := len(source.Text.Names()) > 0 || source.Text.HasGap()
		if share < best || source.Shown != t.Typed() && !(t.HasGap() && hasNames) {
			continue
		}

		carried := carry(source.Text, t, source.Shown)
		if copied == nil || share > best {
			copied, best, ok = carried, share, true
		} else if !slices.Equal(carried.People(), copied.People()) {
			ok = false
		}
	}

	if !ok {
		return t, false
	}
	return copied, true
}

// resemblance is from 0 to 1. The writer may have read the text with all its names, as the room does, or with none.
func (e Earlier) resemblance(t Text) float64 {
	if e.Shown == t.Typed() {
		return 1
	}

	const notQuite = 0.99 // an exact copy goes before one that hides other names
	words, withoutNames := wordsAndGaps(t.Typed()), e.Text.Hide(func(Run) bool { return true }).String()
	return notQuite * max(
		commonShare(words, e.Shown), commonShare(words, e.Text.Typed()), commonShare(words, withoutNames))
}

func wordsAndGaps(text string) []string {
	return append(strings.Fields(keyOf(splitWords(text))), slices.Repeat([]string{Ellipsis}, strings.Count(text, Ellipsis))...)
}

func commonShare(words []string, text string) float64 {
	others, unmatched := wordsAndGaps(text), map[string]int{}
	for _, other := range others {
		unmatched[other]++
	}

	common := 0
	for _, word := range words {
		if unmatched[word] > 0 {
			unmatched[word]--
			common++
		}
	}
	return float64(2*common) / float64(max(1, len(words)+len(others)))
}

func (t Text) onlyMembers() (kept Text) {
	for _, run := range t {
		if !run.isSealedApart() {
			run = Run{Typed: run.Typed}
		}
		kept = kept.add(run)
	}
	return kept
}
