package draft

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"
)

// Reading of current word processor and spreadsheet files, which are zip archives with XML.

func openOffice(data []byte, sheet string) (*document, error) {
	z, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return nil, errBroken
	}
	part := func(name string) *zip.File {
		for _, f := range z.File {
			if f.Name == name {
				return f
			}
		}
		return nil
	}
	switch content := part("content.xml"); {
	case part("xl/workbook.xml") != nil:
		return openExcel(data, sheet)
	case part("word/document.xml") != nil:
		return wordProcessed(part("word/document.xml"))
	case content != nil && part("META-INF/manifest.xml") != nil && encrypted(part("META-INF/manifest.xml")):
		return nil, errEncrypted
	case content != nil:
		return openDocument(content, sheet)
	}
	return nil, errKind
}

// unpacked reads a part of the archive. It refuses parts over maxUnpacked, and does not trust the size stated in the
// archive.
func unpacked(f *zip.File) ([]byte, error) {
	r, err := f.Open()
	if err != nil {
		return nil, errBroken
	}
	defer func() { _ = r.Close() }()
	data, err := io.ReadAll(io.LimitReader(r, maxUnpacked+1))
	switch {
	case len(data) > maxUnpacked:
		return nil, TooLarge(len(data), maxUnpacked)
	case err != nil:
		return nil, errBroken
	}
	return data, nil
}

func encrypted(manifest *zip.File) bool {
	data, err := unpacked(manifest)
	return err == nil && bytes.Contains(data, []byte("encryption-data"))
}

// writer builds the text of a document from its paragraphs and tables. A table row becomes a line with tabs.
type writer struct {
	lines      []string
	line       strings.Builder
	size       int
	tableDepth int // nesting depth in tables
	font       string
	muted      int // if above 0, text is ignored because it represents a checkbox that was already written

	cellStart  int            // start of the current cell in the line
	cellColumn int            // column of the cell, from 0
	mergedText map[int]string // text of cells that continue in the rows below, by column
}

// text writes text of the document in the current font.
func (w *writer) text(s string) {
	if w.muted == 0 {
		w.write(toUnicode(w.font, strings.ReplaceAll(s, "\n", " ")))
	}
}

// box writes a checkbox.
func (w *writer) box(ticked bool) {
	if ticked {
		w.write("☒ ")
	} else {
		w.write("☐ ")
	}
}

// cell ends a table cell that spans the given number of columns. A cell that continues the one above gets the same
// text.
func (w *writer) cell(columns int, goesOn, continued bool) {
	line := w.line.String()
	said := strings.TrimSpace(line[w.cellStart:])
	if continued && said == "" {
		said = w.mergedText[w.cellColumn]
	}
	if goesOn || continued {
		w.mergedText[w.cellColumn] = said
	} else {
		delete(w.mergedText, w.cellColumn)
	}
	w.line.Reset()
	w.line.WriteString(line[:w.cellStart] + said + strings.Repeat("\t", columns))
	w.cellStart, w.cellColumn = w.line.Len(), w.cellColumn+columns
}

func (w *writer) write(s string) {
	w.line.WriteString(s)
	w.size += len(s)
}

func (w *writer) end() {
	if w.tableDepth > 0 { // the end of a paragraph within a cell
		w.write(" ")
		return
	}
	w.row()
}

func (w *writer) row() {
	w.lines = append(w.lines, linesOf(w.line.String())...)
	w.line.Reset()
}

// walk calls start and end for the elements of a part, without deleted revisions.
func walk(f *zip.File, w *writer, start func(e xml.StartElement), end func(name string), inText func(depth []string) bool) error {
	data, err := unpacked(f)
	if err != nil {
		return err
	}
	d := xml.NewDecoder(bytes.NewReader(data))
	var within []string
	for {
		token, err := d.Token()
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return errBroken
		case w.size > 4*maxText:
			return tooManyCharacters(w.size / 4)
		}
		switch t := token.(type) {
		case xml.StartElement:
			if t.Name.Local == "del" || t.Name.Local == "tracked-changes" || t.Name.Local == "annotation" {
				if d.Skip() != nil {
					return errBroken
				}
				continue
			}
			within = append(within, t.Name.Local)
			start(t)
		case xml.EndElement:
			within = within[:len(within)-1]
			end(t.Name.Local)
		case xml.CharData:
			if inText(within) {
				w.text(string(t))
			}
		}
	}
}

// wordProcessed reads WordprocessingML (.docx).
func wordProcessed(f *zip.File) (*document, error) {
	w := &writer{}
	numbered, goesOn, continued, columns := false, false, false, 1
	box, ticked := "", false // the kind and the state of the checkbox whose properties are being read
	err := walk(f, w, func(e xml.StartElement) {
		switch e.Name.Local {
		case "tab":
			if w.tableDepth > 0 || strings.TrimSpace(w.line.String()) != "" {
				w.write(" ")
			}
		case "br", "cr":
			w.write(" ")
		case "numPr":
			numbered = true
		case "tbl":
			if w.tableDepth == 0 {
				w.mergedText = map[int]string{}
			}
		case "tr":
			if w.tableDepth++; w.tableDepth == 1 {
				w.cellStart, w.cellColumn = w.line.Len(), 0
			}
		case "tc":
			if w.tableDepth == 1 {
				goesOn, continued, columns = false, false, 1
			}
		case "vMerge":
			goesOn = attribute(e, "val") == "restart"
			continued = !goesOn
		case "gridSpan":
			if n, err := strconv.Atoi(attribute(e, "val")); err == nil {
				columns = min(max(n, 1), maxColumns)
			}
		case "p":
			numbered = false
		case "r":
			w.font = ""
		case "rFonts":
			w.font = attribute(e, "ascii")
		case "sym":
			if code, err := strconv.ParseUint(attribute(e, "char"), 16, 32); err == nil && w.muted == 0 {
				if sign, ok := dingbat(attribute(e, "font"), rune(code)); ok {
					w.write(string(sign) + " ")
				}
			}
		case "checkBox", "checkbox": // in a form, or in a content control
			box, ticked = e.Name.Local, false
		case "default", "checked":
			if box != "" {
				ticked = !strings.Contains(" 0 false off ", " "+attribute(e, "val")+" ") || attribute(e, "val") == ""
			}
		case "sdtContent":
			if box == "checkbox" || w.muted > 0 {
				w.muted++
			}
			if box == "checkbox" {
				w.box(ticked)
				box = ""
			}
		case "t":
			if numbered && w.tableDepth == 0 && w.line.Len() == 0 {
				w.write("- ") // the document does not contain the number itself
			}
		}
	}, func(name string) {
		switch name {
		case "p":
			w.end()
		case "checkBox":
			w.box(ticked)
			box = ""
		case "sdtContent":
			w.muted = max(0, w.muted-1)
		case "tc":
			if w.tableDepth == 1 {
				w.cell(columns, goesOn, continued)
			}
		case "tr":
			if w.tableDepth--; w.tableDepth == 0 {
				w.row()
			}
		}
	}, func(within []string) bool { return len(within) > 0 && within[len(within)-1] == "t" })
	return &document{lines: w.lines}, err
}

func attribute(e xml.StartElement, name string) string {
	for _, a := range e.Attr {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}

// sheet is one sheet of a workbook.
type sheet struct {
	name string
	rows [][]string
}

// selectSheet returns the requested sheet or else the first one, with the names of all non-empty sheets.
func selectSheet(all []sheet, wanted string) *document {
	all = slices.DeleteFunc(all, func(s sheet) bool { return len(s.rows) == 0 })
	if len(all) == 0 {
		return &document{rows: [][]string{}}
	}
	d := &document{rows: all[0].rows, sheet: all[0].name}
	for _, s := range all {
		if d.sheets = append(d.sheets, s.name); s.name == wanted {
			d.rows, d.sheet = s.rows, s.name
		}
	}
	if len(all) == 1 {
		d.sheets, d.sheet = nil, ""
	}
	return d
}

// odf is the state of reading an OpenDocument file.
type odf struct {
	writer
	isSheet  bool
	sheets   []sheet
	row      []string
	spanned  map[int]span
	repeated int
	rows     int // rows that the cell spans
	items    int
	fonts    map[string]string // by style name
	style    string            // name of the style being read
	within   []string          // fonts of the enclosing elements
	boxes    map[string]bool   // checkboxes of the form, by id
}

// span is the text of a merged cell, with the number of further rows that it covers.
type span struct {
	text string
	left int
}

// openDocument reads OpenDocument texts and spreadsheets (.odt, .ods).
func openDocument(f *zip.File, wanted string) (*document, error) {
	o := &odf{fonts: map[string]string{}, boxes: map[string]bool{}, spanned: map[int]span{}}
	err := walk(f, &o.writer, o.start, o.end, func(within []string) bool {
		return slices.Contains(within, "p") || slices.Contains(within, "h")
	})
	if o.isSheet {
		return selectSheet(o.sheets, wanted), err
	}
	return &document{lines: o.lines}, err
}

func (o *odf) start(e xml.StartElement) {
	font := o.font
	if own, ok := o.fonts[attribute(e, "style-name")]; ok {
		font = own
	}
	o.within, o.font = append(o.within, o.font), font
	switch e.Name.Local {
	case "spreadsheet":
		o.isSheet = true
	case "style":
		o.style = attribute(e, "name")
	case "text-properties":
		if name := attribute(e, "font-name") + attribute(e, "font-family"); name != "" {
			o.fonts[o.style] = strings.TrimRight(name, "0123456789")
			if dingbats[strings.ToLower(name)] != nil {
				o.fonts[o.style] = name
			}
		}
	case "checkbox":
		o.boxes[attribute(e, "id")] = attribute(e, "current-state") == "checked"
	case "control":
		if ticked, ok := o.boxes[attribute(e, "control")]; ok {
			o.box(ticked)
		}
	case "param": // a form field converted from Word
		if attribute(e, "name") == "Checkbox_Checked" {
			o.box(attribute(e, "value") == "true")
		}
	case "content-control":
		if attribute(e, "checkbox") == "true" {
			o.box(attribute(e, "checked") == "true")
			o.muted++
		}
	case "s", "tab", "line-break":
		o.write(" ")
	case "list-item":
		o.items++
	case "p", "h":
		if o.items > 0 && o.tableDepth == 0 && o.line.Len() == 0 {
			o.write("- ")
		}
	case "table":
		o.spanned = map[int]span{}
		if o.isSheet {
			o.sheets = append(o.sheets, sheet{name: attribute(e, "name")})
		}
	case "table-row":
		o.tableDepth++
		o.row = nil
	case "table-cell", "covered-table-cell":
		o.repeated, o.rows = 1, 1
		if n, err := strconv.Atoi(attribute(e, "number-columns-repeated")); err == nil {
			o.repeated = min(max(n, 1), maxColumns)
		}
		if n, err := strconv.Atoi(attribute(e, "number-rows-spanned")); err == nil {
			o.rows = min(max(n, 1), maxRows)
		}
	}
}

func (o *odf) end(name string) {
	if n := len(o.within); n > 0 {
		o.font, o.within = o.within[n-1], o.within[:n-1]
	}
	switch name {
	case "p", "h":
		o.writer.end()
	case "content-control":
		o.muted = max(0, o.muted-1)
	case "list-item":
		o.items--
	case "table-cell", "covered-table-cell":
		o.endCell()
	case "table-row":
		o.tableDepth--
		if row := clean(o.row); !o.isSheet {
			o.lines = append(o.lines, strings.Join(row, "\t"))
		} else if last := len(o.sheets) - 1; last >= 0 && strings.Join(row, "") != "" && len(o.sheets[last].rows) < maxRows {
			o.sheets[last].rows = append(o.sheets[last].rows, row)
		}
	}
}

// endCell adds the cell to its row, repeated as often as stated.
func (o *odf) endCell() {
	said := o.line.String()
	o.line.Reset()
	for range o.repeated {
		column := len(o.row)
		if column >= maxColumns {
			return
		}
		text := said
		if above := o.spanned[column]; above.left > 0 {
			if strings.TrimSpace(said) == "" {
				text = above.text
			}
			o.spanned[column] = span{above.text, above.left - 1}
		} else if o.rows > 1 {
			o.spanned[column] = span{said, o.rows - 1}
		}
		o.row = append(o.row, text)
	}
}

// openExcel reads one sheet of a workbook.
func openExcel(data []byte, wanted string) (*document, error) {
	book, err := excelize.OpenReader(bytes.NewReader(data), excelize.Options{UnzipSizeLimit: 2 * maxUnpacked, UnzipXMLSizeLimit: maxUnpacked, ShortDatePattern: "yyyy-mm-dd"})
	if err != nil {
		return nil, errBroken
	}
	defer func() { _ = book.Close() }()
	var all []sheet
	for _, name := range book.GetSheetList() {
		rows, err := excelRows(book, name)
		if err != nil {
			return nil, errBroken
		}
		all = append(all, sheet{name, rows})
	}
	d := selectSheet(all, wanted)
	if len(d.rows) == 0 {
		return nil, errNoText
	}
	return d, nil
}

func excelRows(book *excelize.File, name string) ([][]string, error) {
	all, err := book.Rows(name)
	if err != nil {
		return nil, err
	}
	defer func() { _ = all.Close() }()
	var rows [][]string
	said := 0
	for all.Next() && said < maxRows && len(rows) < 10*maxRows {
		row, err := all.Columns()
		if err != nil {
			return nil, err
		}
		if row = clean(row); strings.Join(row, "") != "" {
			said++
		}
		rows = append(rows, row)
	}
	if said == 0 {
		return nil, nil
	}
	merged, err := book.GetMergeCells(name)
	if err != nil {
		return nil, err
	}
	for _, m := range merged {
		column, first, err := excelize.CellNameToCoordinates(m.GetStartAxis())
		_, last, wrong := excelize.CellNameToCoordinates(m.GetEndAxis())
		if err != nil || wrong != nil || column > maxColumns || first > len(rows) {
			continue
		}
		said := cellAt(rows[first-1], column-1)
		for r := first; said != "" && r < min(last, len(rows)); r++ {
			for len(rows[r]) < column {
				rows[r] = append(rows[r], "")
			}
			rows[r][column-1] = said
		}
	}
	for r, row := range rows {
		for c, cell := range row {
			if sign := []rune(cell); len(sign) == 1 && couldBeBox(sign[0]) {
				row[c] = toUnicode(fontOf(book, name, c+1, r+1), cell)
			}
		}
	}
	return slices.DeleteFunc(rows, func(r []string) bool { return strings.Join(r, "") == "" }), nil
}

// couldBeBox reports whether a character is a box or a tick in one of the symbol fonts.
func couldBeBox(c rune) bool {
	for font := range dingbats {
		if _, ok := dingbat(font, c); ok {
			return true
		}
	}
	return false
}

func fontOf(book *excelize.File, sheet string, column, row int) string {
	cell, err := excelize.CoordinatesToCellName(column, row)
	if err != nil {
		return ""
	}
	id, err := book.GetCellStyle(sheet, cell)
	if err != nil {
		return ""
	}
	style, err := book.GetStyle(id)
	if err != nil || style.Font == nil {
		return ""
	}
	return style.Font.Family
}
