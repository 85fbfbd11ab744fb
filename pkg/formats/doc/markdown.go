package doc

import (
	"bytes"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
)

// Documents as Markdown (CommonMark with GFM tables). Input is escaped, so
// that it cannot become a heading, a link or HTML.

// Markdown writes a document as a Markdown file.
func Markdown(w io.Writer, d Document) error {
	var b bytes.Buffer
	fmt.Fprintf(&b, "# %s\n", markdownHeading(d.Title))
	if d.Paper == nil || d.Paper.IsReport {
		fmt.Fprintf(&b, "\n%s\n", escapeMarkdown(d.Kind))
	} else {
		for _, line := range append(slices.Clone(d.Paper.Heading), Plain(d.Paper.Footer)) {
			fmt.Fprintf(&b, "\n%s\n", multiline(line, ""))
		}
	}

	SetLevels(d.Blocks, 2)
	markdownBlocks(&b, d.Blocks)
	_, err := w.Write(b.Bytes())
	return err
}

// markdownBlocks omits pictures, copyable texts and standalone links.
func markdownBlocks(buffer *bytes.Buffer, blocks []Block) {
	for _, block := range blocks {
		switch {
		case block.Section != nil:
			fmt.Fprintf(buffer, "\n%s %s\n", strings.Repeat("#", block.Section.Level), markdownHeading(block.Section.Title))
			markdownBlocks(buffer, block.Section.Blocks)
		case block.Key != nil:
			markdownBlocks(buffer, keyInWords(block.Key))
		case block.Charts != nil:
			for _, chart := range block.Charts {
				markdownBlocks(buffer, []Block{Paragraph(Strong(chart.Title)), Facts(chart.Rows...)})
			}
		case block.Blanks != nil:
			for _, label := range block.Blanks {
				markdownBlank(buffer, Plain(label))
			}
		case block.Fold != nil:
			fmt.Fprintf(buffer, "\n---\n\n*%s*\n", escapeMarkdown(block.Fold.Title))
			markdownBlocks(buffer, block.Fold.Blocks)
		case block.Para != nil && block.Para.Class == "notice":
			fmt.Fprintf(buffer, "\n> %s\n", multiline(block.Para.Line, "> "))
		case block.Para != nil:
			fmt.Fprintf(buffer, "\n%s\n", multiline(block.Para.Line, ""))
		case block.List != nil:
			buffer.WriteByte('\n')
			for i, item := range block.List.Items {
				marker := "-"
				if block.List.Numbered {
					marker = fmt.Sprintf("%d.", i+1)
				}
				fmt.Fprintf(buffer, "%s %s\n", marker, multiline(item, strings.Repeat(" ", len(marker)+1)))
			}
		case block.Prose != nil:
			markdownProse(buffer, block.Prose, "")
		case block.Signatures != nil:
			for _, label := range block.Signatures {
				markdownBlank(buffer, label)
			}
		case block.Table != nil:
			markdownTable(buffer, block.Table)
		case len(block.Facts) > 0:
			buffer.WriteByte('\n')
			for _, fact := range block.Facts {
				if len(fact.Values) == 1 {
					fmt.Fprintf(buffer, "- **%s**: %s\n", escapeMarkdown(fact.Name), multiline(fact.Values[0], "  "))
					continue
				}
				fmt.Fprintf(buffer, "- **%s**:\n", escapeMarkdown(fact.Name))
				for _, value := range fact.Values {
					fmt.Fprintf(buffer, "  - %s\n", multiline(value, "    "))
				}
			}
		}
	}
}

func markdownBlank(buffer *bytes.Buffer, label Line) {
	fmt.Fprintf(buffer, "\n%s %s\n", multiline(label, ""), strings.Repeat(`\_`, 20))
}

func markdownTable(buffer *bytes.Buffer, table *Table) {
	fmt.Fprintf(buffer, "\n%s\n\n|", escapeMarkdown(table.Caption))
	for _, heading := range table.Columns {
		fmt.Fprintf(buffer, " %s |", oneLine(escapeMarkdown(heading)))
	}

	buffer.WriteString("\n|" + strings.Repeat(" --- |", len(table.Columns)) + "\n")
	for _, row := range table.Rows {
		buffer.WriteByte('|')
		for _, cell := range row {
			fmt.Fprintf(buffer, " %s |", markdownCell(cell))
		}
		buffer.WriteByte('\n')
	}
}

// markdownCell keeps the breaks between a cell's lines, for which Markdown has no syntax of its own.
func markdownCell(cell Line) string {
	i := slices.Index(cell, lineBreak)
	if i < 0 {
		return oneLine(markdownLine(withTalliesInOneLine(cell)))
	}
	return markdownCell(cell[:i]) + "<br>" + markdownCell(cell[i+1:])
}

// withTalliesInOneLine keeps the last number of the roles apart from the first of the results.
func withTalliesInOneLine(cell Line) Line {
	cell = slices.Clone(cell)
	for i, piece := range cell {
		if piece.Tally != nil {
			cell[i].Text = piece.InOneLine()
		}
	}
	return cell
}

// markdownHeading turns a leading `1\.` back into "1.", because a number cannot start a list inside a heading and so
// needs no escape.
func markdownHeading(line Line) string {
	return escapedNumberPattern.ReplaceAllString(oneLine(markdownLine(line)), "$1$2")
}

// escapedNumberPattern matches a leading list number whose punctuation was escaped, as in `1\.`.
var escapedNumberPattern = regexp.MustCompile(`^([0-9]+)\\([.)])`)
