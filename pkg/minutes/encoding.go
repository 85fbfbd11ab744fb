package minutes

import (
	"bytes"
	"regexp"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// This file decodes text as editors, Windows and word processors save it. A byte-order mark determines the encoding.
// Windows-1252 is assumed only if the bytes look like Italian text in that code page and in no other.

// decodeText converts data to UTF-8 and removes a surrounding Markdown code fence. Data in an unknown encoding is not
// converted; checkIsText rejects it later.
func (r *reader) decodeText(data []byte) []byte { return withoutFence(r.toUTF8(data)) }

// fencePattern matches the first or last line of a Markdown code block, which remains when people copy text from a
// page or a chat.
var fencePattern = regexp.MustCompile("(?m)^[ \t]*(?:```+|~~~+)[A-Za-z]*[ \t]*\r?$")

// withoutFence replaces the opening and closing lines of a Markdown code block around data with spaces. The lines are
// blanked instead of removed so that line numbers do not change.
func withoutFence(data []byte) []byte {
	text := bytes.TrimSpace(data)
	if !bytes.HasPrefix(text, []byte("```")) && !bytes.HasPrefix(text, []byte("~~~")) {
		return data
	}

	fenceLineSpans := fencePattern.FindAllIndex(data, -1)
	if len(fenceLineSpans) == 0 {
		return data
	}

	data = bytes.Clone(data)
	fillWithSpaces := func(span []int) {
		start, end := span[0], span[1]
		copy(data[start:end], bytes.Repeat([]byte(" "), end-start))
	}
	fillWithSpaces(fenceLineSpans[0])

	lastFence := fenceLineSpans[len(fenceLineSpans)-1]
	if len(bytes.TrimSpace(data[lastFence[1]:])) == 0 {
		fillWithSpaces(lastFence)
	}

	return data
}

func (r *reader) toUTF8(data []byte) []byte {
	switch {
	case bytes.HasPrefix(data, byteOrderMark):
		return data[len(byteOrderMark):]
	case isUTF16(data):
		defaultOrder := unicode.LittleEndian // a byte-order mark overrides this
		if data[0] == 0 {
			defaultOrder = unicode.BigEndian
		}
		decoder := unicode.UTF16(defaultOrder, unicode.UseBOM).NewDecoder()
		if text, _, err := transform.Bytes(decoder, data); err == nil {
			return text
		}
	case !utf8.Valid(data) && isWindowsText(data):
		if text, err := charmap.Windows1252.NewDecoder().Bytes(data); err == nil {
			r.remarkAt(1, 1, "", "minutes/read-as-windows")
			return text
		}
	}

	return data
}

// isUTF16 reports whether data starts with a UTF-16 byte-order mark, or with an ASCII character in UTF-16 (two bytes of
// which exactly one is NUL).
func isUTF16(data []byte) bool {
	if len(data) < 2 || len(data)%2 != 0 {
		return false
	}

	hasByteOrderMark := bytes.HasPrefix(data, []byte("\xff\xfe")) || bytes.HasPrefix(data, []byte("\xfe\xff"))
	hasOneNUL := (data[0] == 0) != (data[1] == 0)
	return hasByteOrderMark || hasOneNUL
}

// isWindowsText reports whether data looks like Italian text in Windows-1252 (the "ANSI" of Notepad and Excel). The
// caller has already found that data is not valid UTF-8. At least one accented letter, «, » or ’ is required.
func isWindowsText(data []byte) bool {
	hasItalianCharacter := false
	for i, c := range data {
		switch {
		case c == 0x92, c == 0xab, c == 0xbb: // ’ « »
			hasItalianCharacter = true
		case c < utf8.RuneSelf, isWindowsSymbol(c): // possible, but no evidence of Italian text
		case c >= 0xc0 && c != 0xc2 && c != 0xc3: // accented letters, except Â and Ã
			if char, _ := utf8.DecodeRune(data[i:]); char != utf8.RuneError {
				return false // a valid multi-byte character, so this is damaged UTF-8
			}
			hasItalianCharacter = true
		default:
			// The byte suggests another encoding. 0xC2 and 0xC3 usually start a UTF-8 sequence. The remaining bytes
			// below 0xA0 are accented letters in the code pages of DOS and old Macs.
			return false
		}
	}

	return hasItalianCharacter
}

func isWindowsSymbol(c byte) bool {
	isTypographic := c >= 0x91 && c <= 0x97              // ‘ ’ “ ” • – —
	isLatin1Symbol := c >= 0xa0 && c < 0xc0              // for example ° and §
	isOtherSymbol := c == 0x80 || c == 0x85 || c == 0x99 // € … ™
	return isTypographic || isLatin1Symbol || isOtherSymbol
}

// Characters that word processors insert automatically, and that YAML treats as text.
const (
	openingQuotes     = "“„‟«"
	closingQuotes     = "”“»"
	typographicSpaces = "\u00a0\u2007\u202f\u2009"
)

var (
	spaceReplacer = strings.NewReplacer("\u00a0", " ", "\u2007", " ", "\u202f", " ", "\u2009", " ")
	// curlyQuotedPattern matches a YAML value in typographic quotation marks. Group 1 is the delimiter before the
	// value, group 2 or 3 is the quoted text, and group 4 is the delimiter after it.
	curlyQuotedPattern = regexp.MustCompile(
		`((?:^|[\[{:,-])[ ` + typographicSpaces + `]*)` +
			`(?:[` + openingQuotes + `]([^` + closingQuotes + `\n]*)[` + closingQuotes + `]|‘(.*?)’)` +
			`([ ` + typographicSpaces + `]*(?:[,}\]:\r\n]|$| #))`,
	)
)

// straightenTypography replaces typographic quotation marks and spaces with the plain characters that YAML expects. It
// is used only after a file has failed to parse as it is.
func straightenTypography(text []byte) []byte {
	const maxPasses = 8 // adjacent values share a delimiter, so a single pass can miss the second value
	lines := strings.SplitAfter(string(text), "\n")
	for i, line := range lines {
		for range maxPasses {
			straightened := curlyQuotedPattern.ReplaceAllStringFunc(line, straightenQuotes)
			if straightened == line {
				break
			}
			line = straightened
		}

		lines[i] = spaceReplacer.Replace(line)
	}

	return []byte(strings.Join(lines, ""))
}

func straightenQuotes(quoted string) string {
	match := curlyQuotedPattern.FindStringSubmatch(quoted)
	leadingDelimiter, trailingDelimiter := match[1], match[4]
	value := match[2] + match[3] // in double or in single quotation marks; the other group is empty
	escaped := strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(value)
	return leadingDelimiter + `"` + escaped + `"` + trailingDelimiter
}

var (
	// apostrophePattern matches a single-quoted YAML value with an unescaped apostrophe, such as 'L'apertura'.
	apostrophePattern = regexp.MustCompile(`(?:^|[\[{:,-])\s*'(?:[^']|'')*[\pL\pN]'[\pL\pN]`)
	// keyLinePattern matches a YAML line "key: value". Its groups are the indentation, the key and the value.
	keyLinePattern = regexp.MustCompile(`^( *(?:- +)*)([A-Za-z_][A-Za-z0-9_-]*):(?: +(.*))?$`)
)

// findYAMLErrorCause looks for an unescaped apostrophe or a wrong indentation in the lines up to lastLine. The YAML
// decoder often reports these mistakes at a later line. It returns the line and the problem code, or line 0 if it finds
// neither.
func findYAMLErrorCause(text []byte, lastLine int) (line int, code string) {
	lines := strings.Split(strings.ReplaceAll(string(text), "\r\n", "\n"), "\n")
	lines = lines[:min(lastLine, len(lines))]
	for i, lineText := range lines {
		if apostrophePattern.MatchString(lineText) {
			return i + 1, "minutes/yaml-apostrophe"
		}
	}

	if line := findOverindentedKey(lines); line > 0 {
		return line, "minutes/yaml-indent"
	}
	return 0, ""
}

// findOverindentedKey returns the 1-based number of the first YAML line whose key is indented deeper than the previous
// key, although the previous key already has a complete value. It returns 0 if there is no such line.
func findOverindentedKey(lines []string) int {
	const anyIndent = -1
	maxIndent := anyIndent // the deepest indentation that the next key may have
	for i, lineText := range lines {
		match := keyLinePattern.FindStringSubmatch(strings.TrimRight(lineText, " "))
		if match == nil {
			if content := strings.TrimSpace(lineText); content != "" && !strings.HasPrefix(content, "#") {
				maxIndent = anyIndent
			}
			continue
		}

		indentation, value := match[1], match[3]
		startsListEntry := strings.Contains(indentation, "-")
		if maxIndent != anyIndent && len(indentation) > maxIndent && !startsListEntry {
			return i + 1
		}

		maxIndent = len(indentation)
		// An empty value, a block scalar, a comment, an anchor, a bracket or a quote can be followed by more indented
		// lines.
		if value == "" || strings.ContainsAny(value[:1], `|>#&[{"'`) {
			maxIndent = anyIndent
		}
	}

	return 0
}

// DecodeText converts the content of a text file to UTF-8, as Parse does. It recognizes a byte-order mark, UTF-16 and
// Windows-1252. Data in any other encoding is not converted.
func DecodeText(data []byte) []byte { return (&reader{}).decodeText(data) }
