package minutes

import (
	"strings"

	"tavolo/pkg/formats/doc"
)

func withText(piece doc.Piece, text string) doc.Piece {
	piece.Text = text
	return piece
}

func typedText(line doc.Line) string {
	var text strings.Builder
	for _, piece := range line {
		text.WriteString(piece.Text)
	}
	return text.String()
}

// slice returns the part of a line between two offsets of its typedText.
func slice(line doc.Line, from, to int) (part doc.Line) {
	for _, piece := range line {
		if start, end := max(0, from), min(to, len(piece.Text)); start < end {
			part = append(part, withText(piece, piece.Text[start:end]))
		}
		from, to = from-len(piece.Text), to-len(piece.Text)
	}
	return part
}

func trimmed(line doc.Line) doc.Line {
	text := typedText(line)
	core := strings.TrimSpace(text)
	start := strings.Index(text, core)
	return slice(line, start, start+len(core))
}
