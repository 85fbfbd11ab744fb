// Package markedtext has the one type of text that carries members' names: in notes, titles, wording and tasks
// (docs/rules/notes.md). Package audience decides which of the names a reader gets.
//
//	typed runs ──Carry, Names.Mark──► Text ──Fill, Offsets──► sealed ──OpenNotes, FromOffsets──► Text ──Show, Hide──► words and gaps
//
// A text and each of its names are sealed with their own keys, so erasing a member destroys the name in every copy of
// the log. The web client has twins of the rules for names and withholding (src/marks/), and testdata/cases.json
// tests both.
package markedtext

import (
	"slices"
	"strings"

	"tavolo/pkg/text/locale"
)

// Ellipsis stands for a missing name or sentence where no language is known, such as in a minutes file.
const Ellipsis = "[…]"

// anyName is the NicknameFor of a nickname outside the notes, because names/1 does not store which name it stands for.
const anyName = "*"

// Text is a sequence of words and names. No run of words is empty or follows one with the same marks.
type Text []Run

// Run is one name, or words that have the same marks.
type Run struct {
	// Typed is empty for a name that was erased.
	Typed  string
	IsName bool
	// People are the members whom a name can mean. A name without any is hidden only from outsiders.
	People []string
	// LacksOwner is true for a member's name whose People were not stored, because its field hides it only from outsiders.
	LacksOwner bool `json:",omitempty"`
	// NicknameFor is the Person.NameKey of the name that a nickname stands for. It is empty for other names.
	NicknameFor string `json:",omitempty"`
	// NotAName is true for words in which no name is recognised, because their writer said that they are none.
	NotAName bool  `json:",omitempty"`
	Style    Style `json:",omitzero"`
}

// Style has the marks that only notes can have.
type Style struct {
	Bold, KeptOut bool
	Link          string
}

// Plain returns a text without marks.
func Plain(typed string) Text { return Text(nil).addWords(typed) }

func (t Text) addWords(words string) Text { return t.add(Run{Typed: words}) }

func (t Text) add(run Run) Text {
	last := len(t) - 1
	switch {
	case run.IsName:
	case run.Typed == "":
		return t
	case last >= 0 && !t[last].IsName && t[last].NotAName == run.NotAName && t[last].Style == run.Style:
		t[last].Typed += run.Typed
		return t
	}
	return append(t, run)
}

// addJoiningNames is add, but keeps a name in one run although its style changes within it.
func (t Text) addJoiningNames(run Run) Text {
	last := len(t) - 1
	if last < 0 || !run.IsName || !t[last].IsName || run.Typed == "" || t[last].Typed == "" ||
		!slices.Equal(run.People, t[last].People) {
		return t.add(run)
	}

	t[last].Typed += run.Typed
	t[last].Style.KeptOut = t[last].Style.KeptOut || run.Style.KeptOut
	return t
}

// Append returns t followed by more.
func (t Text) Append(more Text) Text {
	for _, run := range more {
		t = t.add(run)
	}
	return t
}

func (r Run) String() string {
	if r.IsName && r.Typed == "" {
		return Ellipsis
	}
	return r.Typed
}

func (r Run) with(typed string) Run {
	r.Typed = typed
	return r
}

// isSealedApart reports whether a run is, or was, a member's name.
func (r Run) isSealedApart() bool { return r.IsName && (len(r.People) > 0 || r.Typed == "") }

// Typed returns the text with its names, as its writer may read it.
func (t Text) Typed() string {
	var text strings.Builder
	for _, run := range t {
		text.WriteString(run.String())
	}
	return text.String()
}

// Names returns the runs that are names.
func (t Text) Names() (names []Run) {
	for _, run := range t {
		if run.IsName {
			names = append(names, run)
		}
	}
	return names
}

// People returns everyone whom the names can mean.
func (t Text) People() (people []string) {
	for _, run := range t {
		people = append(people, run.People...)
	}
	return people
}

// Unmark returns t with plain words in place of the names for which isPlain holds.
func (t Text) Unmark(isPlain func(name Run) bool) (unmarked Text) {
	for _, run := range t {
		if run.IsName && isPlain(run) {
			run = Run{Typed: run.String(), Style: run.Style}
		}
		unmarked = unmarked.add(run)
	}
	return unmarked
}

// Sentences splits a text, but never within a name. Each sentence keeps the spaces that follow it.
func (t Text) Sentences() []Text {
	var masked strings.Builder
	for _, run := range t {
		if run.IsName {
			masked.WriteString(strings.Repeat("#", len(run.String())))
		} else {
			masked.WriteString(run.Typed)
		}
	}

	breaks := locale.SentenceBreaks(masked.String())
	sentences := make([]Text, len(breaks)+1)
	current, offset := 0, 0
	for _, run := range t {
		for current < len(breaks) && breaks[current] < offset+len(run.String()) {
			if length := breaks[current] - offset; length > 0 {
				sentences[current] = sentences[current].add(run.with(run.Typed[:length]))
				run.Typed, offset = run.Typed[length:], offset+length
			}
			current++
		}
		sentences[current], offset = sentences[current].add(run), offset+len(run.String())
	}
	return sentences
}
