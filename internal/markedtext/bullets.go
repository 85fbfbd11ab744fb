package markedtext

import (
	"regexp"
	"strings"

	"tavolo/internal/numbering"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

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
			bullets[i] += numbering.Style(note.Layout.Numbering).Label(int(numbers[depth])) + " "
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
