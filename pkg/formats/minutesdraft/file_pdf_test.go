package minutesdraft_test

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/minutesdraft"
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

// pageOf returns a PDF of one page with these operators. They can use a further object as the form X1 or the font F2.
func pageOf(operators string, more ...string) []byte {
	return pdfOf([]pdfPage{{operators: operators}}, more...)
}

type pdfPage struct {
	entries   string // of the page's dictionary
	operators string
}

// pdfOf returns a PDF of A4 pages. The further objects have the numbers 4, 5 and so on.
func pdfOf(pages []pdfPage, more ...string) []byte {
	const font = "<< /Type /Font /Subtype /Type1 /BaseFont /Helvetica /Encoding /WinAnsiEncoding " +
		"/FirstChar 32 /LastChar 255 /Widths [%s] >>"
	const pageTree = "<< /Type /Pages /Kids [%s] /Count %d /MediaBox [0 0 595 842] " +
		"/Resources << /Font << /F1 3 0 R /F2 4 0 R >> /XObject << /X1 4 0 R >> >> >>"

	objects := []string{"<< /Type /Catalog /Pages 2 0 R >>", "", fmt.Sprintf(font, strings.Repeat("500 ", 224))}
	objects = append(objects, more...)
	kids := ""
	for _, page := range pages {
		number := len(objects) + 1
		kids += fmt.Sprintf("%d 0 R ", number)
		objects = append(objects,
			fmt.Sprintf("<< /Type /Page /Parent 2 0 R /Contents %d 0 R %s >>", number+1, page.entries),
			pdfStream("", page.operators))
	}
	objects[1] = fmt.Sprintf(pageTree, kids, len(pages))

	file, index := []byte("%PDF-1.4\n"), ""
	for i, object := range objects {
		index += fmt.Sprintf("%010d 00000 n \n", len(file))
		file = fmt.Appendf(file, "%d 0 obj\n%s\nendobj\n", i+1, object)
	}

	const ending = "xref\n0 %[1]d\n0000000000 65535 f \n%[2]s" +
		"trailer\n<< /Size %[1]d /Root 1 0 R >>\nstartxref\n%[3]d\n%%%%EOF\n"
	return fmt.Appendf(file, ending, len(objects)+1, index, len(file))
}

func pdfStream(entries, content string) string {
	return fmt.Sprintf("<< %s /Length %d >>\nstream\n%s\nendstream", entries, len(content), content)
}

func textAt(x, y int, text string) string {
	return fmt.Sprintf("BT /F1 11 Tf %d %d Td (%s) Tj ET\n", x, y, text)
}

func checkPDFText(t *testing.T, name string, file []byte, want string) {
	t.Helper()

	if parsed, err := minutesdraft.Read("x.pdf", file); err != nil || parsed.Text != want {
		t.Errorf("%s: got %q, %v; want %q", name, parsed.GetText(), err, want)
	}
}

func TestPDF_KeepsTextOrMarksItsLoss(t *testing.T) {
	t.Parallel()
	const image = "BI /W 4 /H 1 /BPC 8 /CS /G ID (\x80<\xff\nEI\n"
	const field = "/Annots [<< /Subtype /Widget /F %d /Rect [72 686 172 700] /AP << /N 4 0 R >> >>]"

	first, second := textAt(72, 700, "uno"), textAt(72, 686, "due")
	plain := pageOf(first + second)
	twoPages := pdfOf([]pdfPage{{operators: first}, {operators: second}})
	withField := func(flags int) []byte {
		appearance := pdfStream("/Subtype /Form /BBox [0 0 100 14]", textAt(0, 0, "due"))
		return pdfOf([]pdfPage{{entries: fmt.Sprintf(field, flags), operators: first}}, appearance)
	}

	for name, c := range map[string]struct {
		file []byte
		want string
	}{
		"inline image":        {pageOf(first + image + second), "uno\ndue"},
		"form object":         {pageOf(first+"/X1 Do", pdfStream("/Subtype /Form", second)), "uno\ndue"},
		"filled field":        {withField(0), "uno\ndue"},
		"hidden field":        {withField(2), "uno"},
		"version 2.0":         {bytes.Replace(plain, []byte("1.4"), []byte("2.0"), 1), "uno\ndue"},
		"bytes before":        {append([]byte("\ufeff\r\n"), plain...), "uno\ndue"},
		"bytes after the end": {append(bytes.Clone(plain), make([]byte, 300)...), "uno\ndue"},
		"wrong offsets":       {bytes.Replace(plain, []byte("\n"), []byte("\n% a comment\n"), 1), "uno\ndue"},
		"scanned page":        {pdfOf([]pdfPage{{operators: first}, {operators: image}}), "uno\n\n\ufffd\n"},
		"missing page":        {bytes.Replace(twoPages, []byte("6 0 R ]"), []byte("9 0 R ]"), 1), "uno\n\n\ufffd\n"},
		"missing content":     {bytes.Replace(twoPages, []byte("7 0 R"), []byte("9 0 R"), 1), "uno\n\n\ufffd\n"},
	} {
		checkPDFText(t, name, c.file, c.want)
	}
}

func TestPDF_DecodesOrMarksEachCharacter(t *testing.T) {
	t.Parallel()
	const composite = "<< /Type /Font /Subtype /Type0 /BaseFont /%[1]s /Encoding /Identity-H /ToUnicode 5 0 R " +
		"/DescendantFonts [<< /Type /Font /Subtype /CIDFontType2 /BaseFont /%[1]s /DW 500 >>] >>"
	const wingdings = "<< /Type /Font /Subtype /TrueType /BaseFont /ABCDEF+Wingdings /Encoding /WinAnsiEncoding >>"
	const bitmaps = "<< /Type /Font /Subtype /Type3 /FontBBox [0 0 500 700] /FontMatrix [.001 0 0 .001 0 0] " +
		"/FirstChar 65 /LastChar 66 /Widths [500 500] /Encoding << /Differences [65 /a65 /a66] >> " +
		"/CharProcs << /a65 6 0 R /a66 6 0 R >> >>"

	unicodeMap := pdfStream("", "2 beginbfchar <0041> <00660069> <0042> <D83DDC4D> endbfchar")
	bitmap := pdfStream("", "500 0 0 0 500 700 d1 0 0 500 700 re f")
	for name, c := range map[string]struct{ font, codes, want string }{
		"ligature":           {fmt.Sprintf(composite, "Arial"), "0041", "fi"},
		"surrogate pair":     {fmt.Sprintf(composite, "Arial"), "00410042", "fi👍"},
		"unmapped character": {fmt.Sprintf(composite, "Arial"), "00410043", "fi\ufffd"},
		"unmapped symbol":    {fmt.Sprintf(composite, "SymbolMT"), "0043", "•"},
		"checkboxes":         {wingdings, "fea8", "☑☐"},
		"bitmap font of TeX": {bitmaps, "4142", "AB"},
	} {
		file := pageOf("BT /F2 11 Tf 72 700 Td <"+c.codes+"> Tj ET", c.font, unicodeMap, bitmap)
		checkPDFText(t, name, file, c.want)
	}
}

func TestPDF_ReadsTextInEveryDirection(t *testing.T) {
	t.Parallel()

	// The first line is full, so the second one continues it.
	full := strings.Repeat("Parole ", 10) + "Fine."
	text := textAt(72, 500, full) + textAt(72, 486, "Altro.") + textAt(72, 472, "Ugo") + textAt(300, 472, "Leo")
	want := full + " Altro.\nUgo\tLeo"

	for name, page := range map[string]pdfPage{
		"turned in the viewer": {"/Rotate 90", text},
		"drawn upwards":        {"/Rotate 90 /MediaBox [0 0 842 595]", "0 1 -1 0 842 0 cm " + text},
		"drawn downwards":      {"/MediaBox [0 0 842 595]", "0 -1 1 0 0 595 cm " + text},
		"upside down":          {"", "-1 0 0 -1 595 842 cm " + text},
	} {
		checkPDFText(t, name, pdfOf([]pdfPage{page}), want)
	}

	const stamp = "BT /F1 11 Tf 0 1 -1 0 30 460 Tm (Protocollo 12) Tj ET\n"
	checkPDFText(t, "stamp in the margin", pageOf(stamp+text), want+"\n\nProtocollo 12")
}

func TestPDF_FindsTheSpaceAfterAnItalicF(t *testing.T) {
	t.Parallel()

	const italic = "<< /Type /Font /Subtype /Type1 /BaseFont /Times-Italic >>"
	file := pageOf("BT /F2 11 Tf 72 700 Td [(staff) -250 (medico)] TJ ET", italic)
	checkPDFText(t, "no space character", file, "staff medico")
}

func TestPDF_IsRefusedWithItsReason(t *testing.T) {
	t.Parallel()

	pages := func(count int, operators string) []byte {
		return pdfOf(slices.Repeat([]pdfPage{{operators: operators}}, count))
	}
	word := textAt(72, 700, "uno")

	for name, c := range map[string]struct {
		file []byte
		want string
	}{
		"200 pages":        {pages(200, word), ""},
		"201 pages":        {pages(201, word), "draft/too-long"},
		"much text":        {pages(101, textAt(72, 700, strings.Repeat("ab", 1000))), "draft/too-many-characters"},
		"only pictures":    {pages(2, "BI /W 1 /H 1 /BPC 8 /CS /G ID a\nEI"), "draft/no-text"},
		"no readable page": {bytes.Replace(pages(1, word), []byte("[4 0 R"), []byte("[9 0 R"), 1), "draft/broken"},
	} {
		if _, err := minutesdraft.Read("x.pdf", c.file); decider.CodeOf(err) != c.want {
			t.Errorf("%s: got %v, want the code %q", name, err, c.want)
		}
	}
}

func TestPDF_LaysOutParagraphsAndColumns(t *testing.T) {
	t.Parallel()
	const long = "Dopo una lunga discussione il gruppo ha deciso di com"

	for name, c := range map[string]struct{ page, want string }{
		"narrow paragraph": {textAt(72, 700, long+"-") + textAt(72, 686, "prare la tenda."), long + "prare la tenda."},
		"superscript": {
			textAt(72, 700, "the 8") + "BT /F1 7 Tf 99.5 704 Td (th) Tj ET\n" + textAt(112, 700, "of May"), "the 8th of May",
		},
		"loose accents":       {textAt(72, 700, "Niccol`o `e gia` qui"), "Niccolò è già qui"},
		"aligned with spaces": {textAt(72, 700, "Ugo Bassi            Leo Dini"), "Ugo Bassi\tLeo Dini"},
		"empty cells": {
			textAt(72, 700, "Nome") + textAt(222, 700, "Presente") + textAt(372, 700, "Assente") +
				textAt(72, 684, "Ada Riva") + textAt(222, 684, "X") + textAt(72, 668, "Bruno Sasso") + textAt(372, 668, "X"),
			"Nome\tPresente\tAssente\nAda Riva\tX\t\nBruno Sasso\t\tX",
		},
		"no heading over names": {
			textAt(250, 700, "Presente") + textAt(400, 700, "Assente") + textAt(72, 686, "Ugo Bassi") + textAt(260, 686, "X") +
				textAt(72, 672, "Pia Conti") + textAt(410, 672, "X"),
			"\tPresente\tAssente\nUgo Bassi\tX\t\nPia Conti\t\tX",
		},
	} {
		checkPDFText(t, name, pageOf(c.page), c.want)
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

		checkPDFText(t, font, file, want)
	}
}

// The benchmark leaves out the compilation of PDFium, which each process does once.
func BenchmarkPDF_TenFullPages(b *testing.B) {
	var page pdfPage
	for y := 760; y > 200; y -= 14 {
		page.operators += textAt(72, y, strings.Repeat("Parole ", 10))
	}
	file := pdfOf(slices.Repeat([]pdfPage{page}, 10))
	if _, err := minutesdraft.Read("x.pdf", file); err != nil {
		b.Fatal(err)
	}

	for b.Loop() {
		if _, err := minutesdraft.Read("x.pdf", file); err != nil {
			b.Fatal(err)
		}
	}
}
