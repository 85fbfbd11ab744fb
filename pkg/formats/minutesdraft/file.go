package minutesdraft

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

	// sheets has the names of the non-empty sheets, if a workbook has several. sheet is the name of the sheet in rows.
	sheets []string
	sheet  string

	// inferredCells is set if table cells were guessed from the positions of the text, as in a PDF.
	inferredCells bool

	// draft is the finished result if the file is a structured minutes file, which needs no guessing.
	draft *apiv1.ReadDocumentResponse
}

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

// encryptedPackage is "EncryptedPackage" in UTF-16. Password-protected Office files contain a stream of that name.
const encryptedPackage = "E\x00n\x00c\x00r\x00y\x00p\x00t\x00e\x00d\x00P\x00a\x00c\x00k\x00a\x00g\x00e\x00"

// openFile detects the file type from the first bytes, because the extension can be wrong. sheet selects a sheet of a
// workbook.
func openFile(name string, data []byte, sheet string) (*document, error) {
	data, err := withoutSignatures(data)
	if err != nil {
		return nil, err
	}
	name = signatureEndings.ReplaceAllString(name, "")

	startsWith := func(prefixes ...string) bool {
		return slices.ContainsFunc(prefixes, func(prefix string) bool { return bytes.HasPrefix(data, []byte(prefix)) })
	}
	isOldOffice := startsWith("\xd0\xcf\x11\xe0") // .doc and .xls, and also password-protected .docx and .xlsx
	isHEIFOrVideo := len(data) > 12 && string(data[4:8]) == "ftyp"

	switch {
	case len(bytes.TrimSpace(data)) == 0:
		return nil, errNoText
	case startsWith("PK\x03\x04"): // a zip archive
		return openOffice(data, sheet)
	case isPDF(data):
		return openPDF(data)
	case isOldOffice && bytes.Contains(data, []byte(encryptedPackage)):
		return nil, errEncrypted
	case isOldOffice, startsWith(`{\rtf`):
		return nil, errOldOffice
	case startsWith("\x89PNG", "\xff\xd8\xff", "GIF8", "II*\x00", "MM\x00*"), isHEIFOrVideo: // PNG, JPEG, GIF, TIFF
		return nil, errPicture
	}

	text, ok := decodeText(data)
	if !ok {
		return nil, errFileType
	}
	return openText(name, data, text)
}
