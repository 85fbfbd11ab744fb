package doc

import (
	"fmt"
	"io"
	"strings"
)

// Documents as OpenDocument (ISO/IEC 26300), for LibreOffice.

const ODFNamespaces = `xmlns:office="urn:oasis:names:tc:opendocument:xmlns:office:1.0" xmlns:text="urn:oasis:names:tc:opendocument:xmlns:text:1.0" xmlns:table="urn:oasis:names:tc:opendocument:xmlns:table:1.0" ` +
	`xmlns:style="urn:oasis:names:tc:opendocument:xmlns:style:1.0" xmlns:fo="urn:oasis:names:tc:opendocument:xmlns:xsl-fo-compatible:1.0" xmlns:xlink="http://www.w3.org/1999/xlink" ` +
	`xmlns:dc="http://purl.org/dc/elements/1.1/" office:version="1.3"`

const odtKind = "application/vnd.oasis.opendocument.text"

// ODT writes a document as a LibreOffice file.
func ODT(w io.Writer, loc Locale, document Document) error {
	file := &odt{}
	file.paragraph("Title", document.Title)
	file.paragraph("Subtitle", Plain(document.Kind))
	file.blocks(document.Blocks)
	language, country := officeLanguage(loc)

	return WriteZip(w, []ZipEntry{
		{"mimetype", odtKind},
		{"META-INF/manifest.xml", XMLHead +
			`<manifest:manifest xmlns:manifest="urn:oasis:names:tc:opendocument:xmlns:manifest:1.0" manifest:version="1.3"><manifest:file-entry manifest:full-path="/" manifest:media-type="` + odtKind + `"/>` +
			`<manifest:file-entry manifest:full-path="content.xml" manifest:media-type="text/xml"/><manifest:file-entry manifest:full-path="styles.xml" manifest:media-type="text/xml"/><manifest:file-entry manifest:full-path="meta.xml" manifest:media-type="text/xml"/></manifest:manifest>`},
		{
			"meta.xml",
			XMLHead + `<office:document-meta ` + ODFNamespaces + `><office:meta><dc:title>` +
				EscapeXML(PlainText(document.Title)) +
				`</dc:title><dc:language>` + language + "-" + country + `</dc:language></office:meta></office:document-meta>`,
		},
		{"styles.xml", XMLHead + odtStyles(language, country)},
		{"content.xml", XMLHead + `<office:document-content ` + ODFNamespaces +
			`><office:automatic-styles><style:style style:name="Strong" style:family="text"><style:text-properties fo:font-weight="bold"/></style:style>` +
			`<style:style style:name="Rest" style:family="paragraph" style:parent-style-name="Subtitle"><style:paragraph-properties fo:break-before="page"/></style:style>` +
			`<style:style style:name="Cell" style:family="table-cell"><style:table-cell-properties fo:border="0.5pt solid #90a4ae" fo:padding="0.15cm"/></style:style>` +
			odtList("Bullets", `<text:list-level-style-bullet text:level="1" text:bullet-char="•">`, "bullet") +
			odtList(
				"Numbers", `<text:list-level-style-number text:level="1" style:num-format="1" style:num-suffix=".">`, "number",
			) +
			`</office:automatic-styles><office:body><office:text>` + file.String() +
			`</office:text></office:body></office:document-content>`},
	})
}

func odtList(name, level, kind string) string {
	return `<text:list-style style:name="` + name + `">` + level +
		`<style:list-level-properties text:list-level-position-and-space-mode="label-alignment"><style:list-level-label-alignment text:label-followed-by="listtab" fo:text-indent="-0.6cm" fo:margin-left="0.6cm"/></style:list-level-properties></text:list-level-style-` + kind + `></text:list-style>`
}

func odtStyles(language, country string) string {
	var text strings.Builder
	fmt.Fprintf(
		&text,
		`<office:document-styles %s><office:styles><style:default-style style:family="paragraph"><style:paragraph-properties fo:margin-bottom="0.2cm"/><style:text-properties fo:font-family="Calibri, Carlito, Arial, sans-serif" fo:font-size="11pt" fo:language="%s" fo:country="%s"/></style:default-style>`, ODFNamespaces, language, country,
	)

	style := func(name, paragraph, run string) {
		fmt.Fprintf(
			&text,
			`<style:style style:name="%s" style:family="paragraph"><style:paragraph-properties %s/><style:text-properties %s/></style:style>`, name, paragraph, run,
		)
	}

	style("Standard", "", "")
	style("Title", "", `fo:font-size="18pt" fo:font-weight="bold"`)
	style("Subtitle", "", `fo:color="#455a64"`)

	for level, size := range []int{15, 13, 12, 11, 11, 11} {
		style(
			fmt.Sprintf("Heading_20_%d", level+1),
			`fo:keep-with-next="always" fo:margin-top="0.5cm"`, fmt.Sprintf(`fo:font-size="%dpt" fo:font-weight="bold"`, size),
		)
	}

	style("Caption", `fo:keep-with-next="always"`, `fo:font-style="italic"`)
	style("Notice", `fo:border-left="2pt solid #a66300" fo:padding-left="0.3cm"`, "")
	text.WriteString(`</office:styles><office:automatic-styles><style:page-layout style:name="A4"><style:page-layout-properties fo:page-width="21cm" fo:page-height="29.7cm" fo:margin="2cm"/></style:page-layout></office:automatic-styles>` +
		`<office:master-styles><style:master-page style:name="Standard" style:page-layout-name="A4"/></office:master-styles></office:document-styles>`)

	return text.String()
}

// odt is a document under construction.
type odt struct{ strings.Builder }

func (x *odt) paragraph(style string, l Line) {
	x.WriteString(`<text:p text:style-name="` + style + `">`)
	x.line(l)
	x.WriteString(`</text:p>`)
}

func (x *odt) line(l Line) {
	for _, piece := range l {
		open, close := "", ""
		if piece.Strong {
			open, close = `<text:span text:style-name="Strong">`, `</text:span>`
		}
		if strings.Contains(piece.Href, "://") {
			open, close = open+`<text:a xlink:type="simple" xlink:href="`+EscapeXML(piece.Href)+`">`, `</text:a>`+close
		}

		x.WriteString(open)
		for i, words := range splitLines(piece.isolated()) {
			if i > 0 {
				x.WriteString(`<text:line-break/>`)
			}
			x.WriteString(encodeSpaces(words))
		}

		x.WriteString(close)
	}
}

// encodeSpaces encodes spaces, because OpenDocument drops those at the ends and merges repeated ones.
func encodeSpaces(words string) string {
	var text strings.Builder
	for i, part := range strings.Split(EscapeXML(words), " ") {
		if i > 0 {
			text.WriteString(`<text:s/>`)
		}
		text.WriteString(part)
	}

	return text.String()
}

func (x *odt) blocks(blocks []Block) {
	for _, block := range blocks {
		switch {
		case block.Section != nil:
			level := block.Section.Level - 1
			fmt.Fprintf(x, `<text:h text:style-name="Heading_20_%d" text:outline-level="%d">`, level, level)
			x.line(block.Section.Title)
			x.WriteString(`</text:h>`)
			x.blocks(block.Section.Blocks)
		case block.Fold != nil:
			x.paragraph("Rest", Plain(block.Fold.Title))
			x.blocks(block.Fold.Blocks)
		case block.Para != nil && block.Para.Class == "notice":
			x.paragraph("Notice", block.Para.Line)
		case block.Para != nil:
			x.paragraph("Standard", block.Para.Line)
		case block.List != nil:
			style := "Bullets"
			if block.List.Numbered {
				style = "Numbers"
			}

			x.WriteString(`<text:list text:style-name="` + style + `">`)
			for _, l := range block.List.Items {
				x.WriteString(`<text:list-item>`)
				x.paragraph("Standard", l)
				x.WriteString(`</text:list-item>`)
			}

			x.WriteString(`</text:list>`)
		case block.Table != nil:
			x.table(block.Table)
		case block.Code != nil:
			x.paragraph("Standard", Plain(block.Code.Text))
		}

		for _, f := range block.Facts {
			for i, l := range f.Values {
				if i == 0 {
					l = append(Line{{Text: f.Name + ": ", Strong: true}}, l...)
				}
				x.paragraph("Standard", l)
			}
		}
	}
}

func (x *odt) table(table *Table) {
	if table.Caption != "" {
		x.paragraph("Caption", Plain(table.Caption))
	}

	fmt.Fprintf(x, `<table:table><table:table-column table:number-columns-repeated="%d"/>`, max(1, len(table.Columns)))

	row := func(cells []Line) {
		x.WriteString(`<table:table-row>`)
		for _, c := range cells {
			x.WriteString(`<table:table-cell table:style-name="Cell" office:value-type="string">`)
			x.paragraph("Standard", c)
			x.WriteString(`</table:table-cell>`)
		}
		x.WriteString(`</table:table-row>`)
	}

	var heads []Line
	for _, c := range table.Columns {
		heads = append(heads, Strong(c))
	}

	x.WriteString(`<table:table-header-rows>`)
	row(heads)
	x.WriteString(`</table:table-header-rows>`)

	for _, cells := range table.Rows {
		row(cells)
	}

	x.WriteString(`</table:table><text:p text:style-name="Standard"/>`)
}
