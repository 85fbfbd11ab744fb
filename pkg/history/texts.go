package history

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"html"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"

	"tavolo/pkg/decider"
)

// Extraction of text from pages, feeds, workbooks and packages, so that checkpoints in them can be found. Each
// piece of text gets its own line.

// maxUnpackedBytes limits how much of a packed file is read, in bytes, because the file comes from outside.
const maxUnpackedBytes = 256 << 20

var markup = regexp.MustCompile(`<[^<>]*>`)

// textOf returns the text of a file of any kind; a plain text stays as it is.
func textOf(data []byte) string {
	if bytes.HasPrefix(data, []byte("PK\x03\x04")) {
		return textOfPacked(data)
	}

	if trimmed := bytes.TrimSpace(data); bytes.HasPrefix(trimmed, []byte("{")) || bytes.HasPrefix(trimmed, []byte("[")) {
		var v any
		if json.Unmarshal(trimmed, &v) == nil {
			var b strings.Builder
			textsIn(&b, v)
			return b.String()
		}
	}

	text := strings.ReplaceAll(string(data), "\r\n", "\n")
	if strings.Contains(text, "</") { // a web page or another document with markup
		return html.UnescapeString(markup.ReplaceAllString(text, "\n"))
	}

	return text
}

// textOfPacked returns the text of a workbook, a written document or a data package, or "" if the file cannot be
// unpacked.
func textOfPacked(data []byte) string {
	r, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return ""
	}

	var all []string
	left := maxUnpackedBytes
	for _, file := range r.File {
		f, err := file.Open()
		if err != nil {
			return ""
		}

		content, err := io.ReadAll(io.LimitReader(f, int64(left)))
		_ = f.Close()

		if left -= len(content); err != nil || left <= 0 {
			return ""
		}
		if !bytes.HasPrefix(content, []byte("PK\x03\x04")) { // Tavolo writes no nested packages
			all = append(all, textOf(content))
		}
	}

	return strings.Join(all, "\n")
}

func textsIn(b *strings.Builder, v any) {
	switch v := v.(type) {
	case string:
		b.WriteString(v + "\n")
	case []any:
		for _, one := range v {
			textsIn(b, one)
		}
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(v)) {
			textsIn(b, v[name])
		}
	}
}

// Parts returns the history files in a packed file, or a single file as it is. most limits the unpacked bytes.
func Parts(data []byte, most int64) (all [][]byte, err error) {
	if !bytes.HasPrefix(data, []byte("PK\x03\x04")) {
		return [][]byte{data}, nil
	}

	r, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return nil, decider.Refuse(CodeChanged)
	}

	for _, file := range r.File {
		if !strings.HasSuffix(file.Name, "history.txt") {
			continue
		}

		f, err := file.Open()
		if err != nil {
			return nil, decider.Refuse(CodeChanged)
		}

		content, err := io.ReadAll(io.LimitReader(f, most))
		_ = f.Close()

		if most -= int64(len(content)); err != nil || most <= 0 {
			return nil, decider.Refuse(CodeChanged)
		}

		all = append(all, content)
	}

	return all, nil
}
