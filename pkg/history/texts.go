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

func isZIP(data []byte) bool { return bytes.HasPrefix(data, []byte("PK\x03\x04")) }

// extractText returns the text of a file of any kind; a plain text stays as it is.
func extractText(data []byte) string {
	if isZIP(data) { // a workbook, a written document or a data package; no text if it cannot be unpacked
		var texts []string
		files, _ := unpack(data, "", maxUnpackedBytes)
		for _, content := range slices.DeleteFunc(files, isZIP) { // Tavolo writes no nested packages
			texts = append(texts, extractText(content))
		}
		return strings.Join(texts, "\n")
	}

	trimmed := bytes.TrimSpace(data)
	looksLikeJSON := bytes.HasPrefix(trimmed, []byte("{")) || bytes.HasPrefix(trimmed, []byte("["))
	if looksLikeJSON {
		var value any
		if json.Unmarshal(trimmed, &value) == nil {
			var text strings.Builder
			writeJSONStrings(&text, value)
			return text.String()
		}
	}

	text := strings.ReplaceAll(string(data), "\r\n", "\n")
	if strings.Contains(text, "</") { // a web page or another document with markup
		return html.UnescapeString(markup.ReplaceAllString(text, "\n"))
	}

	return text
}

func writeJSONStrings(text *strings.Builder, value any) {
	switch v := value.(type) {
	case string:
		text.WriteString(v + "\n")
	case []any:
		for _, element := range v {
			writeJSONStrings(text, element)
		}
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(v)) {
			writeJSONStrings(text, v[name])
		}
	}
}

// Parts returns the history files in a packed file, or a single file as it is. maxBytes limits the unpacked bytes.
func Parts(data []byte, maxBytes int64) ([][]byte, error) {
	if !isZIP(data) {
		return [][]byte{data}, nil
	}
	return unpack(data, "history.txt", maxBytes)
}

// unpack returns the files of an archive whose names end with suffix. It refuses the archive (CodeChanged) if it is
// damaged, or if the total size of these files reaches maxBytes.
func unpack(data []byte, suffix string, maxBytes int64) (files [][]byte, err error) {
	archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return nil, decider.Refuse(CodeChanged)
	}

	for _, entry := range archive.File {
		if !strings.HasSuffix(entry.Name, suffix) {
			continue
		}

		file, err := entry.Open()
		if err != nil {
			return nil, decider.Refuse(CodeChanged)
		}
		content, err := io.ReadAll(io.LimitReader(file, maxBytes))
		_ = file.Close()

		maxBytes -= int64(len(content))
		if err != nil || maxBytes <= 0 {
			return nil, decider.Refuse(CodeChanged)
		}
		files = append(files, content)
	}

	return files, nil
}
