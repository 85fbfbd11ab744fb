package draft

import (
	"bytes"
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// document is the content of a file: lines of text, or the rows of a sheet.
type document struct {
	lines []string // tabs separate the cells of tables within a text
	rows  [][]string

	// sheets are the non-empty sheets if there are several; sheet is the one that rows come from.
	sheets []string
	sheet  string

	// inferredCells is set for a PDF, where only the position of a text shows its column.
	inferredCells bool

	// draft is set for a minutes file, which needs no recognition.
	draft *apiv1.ReadDocumentResponse
}

// text returns the whole document, with one line for each row.
func (d *document) text() string {
	if d.rows == nil {
		return strings.Join(d.lines, "\n")
	}

	lines := make([]string, len(d.rows))
	for i, row := range d.rows {
		lines[i] = strings.TrimRight(strings.Join(row, "\t"), "\t")
	}

	return strings.Join(lines, "\n")
}

// encryptedPackage is the name of a stream in Office files with a password, in UTF-16.
const encryptedPackage = "E\x00n\x00c\x00r\x00y\x00p\x00t\x00e\x00d\x00P\x00a\x00c\x00k\x00a\x00g\x00e\x00"

// openFile detects the type of a file from its first bytes, because the file name can be wrong.
func openFile(name string, data []byte, sheet string) (*document, error) {
	startsWith := func(prefixes ...string) bool {
		return slices.ContainsFunc(prefixes, func(prefix string) bool { return bytes.HasPrefix(data, []byte(prefix)) })
	}
	isOldOffice := startsWith("\xd0\xcf\x11\xe0") // also the container of current files with a password

	switch {
	case len(bytes.TrimSpace(data)) == 0:
		return nil, errNoText
	case startsWith("PK\x03\x04"):
		return openOffice(data, sheet)
	case bytes.HasPrefix(bytes.TrimLeft(data, pdfPadding), []byte("%PDF-")):
		return openPDF(data)
	case isOldOffice && bytes.Contains(data, []byte(encryptedPackage)):
		return nil, errEncrypted
	case isOldOffice, startsWith(`{\rtf`):
		return nil, errOldOffice
	case startsWith("\x89PNG", "\xff\xd8\xff", "GIF8", "II*\x00", "MM\x00*"), len(data) > 12 && string(data[4:8]) == "ftyp":
		return nil, errPicture
	}

	text, ok := decodeText(data)
	if !ok {
		return nil, errKind
	}
	return openText(name, data, text)
}
