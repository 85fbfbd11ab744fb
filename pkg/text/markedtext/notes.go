package markedtext

import (
	"regexp"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Note is a decrypted paragraph of the notes.
type Note struct {
	session.Paragraph
	// Sealed has the marks that it was written with, and Stored also those of its positions. Today also has the names
	// that are recognised now, and the new name of a member who has taken one. All are empty if it was deleted.
	Sealed, Stored, Today Text
	// Names are those that are recognised in it.
	Names *Names
}

// OpenNotes returns the paragraphs of a meeting that were not removed, one item after the other.
func OpenNotes(group *initiative.State, meeting *session.State, decrypt func(decider.Words) string) (notes []Note) {
	var items []string
	byItem := map[string][]Note{}
	for _, p := range meeting.Notes {
		if p.Removed {
			continue
		}
		if byItem[p.Item] == nil {
			items = append(items, p.Item)
		}
		byItem[p.Item] = append(byItem[p.Item], open(p, group, decrypt))
	}
	for _, item := range items {
		notes = append(notes, byItem[item]...)
	}
	if len(notes) == 0 {
		return nil
	}

	members := Members(group, meeting, decrypt)
	inPlainText := NewNames(members)
	if meeting.MinutesApproved() {
		members = peopleAtApproval(members, meeting.Adoption.RecordedAt)
	}
	inMarkedText := NewNames(members)
	for _, note := range notes {
		inMarkedText.Remember(note.Stored)
	}

	for i := range notes {
		note := &notes[i]
		if note.Names = inPlainText; note.Layout != nil {
			note.Names = inMarkedText
		}
		note.Today = note.Names.Update(note.Stored)
		if note.Layout == nil && !meeting.Adoption.IsOfEarlierVersion { // no editor has proposed its marks
			note.Today = note.Names.WithSurnames(note.Today)
		}
	}
	return notes
}

// WithNothingKeptOut returns the paragraph as if its writer kept none of it out of the minutes.
func (n Note) WithNothingKeptOut() Note {
	if n.Layout.GetKeptOut() {
		n.Layout = proto.CloneOf(n.Layout)
		n.Layout.KeptOut = false
	}

	n.Today = slices.Clone(n.Today)
	for i := range n.Today {
		n.Today[i].Style.KeptOut = false
	}
	return n
}

// typedPoint matches the beginning of a point in plain text.
var typedPoint = regexp.MustCompile(`^[ \t]*(?:[-*•–—·][ \t]*[^-\d ]|[-*•–—·][ \t]|(?:\d{1,2}|[a-z])[.)][ \t])`)

// level is odd for points and rows. It grows with the depth, so that what stands below a paragraph has a greater one.
func (n Note) level() int {
	level := 2 * int(n.Layout.GetDepth())
	if n.Layout.GetKind() != eventv1.ParagraphKind_PARAGRAPH_KIND_UNSPECIFIED || typedPoint.MatchString(n.Today.Typed()) {
		level++
	}
	return level
}

// Continuation returns how many of the paragraphs after the first belong to it: the list, the table or the indented text
// below it, and what follows its colon or finishes its sentence.
func Continuation(notes []Note) (count int) {
	floor := notes[0].level()
	for i := 1; i < len(notes) && notes[i].Item == notes[0].Item; i++ {
		level := notes[i].level()
		if level <= floor {
			if !notes[i-1].leadsTo(level) {
				break
			}
			floor = level - level%2
		}
		count++
	}
	return count
}

// leadsTo reports whether the paragraph goes on in one of the given level. A deleted one may have.
func (n Note) leadsTo(level int) bool {
	text := strings.TrimSpace(n.Today.Typed())
	isUnfinished := strings.HasSuffix(text, ",") || strings.HasSuffix(text, ";")
	return n.Forgotten || strings.HasSuffix(text, ":") || isUnfinished && level%2 == 0 && n.level()%2 == 0
}

// ShowNotes returns the paragraphs as their members and their writer allow. What is withheld at the end of a paragraph
// takes its Continuation with it.
func ShowNotes(notes []Note, privacyOf func(person string) Privacy) []Parts {
	shown := make([]Parts, len(notes))
	for i := 0; i < len(notes); i++ {
		var endsWithheld bool
		if shown[i], endsWithheld = notes[i].show(privacyOf); !endsWithheld {
			continue
		}

		for range Continuation(notes[i:]) {
			if i++; !notes[i].Forgotten {
				shown[i] = Parts{{Gap: Withheld}}
			}
		}
	}
	return shown
}

func (n Note) show(privacyOf func(person string) Privacy) (parts Parts, endsWithheld bool) {
	if n.Forgotten {
		return nil, n.Layout.GetKeptOut() || Strictest(n.NamedPeople(), privacyOf) == Withheld
	}

	parts = n.Names.withoutLinksTo(n.Today, privacyOf).Show(privacyOf)
	isRow := n.Layout.GetKind() == eventv1.ParagraphKind_PARAGRAPH_KIND_ROW
	for _, part := range parts {
		if n.Layout.GetKeptOut() || isRow && part.Gap == Withheld {
			return Parts{{Gap: Withheld}}, true
		}
		endsWithheld = part.Gap == Withheld || endsWithheld && part.Gap == Named && strings.Trim(part.Text, " :") == ""
	}
	return parts, endsWithheld
}
