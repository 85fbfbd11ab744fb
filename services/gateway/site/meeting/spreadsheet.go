package meeting

import (
	"fmt"
	"io"
	"strings"

	"tavolo/pkg/catalogue"
	"tavolo/services/gateway/site/doc"
)

// An empty table for the votes of a past session, with a row for each person and a column for each decision, in
// common spreadsheet formats. Package draft reads the filled table; a test verifies that both match.

// templateRows returns the cells. A column without votes is ignored on
// import, so the last heading contains an explanation.
func templateRows(loc doc.Locale) [][]string {
	if loc != catalogue.English {
		loc = catalogue.Italian
	}
	heading := func(name string) string { return catalogue.Exports.Say(string(loc), "template/"+name) }

	return [][]string{
		{heading("meeting"), ""}, {heading("day"), ""}, {heading("place"), ""}, {},
		{heading("name"), heading("side"), heading("decision-1"), heading("decision-2"), heading("notes")},
	}
}

const (
	odsKind = "application/vnd.oasis.opendocument.spreadsheet"
	// columnWidth is wide enough for a name, in characters.
	columnWidth = 24
)

// spreadsheetFormats maps a file extension to the format of the table.
var spreadsheetFormats = map[string]struct {
	Kind  string
	Write func(w io.Writer, loc doc.Locale) error
}{
	"csv":  {"text/csv; charset=utf-8", templateCSV},
	"ods":  {odsKind, templateODS},
	"xlsx": {"application/vnd.openxmlformats-officedocument.spreadsheetml.sheet", templateXLSX},
}

// templateCSV writes the format that Excel expects in Italy: semicolons and a UTF-8 byte order mark.
func templateCSV(w io.Writer, loc doc.Locale) error {
	text := "\ufeff"
	for _, row := range templateRows(loc) {
		text += strings.Join(row, ";") + "\r\n"
	}
	_, err := io.WriteString(w, text)
	return err
}

func templateODS(w io.Writer, loc doc.Locale) error {
	var cells strings.Builder
	for _, row := range templateRows(loc) {
		cells.WriteString("<table:table-row>")
		for _, c := range row {
			cells.WriteString(
				`<table:table-cell office:value-type="string"><text:p>` + doc.EscapeXML(c) + `</text:p></table:table-cell>`,
			)
		}
		if len(row) == 0 {
			cells.WriteString("<table:table-cell/>")
		}
		cells.WriteString("</table:table-row>")
	}

	return doc.WriteZip(w, []doc.ZipEntry{
		{Name: "mimetype", Content: odsKind},
		{Name: "META-INF/manifest.xml", Content: doc.XMLHead +
			`<manifest:manifest xmlns:manifest="urn:oasis:names:tc:opendocument:xmlns:manifest:1.0" manifest:version="1.3"><manifest:file-entry manifest:full-path="/" manifest:media-type="` + odsKind +
			`"/><manifest:file-entry manifest:full-path="content.xml" manifest:media-type="text/xml"/></manifest:manifest>`},
		{Name: "content.xml", Content: doc.XMLHead + `<office:document-content ` + doc.ODFNamespaces +
			`><office:automatic-styles><style:style style:name="Wide" style:family="table-column"><style:table-column-properties style:column-width="5cm"/></style:style></office:automatic-styles>` +
			`<office:body><office:spreadsheet><table:table table:name="Tavolo"><table:table-column table:style-name="Wide" table:number-columns-repeated="5"/>` + cells.String() + `</table:table></office:spreadsheet></office:body></office:document-content>`},
	})
}

func templateXLSX(w io.Writer, loc doc.Locale) error {
	const main = `xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"`
	const office = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
	var cells strings.Builder
	for i, row := range templateRows(loc) {
		fmt.Fprintf(&cells, `<row r="%d">`, i+1)
		for c, text := range row {
			if text != "" {
				fmt.Fprintf(&cells, `<c r="%c%d" t="inlineStr"><is><t>%s</t></is></c>`, 'A'+c, i+1, doc.EscapeXML(text))
			}
		}
		cells.WriteString("</row>")
	}

	part := func(name, kind string) string {
		return `<Override PartName="/` + name +
			`" ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.` + kind + `+xml"/>`
	}

	related := func(kind, target string) string {
		return doc.XMLHead + `<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships"><Relationship Id="rId1" Type="` + office + "/" + kind + `" Target="` + target + `"/></Relationships>`
	}

	return doc.WriteZip(w, []doc.ZipEntry{
		{Name: "[Content_Types].xml", Content: doc.XMLHead +
			`<Types xmlns="http://schemas.openxmlformats.org/package/2006/content-types"><Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>` +
			part("xl/workbook.xml", "sheet.main") + part("xl/worksheets/sheet1.xml", "worksheet") + `</Types>`},
		{Name: "_rels/.rels", Content: related("officeDocument", "xl/workbook.xml")},
		{
			Name: "xl/workbook.xml",
			Content: doc.XMLHead + `<workbook ` + main + ` xmlns:r="` + office +
				`"><sheets><sheet name="Tavolo" sheetId="1" r:id="rId1"/></sheets></workbook>`,
		},
		{Name: "xl/_rels/workbook.xml.rels", Content: related("worksheet", "worksheets/sheet1.xml")},
		{
			Name: "xl/worksheets/sheet1.xml",
			Content: doc.XMLHead + `<worksheet ` + main + `>` +
				fmt.Sprintf(`<cols><col min="1" max="5" width="%d" customWidth="1"/></cols>`, columnWidth) + `<sheetData>` +
				cells.String() + `</sheetData></worksheet>`,
		},
	})
}
