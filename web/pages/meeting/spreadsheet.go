package meeting

import (
	_ "embed"
	"io"
	"strings"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/catalogue"
)

// spreadsheetRows returns the cells of a blank spreadsheet for the votes of a past meeting, in English or Italian. A
// facilitator fills in a row for each person and a column for each decision. Package minutesdraft imports the result, and a
// test checks that both agree on the layout. The last column's heading holds instructions; the importer ignores that
// column because it has no votes.
func spreadsheetRows(loc doc.Locale) [][]string {
	if loc != catalogue.English {
		loc = catalogue.Italian
	}
	heading := func(name string) string { return catalogue.Exports.Say(string(loc), "template/"+name) }

	return [][]string{
		{heading("meeting"), ""}, {heading("day"), ""}, {heading("place"), ""}, {},
		{heading("name"), heading("side"), heading("decision-1"), heading("decision-2"), heading("notes")},
	}
}

var (
	//go:embed ods.xml
	odsTemplates string
	//go:embed xlsx.xml
	xlsxTemplates string

	odsFormat  = doc.NewOfficeFormat(odsTemplates, "mimetype", "META-INF/manifest.xml", "content.xml")
	xlsxFormat = doc.NewOfficeFormat(xlsxTemplates,
		"[Content_Types].xml", "_rels/.rels", "xl/workbook.xml", "xl/_rels/workbook.xml.rels", "xl/worksheets/sheet1.xml")
)

// spreadsheetFormats maps a file extension to the content type and the writer of that format.
var spreadsheetFormats = map[string]struct {
	ContentType string
	Write       func(w io.Writer, loc doc.Locale) error
}{
	"csv":  {"text/csv; charset=utf-8", writeBlankCSV},
	"ods":  {"application/vnd.oasis.opendocument.spreadsheet", writeBlankODS},
	"xlsx": {"application/vnd.openxmlformats-officedocument.spreadsheetml.sheet", writeBlankXLSX},
}

// writeBlankCSV writes the format that Excel expects in Italy: semicolons and a UTF-8 byte order mark.
func writeBlankCSV(w io.Writer, loc doc.Locale) error {
	var text strings.Builder
	text.WriteString("\ufeff")
	for _, row := range spreadsheetRows(loc) {
		text.WriteString(strings.Join(row, ";") + "\r\n")
	}
	_, err := io.WriteString(w, text.String())
	return err
}

func writeBlankODS(w io.Writer, loc doc.Locale) error {
	return odsFormat.Write(w, spreadsheetRows(loc))
}

func writeBlankXLSX(w io.Writer, loc doc.Locale) error {
	return xlsxFormat.Write(w, spreadsheetRows(loc))
}
