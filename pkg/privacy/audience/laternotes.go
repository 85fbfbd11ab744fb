package audience

import (
	"slices"
	"strings"

	"tavolo/pkg/domain/session"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file says which notes below approved minutes other pages may point to (docs/rules/notes.md).

// ReadableLaterNotes returns the later notes that have words left. One that is withheld or deleted must leave no trace.
func ReadableLaterNotes(notes *apiv1.NotesView) (paragraphs []*apiv1.NoteParagraph) {
	hasWords := func(part *apiv1.NotePart) bool { return strings.TrimSpace(part.Text) != "" }
	for _, paragraph := range notes.GetParagraphs() {
		if paragraph.Item == session.Later && slices.ContainsFunc(paragraph.Parts, hasWords) {
			paragraphs = append(paragraphs, paragraph)
		}
	}
	return paragraphs
}
