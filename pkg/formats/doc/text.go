package doc

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"

	"tavolo/pkg/text/usertext"
)

// Text writes a document as plain text for a terminal, without its links.
func Text(w io.Writer, document Document) error {
	var text strings.Builder
	fmt.Fprintf(&text, "%s\n%s\n", textLine(document.Title), usertext.Line(document.Kind))
	textBlocks(&text, document.Blocks)
	_, err := io.WriteString(w, text.String())
	return err
}

// textBlocks omits the blocks that only web pages have, such as pictures.
func textBlocks(text *strings.Builder, blocks []Block) {
	for _, block := range blocks {
		switch {
		case block.Section != nil:
			fmt.Fprintf(text, "\n%s\n", textLine(block.Section.Title))
			textBlocks(text, block.Section.Blocks)
		case block.Fold != nil:
			fmt.Fprintf(text, "\n%s\n", usertext.Line(block.Fold.Title))
			textBlocks(text, block.Fold.Blocks)
		case block.Para != nil:
			fmt.Fprintf(text, "\n%s\n", textLine(block.Para.Line))
		case block.List != nil:
			for i, l := range block.List.Items {
				marker := "-"
				if block.List.Numbered {
					marker = fmt.Sprintf("%d.", i+1)
				}
				fmt.Fprintf(text, "  %s %s\n", marker, textLine(l))
			}
		case block.Table != nil:
			textTable(text, block.Table)
		case block.Key != nil:
			textBlocks(text, keyInWords(block.Key))
		case block.Overview != nil:
			textBlocks(text, block.Overview.asText())
		}
	}
}

// textTable writes one row after the other with its headings, as a phone does, because a terminal is narrow.
func textTable(text *strings.Builder, table *Table) {
	const columnGap = 2
	for _, row := range table.Rows {
		fmt.Fprintf(text, "\n%s\n", textCell(row[0]))
		aligner := tabwriter.NewWriter(text, 0, 0, columnGap, ' ', 0)
		for i, cell := range row[1:] {
			_, _ = fmt.Fprintf(aligner, "  %s\t%s\n", table.Columns[i+1], textCell(cell))
		}
		_ = aligner.Flush() // writing to a strings.Builder cannot fail
	}
}

func textCell(cell Line) string {
	return cmp.Or(usertext.Line(strings.ReplaceAll(PlainText(cell), "\n", " · ")), "–")
}

// Control characters are removed, so that user input cannot send escape sequences to the terminal.
func textLine(l Line) string {
	var b strings.Builder
	for _, p := range l {
		b.WriteString(p.Text)
	}
	return usertext.Line(b.String())
}
