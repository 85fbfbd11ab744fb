package minutesfile

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"unicode/utf8"

	"tavolo/pkg/text/usertext"
)

// This file reads bytes into a syntax tree. It rejects data that is not text, not YAML or JSON, or not a minutes file.
// The object codecs (keys.go) then decode the tree.

// Parse reads and validates a minutes file. Data that starts with `{` is read as JSON, and other data as YAML. name is
// the file name to use in problems. A non-nil error has the type Problems.
//
// Parse also accepts the encodings of textfile.Decode, and the quotation marks and spaces of word processors. It
// rejects files over MaxBytes without reading them.
func Parse(name string, data []byte) (*File, error) {
	const maxNameLength = 200
	r := &reader{fileName: shortenTo(name, maxNameLength)}
	if len(data) > MaxBytes {
		r.reportFile("minutes/too-large", "limit", formatMiB(MaxBytes), "size", formatMiB(len(data)))
		return nil, r.err()
	}

	data, isWindows := DecodeText(data)
	if isWindows {
		r.remarkAt(1, 1, "", "minutes/read-as-windows")
	}

	data = withoutJSONHeader(data)
	minutesFile, wasRecognized := r.parse(data)
	if minutesFile != nil || isJSON(data) {
		return minutesFile, r.err()
	}

	// The YAML was rejected. A word processor may have inserted curly quotes or special spaces, so retry without them.
	withPlainQuotes := straightenTypography(data)
	if bytes.Equal(withPlainQuotes, data) {
		return nil, r.err()
	}

	retryReader := &reader{fileName: r.fileName, remarks: r.remarks}
	minutesFile, retryWasRecognized := retryReader.parse(withPlainQuotes)
	if !wasRecognized && !retryWasRecognized { // not a minutes file at all, so report the original problems
		return nil, r.err()
	}

	return minutesFile, retryReader.err()
}

// ExceededLimit returns the problem of a file that Parse refuses for its size. Its arguments are size and limit.
func ExceededLimit(data []byte) (problem Problem, isExceeded bool) {
	_, err := Parse("", data)
	problems, _ := errors.AsType[Problems](err)
	for _, problem := range problems {
		switch problem.Code {
		case "minutes/too-large", "minutes/too-many-values", "minutes/too-many-entries":
			return problem, true
		}
	}
	return Problem{}, false
}

// withoutJSONHeader empties the comment lines that some editors put above JSON, which would else be read as YAML.
func withoutJSONHeader(data []byte) []byte {
	rest, lines := data, 0
	for bytes.HasPrefix(rest, []byte("//")) {
		_, rest, _ = bytes.Cut(rest, []byte("\n"))
		lines++
	}
	if lines == 0 || !isJSON(rest) {
		return data
	}
	return append(bytes.Repeat([]byte("\n"), lines), rest...)
}

func isJSON(data []byte) bool { return bytes.HasPrefix(bytes.TrimLeft(data, " \t\r\n"), []byte("{")) }

func (r *reader) parse(text []byte) (f *File, isMinutes bool) {
	root := r.readTree(text)
	if root == nil || !r.checkIsMinutes(root) {
		return nil, false
	}

	file := fileCodec.read(r, root)
	file.root = root
	checkFile(r, &file)

	if len(r.problems) > 0 {
		return nil, true
	}

	file.name, file.remarks, file.contradictions = r.fileName, r.remarks, r.contradictions
	return &file, true
}

func (r *reader) readTree(data []byte) *node {
	if !r.checkIsText(data) {
		return nil
	}

	// Replace unusual line separators, such as U+2028. In JSON they become an escaped newline. In YAML they become a
	// space, because a real line break would end the value.
	replacement := " "
	if isJSON(data) {
		replacement = `\n`
	}
	data = []byte(usertext.Text(usertext.BreakLines(string(data), replacement)))

	switch {
	case len(bytes.TrimLeft(data, " \t\r\n")) == 0:
		r.reportFile("minutes/empty")
		return nil
	case isJSON(data):
		return r.readJSON(data)
	}

	return r.readYAML(data)
}

// officeFiles lists the document formats that people most often select by mistake. A file matches an entry if it starts
// with prefix and contains content. program is the application that the error message names.
var officeFiles = []struct{ prefix, content, program string }{
	{"PK\x03\x04", "word/", "Word (.docx)"},
	{"PK\x03\x04", "xl/", "Excel (.xlsx)"},
	{"PK\x03\x04", "opendocument.text", "LibreOffice (.odt)"},
	{"PK\x03\x04", "opendocument.spreadsheet", "LibreOffice (.ods)"},
	{"PK\x03\x04", "", ""}, // any other ZIP archive
	{"%PDF", "", "Acrobat (PDF)"},
	{"ÐÏ\x11à", "", "Office (.doc, .xls)"}, // D0 CF 11 E0, decoded as Windows-1252
	{`{\rtf`, "", "Word (.rtf)"},
}

// checkIsText reports whether data is UTF-8 text without a NUL. If not, it adds a problem. Other control characters are
// accepted, because authors cannot see them; they are removed later.
func (r *reader) checkIsText(data []byte) bool {
	for _, format := range officeFiles {
		if bytes.HasPrefix(data, []byte(format.prefix)) && bytes.Contains(data, []byte(format.content)) {
			if format.program == "" {
				r.reportFile("minutes/not-text")
			} else {
				r.reportFile("minutes/not-text", "program", format.program)
			}
			return false
		}
	}

	for i := 0; i < len(data); {
		char, size := utf8.DecodeRune(data[i:])
		switch {
		case char == utf8.RuneError && size <= 1:
			r.reportAfter(data[:i], "minutes/not-utf8")
			return false
		case char == 0:
			r.reportAfter(data[:i], "minutes/control-character")
			return false
		}
		i += size
	}

	return true
}

func (r *reader) reportAfter(prefix []byte, code string, args ...string) {
	var pos position
	pos.advance(string(prefix))
	r.reportAt(pos.line+1, pos.column+1, "", code, args...)
}

// position is a 0-based line and column in a text. The column counts characters, not bytes.
type position struct{ line, column int }

// advance requires that text does not end between the "\r" and the "\n" of a line break.
func (p *position) advance(text string) {
	for i := 0; i < len(text); i++ {
		c := text[i]
		isLoneCR := c == '\r' && !strings.HasPrefix(text[i+1:], "\n")
		switch {
		case c == '\n', isLoneCR:
			p.line++
			p.column = 0
		case c != '\r' && utf8.RuneStart(c):
			p.column++
		}
	}
}

func (r *reader) checkIsMinutes(root *node) bool {
	format := root.get("format")
	isTopLevelKey := func(f fieldCodec[File]) bool { return root.get(f.key) != nil }
	declaresOtherFormat := format != nil && (format.kind != textNode || format.value != Format)
	switch {
	case !slices.ContainsFunc(fileCodec.fields, isTopLevelKey):
		r.report(root, "minutes/not-minutes")
		return false
	case declaresOtherFormat:
		r.report(format, "minutes/format")
		return false
	}

	return true // a missing format is reported with the other problems
}
