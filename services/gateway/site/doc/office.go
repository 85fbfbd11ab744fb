package doc

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"io"
	"strings"

	"tavolo/pkg/typed"
)

// Documents for word processors, in which departments file their minutes. Both formats are a ZIP of a few XML
// files. Tavolo needs so little of them that it writes them without a library. Headings, lists and tables are
// semantic, so that screen readers and tables of contents find them.

// ZipEntry is a file in the ZIP.
type ZipEntry struct{ Name, Content string }

// WriteZip writes the entries in order. The entry mimetype of an OpenDocument file must be stored uncompressed, so
// that programs find it at a fixed offset.
func WriteZip(w io.Writer, entries []ZipEntry) error {
	archive := zip.NewWriter(w)
	for _, entry := range entries {
		method := zip.Deflate
		if entry.Name == "mimetype" {
			method = zip.Store
		}

		f, err := archive.CreateHeader(&zip.FileHeader{Name: entry.Name, Method: method})
		if err != nil {
			return err
		}

		if _, err := io.WriteString(f, entry.Content); err != nil {
			return err
		}
	}

	return archive.Close()
}

const XMLHead = `<?xml version="1.0" encoding="UTF-8" standalone="yes"?>` + "\n"

// EscapeXML escapes a text for XML and replaces characters that XML does not allow.
func EscapeXML(text string) string {
	var b bytes.Buffer
	_ = xml.EscapeText(&b, []byte(text)) // writing to a buffer cannot fail
	return b.String()
}

// isolated returns the text of a piece. It isolates the direction of a person's own words, so that a right-to-left
// sentence keeps its full stop.
func (p Piece) isolated() string {
	if p.Verbatim {
		return typed.Own(p.Text)
	}
	return p.Text
}

// officeLanguage returns the language for spell checking.
func officeLanguage(loc Locale) (language, country string) {
	if loc == "en" {
		return "en", "GB"
	}
	return "it", "IT"
}

// splitLines splits a text at its line breaks.
func splitLines(text string) []string {
	return strings.Split(strings.ReplaceAll(text, "\r\n", "\n"), "\n")
}

// Format is a file format for documents.
type Format struct {
	ContentType string
	Write       func(w io.Writer, loc Locale, document Document) error
}

// Formats has the formats by their file extension.
var Formats = map[string]Format{
	"docx": {"application/vnd.openxmlformats-officedocument.wordprocessingml.document", DOCX},
	"odt":  {odtKind, ODT},
	"md": {"text/markdown; charset=utf-8", func(w io.Writer, _ Locale, document Document) error {
		return Markdown(w, document)
	}},
}
