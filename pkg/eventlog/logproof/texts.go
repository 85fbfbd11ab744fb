package logproof

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"html"
	"io"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/text/textfile"
)

// This file extracts the text from web pages, feeds, workbooks and data packages, so that Find can search it for
// checkpoints. Each piece of text gets its own line.

// maxUnpackedBytes limits the uncompressed size of a ZIP file, which comes from an untrusted source.
const maxUnpackedBytes = 256 << 20

var tagPattern = regexp.MustCompile(`<[^<>]*>`)

func isZIP(data []byte) bool { return bytes.HasPrefix(data, []byte("PK\x03\x04")) }

// AsSigned undoes what editors and mail programs do to a text file: another encoding, a byte order mark, other line
// ends, and blank space after a line or around the text. Callers verify and parse only the result, so changed content
// fails.
func AsSigned(text string) string {
	decoded, _ := textfile.Decode([]byte(text))
	text = string(decoded)

	var lines strings.Builder
	for line := range strings.Lines(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text)) {
		lines.WriteString(strings.TrimRight(line, " \t\n"))
		lines.WriteByte('\n')
	}
	return strings.Trim(lines.String(), " \t\n") + "\n"
}

func extractText(data []byte) string {
	if isZIP(data) { // a workbook, a text document or a data package; empty if it cannot be unpacked
		var texts []string
		const anySuffix = ""
		files, _ := unpack(data, anySuffix, maxUnpackedBytes)
		for _, content := range slices.DeleteFunc(files, isZIP) { // skip nested archives; Tavolo writes none
			texts = append(texts, extractText(content))
		}
		return strings.Join(texts, "\n")
	}

	text := AsSigned(string(data))
	looksLikeJSON := strings.HasPrefix(text, "{") || strings.HasPrefix(text, "[")
	if looksLikeJSON {
		var value any
		if json.Unmarshal([]byte(text), &value) == nil {
			var lines strings.Builder
			writeJSONStrings(&lines, value)
			return lines.String()
		}
	}

	if strings.Contains(text, "</") {
		return html.UnescapeString(tagPattern.ReplaceAllString(text, "\n"))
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

// Parts splits a ZIP archive into its history files (history.txt), which list the commit hashes of an event log. It
// returns their contents. If data is not a ZIP archive, it is the only part. maxBytes limits the total unpacked size.
func Parts(data []byte, maxBytes int64) ([][]byte, error) {
	if !isZIP(data) {
		return [][]byte{data}, nil
	}
	return unpack(data, "history.txt", maxBytes)
}

// unpack returns the contents of the files in a ZIP archive whose names end with suffix. It fails with CodeChanged if
// the archive is damaged, and with history/too-large if those files together exceed maxBytes.
func unpack(data []byte, suffix string, maxBytes int64) (files [][]byte, err error) {
	archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return nil, decider.Refuse(CodeChanged)
	}

	var size int64
	for _, entry := range archive.File {
		if !strings.HasSuffix(entry.Name, suffix) {
			continue
		}

		// The ZIP reader fails if a file is longer than it states.
		if size += int64(min(entry.UncompressedSize64, math.MaxInt64/2)); size > maxBytes {
			return nil, decider.Refuse("history/too-large",
				"size", strconv.FormatInt(size>>20, 10), "most", strconv.FormatInt(maxBytes>>20, 10))
		}

		file, err := entry.Open()
		if err != nil {
			return nil, decider.Refuse(CodeChanged)
		}
		content, err := io.ReadAll(file)
		_ = file.Close()

		if err != nil {
			return nil, decider.Refuse(CodeChanged)
		}
		files = append(files, content)
	}

	return files, nil
}
