package markedtext

import (
	"regexp"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/session"
	"tavolo/pkg/text/locale"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// CloseUp lets the next point or row begin a list or table whose first one is withheld. The list would otherwise
// restart at 1, or join the one above it, as it still does in minutes that an earlier version approved.
func CloseUp(meeting *session.State, notes []Note, shown []Parts) {
	if meeting.Adoption.IsOfEarlierVersion {
		return
	}

	for i := range notes {
		first := notes[i].Layout
		if !shown[i].IsWithheld() || first.GetKind() == eventv1.ParagraphKind_PARAGRAPH_KIND_UNSPECIFIED {
			continue
		}

		rest := notes[i+1:]
		for len(rest) > 0 && rest[0].Layout.GetDepth() > first.Depth {
			rest = rest[1:]
		}
		if len(rest) > 0 && rest[0].follows(notes[i]) {
			next := proto.CloneOf(rest[0].Layout)
			next.FirstNumber, next.BlankLines = first.FirstNumber, first.BlankLines
			rest[0].Layout = next
		}
	}
}

// follows reports whether the paragraph continues the list or the table of an earlier one.
func (n Note) follows(earlier Note) bool {
	isAlike := n.Layout.GetKind() == earlier.Layout.GetKind() && n.Layout.GetDepth() == earlier.Layout.GetDepth()
	return n.Item == earlier.Item && isAlike && n.Layout.GetFirstNumber() == 0 && n.Layout.GetBlankLines() == 0
}

// Bullets returns what stands before each shown paragraph in plain text: its indent, and its bullet or number.
func Bullets(notes []Note, shown []Parts) []string {
	bullets := make([]string, len(notes))
	var numbers []uint32 // the last number of each list around the paragraph
	for i, note := range notes {
		if i > 0 && note.Item != notes[i-1].Item || note.Layout.GetBlankLines() > 0 {
			numbers = nil
		}
		if len(shown[i]) == 0 || shown[i].IsWithheld() {
			continue
		}

		depth := int(note.Layout.GetDepth())
		bullets[i] = strings.Repeat("  ", depth)
		numbers = append(numbers, make([]uint32, depth+1)...)[:depth+1]
		switch note.Layout.GetKind() {
		case eventv1.ParagraphKind_PARAGRAPH_KIND_NUMBER:
			if numbers[depth]++; note.Layout.FirstNumber > 0 {
				numbers[depth] = note.Layout.FirstNumber
			}
			bullets[i] += locale.Numbering(note.Layout.Numbering).Label(int(numbers[depth])) + " "
		case eventv1.ParagraphKind_PARAGRAPH_KIND_BULLET:
			bullets[i], numbers[depth] = bullets[i]+"- ", 0
		default:
			numbers[depth] = 0
		}
	}
	return bullets
}

var bullet = regexp.MustCompile(`^ *(?:- |(?i:\d+|[a-z]|[ivxl]+)[.)] )?`)

// WithoutBullet removes what Bullets puts before a paragraph.
func WithoutBullet(text string) string { return bullet.ReplaceAllString(text, "") }
