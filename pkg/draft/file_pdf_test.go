package draft_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"tavolo/pkg/draft"
)

// onePage returns a PDF with one page, with a separate text operation for each line, as word processors print it.
func onePage(lines []string) []byte {
	var page strings.Builder
	page.WriteString("BT /F1 11 Tf 72 760 Td ")
	for _, l := range lines {
		page.WriteString("(" + strings.NewReplacer("(", `\(`, ")", `\)`, "à", `\340`).Replace(l) + ") Tj 0 -16 Td ")
	}
	page.WriteString("ET")
	return pageOf(page.String())
}

// pageOf is a PDF of one page with these operators. The page can use a further object as X1.
func pageOf(page string, more ...string) []byte {
	objects := []string{
		"<< /Type /Catalog /Pages 2 0 R >>", "<< /Type /Pages /Kids [3 0 R] /Count 1 >>",
		"<< /Type /Page /Parent 2 0 R /MediaBox [0 0 595 842] /Contents 4 0 R " +
			"/Resources << /Font << /F1 5 0 R >> /XObject << /X1 6 0 R >> >> >>",
		fmt.Sprintf("<< /Length %d >>\nstream\n%s\nendstream", len(page), page),
		"<< /Type /Font /Subtype /Type1 /BaseFont /Helvetica /Encoding /WinAnsiEncoding /FirstChar 32 /LastChar 255 /Widths [" + strings.Repeat("500 ", 224) + "] >>",
	}
	objects = append(objects, more...)

	b, at := "%PDF-1.4\n", []int(nil)
	for i, o := range objects {
		at = append(at, len(b))
		b += fmt.Sprintf("%d 0 obj\n%s\nendobj\n", i+1, o)
	}
	xref := len(b)
	b += fmt.Sprintf("xref\n0 %d\n0000000000 65535 f \n", len(objects)+1)
	for _, offset := range at {
		b += fmt.Sprintf("%010d 00000 n \n", offset)
	}
	return []byte(b + fmt.Sprintf("trailer\n<< /Size %d /Root 1 0 R >>\nstartxref\n%d\n%%%%EOF\n", len(objects)+1, xref))
}

func TestPDF_KeepsTextOrMarksItsLoss(t *testing.T) {
	t.Parallel()
	line := func(y int, text string) string { return fmt.Sprintf("BT /F1 11 Tf 72 %d Td (%s) Tj ET\n", y, text) }
	const image = "BI /W 4 /H 1 /BPC 8 /CS /G ID (\x80<\xff\nEI\n"

	plain := pageOf(line(700, "uno") + line(686, "due"))
	form := "<< /Subtype /Form /Length 45 >>\nstream\n" + fmt.Sprintf("%-45s", line(686, "due")) + "\nendstream"
	for name, c := range map[string]struct {
		file []byte
		want string
	}{
		"inline image":        {pageOf(line(700, "uno") + image + line(686, "due")), "uno\ndue"},
		"form object":         {pageOf(line(700, "uno")+"/X1 Do", form), "uno\ndue"},
		"version 2.0":         {bytes.Replace(plain, []byte("1.4"), []byte("2.0"), 1), "uno\ndue"},
		"bytes after the end": {append(bytes.Clone(plain), make([]byte, 300)...), "uno\ndue"},
		"page breaks off":     {pageOf(line(700, "uno") + "BI ID \x80\x80"), "uno\n\n\ufffd\n"},
	} {
		if parsed, err := draft.Read("x.pdf", c.file); err != nil || parsed.Text != c.want {
			t.Errorf("%s: got %q, %v; want %q", name, parsed.GetText(), err, c.want)
		}
	}
}

func TestPDF_LaysOutParagraphsAndColumns(t *testing.T) {
	t.Parallel()
	line := func(x, y int, text string) string {
		return fmt.Sprintf("BT /F1 11 Tf %d %d Td (%s) Tj ET\n", x, y, text)
	}
	const long = "Dopo una lunga discussione il gruppo ha deciso di com"

	for name, c := range map[string]struct{ page, want string }{
		"narrow paragraph": {line(72, 700, long+"-") + line(72, 686, "prare la tenda."), long + "prare la tenda."},
		"superscript": {
			line(72, 700, "the 8") + "BT /F1 7 Tf 99.5 704 Td (th) Tj ET\n" + line(112, 700, "of May"), "the 8th of May",
		},
		"loose accents":       {line(72, 700, "Niccol`o `e gia` qui"), "Niccolò è già qui"},
		"aligned with spaces": {line(72, 700, "Ugo Bassi            Leo Dini"), "Ugo Bassi\tLeo Dini"},
		"no heading over names": {
			line(250, 700, "Presente") + line(400, 700, "Assente") + line(72, 686, "Ugo Bassi") + line(260, 686, "X") +
				line(72, 672, "Pia Conti") + line(410, 672, "X"),
			"\tPresente\tAssente\nUgo Bassi\tX\t\nPia Conti\t\tX",
		},
	} {
		if parsed, err := draft.Read("x.pdf", pageOf(c.page)); err != nil || parsed.Text != c.want {
			t.Errorf("%s: got %q, %v; want %q", name, parsed.GetText(), err, c.want)
		}
	}
}

func TestPDF_KnowsTheWidthsOfStandardFonts(t *testing.T) {
	t.Parallel()
	const want = "Lilli Tilli, Attilio Villi, Ugo Bassi"

	// The second part starts where the first one ends in that font.
	for font, x := range map[string]float64{"Helvetica": 166.7, "Times-Bold": 177.8, "Courier": 256.8} {
		file := pageOf(fmt.Sprintf("BT /F1 11 Tf 72 700 Td (%s) Tj 1 0 0 1 %g 700 Tm (%s) Tj ET", want[:28], x, want[28:]))
		file = bytes.Replace(file, []byte("/Widths"), []byte("/Unused"), 1)
		file = bytes.Replace(file, []byte("/Type1 /BaseFont /Helvetica "), fmt.Appendf(nil, "/Type1/BaseFont/%-12s", font), 1)

		if parsed, err := draft.Read("x.pdf", file); err != nil || parsed.Text != want {
			t.Errorf("%s: got %q, %v; want %q", font, parsed.GetText(), err, want)
		}
	}
}

// A PDF has no empty cells: a cross that follows one may stand under another heading.
func TestRowsOfAPDFWithAnEmptyCellAreListed(t *testing.T) {
	t.Parallel()
	page := "BT /F1 11 Tf "
	for row, cells := range [][]string{{"Nome", "Presente", "Assente"}, {"Ada Riva", "X", ""}, {"Bruno Sasso", "", "X"}} {
		for column, text := range cells {
			if text != "" {
				page += fmt.Sprintf("1 0 0 1 %d %d Tm (%s) Tj ", 72+150*column, 700-16*row, text)
			}
		}
	}
	d, err := draft.Read("x.pdf", pageOf(page+"ET"))
	if err != nil || len(d.People) != 2 || len(d.Unused) != 2 || d.Unused[1].Words != "Bruno Sasso X" ||
		!d.People[1].Absent {
		t.Errorf("%v, %v", d, err)
	}
}
