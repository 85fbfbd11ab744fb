package questionnaires

import (
	"io"

	"tavolo/pkg/formats/doc"
)

// EditorPage has the form that creates a questionnaire.
type EditorPage struct {
	Layout
	New *NewQuestionnaire
	// SavedDraft is the id of the draft that the form continues, or "" for a fresh form.
	SavedDraft string
	// Drafts links to the reader's other drafts.
	Drafts []doc.Link
}

var editorTemplate = newTemplate("editor.html")

func (p EditorPage) Render(w io.Writer, frame doc.Frame) error {
	head := p.head()
	head.Unsent = &doc.UnsentForm{Action: "new"}
	return frame.Write(w, editorTemplate, head, p)
}
