// Package markedtext has the one type of text that carries members' names: in notes, titles, wording and tasks
// (docs/rules/notes.md). Package audience decides which of the names a reader gets.
//
//	typed text ──Names.Mark──► Text ──Fill, Offsets──► sealed ──Open, FromOffsets──► Text ──Show, Hide──► words and gaps
//
// A text and each of its names are sealed with their own keys, so erasing a member destroys the name in every copy of
// the log.
package markedtext

import (
	"strings"
)

// Ellipsis stands for a missing name or sentence where no language is known, such as in a minutes file.
const Ellipsis = "[…]"

// Text is a sequence of plain words and names. No plain run is empty or follows another.
type Text []Run

// Run is one name, or the words between two names.
type Run struct {
	// Typed is empty for a name that was erased.
	Typed  string
	IsName bool
	// People are the members whom a name can mean. A name without any is hidden only from outsiders.
	People []string
}

// Plain returns a text without marks.
func Plain(typed string) Text { return Text(nil).addWords(typed) }

func (t Text) addWords(words string) Text {
	last := len(t) - 1
	switch {
	case words == "":
		return t
	case last >= 0 && !t[last].IsName:
		t[last].Typed += words
		return t
	}
	return append(t, Run{Typed: words})
}

func (t Text) add(run Run) Text {
	if run.IsName {
		return append(t, run)
	}
	return t.addWords(run.Typed)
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

// Unmark returns t with plain words in place of the names for which isPlain holds.
func (t Text) Unmark(isPlain func(name Run) bool) (unmarked Text) {
	for _, run := range t {
		if run.IsName && isPlain(run) {
			run = Run{Typed: run.String()}
		}
		unmarked = unmarked.add(run)
	}
	return unmarked
}
