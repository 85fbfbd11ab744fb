package minutesfile

import (
	"bytes"
	"regexp"
	"strings"

	"tavolo/pkg/text/textfile"
)

// This file undoes what editors, chats and word processors do to a text.

// DecodeText converts a text file to UTF-8, and removes a surrounding Markdown code fence.
func DecodeText(data []byte) (text []byte, isWindows bool) {
	text, isWindows = textfile.Decode(data)
	return withoutFence(text), isWindows
}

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
