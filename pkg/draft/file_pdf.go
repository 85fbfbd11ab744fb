package draft

import (
	"bytes"
	"errors"
	"strings"
	"unicode/utf8"

	"github.com/ledongthuc/pdf"
)

// pdfPadding has the bytes that web servers put before a PDF.
const pdfPadding = " \t\r\n\ufeff"

// openPDF reads the text of a PDF by lines. The library finds the objects of the file; it panics on broken ones, which
// openPDF converts to an error.
func openPDF(data []byte) (doc *document, err error) {
	defer func() {
		if recover() != nil {
			doc, err = nil, errBroken
		}
	}()

	data = normalizePDF(data)
	reader, err := pdf.NewReader(bytes.NewReader(data), int64(len(data)))
	switch {
	case errors.Is(err, pdf.ErrInvalidPassword), err != nil && bytes.Contains(data, []byte("/Encrypt")):
		return nil, errEncrypted
	case err != nil:
		return nil, errBroken
	case reader.NumPage() > maxPages:
		return nil, tooManyPages(reader.NumPage())
	}

	doc = &document{inferredCells: true}
	length, failed := 0, false
	for number := 1; number <= reader.NumPage(); number++ {
		lines, ok := readPage(reader.Page(number))
		failed = failed || !ok

		for _, line := range lines {
			doc.lines = append(doc.lines, splitLines(line)...)
			length += utf8.RuneCountInString(strings.ReplaceAll(line, unreadable, ""))
		}
		if length > maxText {
			return nil, tooManyCharacters(length)
		}
	}

	if length == 0 && failed {
		return nil, errBroken
	}
	return doc, nil
}

// normalizePDF removes what viewers accept and the library does not: bytes around the file, version 2.0, and a space
// after the version. Offsets within the file stay the same.
func normalizePDF(data []byte) []byte {
	const header = "%PDF-1.7\n"

	data = bytes.Clone(bytes.TrimLeft(data, pdfPadding))
	if len(data) > len(header) {
		copy(data, header)
	}
	if end := bytes.LastIndex(data, []byte("%%EOF")); end >= 0 {
		data = data[:end+len("%%EOF")]
	}

	return data
}

// readPage returns the lines of a page. If the page is a picture, or breaks off, the last line is unreadable. ok is
// false if it breaks off.
func readPage(page pdf.Page) (lines []string, ok bool) {
	painter := newPainter()
	ok = painter.paintPage(page)

	lines = layOutPage(painter.characters, pageWidth(page))
	if !ok || painter.hasPicture && len(lines) == 0 {
		lines = append(lines, "", unreadable, "")
	}

	return lines, ok
}

// inherited returns an attribute of a page, which it can inherit from its parents.
func inherited(page pdf.Page, key string) pdf.Value {
	const maxDepth = 32

	node := page.V
	for depth := 0; depth < maxDepth && node.Kind() == pdf.Dict && node.Key(key).IsNull(); depth++ {
		node = node.Key("Parent")
	}

	return node.Key(key)
}

func pageWidth(page pdf.Page) float64 {
	const a4 = 595 // points

	if box := inherited(page, "MediaBox"); box.Len() == 4 {
		return box.Index(2).Float64() - box.Index(0).Float64()
	}
	return a4
}
