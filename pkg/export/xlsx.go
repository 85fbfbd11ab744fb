package export

import (
	"bytes"
	"encoding/xml"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/xuri/excelize/v2"

	"tavolo/pkg/catalogue"
)

// Workbooks, with a sheet for each table, one for the dictionary and one for the method. Texts are stored as texts
// and never interpreted as formulas.

// longestSheetName is a limit of the format, in characters.
const longestSheetName = 31

// WriteXLSX writes a document. The header always has labels in the given language; with labels set, the cells
// contain labels instead of codes too.
func WriteXLSX(w io.Writer, d *Document, lang string, labels bool) (err error) {
	f := excelize.NewFile()
	defer func() {
		if closed := f.Close(); err == nil {
			err = closed
		}
	}()

	bold, err := f.NewStyle(&excelize.Style{Font: &excelize.Font{Bold: true}, Alignment: &excelize.Alignment{WrapText: true, Vertical: "top"}})
	if err != nil {
		return err
	}

	wrap, err := f.NewStyle(&excelize.Style{Alignment: &excelize.Alignment{WrapText: true, Vertical: "top"}})
	if err != nil {
		return err
	}

	book := &workbook{File: f, bold: bold, wrap: wrap, lang: lang, rows: map[string]func(io.Writer) error{}}
	f.SetZipWriter(func(w io.Writer) excelize.ZipWriter { return &sheetArchive{archive{w: w}, book.rowsByPath()} })

	for kind, form := range dateForms {
		if book.dates[kind], err = f.NewStyle(&excelize.Style{CustomNumFmt: &form}); err != nil {
			return err
		}
	}

	for i := range d.Tables {
		t := &d.Tables[i]
		if err := t.Check(); err != nil {
			return err
		}

		sheet := cutLetters(t.Name, longestSheetName)
		if key := "sheet/" + t.Name; catalogue.Exports.Has(key) {
			sheet = LabelsFor(key).In(lang)
		}
		if i == 0 {
			sheet = LabelsFor("workbook/data").In(lang)
		}
		if err := book.table(sheet, t, labels); err != nil {
			return err
		}
	}

	if err := book.dictionary(d); err != nil {
		return err
	}
	if err := book.method(d); err != nil {
		return err
	}
	if err := f.DeleteSheet("Sheet1"); err != nil {
		return err
	}

	f.SetActiveSheet(0)
	f.Pkg.Store("docProps/core.xml", properties(d.Title.In(lang), lang, d.At))
	return f.Write(w)
}

// sheetArchive is the file of a workbook. It adds the rows of its tables to their sheets.
type sheetArchive struct {
	archive
	rows map[string]func(io.Writer) error
}

// Create adds a part of the workbook.
func (a *sheetArchive) Create(path string) (io.Writer, error) {
	rows := a.rows[path]
	if rows == nil {
		return a.archive.Create(path)
	}
	sheet := new(bytes.Buffer)
	a.add(path, func(w io.Writer) error { return insert(w, sheet.Bytes(), rows) })
	return sheet, nil
}

// rowsByPath returns the functions that write the rows of sheets, by the paths of the sheets.
func (b *workbook) rowsByPath() map[string]func(io.Writer) error {
	all := map[string]func(io.Writer) error{}
	for id, name := range b.GetSheetMap() {
		if rows := b.rows[name]; rows != nil {
			all["xl/worksheets/sheet"+itoa(id)+".xml"] = rows
		}
	}
	return all
}

// properties returns the document properties of a workbook. SetDocProps writes elements without namespace
// prefixes; that is valid, but exceljs, which most web programs use, then refuses the whole workbook.
func properties(title, lang string, at time.Time) []byte {
	text := func(s string) string {
		var b strings.Builder
		_ = xml.EscapeText(&b, []byte(s)) // a Builder never fails
		return b.String()
	}

	stamp := at.UTC().Format(time.RFC3339)
	return []byte(xml.Header + `<cp:coreProperties xmlns:cp="http://schemas.openxmlformats.org/package/2006/metadata/core-properties" xmlns:dc="http://purl.org/dc/elements/1.1/" ` +
		`xmlns:dcterms="http://purl.org/dc/terms/" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance">` +
		`<dc:title>` + text(title) + `</dc:title><dc:creator>Tavolo</dc:creator><dc:language>` + text(lang) + `</dc:language>` +
		`<dcterms:created xsi:type="dcterms:W3CDTF">` + stamp + `</dcterms:created><dcterms:modified xsi:type="dcterms:W3CDTF">` + stamp + `</dcterms:modified></cp:coreProperties>`)
}

// dateForms formats dates as in all other files. Spreadsheet dates have no time zone, so moments are in UTC and
// marked with Z.
var dateForms = map[Kind]string{Day: "yyyy-mm-dd", Moment: `yyyy-mm-dd"T"hh:mm:ss"Z"`}

// firstDate is the first day from which all programs count days alike. Some treat 1900 as a leap year, so earlier
// dates differ by a day.
var firstDate = time.Date(1900, 3, 1, 0, 0, 0, 0, time.UTC)

type workbook struct {
	*excelize.File
	bold, wrap int
	dates      [Moment + 1]int // styles by column type
	lang       string
	// rows write the rows of tables, by the names of their sheets (writeRows).
	rows map[string]func(io.Writer) error
}

// sheet creates a sheet with a fixed header row and writes the rows below it.
func (b *workbook) sheet(name string, widths []float64, first []string, lines func(write func(cells ...any) error) error) error {
	if _, err := b.NewSheet(name); err != nil {
		return err
	}

	// otherwise the sheet declares a single cell, and some programs read no more than that
	if err := b.SetSheetDimension(name, ""); err != nil {
		return err
	}

	out, err := b.NewStreamWriter(name)
	if err != nil {
		return err
	}

	for i, width := range widths {
		if err := out.SetColWidth(i+1, i+1, width); err != nil {
			return err
		}
	}

	if err := out.SetPanes(&excelize.Panes{Freeze: true, YSplit: 1, TopLeftCell: "A2", ActivePane: "bottomLeft"}); err != nil {
		return err
	}

	n := 0
	write := func(cells ...any) error {
		n++
		return out.SetRow("A"+itoa(n), cells)
	}

	head := make([]any, len(first))
	for i, x := range first {
		head[i] = excelize.Cell{StyleID: b.bold, Value: x}
	}

	if err := write(head...); err != nil {
		return err
	}
	if err := lines(write); err != nil {
		return err
	}

	return out.Flush()
}

func (b *workbook) table(name string, t *Table, labels bool) error {
	first, widths := make([]string, len(t.Columns)), make([]float64, len(t.Columns))
	for i, c := range t.Columns {
		const narrow, wide = 14, 28
		first[i], widths[i] = c.Name, narrow
		if labels {
			first[i] = c.In(b.lang)
		}
		if c.Kind == Text || c.Kind == Code && labels {
			widths[i] = wide
		}
	}

	b.rows[name] = func(w io.Writer) error { return b.writeRows(w, t, labels) }
	return b.sheet(name, widths, first, func(func(...any) error) error { return nil })
}

func (b *workbook) dictionary(d *Document) error {
	const name, label, text = 22, 32, 60
	head := LabelsFor("workbook/dictionary-head")

	return b.sheet(LabelsFor("workbook/dictionary").In(b.lang), []float64{name, name, label, name, name, text}, split(head.In(b.lang)), func(write func(...any) error) error {
		for _, t := range d.Tables {
			for _, c := range t.Columns {
				if err := write(t.Name, c.Name, c.In(b.lang), LabelsFor(kindKeys[c.Kind]).In(b.lang), nil, excelize.Cell{StyleID: b.wrap, Value: c.About.In(b.lang)}); err != nil {
					return err
				}
				for _, v := range slices.Concat(c.Values, c.Words) {
					if err := write(t.Name, c.Name, nil, nil, v.Code, excelize.Cell{StyleID: b.wrap, Value: v.In(b.lang)}); err != nil {
						return err
					}
				}
			}
		}

		return write(nil, nil, nil, nil, hidden, LabelsFor("workbook/suppressed").In(b.lang))
	})
}

func (b *workbook) method(d *Document) error {
	const page = 110
	return b.sheet(LabelsFor("workbook/method").In(b.lang), []float64{page}, []string{d.Title.In(b.lang)}, func(write func(...any) error) error {
		for _, m := range d.Method {
			if err := write(excelize.Cell{StyleID: b.wrap, Value: m.In(b.lang)}); err != nil {
				return err
			}
		}
		if d.Sealed == "" {
			return nil
		}
		return write(excelize.Cell{StyleID: b.wrap, Value: d.Sealed})
	})
}

func cutLetters(text string, n int) string {
	if letters := []rune(text); len(letters) > n {
		return string(letters[:n])
	}
	return text
}
