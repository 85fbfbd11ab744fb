package doc

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"

	"tavolo/pkg/typed"
)

// Text writes a document for a terminal, without its links and charts.
func Text(w io.Writer, d Document) error {
	var b strings.Builder
	fmt.Fprintf(&b, "%s\n%s\n", textLine(d.Title), typed.Line(d.Kind))
	textBlocks(&b, d.Blocks)
	_, err := io.WriteString(w, b.String())
	return err
}

func textBlocks(b *strings.Builder, blocks []Block) {
	for _, x := range blocks {
		switch {
		case x.Section != nil:
			fmt.Fprintf(b, "\n%s\n", textLine(x.Section.Title))
			textBlocks(b, x.Section.Blocks)
		case x.Fold != nil:
			fmt.Fprintf(b, "\n%s\n", typed.Line(x.Fold.Title))
			textBlocks(b, x.Fold.Blocks)
		case x.Para != nil:
			fmt.Fprintf(b, "\n%s\n", textLine(x.Para.Line))
		case x.List != nil:
			for i, l := range x.List.Items {
				mark := "-"
				if x.List.Numbered {
					mark = fmt.Sprintf("%d.", i+1)
				}
				fmt.Fprintf(b, "  %s %s\n", mark, textLine(l))
			}
		case x.Table != nil:
			textTable(b, x.Table)
		}
	}
}

func textTable(b *strings.Builder, t *Table) {
	fmt.Fprintf(b, "%s\n", typed.Line(t.Caption))
	columns := tabwriter.NewWriter(b, 0, 0, 2, ' ', 0)
	_, _ = fmt.Fprintf(columns, "  %s\n", strings.Join(t.Columns, "\t"))

	for _, row := range t.Rows {
		var cells []string
		for _, cell := range row {
			cells = append(cells, cmp.Or(textLine(cell), "–"))
		}
		_, _ = fmt.Fprintf(columns, "  %s\n", strings.Join(cells, "\t"))
	}

	_ = columns.Flush() // a strings.Builder accepts everything
}

// textLine returns a text on one line. Without control characters it cannot change the terminal.
func textLine(l Line) string {
	var b strings.Builder
	for _, p := range l {
		b.WriteString(p.Text)
	}
	return typed.Line(b.String())
}
