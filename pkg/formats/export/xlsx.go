package export

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/xuri/excelize/v2"

	"tavolo/pkg/text/catalogue"
)

// maxSheetName is the longest sheet name that Excel allows, in characters.
const maxSheetName = 31

// WriteXLSX writes a document as an Excel workbook, with a sheet for each table, a data dictionary and the methodology.
// If useLabels is true, the headers and cells contain labels in the given language instead of codes. Texts are stored
// as strings, so they are never evaluated as formulas.
func WriteXLSX(w io.Writer, document *Document, lang string, useLabels bool) (err error) {
	file := excelize.NewFile()
	defer func() { err = cmp.Or(err, file.Close()) }()

	wrapAtTop := &excelize.Alignment{WrapText: true, Vertical: "top"}
	headerStyle, err := file.NewStyle(&excelize.Style{Font: &excelize.Font{Bold: true}, Alignment: wrapAtTop})
	if err != nil {
		return fmt.Errorf("create header style: %w", err)
	}

	wrapStyle, err := file.NewStyle(&excelize.Style{Alignment: wrapAtTop})
	if err != nil {
		return fmt.Errorf("create text style: %w", err)
	}

	book := &workbook{File: file, headerStyle: headerStyle, wrapStyle: wrapStyle, lang: lang}
	book.rowWriters = map[string]func(io.Writer) error{}
	// excelize writes only the header of each table. This ZIP writer inserts the rows when the file is saved.
	file.SetZipWriter(func(w io.Writer) excelize.ZipWriter {
		return &sheetArchive{w: w, rowWriters: book.rowWritersByPath()}
	})

	for _, kind := range []Kind{Day, Moment} { // in a fixed order, because styles are numbered as they are created
		format := dateFormats[kind]
		if book.dateStyles[kind], err = file.NewStyle(&excelize.Style{CustomNumFmt: &format}); err != nil {
			return fmt.Errorf("create date style: %w", err)
		}
	}

	for i := range document.Tables {
		table := &document.Tables[i]
		if err := table.Check(); err != nil {
			return err
		}

		sheetName := truncate(table.Name, maxSheetName) // Check allows only ASCII in names
		if key := "sheet/" + table.Name; catalogue.Exports.Has(key) {
			sheetName = LabelsFor(key).In(lang)
		}
		if i == 0 {
			sheetName = LabelsFor("workbook/data").In(lang)
		}
		if err := book.addTable(sheetName, table, useLabels); err != nil {
			return fmt.Errorf("create worksheet %s: %w", sheetName, err)
		}
	}

	if err := book.addDictionary(document); err != nil {
		return fmt.Errorf("create data dictionary worksheet: %w", err)
	}
	if err := book.addMethod(document); err != nil {
		return fmt.Errorf("create methodology worksheet: %w", err)
	}

	file.Pkg.Store("docProps/core.xml", coreProperties(document.Title.In(lang), lang, document.At))
	return file.Write(w)
}

// sheetArchive is the ZIP writer for a workbook. excelize writes only the header row of each table's sheet, and
// sheetArchive inserts the data rows.
type sheetArchive struct {
	archive
	rowWriters map[string]func(io.Writer) error // write the data rows, by the path of the sheet in the archive
}

// Create adds a file to the workbook's ZIP archive. If path is the sheet of a table, the table's rows are inserted when
// the file is compressed.
func (a *sheetArchive) Create(path string) (io.Writer, error) {
	writeRows := a.rowWriters[path]
	if writeRows == nil {
		return a.archive.Create(path)
	}
	headerOnlySheet := new(bytes.Buffer)
	a.add(path, func(w io.Writer) error { return insertRows(w, headerOnlySheet.Bytes(), writeRows) })
	return headerOnlySheet, nil
}

func (b *workbook) rowWritersByPath() map[string]func(io.Writer) error {
	byPath := map[string]func(io.Writer) error{}
	for id, name := range b.GetSheetMap() {
		byPath["xl/worksheets/sheet"+strconv.Itoa(id)+".xml"] = b.rowWriters[name]
	}
	return byPath
}

// coreProperties returns the XML of a workbook's document properties, such as its title. excelize's SetDocProps is not
// used, because it writes XML without namespace prefixes, which the widely used library exceljs rejects although it is
// valid.
func coreProperties(title, lang string, created time.Time) []byte {
	escape := func(s string) string {
		var b strings.Builder
		_ = xml.EscapeText(&b, []byte(s)) // a Builder never fails
		return b.String()
	}

	stamp := formatUTC(created)
	return []byte(xml.Header +
		`<cp:coreProperties xmlns:cp="http://schemas.openxmlformats.org/package/2006/metadata/core-properties" ` +
		`xmlns:dc="http://purl.org/dc/elements/1.1/" xmlns:dcterms="http://purl.org/dc/terms/" ` +
		`xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance">` +
		`<dc:title>` + escape(title) + `</dc:title><dc:creator>Tavolo</dc:creator>` +
		`<dc:language>` + escape(lang) + `</dc:language>` +
		`<dcterms:created xsi:type="dcterms:W3CDTF">` + stamp + `</dcterms:created>` +
		`<dcterms:modified xsi:type="dcterms:W3CDTF">` + stamp + `</dcterms:modified></cp:coreProperties>`)
}

// dateFormats are the spreadsheet number formats that display dates and times as the other export formats do.
// Spreadsheet times have no zone, so they are stored in UTC and shown with a "Z".
var dateFormats = map[Kind]string{Day: "yyyy-mm-dd", Moment: `yyyy-mm-dd"T"hh:mm:ss"Z"`}

// earliestSheetDate is the earliest date that is written as a spreadsheet date. Earlier dates are written as text,
// because programs disagree on whether 1900 was a leap year, and would show different days.
var earliestSheetDate = time.Date(1900, 3, 1, 0, 0, 0, 0, time.UTC)

// workbook is an Excel file that is being written, with the ids of its cell styles.
type workbook struct {
	*excelize.File
	headerStyle, wrapStyle int
	dateStyles             [Moment + 1]int // style ids by column Kind; used for Day (date) and Moment (timestamp)
	lang                   string
	// rowWriters maps the name of a sheet to the function that writes the data rows of its table.
	rowWriters map[string]func(io.Writer) error
}

func (b *workbook) addSheet(name string, widths []float64, header []string, rows [][]any) error {
	// A new workbook has an empty "Sheet1". The first call renames it, because deleting it would parse all sheets again.
	// In later calls the rename does nothing, and NewSheet creates the sheet.
	if err := b.SetSheetName("Sheet1", name); err != nil {
		return err
	}
	if _, err := b.NewSheet(name); err != nil {
		return err
	}

	// Clear the dimension. By default the sheet declares a single cell, and some programs read only the declared cells.
	if err := b.SetSheetDimension(name, ""); err != nil {
		return err
	}

	stream, err := b.NewStreamWriter(name)
	if err != nil {
		return err
	}

	for i, width := range widths {
		if err := stream.SetColWidth(i+1, i+1, width); err != nil {
			return err
		}
	}

	frozenHeader := &excelize.Panes{Freeze: true, YSplit: 1, TopLeftCell: "A2", ActivePane: "bottomLeft"}
	if err := stream.SetPanes(frozenHeader); err != nil {
		return err
	}

	headerCells := make([]any, len(header))
	for i, title := range header {
		headerCells[i] = excelize.Cell{StyleID: b.headerStyle, Value: title}
	}

	for i, cells := range slices.Concat([][]any{headerCells}, rows) {
		if err := stream.SetRow("A"+strconv.Itoa(i+1), cells); err != nil {
			return err
		}
	}

	return stream.Flush()
}

func (b *workbook) addTable(name string, t *Table, useLabels bool) error {
	header, widths := make([]string, len(t.Columns)), make([]float64, len(t.Columns))
	for i, c := range t.Columns {
		const narrow, wide = 14, 28 // column widths in characters
		header[i], widths[i] = c.Name, narrow
		if useLabels {
			header[i] = c.Labels.In(b.lang)
		}
		if c.Kind == Text || (c.Kind == Code && useLabels) {
			widths[i] = wide
		}
	}

	b.rowWriters[name] = func(w io.Writer) error { return b.writeRows(w, t, useLabels) }
	return b.addSheet(name, widths, header, nil)
}

func (b *workbook) addDictionary(document *Document) error {
	// The sheet's columns are: table, column, label, type, code, and explanation.
	const narrow, medium, wide = 22, 32, 60 // characters
	widths := []float64{narrow, narrow, medium, narrow, narrow, wide}
	header := strings.Split(LabelsFor("workbook/dictionary-head").In(b.lang), "|")

	var rows [][]any
	for _, table := range document.Tables {
		for _, column := range table.Columns {
			typeName := LabelsFor(kindKeys[column.Kind]).In(b.lang)
			explanation := b.wrappedCell(column.About.In(b.lang))
			rows = append(rows, []any{table.Name, column.Name, column.Labels.In(b.lang), typeName, nil, explanation})
			for _, value := range slices.Concat(column.Values, column.Words) {
				rows = append(rows, []any{table.Name, column.Name, nil, nil, value.Code, b.wrappedCell(value.In(b.lang))})
			}
		}
	}
	rows = append(rows, []any{nil, nil, nil, nil, suppressedMarker, LabelsFor("workbook/suppressed").In(b.lang)})

	return b.addSheet(LabelsFor("workbook/dictionary").In(b.lang), widths, header, rows)
}

func (b *workbook) addMethod(document *Document) error {
	var rows [][]any
	for _, paragraph := range document.Method {
		rows = append(rows, []any{b.wrappedCell(paragraph.In(b.lang))})
	}
	for _, paragraph := range document.guideParagraphs(b.lang) {
		rows = append(rows, []any{b.wrappedCell(paragraph)})
	}
	if checkpoints := document.Sealed; checkpoints != "" {
		rows = append(rows, []any{b.wrappedCell(checkpoints)})
	}

	const width = 110 // characters
	header := []string{document.Title.In(b.lang)}
	return b.addSheet(LabelsFor("workbook/method").In(b.lang), []float64{width}, header, rows)
}

func (b *workbook) wrappedCell(text string) excelize.Cell {
	return excelize.Cell{StyleID: b.wrapStyle, Value: text}
}
