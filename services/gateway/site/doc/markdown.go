package doc

import (
	"bytes"
	"fmt"
	"io"
	"regexp"
	"strings"

	"tavolo/pkg/typed"
)

// Documents as Markdown (CommonMark with GFM tables). Input is escaped, so
// that it cannot become a heading, a link or HTML.

// Markdown writes a document as a Markdown file.
func Markdown(w io.Writer, d Document) error {
	var b bytes.Buffer
	fmt.Fprintf(&b, "# %s\n\n%s\n", markdownHeading(d.Title), escapeMarkdown(d.Kind))
	markdownBlocks(&b, d.Blocks)
	_, err := w.Write(b.Bytes())
	return err
}

func markdownBlocks(b *bytes.Buffer, blocks []Block) {
	for _, x := range blocks {
		switch {
		case x.Section != nil:
			fmt.Fprintf(b, "\n%s %s\n", strings.Repeat("#", x.Section.Level), markdownHeading(x.Section.Title))
			markdownBlocks(b, x.Section.Blocks)
		case x.Fold != nil:
			fmt.Fprintf(b, "\n---\n\n*%s*\n", escapeMarkdown(x.Fold.Title))
			markdownBlocks(b, x.Fold.Blocks)
		case x.Para != nil && x.Para.Class == "notice":
			fmt.Fprintf(b, "\n> %s\n", multiline(x.Para.Line, "> "))
		case x.Para != nil:
			fmt.Fprintf(b, "\n%s\n", multiline(x.Para.Line, ""))
		case x.List != nil:
			b.WriteByte('\n')
			for i, l := range x.List.Items {
				mark := "-"
				if x.List.Numbered {
					mark = fmt.Sprintf("%d.", i+1)
				}
				fmt.Fprintf(b, "%s %s\n", mark, multiline(l, strings.Repeat(" ", len(mark)+1)))
			}
		case x.Table != nil:
			markdownTable(b, x.Table)
		case len(x.Facts) > 0:
			b.WriteByte('\n')
			for _, f := range x.Facts {
				if len(f.Values) == 1 {
					fmt.Fprintf(b, "- **%s**: %s\n", escapeMarkdown(f.Name), multiline(f.Values[0], "  "))
					continue
				}
				fmt.Fprintf(b, "- **%s**:\n", escapeMarkdown(f.Name))
				for _, l := range f.Values {
					fmt.Fprintf(b, "  - %s\n", multiline(l, "    "))
				}
			}
		}
	}
}

func markdownTable(b *bytes.Buffer, t *Table) {
	fmt.Fprintf(b, "\n%s\n\n|", escapeMarkdown(t.Caption))
	for _, c := range t.Columns {
		fmt.Fprintf(b, " %s |", oneLine(escapeMarkdown(c)))
	}

	b.WriteString("\n|" + strings.Repeat(" --- |", len(t.Columns)) + "\n")
	for _, row := range t.Rows {
		b.WriteByte('|')
		for _, cell := range row {
			fmt.Fprintf(b, " %s |", oneLine(markdownLine(cell)))
		}
		b.WriteByte('\n')
	}
}

// markdownHeading writes a title. It needs no escape for a leading number, which cannot start a list there.
func markdownHeading(l Line) string {
	return escapedNumber.ReplaceAllString(oneLine(markdownLine(l)), "$1$2")
}

var escapedNumber = regexp.MustCompile(`^([0-9]+)\\([.)])`)

// multiline writes a text with its line breaks. begin starts each further line, to keep it in its list or quotation.
func multiline(l Line, begin string) string {
	return strings.ReplaceAll(markdownLine(l), "\n", "\\\n"+begin)
}

// oneLine replaces line breaks, which tables and headings do not support reliably.
func oneLine(text string) string { return strings.ReplaceAll(text, "\n", " ") }

// markdownLine writes a text; lines or oneLine convert the line breaks in it.
func markdownLine(l Line) string {
	var b strings.Builder
	for _, p := range l {
		switch {
		case p.Strong && strings.TrimSpace(p.Text) != "":
			b.WriteString("**" + escapeMarkdown(p.Text) + "**")
		case p.Verbatim:
			b.WriteString(typed.Own(escapeMarkdown(p.Text)))
		default:
			b.WriteString(escapeMarkdown(p.Text))
		}
	}

	return strings.TrimSpace(b.String())
}

// markdownSigns contains the characters with a meaning in Markdown.
const markdownSigns = "\\`*_{}[]<>#|~!&"

var (
	// webAddress matches a web address without the punctuation that follows it. Without <> around it, Markdown would
	// end the link at the first escaped character.
	webAddress = regexp.MustCompile(`https?://[^\s<>\\]*[^\s<>\\.,;:!?)'"»”’\]]`)
	// numbering matches a number that would start a list.
	numbering = regexp.MustCompile(`^( *[0-9]{1,9})([.)])`)
)

// escapeMarkdown writes a text so that no line of it starts a Markdown block, such as a list or a heading.
func escapeMarkdown(text string) string {
	var b strings.Builder
	for i, line := range strings.FieldsFunc(text, func(r rune) bool { return r == '\n' || r == '\r' }) {
		if i > 0 {
			if line = strings.TrimLeft(line, " \t"); line == "" {
				continue
			}
			b.WriteByte('\n')
		}

		if m := numbering.FindStringSubmatch(line); m != nil {
			b.WriteString(m[1] + "\\" + m[2])
			line = line[len(m[0]):]
		}

		at := 0
		for _, place := range webAddress.FindAllStringIndex(line, -1) {
			escapeSigns(&b, line[at:place[0]], at == 0)
			b.WriteString("<" + strings.ReplaceAll(line[place[0]:place[1]], "|", "%7C") + ">")
			at = place[1]
		}

		escapeSigns(&b, line[at:], at == 0)
	}

	return b.String()
}

func escapeSigns(b *strings.Builder, text string, first bool) {
	for _, r := range text {
		// At the start of a line these characters could begin a list, or turn the previous line into a heading.
		if strings.ContainsRune(markdownSigns, r) || first && strings.ContainsRune("-+=", r) {
			b.WriteByte('\\')
		}
		first = first && r == ' '
		b.WriteRune(r)
	}
}
