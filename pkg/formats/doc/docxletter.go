package doc

import (
	"fmt"
	"io"
	"slices"
	"strings"
)

// DOCX writes the letter as a Word file.
func (l Letter) DOCX(w io.Writer, loc Locale) error {
	file := &docx{officeDocument: newOfficeDocument(loc, Document{Title: Plain(l.Subject), Paper: &Paper{}})}
	for _, line := range l.Heading {
		file.paragraph("Letterhead", line, "")
	}
	file.paragraph("Prose", Plain(l.Date), `<w:spacing w:before="120" w:after="0"/><w:jc w:val="right"/>`)
	file.paragraph("Prose", Plain(l.Addressee), "")
	file.paragraph("Subject", Plain(l.Subject), "")
	for _, line := range l.Opening {
		file.paragraph("Prose", line, "")
	}

	for _, request := range l.Requests {
		file.paragraph("Request", Plain(request.Title), "")
		if len(request.Slip) == 0 {
			continue
		}

		details := Line{{Text: request.Note, Quiet: true}}
		if request.Note != "" && request.Reason != "" {
			details = details.Add("\n")
		}
		file.paragraph("Prose", append(details, UserText(request.Reason)...), keepWithNextXML+`<w:keepLines/>`)
		file.slip(request.Slip)
	}
	file.letterEnd(l)

	format := docxFormat
	if l.Strip != nil {
		format.entries = append(slices.Clip(format.entries), "word/picture.png")
	}
	return format.Write(w, file)
}

// unbrokenCellXML begins an invisible table of one cell, which no page break divides.
const unbrokenCellXML = `<w:tbl><w:tblPr><w:tblW w:w="%d" w:type="dxa"/><w:tblLayout w:type="fixed"/>` +
	`<w:tblCellMar><w:left w:w="0" w:type="dxa"/><w:right w:w="0" w:type="dxa"/></w:tblCellMar></w:tblPr>` +
	`<w:tblGrid><w:gridCol w:w="%[1]d"/></w:tblGrid><w:tr><w:trPr><w:cantSplit/></w:trPr><w:tc>`

// letterEnd uses a table, because LibreOffice sometimes breaks a chain of paragraphs that are kept with the next.
func (f *docx) letterEnd(l Letter) {
	f.keepEndingWithNext()
	fmt.Fprintf(f.Body, unbrokenCellXML, textWidth)
	f.paragraph("Prose", Plain(l.Greeting), `<w:spacing w:before="200"/>`)
	f.paragraph("Prose", Plain(l.Sender),
		signatureRuleXML+fmt.Sprintf(`<w:spacing w:before="480"/><w:ind w:left="%d"/>`, textWidth-signatureWidth))

	f.paragraph("Prose", Plain(l.Return), `<w:spacing w:before="120"/>`)
	f.slip(l.Respondent)
	if l.Strip != nil {
		f.strip(l.Strip)
	}
	f.Body.WriteString(`</w:tc></w:tr></w:tbl>` + lastParagraphXML)
}

// slip is one paragraph with a border, because LibreOffice neither keeps a table of one row with what follows, nor
// several bordered paragraphs together.
func (f *docx) slip(rows [][]SlipField) {
	var lines []string
	for _, row := range rows {
		lines = append(lines, slipRow(row))
	}
	f.paragraph("Slip", Plain(strings.Join(lines, "\n")), "")
}

// slipRow types the dots of a line in mid-row, because all rows share one tab stop, at their end.
func slipRow(row []SlipField) string {
	const dotsInMidRow, dotsPerLetter = 90, 2

	var fields []string
	for i, field := range row {
		text := field.Label
		if field.HasBox {
			text = "☐ " + text
		}
		if field.HasLine && i == len(row)-1 {
			text += " \t"
		} else if field.HasLine {
			text += " " + strings.Repeat(".", max(0, dotsInMidRow-dotsPerLetter*len(text)))
		}
		fields = append(fields, text)
	}
	return strings.Join(fields, "\u2003\u2003")
}

// pictureXML shows word/picture.png, 3 cm wide, with a description.
const pictureXML = `<w:p><w:r><w:drawing>` +
	`<wp:inline xmlns:wp="http://schemas.openxmlformats.org/drawingml/2006/wordprocessingDrawing">` +
	`<wp:extent cx="1080000" cy="1080000"/><wp:docPr id="1" name="QR" descr="%s"/>` +
	`<a:graphic xmlns:a="http://schemas.openxmlformats.org/drawingml/2006/main">` +
	`<a:graphicData uri="http://schemas.openxmlformats.org/drawingml/2006/picture">` +
	`<pic:pic xmlns:pic="http://schemas.openxmlformats.org/drawingml/2006/picture">` +
	`<pic:nvPicPr><pic:cNvPr id="1" name="QR"/><pic:cNvPicPr/></pic:nvPicPr>` +
	`<pic:blipFill><a:blip r:embed="picture"/><a:stretch><a:fillRect/></a:stretch></pic:blipFill>` +
	`<pic:spPr><a:xfrm><a:off x="0" y="0"/><a:ext cx="1080000" cy="1080000"/></a:xfrm>` +
	`<a:prstGeom prst="rect"><a:avLst/></a:prstGeom></pic:spPr>` +
	`</pic:pic></a:graphicData></a:graphic></wp:inline></w:drawing></w:r></w:p>`

func (f *docx) strip(strip *LinkStrip) {
	const pictureWidth = 1950
	const noteWidth = textWidth - pictureWidth - 170
	const cutLine = `<w:pBdr><w:top w:val="dashed" w:sz="8" w:space="2" w:color="000000"/></w:pBdr>`

	f.Picture = string(strip.QR)
	f.paragraph("Prose", Line{{Text: strip.Cut, Quiet: true}}, cutLine+`<w:spacing w:before="200"/>`)
	f.beginFixedTable([]int{pictureWidth, noteWidth}, "")
	fmt.Fprintf(f.Body, `<w:tr><w:trPr><w:cantSplit/></w:trPr><w:tc>`+pictureXML+`</w:tc>`, escapeXML(strip.QRName))

	text := Strong(strip.Title).Add("\n", Piece{Text: strip.Address, Href: strip.Address}).Add("\n" + strip.Note)
	f.cell(noteWidth, `<w:vAlign w:val="center"/>`, text, "")
	f.Body.WriteString(`</w:tr></w:tbl>` + lastParagraphXML)
}
