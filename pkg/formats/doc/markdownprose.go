package doc

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
)

// markdownProse begins each line with prefix, which keeps it inside the point above.
func markdownProse(buffer *bytes.Buffer, parts []ProsePart, prefix string) {
	for i, part := range parts {
		buffer.WriteString(strings.Repeat("\n&nbsp;\n", part.BlankLines))

		// Only a list that begins with a bullet or with 1 can follow the text of its point directly.
		if prefix == "" || i > 0 || part.Outline == nil || part.Outline.FirstNumber > 1 {
			buffer.WriteByte('\n')
		}

		switch {
		case part.Outline != nil:
			markdownOutline(buffer, part.Outline, prefix, i > 0 && usesFirstMarkers(parts[:i]))
		case part.Grid != nil:
			markdownGrid(buffer, part.Grid)
		default:
			indent := strings.Repeat("&emsp;&emsp;", part.Indent)
			fmt.Fprintf(buffer, "%s%s%s\n", prefix, indent, typedLines(part.Text, prefix+indent))
		}
	}
}

// usesFirstMarkers reports whether the parts end with a list that has the first set of markers. Lists that touch
// alternate between two sets, because Markdown would join them.
func usesFirstMarkers(parts []ProsePart) (uses bool) {
	for _, part := range slices.Backward(parts) {
		if part.Outline == nil {
			break
		}
		uses = !uses
	}
	return uses
}

// markdownOutline leaves "-" to the list of outcomes that can follow.
func markdownOutline(buffer *bytes.Buffer, outline *Outline, prefix string, withSecondMarkers bool) {
	bullet, afterNumber := "* ", ". "
	if withSecondMarkers {
		bullet, afterNumber = "+ ", ") "
	}

	for i, point := range outline.Points {
		marker, label := bullet, ""
		if outline.Numbering.One() != "1" { // Markdown counts only in digits
			label = outline.Numbering.Label(outline.FirstNumber+i) + " "
		} else if outline.FirstNumber > 0 {
			marker = Itoa(outline.FirstNumber+i) + afterNumber
		}

		inside := prefix + strings.Repeat(" ", len(marker))
		fmt.Fprintf(buffer, "%s%s%s\n", prefix, marker+label, typedLines(point.Text, inside))
		markdownProse(buffer, point.Below, inside)
	}
}

// markdownGrid writes an empty heading if the table has none, because Markdown requires one.
func markdownGrid(buffer *bytes.Buffer, grid *Grid) {
	writeRow := func(cells []Line) {
		for _, cell := range cells {
			fmt.Fprintf(buffer, "| %s ", strings.Join(markdownLines(cell), " "))
		}
		buffer.WriteString("|\n")
	}

	heading := make([]Line, len(grid.HasFigures))
	copy(heading, grid.Heading)
	writeRow(heading)

	for _, hasFigures := range grid.HasFigures {
		if hasFigures {
			buffer.WriteString("| --: ")
		} else {
			buffer.WriteString("| --- ")
		}
	}
	buffer.WriteString("|\n")

	for _, cells := range grid.Rows {
		writeRow(cells)
	}
}

// typedLines is multiline for a line whose breaks can also stand between its pieces.
func typedLines(line Line, prefix string) string {
	return strings.Join(markdownLines(line), hardLineBreak+prefix)
}

func markdownLines(line Line) (lines []string) {
	for _, part := range line.split("\n", -1) {
		if text := markdownLine(part); text != "" {
			lines = append(lines, text)
		}
	}
	return lines
}
