package minutesdraft

import (
	"path/filepath"
	"strings"

	"golang.org/x/text/unicode/norm"

	"tavolo/pkg/formats/minutesfile"
	"tavolo/pkg/text/usertext"
)

func openText(name string, data []byte, text string) (*document, error) {
	lines := splitLines(text)
	if draft, err := readMinutesFile(name, data, lines); draft != nil || err != nil {
		return &document{lines: lines, draft: draft}, err
	}

	extension := strings.ToLower(filepath.Ext(name))
	isLoomioExport := strings.HasPrefix(text, "poll\n")
	if extension == ".csv" || extension == ".tsv" || isLoomioExport {
		return &document{rows: parseCSV(text)}, nil
	}
	if rows := parsePastedTable(lines); rows != nil {
		return &document{rows: rows}, nil
	}

	return &document{lines: joinWrappedLines(lines)}, nil
}

// decodeText returns false if the data has control characters, which show that it is a binary file.
func decodeText(data []byte) (string, bool) {
	data, _ = minutesfile.DecodeText(data)
	text := lineEnds.Replace(strings.ToValidUTF8(string(data), unreadable))
	return text, !strings.ContainsAny(text, "\x00\x01\x02\x03\x04\x05\x06\x07\x08\x0e\x0f")
}

// lineEnds normalizes the line ends of Windows and old Macs.
var lineEnds = strings.NewReplacer("\r\n", "\n", "\r", "\n")

// plainSigns replaces typographic spaces, apostrophes and ligatures with plain characters.
var plainSigns = strings.NewReplacer(
	"\r\n", "\n", "\r", "\n", "\u00a0", " ", "\u202f", " ", "\u200b", "", "\u00ad", "", "’", "'", "‘", "'", "´", "'",
	"ﬁ", "fi", "ﬂ", "fl", "ﬀ", "ff", "ﬃ", "ffi", "ﬄ", "ffl", "\uffff", unreadable,
)

// splitLines splits a text into lines, and normalizes its spaces, apostrophes and ligatures. It also combines each
// letter with its accent, because Macs store the two separately.
func splitLines(text string) []string {
	text = privateToUnicode(norm.NFC.String(text))
	text = usertext.BreakLines(text, "\n")

	lines := strings.Split(plainSigns.Replace(text), "\n")
	for i, line := range lines {
		lines[i] = strings.TrimRight(line, " ")
	}

	return lines
}
