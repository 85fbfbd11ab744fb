package doc

import (
	_ "embed"
	"fmt"
	"io"
	"strconv"
)

// Documents as Office Open XML (ECMA-376), for Word.

//go:embed docx.xml
var docxTemplates string

var docxFormat = NewOfficeFormat(docxTemplates,
	"[Content_Types].xml", "_rels/.rels", "docProps/core.xml", "word/_rels/document.xml.rels", "word/numbering.xml",
	"word/styles.xml", "word/footer.xml", "word/document.xml")

// docx accumulates the XML and the resources of a Word file while it is being written.
type docx struct {
	officeDocument
	// Links are the file's hyperlinks, in the order of their relationship ids.
	Links []string
	// NumberedLists have the ids that follow bulletNumberingID.
	NumberedLists []numberedList
	// Picture has the bytes of the file's one PNG, if it has one.
	Picture string
	// fontSizeXML is added to every text run while a table with a reduced font size is being written.
	fontSizeXML string
}

// bulletNumberingID is the Word numbering id that all bulleted lists share.
const bulletNumberingID = 1

// DOCX writes a document as a Word file.
func DOCX(w io.Writer, loc Locale, document Document) error {
	file := &docx{officeDocument: newOfficeDocument(loc, document)}
	writeDocument(file, document)
	return docxFormat.Write(w, file)
}

// PageNumber returns the runs of the footer that number the page.
func (f *docx) PageNumber() string {
	const begin, end = `<w:r><w:t xml:space="preserve">`, `</w:t></w:r>`
	field := func(name string) string {
		return end + `<w:fldSimple w:instr="` + name + `">` + begin + "1" + end + `</w:fldSimple>` + begin
	}
	return begin + f.pageNumberXML(field("PAGE"), field("NUMPAGES")) + end
}

func (f *docx) blocks(blocks []Block) {
	for _, block := range blocks {
		switch {
		case block.Section != nil: // Level starts at 2, as in HTML, but Word's heading styles start at 1
			f.paragraph("Heading"+strconv.Itoa(block.Section.Level-1), block.Section.Title, "")
			f.blocks(block.Section.Blocks)
		case block.Fold != nil:
			f.paragraph("Subtitle", Plain(block.Fold.Title), `<w:pageBreakBefore/>`)
			f.blocks(block.Fold.Blocks)
		case block.Para != nil && block.Para.Class == "notice":
			f.paragraph("Notice", block.Para.Line, "")
		case block.Para != nil:
			f.paragraph("", block.Para.Line, "")
		case block.List != nil:
			firstNumber := 0
			if block.List.Numbered {
				firstNumber = 1
			}
			listXML := f.listXML(0, firstNumber, "")
			for _, line := range block.List.Items {
				f.paragraph("", line, listXML)
			}
		case block.AreOutcomes:
			f.labelled("Outcome", block.Facts)
			continue
		case block.AreRoll:
			f.labelled("Roll", block.Facts)
			continue
		case block.Prose != nil:
			f.prose(block.Prose, 0)
		case block.Signatures != nil:
			f.signatures(block.Signatures)
		case block.Table != nil:
			f.table(block.Table)
		case block.Code != nil:
			f.paragraph("", Plain(block.Code.Text), "")
		}

		for _, line := range factLines(block.Facts) {
			f.paragraph("", line, "")
		}
	}
}

func (f *docx) labelled(style string, facts []Fact) {
	for _, fact := range facts {
		f.Body.WriteString(`<w:p><w:pPr><w:pStyle w:val="` + style + `"/></w:pPr>`)
		f.line(Strong(fact.Name))
		for i, line := range fact.Values {
			if i == 0 {
				f.Body.WriteString(`<w:r><w:tab/></w:r>`)
			} else {
				f.Body.WriteString(`<w:r><w:br/></w:r>`)
			}
			f.line(line)
		}
		f.Body.WriteString(`</w:p>`)
	}
}

const (
	borderXML       = ` w:val="single" w:sz="4" w:space="0" w:color="90A4AE"/>`
	tableBordersXML = `<w:tblBorders><w:top` + borderXML + `<w:left` + borderXML + `<w:bottom` + borderXML +
		`<w:right` + borderXML + `<w:insideH` + borderXML + `<w:insideV` + borderXML + `</w:tblBorders>`
	cellMarginsXML = `<w:tblCellMar><w:left w:w="85" w:type="dxa"/><w:right w:w="85" w:type="dxa"/></w:tblCellMar>`
)

func (f *docx) table(table *Table) {
	if table.Caption != "" {
		f.paragraph("Caption", Plain(table.Caption), "")
	}

	f.Body.WriteString(`<w:tbl><w:tblPr><w:tblW w:w="5000" w:type="pct"/>` + tableBordersXML + cellMarginsXML)
	f.Body.WriteString(`<w:tblLook w:firstRow="1" w:firstColumn="1"/></w:tblPr><w:tblGrid>`)

	widths, fontSize := table.columnWidths()
	for _, width := range widths {
		fmt.Fprintf(f.Body, `<w:gridCol w:w="%d"/>`, width)
	}
	if fontSize < bodyFontSize {
		f.fontSizeXML = fmt.Sprintf(`<w:sz w:val="%d"/>`, fontSize)
		defer func() { f.fontSizeXML = "" }()
	}

	f.Body.WriteString(`</w:tblGrid>`)

	writeRow := func(properties string, cells []Line) {
		f.Body.WriteString(`<w:tr><w:trPr><w:cantSplit/>` + properties + `</w:trPr>`)
		for _, cell := range cells {
			f.Body.WriteString(`<w:tc>`)
			f.paragraph("", cell, "")
			f.Body.WriteString(`</w:tc>`)
		}
		f.Body.WriteString(`</w:tr>`)
	}

	writeRow(`<w:tblHeader/>`, table.headings())
	for _, cells := range table.Rows {
		writeRow("", cells)
	}

	f.Body.WriteString(`</w:tbl><w:p/>`)
}
