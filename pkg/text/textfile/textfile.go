// Package textfile reads text as editors and spreadsheets save it. It alone decides the encoding of a file, and the
// separator of a table. Callers limit the size of the input.
package textfile

import (
	"bytes"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Decode converts a file to UTF-8. A byte-order mark determines the encoding. Without one, data that is not valid UTF-8
// is Windows-1252, the "ANSI" of Notepad and Excel. The text is invalid only if a file that is marked as UTF-8 is.
func Decode(data []byte) (text []byte, isWindows bool) {
	text, _, _ = transform.Bytes(unicode.BOMOverride(transform.Nop), data) // these decoders accept every byte
	if hasMark := !bytes.Equal(text, data); hasMark || utf8.Valid(text) {
		return text, false
	}

	text, _ = charmap.Windows1252.NewDecoder().Bytes(data)
	return text, true
}
