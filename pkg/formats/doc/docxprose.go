package doc

import (
	"fmt"
	"slices"

	"tavolo/pkg/text/locale"
)

// indentStep is one level of a list or an indent, in twentieths of a point. docx.xml and odt.xml use the same.
const indentStep = 425

// paragraphGap shows where a paragraph begins, in twentieths of a point.
const paragraphGap = 110

// maxListLevel is the deepest level that Word has, counted from 0.
const maxListLevel = 8

// numberedList needs an id of its own, so that it restarts.
type numberedList struct{ ID, Level, Start, Numbering int }

var wordNumberFormats = map[string]string{
	"1": "decimal", "a": "lowerLetter", "A": "upperLetter", "i": "lowerRoman", "I": "upperRoman",
}

// NumberFormat returns Word's name for a kind of numbers.
func (*docx) NumberFormat(style locale.Numbering) string { return wordNumberFormats[style.One()] }

// listXML returns the properties of the paragraphs of a new list, which has bullets if firstNumber is 0.
func (f *docx) listXML(level, firstNumber int, style locale.Numbering) string {
	id, level := bulletNumberingID, min(level, maxListLevel)
	if firstNumber > 0 {
		id = bulletNumberingID + 1 + len(f.NumberedLists)
		f.NumberedLists = append(f.NumberedLists, numberedList{
			ID: id, Level: level, Start: firstNumber, Numbering: f.numberingIndex(style),
		})
	}
	return fmt.Sprintf(`<w:numPr><w:ilvl w:val="%d"/><w:numId w:val="%d"/></w:numPr>`, level, id)
}

func (f *docx) prose(parts []ProsePart, level int) {
	for _, part := range parts {
		for range part.BlankLines {
			f.paragraph("Prose", nil, "")
		}

		switch {
		case part.Outline != nil:
			listXML := f.listXML(level, part.Outline.FirstNumber, part.Outline.Numbering)
			for _, point := range part.Outline.Points {
				f.paragraph("Prose", point.Text, listXML)
				f.prose(point.Below, level+1)
			}
		case part.Grid != nil:
			for _, grid := range part.Grid.Parts() {
				f.grid(grid)
			}
		default:
			properties := fmt.Sprintf(`<w:ind w:left="%d"/>`, (level+part.Indent)*indentStep)
			if part.FollowsText {
				properties = fmt.Sprintf(`<w:spacing w:before="%d"/>`, paragraphGap) + properties
			}
			f.paragraph("Prose", part.Text, properties)
		}
	}
}

func (f *docx) grid(grid *Grid) {
	widths, fontSize := grid.columnWidths()
	if fontSize < bodyFontSize {
		f.fontSizeXML = fmt.Sprintf(`<w:sz w:val="%d"/>`, fontSize)
		defer func() { f.fontSizeXML = "" }()
	}

	writeRow := func(properties string, cells []Line) {
		f.Body.WriteString(`<w:tr><w:trPr>` + properties + `</w:trPr>`)
		for i, cell := range cells {
			alignment := ""
			if grid.HasFigures[i] {
				alignment = `<w:jc w:val="right"/>`
			}
			f.cell(widths[i], "", cell, alignment)
		}
		f.Body.WriteString(`</w:tr>`)
	}

	f.beginFixedTable(widths, tableBordersXML)
	if grid.Heading != nil {
		writeRow(`<w:tblHeader/>`, grid.strongHeading())
	}
	for _, cells := range grid.Rows {
		writeRow("", cells)
	}

	f.Body.WriteString(`</w:tbl>`)
	f.paragraph("Gap", nil, "") // Word joins tables that touch
}

// lastParagraphXML is there because neither a document nor a cell can end with a table. It is too low to begin a page.
const lastParagraphXML = `<w:p><w:pPr><w:spacing w:after="0" w:line="1" w:lineRule="exact"/></w:pPr></w:p>`

// signatureRuleXML draws the line to sign on above a paragraph.
const signatureRuleXML = `<w:pBdr><w:top w:val="single" w:sz="6" w:space="1" w:color="000000"/></w:pBdr>`

func (f *docx) signatures(labels []Line) {
	const label = keepWithNextXML + signatureRuleXML + `<w:spacing w:before="640"/>`

	f.keepEndingWithNext()
	f.beginFixedTable([]int{signatureWidth, signatureGap, signatureWidth}, "")
	for row := range slices.Chunk(labels, signaturesPerRow) {
		f.Body.WriteString(`<w:tr><w:trPr><w:cantSplit/></w:trPr>`)
		f.cell(signatureWidth, "", row[0], label)
		f.cell(signatureGap, "", nil, keepWithNextXML)
		if len(row) > 1 {
			f.cell(signatureWidth, "", row[1], label)
		} else {
			f.cell(signatureWidth, "", nil, keepWithNextXML)
		}
		f.Body.WriteString(`</w:tr>`)
	}

	f.Body.WriteString(`</w:tbl>` + lastParagraphXML)
}

func (f *docx) beginFixedTable(widths []int, borders string) {
	fmt.Fprintf(f.Body, `<w:tbl><w:tblPr><w:tblW w:w="%d" w:type="dxa"/>`, sumOf(widths))
	f.Body.WriteString(`<w:tblInd w:w="85" w:type="dxa"/>` + borders) // the border, not the text, is flush with the margin
	f.Body.WriteString(`<w:tblLayout w:type="fixed"/>` + cellMarginsXML + `</w:tblPr><w:tblGrid>`)
	for _, width := range widths {
		fmt.Fprintf(f.Body, `<w:gridCol w:w="%d"/>`, width)
	}
	f.Body.WriteString(`</w:tblGrid>`)
}

func (f *docx) cell(width int, borders string, line Line, properties string) {
	fmt.Fprintf(f.Body, `<w:tc><w:tcPr><w:tcW w:w="%d" w:type="dxa"/>%s</w:tcPr>`, width, borders)
	f.paragraph("Prose", line, properties)
	f.Body.WriteString(`</w:tc>`)
}
