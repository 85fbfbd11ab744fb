package minutes

import (
	"slices"
	"strings"

	"tavolo/pkg/domain/session"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/locale"
	"tavolo/pkg/text/placeholder"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func (b builder) notes(item *apiv1.ItemView) []doc.Block {
	paragraphs := b.paragraphs(func(id string) bool { return id == item.Id })
	for _, decision := range item.Decisions {
		if !hasResult(decision) {
			continue
		}
		for _, wording := range append(b.correctedWordings(decision), decisionWording(decision)) {
			if !placeholder.IsLost(wording) { // a lost paragraph reads the same, but repeats nothing
				paragraphs = b.withDecided(paragraphs, wording, decisionWording(decision))
			}
		}
	}
	return doc.Prose(paragraphs)
}

func (b builder) openingNotes() []doc.Block {
	return doc.Prose(b.paragraphs(func(id string) bool { return id == session.Opening }))
}

// closingNotes begin with an empty line, so that they do not read as part of the last item.
func (b builder) closingNotes() []doc.Block {
	paragraphs := b.paragraphs(func(id string) bool { return id == session.Closing })
	if len(paragraphs) > 0 {
		paragraphs[0].BlankLines = max(1, paragraphs[0].BlankLines)
	}
	return doc.Prose(paragraphs)
}

var typedKinds = map[eventv1.ParagraphKind]doc.TypedKind{
	eventv1.ParagraphKind_PARAGRAPH_KIND_BULLET: doc.TypedBullet,
	eventv1.ParagraphKind_PARAGRAPH_KIND_NUMBER: doc.TypedNumber,
	eventv1.ParagraphKind_PARAGRAPH_KIND_ROW:    doc.TypedRow,
}

func (b builder) paragraphs(isOfItem func(id string) bool) (paragraphs []doc.TypedLine) {
	followsErased := false
	for _, paragraph := range b.input.Notes.GetParagraphs() {
		isErased := isOnly(apiv1.NoteGap_NOTE_GAP_ERASED, paragraph)
		if !isOfItem(paragraph.Item) || isOnly(apiv1.NoteGap_NOTE_GAP_SENTENCE, paragraph) || isErased && followsErased {
			continue
		}

		layout := paragraph.Layout
		typed := doc.TypedLine{
			Line: b.noteLine(paragraph.Parts), Kind: typedKinds[layout.GetKind()], Depth: int(layout.GetDepth()),
			BlankLines: int(layout.GetBlankLines()), FirstNumber: int(layout.GetFirstNumber()),
			Numbering: locale.Numbering(layout.GetNumbering()),
		}
		if layout == nil {
			typed.Line = trimmed(typed.Line)
		}
		if typed.Kind == doc.TypedRow || trimmed(typed.Line) != nil {
			paragraphs, followsErased = append(paragraphs, typed), isErased
		}
	}

	return paragraphs
}

func isOnly(gap apiv1.NoteGap, paragraph *apiv1.NoteParagraph) bool {
	isGap := func(part *apiv1.NotePart) bool { return part.Gap == gap }
	isOther := func(part *apiv1.NotePart) bool {
		return !isGap(part) && (part.Gap != apiv1.NoteGap_NOTE_GAP_UNSPECIFIED || strings.TrimSpace(part.Text) != "")
	}
	return slices.ContainsFunc(paragraph.Parts, isGap) && !slices.ContainsFunc(paragraph.Parts, isOther)
}

func (b builder) noteLine(parts []*apiv1.NotePart) (line doc.Line) {
	var before strings.Builder
	for _, part := range parts {
		piece := doc.Piece{Verbatim: true, Strong: part.Bold}
		if strings.HasPrefix(part.Link, "http://") || strings.HasPrefix(part.Link, "https://") {
			piece.Href, piece.TypedLink = part.Link, true
		}

		text := part.Text
		switch part.Gap {
		case apiv1.NoteGap_NOTE_GAP_NAME:
			text = somebodyAfter(b.Locale, before.String())
		case apiv1.NoteGap_NOTE_GAP_SENTENCE:
			text = b.Say("page/gap-withheld")
		case apiv1.NoteGap_NOTE_GAP_ERASED:
			text = b.Say("page/gap-erased")
		}
		before.WriteString(text)

		if len(line) == 0 || withText(line[len(line)-1], "") != piece {
			line = append(line, piece)
		}
		line[len(line)-1].Text += text
	}

	return line
}
