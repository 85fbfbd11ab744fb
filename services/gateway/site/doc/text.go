package doc

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"

	"tavolo/pkg/typed"
)

// Text writes a document as plain text for a terminal, without its links.
func Text(w io.Writer, document Document) error {
	var text strings.Builder
	fmt.Fprintf(&text, "%s\n%s\n", textLine(document.Title), typed.Line(document.Kind))
	textBlocks(&text, document.Blocks)
	_, err := io.WriteString(w, text.String())
	return err
}

// textBlocks writes the sections, paragraphs, lists and tables of a document as plain text. Other blocks are omitted.
func textBlocks(text *strings.Builder, blocks []Block) {
	for _, block := range blocks {
		switch {
		case block.Section != nil:
			fmt.Fprintf(text, "\n%s\n", textLine(block.Section.Title))
			textBlocks(text, block.Section.Blocks)
		case block.Fold != nil:
			fmt.Fprintf(text, "\n%s\n", typed.Line(block.Fold.Title))
			textBlocks(text, block.Fold.Blocks)
		case block.Para != nil && block.Para.Class == classLines:
			fmt.Fprintf(text, "\n%s\n", strings.ReplaceAll(typed.Text(PlainText(block.Para.Line)), "\n", "\n  "))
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
		}
	}
}

func textTable(text *strings.Builder, table *Table) {
	const columnGap = 2
	fmt.Fprintf(text, "%s\n", typed.Line(table.Caption))
	aligner := tabwriter.NewWriter(text, 0, 0, columnGap, ' ', 0)
	_, _ = fmt.Fprintf(aligner, "  %s\n", strings.Join(table.Columns, "\t"))

	for _, row := range table.Rows {
		var cells []string
		for _, cell := range row {
			cells = append(cells, cmp.Or(textLine(cell), "–"))
		}
		_, _ = fmt.Fprintf(aligner, "  %s\n", strings.Join(cells, "\t"))
	}

	_ = aligner.Flush() // writing to a strings.Builder cannot fail
}

// Control characters are removed, so that user input cannot send escape sequences to the terminal.
func textLine(l Line) string {
	var b strings.Builder
	for _, p := range l {
		b.WriteString(p.Text)
	}
	return typed.Line(b.String())
}
