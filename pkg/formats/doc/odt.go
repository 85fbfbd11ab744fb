package doc

import (
	_ "embed"
	"fmt"
	"io"
	"strings"
)

// Documents as OpenDocument (ISO/IEC 26300), for LibreOffice.

const odfNamespaces = `xmlns:office="urn:oasis:names:tc:opendocument:xmlns:office:1.0" ` +
	`xmlns:text="urn:oasis:names:tc:opendocument:xmlns:text:1.0" ` +
	`xmlns:table="urn:oasis:names:tc:opendocument:xmlns:table:1.0" ` +
	`xmlns:style="urn:oasis:names:tc:opendocument:xmlns:style:1.0" ` +
	`xmlns:fo="urn:oasis:names:tc:opendocument:xmlns:xsl-fo-compatible:1.0" ` +
	`xmlns:xlink="http://www.w3.org/1999/xlink" xmlns:dc="http://purl.org/dc/elements/1.1/" office:version="1.3"`

//go:embed odt.xml
var odtTemplates string

var odtFormat = NewOfficeFormat(odtTemplates,
	"mimetype", "META-INF/manifest.xml", "meta.xml", "styles.xml", "content.xml")

// odt accumulates the XML of an OpenDocument text file while it is being written.
type odt struct {
	officeDocument
	// Styles accumulates the XML of the automatic styles.
	Styles     *strings.Builder
	styleNames map[string]string
}

// ODT writes a document as a LibreOffice file.
func ODT(w io.Writer, loc Locale, document Document) error {
	file := &odt{newOfficeDocument(loc, document), &strings.Builder{}, map[string]string{}}
	writeDocument(file, document)
	return odtFormat.Write(w, file)
}

// PageNumber returns the part of the footer that numbers the page.
func (f *odt) PageNumber() string {
	return f.pageNumberXML(`<text:page-number text:select-page="current">1</text:page-number>`,
		`<text:page-count>1</text:page-count>`)
}

func (f *odt) blocks(blocks []Block) {
	for _, block := range blocks {
		switch {
		case block.Section != nil:
			level := block.Section.Level - 1 // sections start at level 2 (<h2>), but ODT headings start at 1
			// In a style name, "_20_" encodes a space.
			f.reportHeading("Heading_20_"+Itoa(level), level, block.Section.Title)
			f.blocks(block.Section.Blocks)
		case block.Fold != nil:
			f.paragraph("Rest", Plain(block.Fold.Title)) // a collapsible section; its style starts a new page
			f.blocks(block.Fold.Blocks)
		case block.Para != nil && block.Para.Class == "notice":
			f.paragraph("Notice", block.Para.Line)
		case block.Para != nil:
			f.paragraph("Standard", block.Para.Line)
		case block.List != nil:
			style := "Bullets"
			if block.List.Numbered {
				style = "Numbers"
			}
			f.list(style, "Standard", block.List.Items)
		case block.AreOutcomes:
			f.labelled("Outcome", block.Facts)
			continue
		case block.AreRoll:
			f.labelled("Roll", block.Facts)
			continue
		case block.Prose != nil:
			f.prose(block.Prose)
		case block.Signatures != nil:
			f.signatures(block.Signatures)
		case block.Table != nil:
			f.table(block.Table)
		case block.Code != nil:
			f.paragraph("Standard", Plain(block.Code.Text))
		}

		for _, line := range factLines(block.Facts) {
			f.paragraph("Standard", line)
		}
	}
}

func (f *odt) labelled(style string, facts []Fact) {
	for _, fact := range facts {
		f.Body.WriteString(`<text:p text:style-name="` + style + `">`)
		f.line(Strong(fact.Name))
		for i, line := range fact.Values {
			if i == 0 {
				f.Body.WriteString(`<text:tab/>`)
			} else {
				f.Body.WriteString(`<text:line-break/>`)
			}
			f.line(line)
		}
		f.Body.WriteString(`</text:p>`)
	}
}

func (f *odt) table(table *Table) {
	if table.Caption != "" {
		f.paragraph("Caption", Plain(table.Caption))
	}

	columnCount := max(1, len(table.Columns))
	fmt.Fprintf(f.Body, `<table:table><table:table-column table:number-columns-repeated="%d"/>`, columnCount)

	writeRow := func(cells []Line) {
		f.Body.WriteString(`<table:table-row>`)
		for _, cell := range cells {
			f.cell("Cell", "Standard", cell)
		}
		f.Body.WriteString(`</table:table-row>`)
	}

	f.Body.WriteString(`<table:table-header-rows>`)
	writeRow(table.headings())
	f.Body.WriteString(`</table:table-header-rows>`)

	for _, cells := range table.Rows {
		writeRow(cells)
	}

	f.Body.WriteString(`</table:table><text:p text:style-name="Standard"/>`)
}
