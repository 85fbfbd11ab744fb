package minutesdraft

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"slices"
	"strings"
)

// This file has the code that the readers of .docx, .xlsx, .odt and .ods share. All four are zip archives of XML files.

func openOffice(data []byte, sheet string) (*document, error) {
	archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return nil, errBroken
	}

	part := func(name string) *zip.File {
		for _, f := range archive.File {
			if f.Name == name {
				return f
			}
		}
		return nil
	}

	wordBody := part("word/document.xml")
	content, manifest := part("content.xml"), part("META-INF/manifest.xml")
	switch {
	case part("xl/workbook.xml") != nil:
		return openExcel(archive, data, sheet)
	case wordBody != nil:
		return openWord(archive, wordBody)
	case content != nil && manifest != nil && isEncrypted(manifest):
		return nil, errEncrypted
	case content != nil:
		return readOpenDocument(content, sheet)
	}
	return nil, errFileType
}

// readArchivePart returns an error if the content exceeds maxUnpackedBytes, whatever size the archive declares.
func readArchivePart(f *zip.File) ([]byte, error) {
	r, err := f.Open()
	if err != nil {
		return nil, errBroken
	}
	defer func() { _ = r.Close() }()
	data, err := io.ReadAll(io.LimitReader(r, maxUnpackedBytes+1))
	switch {
	case len(data) > maxUnpackedBytes:
		return nil, TooLarge(len(data), maxUnpackedBytes)
	case err != nil:
		return nil, errBroken
	}
	return data, nil
}

func isEncrypted(manifest *zip.File) bool {
	data, err := readArchivePart(manifest)
	return err == nil && bytes.Contains(data, []byte("encryption-data"))
}

// textWriter builds the lines of a document. Each table row becomes one line, with tabs between its cells.
type textWriter struct {
	lines         []string
	line          strings.Builder
	bytesWritten  int
	tableDepth    int
	font          string
	checkboxDepth int // above 0 inside a checkbox control, whose own text is skipped

	cellStart  int            // start of the current cell in the line
	cellColumn int            // column of the cell, from 0
	mergedText map[int]string // text of cells that continue in the rows below, by column
}

// writeText drops text inside a checkbox control.
func (w *textWriter) writeText(s string) {
	if w.checkboxDepth == 0 {
		w.write(toUnicode(w.font, strings.ReplaceAll(s, "\n", " ")))
	}
}

func (w *textWriter) writeCheckbox(ticked bool) {
	if ticked {
		w.write("☒ ")
	} else {
		w.write("☐ ")
	}
}

// endCell repeats the text of a vertically merged cell in each cell that continues it.
func (w *textWriter) endCell(columns int, startsMerge, continuesMerge bool) {
	line := w.line.String()
	text := joinParagraphs(line[w.cellStart:])
	if continuesMerge && text == "" {
		text = w.mergedText[w.cellColumn]
	}
	if startsMerge || continuesMerge {
		w.mergedText[w.cellColumn] = text
	} else {
		delete(w.mergedText, w.cellColumn)
	}
	w.line.Reset()
	w.line.WriteString(line[:w.cellStart] + text + strings.Repeat("\t", columns))
	w.cellStart, w.cellColumn = w.line.Len(), w.cellColumn+columns
}

// joinParagraphs joins the paragraphs of a table cell into one line. It puts a comma between consecutive paragraphs
// that are names, so that the names do not merge. A cell of only two words is treated as one name.
func joinParagraphs(cell string) string {
	isEmpty := func(text string) bool { return strings.TrimSpace(text) == "" }
	paragraphs := slices.DeleteFunc(strings.Split(cell, "\n"), isEmpty)
	isPerson := func(text string) bool { return parsePerson(strings.TrimSpace(text)) != nil }
	isLongerThanOneName := wordCount(cell) > 2

	for i := range paragraphs {
		text := strings.TrimSpace(paragraphs[i])
		lacksSeparator := i+1 < len(paragraphs) && !endsSentence(text) && !strings.ContainsAny(text[len(text)-1:], ",;")
		if isLongerThanOneName && lacksSeparator && isPerson(text) && isPerson(paragraphs[i+1]) {
			text += ","
		}
		paragraphs[i] = text
	}

	return strings.Join(paragraphs, " ")
}

func (w *textWriter) write(s string) {
	w.line.WriteString(s)
	w.bytesWritten += len(s)
}

func (w *textWriter) endParagraph() {
	if w.tableDepth > 0 {
		w.write("\n")
		return
	}
	w.endLine()
}

func (w *textWriter) endLine() {
	w.lines = append(w.lines, splitLines(w.line.String())...)
	w.line.Reset()
}

// skippedElements are the XML elements whose content is ignored: deleted revisions, comments, tab stops, and the copies
// of text boxes that Word keeps for old programs.
var skippedElements = newWordSet("del moveFrom tracked-changes annotation tabs Fallback")

func walkXML(
	part *zip.File, w *textWriter, start func(xml.StartElement), end func(name string),
	inText func(enclosing []string) bool,
) error {
	data, err := readArchivePart(part)
	if err != nil {
		return err
	}

	decoder := xml.NewDecoder(bytes.NewReader(data))
	var enclosing []string
	for {
		token, err := decoder.Token()
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return errBroken
		case w.bytesWritten > 4*maxTextLength: // a character has at most 4 bytes
			return tooManyCharacters(maxTextLength + 1)
		}

		switch t := token.(type) {
		case xml.StartElement:
			if skippedElements[t.Name.Local] {
				if decoder.Skip() != nil {
					return errBroken
				}
				continue
			}
			enclosing = append(enclosing, t.Name.Local)
			start(t)
		case xml.EndElement:
			enclosing = enclosing[:len(enclosing)-1]
			end(t.Name.Local)
		case xml.CharData:
			if inText(enclosing) {
				w.writeText(string(t))
			}
		}
	}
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
	name          string
	rows          [][]string
	isHidden      bool
	hasHiddenRows bool // empty rows do not count
}

// selectSheet returns a document with the rows of the wanted sheet, or else of the first one. It ignores empty and hidden
// sheets, and lists the names of the others if there are several.
//
// It refuses a sheet with hidden rows. They may be obsolete, or only out of view because of a filter, so both reading
// and skipping them can give a wrong list.
func selectSheet(sheets []sheet, wanted string) (*document, error) {
	sheets = slices.DeleteFunc(sheets, func(s sheet) bool { return s.isHidden || len(s.rows) == 0 })
	if len(sheets) == 0 {
		return nil, errNoText
	}

	selected := sheets[max(0, slices.IndexFunc(sheets, func(s sheet) bool { return s.name == wanted }))]
	if selected.hasHiddenRows {
		return nil, errHiddenRows
	}

	doc := &document{rows: selected.rows}
	if len(sheets) > 1 {
		doc.sheet = selected.name
		for _, s := range sheets {
			doc.sheets = append(doc.sheets, s.name)
		}
	}
	return doc, nil
}
