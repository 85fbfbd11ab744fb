package doc

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"fmt"
	"hash/crc32"
	"io"
	"regexp"
	"slices"
	"strings"
	"sync"
	"text/template"

	"tavolo/pkg/text/locale"
)

// This file contains the code that the DOCX and ODT writers share. Both formats are ZIP archives of a few XML files,
// and Tavolo uses so few of their features that it needs no library. Headings, lists and tables use semantic markup, so
// that screen readers and tables of contents recognize them.

// OfficeFormat describes a file format that is a ZIP archive of XML files. Each file is generated from the template of
// the same name.
type OfficeFormat struct {
	templates func() *template.Template
	entries   []string
}

// NewOfficeFormat returns a format whose ZIP archive has the given entries, in order. source must define a template for
// each entry.
//
// Line breaks and indentation are stripped from source, so each line must begin with a tag, a template action or an
// attribute.
func NewOfficeFormat(source string, entries ...string) OfficeFormat {
	parseTemplates := func() *template.Template {
		// Remove the line breaks before tags and template actions. The other line breaks separate attributes.
		compact := regexp.MustCompile(`\s*\n\s*([<{])`).ReplaceAllString(source, "$1")
		compact = regexp.MustCompile(`\s*\n\s*`).ReplaceAllString(compact, " ")

		return template.Must(template.New("").Funcs(template.FuncMap{
			"escape":        escapeXML,
			"next":          func(i int) int { return i + 1 },
			"indent":        func(level int) int { return (level + 1) * indentStep },
			"points":        points,
			"bullet":        func(level int) string { return []string{"•", "◦", "▪"}[min(level, 2)] },
			"numbers":       func(numbers ...int) []int { return numbers },
			"odfNamespaces": func() string { return odfNamespaces },
		}).Parse(compact))
	}
	return OfficeFormat{entries: entries, templates: sync.OnceValue(parseTemplates)}
}

// Write renders the format's XML templates with data, and writes the resulting ZIP archive to w.
func (f OfficeFormat) Write(w io.Writer, data any) error {
	archive := zip.NewWriter(w)

	for _, name := range f.entries {
		content, addEntry := bytes.NewBufferString(xmlDeclaration), addCompressed
		// Programs read an OpenDocument type at a fixed offset, and a picture is compressed already.
		if name == "mimetype" || strings.HasSuffix(name, ".png") {
			content, addEntry = &bytes.Buffer{}, addUncompressed
		}
		if err := f.templates().ExecuteTemplate(content, name, data); err != nil {
			return err
		}
		if err := addEntry(archive, name, content.Bytes()); err != nil {
			return fmt.Errorf("add %s to the archive: %w", name, err)
		}
	}

	return archive.Close()
}

func addCompressed(archive *zip.Writer, name string, content []byte) error {
	entry, err := archive.Create(name)
	if err != nil {
		return err
	}
	_, err = entry.Write(content)
	return err
}

// addUncompressed puts the size and the checksum into the entry's header. CreateHeader would append them in a data
// descriptor, and LibreOffice 24.8 and newer refuse a file with an uncompressed entry that has one.
func addUncompressed(archive *zip.Writer, name string, content []byte) error {
	const zipVersion = 20 // 2.0, as in the other entries

	size := uint64(len(content))
	entry, err := archive.CreateRaw(&zip.FileHeader{
		Name: name, Method: zip.Store, CreatorVersion: zipVersion, ReaderVersion: zipVersion,
		CRC32: crc32.ChecksumIEEE(content), CompressedSize64: size, UncompressedSize64: size,
	})
	if err != nil {
		return err
	}
	_, err = entry.Write(content)
	return err
}

const xmlDeclaration = `<?xml version="1.0" encoding="UTF-8" standalone="yes"?>` + "\n"

const escapedTab = "&#x9;"

func escapeXML(text string) string {
	var b bytes.Buffer
	_ = xml.EscapeText(&b, []byte(text)) // writing to a buffer cannot fail
	return b.String()
}

// officeDocument contains the template data that DOCX and ODT files share. Body accumulates the XML of the content.
type officeDocument struct {
	// Language and Country are for spell checking.
	Title, Language, Country string
	Body                     *strings.Builder
	Paper                    *Paper
	// Numberings are the styles of the numbered lists, beginning with the usual one.
	Numberings []locale.Numbering
	locale     Locale
}

func newOfficeDocument(loc Locale, document Document) officeDocument {
	return officeDocument{
		Title:    strings.ReplaceAll(PlainText(document.Title), "\n", " "),
		Language: loc.InLanguage("it", "en"), Country: loc.InLanguage("IT", "GB"),
		Body: &strings.Builder{}, Paper: document.Paper, Numberings: []locale.Numbering{""}, locale: loc,
	}
}

func (d *officeDocument) numberingIndex(style locale.Numbering) int {
	if !slices.Contains(d.Numberings, style) {
		d.Numberings = append(d.Numberings, style)
	}
	return slices.Index(d.Numberings, style)
}

func factLines(facts []Fact) (lines []Line) {
	for _, fact := range facts {
		for i, line := range fact.Values {
			if i == 0 {
				line = append(Strong(fact.Name+": "), line...)
			}
			lines = append(lines, line)
		}
	}
	return lines
}

func (t *Table) headings() (cells []Line) {
	for _, column := range t.Columns {
		cells = append(cells, Strong(column))
	}
	return cells
}

func splitLines(text string) []string {
	return strings.Split(strings.ReplaceAll(text, "\r\n", "\n"), "\n")
}

// Format is a file format for documents.
type Format struct {
	ContentType string
	Write       func(w io.Writer, loc Locale, document Document) error
}

// Formats contains the file formats in which a document can be downloaded, keyed by file extension.
var Formats = map[string]Format{
	"docx": {"application/vnd.openxmlformats-officedocument.wordprocessingml.document", DOCX},
	"odt":  {"application/vnd.oasis.opendocument.text", ODT},
	"md": {"text/markdown; charset=utf-8", func(w io.Writer, _ Locale, document Document) error {
		return Markdown(w, document)
	}},
}
