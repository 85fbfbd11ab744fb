package doc

import (
	"fmt"
	"io"
	"slices"
	"strings"
)

const keepWithNextXML = `<w:keepNext/>`

// DOCX writes the letter as a Word file.
func (l Letter) DOCX(w io.Writer, loc Locale) error {
	file := &docx{officeDocument: newOfficeDocument(loc, Document{Title: Plain(l.Title), Paper: &Paper{}})}
	for _, line := range l.Heading {
		file.paragraph("Letterhead", line, "")
	}
	dateTab := fmt.Sprintf(`<w:tabs><w:tab w:val="right" w:pos="%d"/></w:tabs>`, textWidth)
	file.paragraph("Title", Line{{Text: l.Title + "\t"}, {Text: l.Date, Quiet: true}}, dateTab)
	for _, line := range l.Opening {
		file.paragraph("Prose", line, "")
	}
	senderTab := fmt.Sprintf(`<w:tabs><w:tab w:val="right" w:leader="dot" w:pos="%d"/></w:tabs>`, textWidth)
	file.paragraph("Prose", Plain(l.Sender+" \t"), senderTab+`<w:spacing w:before="180"/>`)

	for _, request := range l.Requests {
		file.paragraph("Heading2", Plain(request.Title), "")
		if len(request.Slip) == 0 {
			continue
		}

		file.paragraph("Prose", Line{{Text: request.Note, Quiet: true}}, keepWithNextXML)
		if request.Reason != "" {
			file.paragraph("Prose", UserText(request.Reason), keepWithNextXML)
		}
		file.slip(request.Slip)
	}
	file.signatures(l.Signatures)
	file.paragraph("Prose", Plain(l.Closing), "")

	format := docxFormat
	if l.Strip != nil {
		file.strip(l.Strip)
		format.entries = append(slices.Clip(format.entries), "word/picture.png")
	}
	return format.Write(w, file)
}

// slip draws each line to write on as the dots that lead to a tab stop.
func (f *docx) slip(rows [][]SlipField) {
	const width, innerWidth, firstOfTwoLines = textWidth - 85, textWidth - 300, textWidth * 3 / 5
	const tabStop = `<w:tab w:val="right" w:leader="dot" w:pos="%d"/>`

	f.beginFixedTable([]int{width}, strings.ReplaceAll(tableBordersXML, "90A4AE", "000000"))
	f.Body.WriteString(`<w:tr><w:trPr><w:cantSplit/></w:trPr><w:tc>`)
	for _, row := range rows {
		var text, stops string
		for i, field := range row {
			if i > 0 {
				text += "\u2003\u2003"
			}
			if field.HasBox {
				text += "☐ "
			}
			text += field.Label
			if field.HasLine {
				text += " \t"
			}
			if field.HasLine && i < len(row)-1 {
				stops = fmt.Sprintf(`<w:tab w:val="left" w:leader="dot" w:pos="%d"/>`, firstOfTwoLines)
			}
		}

		stops += fmt.Sprintf(tabStop, innerWidth)
		f.paragraph("", Plain(text), `<w:tabs>`+stops+`</w:tabs><w:spacing w:before="180" w:after="60"/>`)
	}
	f.Body.WriteString(`</w:tc></w:tr></w:tbl>`)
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
	const cutLine = `<w:pBdr><w:top w:val="dashed" w:sz="8" w:space="2" w:color="000000"/></w:pBdr>`

	f.Picture = string(strip.QR)
	f.paragraph("Prose", Line{{Text: strip.Cut, Quiet: true}}, keepWithNextXML+cutLine+`<w:spacing w:before="200"/>`)
	f.beginFixedTable([]int{pictureWidth, textWidth - pictureWidth}, "")
	fmt.Fprintf(f.Body, `<w:tr><w:trPr><w:cantSplit/></w:trPr><w:tc>`+pictureXML+`</w:tc>`, escapeXML(strip.QRName))

	text := Strong(strip.Title).Add("\n", Piece{Text: strip.Address, Href: strip.Address}).Add("\n" + strip.Note)
	f.cell(textWidth-pictureWidth, `<w:vAlign w:val="center"/>`, text, "")
	f.Body.WriteString(`</w:tr></w:tbl>`)
	f.paragraph("Gap", nil, "")
}
