package draft

import (
	"bytes"
	"encoding/hex"
	"iter"
	"strconv"
	"strings"
)

// The syntax of content streams and character maps (ISO 32000, 7.2 and 7.8). The library's interpreter reads the bytes
// of an inline image as operators, and then loses the text after it.

const pdfSpaces, pdfDelimiters = " \t\r\n\f\x00", "()<>[]{}/%"

// operand is a number, a string, a name or an array.
type operand struct {
	number   float64
	text     string // of a string or a name
	isString bool
	array    []operand
}

// operations yields each operator of a stream with its operands.
func operations(stream []byte) iter.Seq2[string, []operand] {
	return func(yield func(string, []operand) bool) {
		var operands []operand
		arrayStart := -1

		for rest := stream; ; {
			if rest = bytes.TrimLeft(rest, pdfSpaces); len(rest) == 0 {
				return
			}

			var next operand
			switch first := rest[0]; {
			case first == '%':
				rest = rest[indexOrEnd(rest, "\r\n"):]
				continue
			case bytes.HasPrefix(rest, []byte("<<")):
				rest = rest[2:]
				continue
			case first == '[':
				arrayStart, rest = len(operands), rest[1:]
				continue
			case first == ']' && arrayStart >= 0:
				next.array = append(next.array, operands[arrayStart:]...)
				operands, arrayStart, rest = operands[:arrayStart], -1, rest[1:]
			case first == '(':
				next, rest = cutLiteralString(rest[1:])
			case first == '<':
				next, rest = cutHexString(rest[1:])
			case first == '/':
				end := 1 + indexOrEnd(rest[1:], pdfSpaces+pdfDelimiters)
				next.text, rest = decodeName(string(rest[1:end])), rest[end:]
			case strings.IndexByte(pdfDelimiters, first) >= 0:
				rest = rest[1:]
				continue
			default:
				end := indexOrEnd(rest, pdfSpaces+pdfDelimiters)
				word := string(rest[:end])
				rest = rest[end:]

				if number, err := strconv.ParseFloat(word, 64); err == nil {
					next.number = number
					break
				}
				if word == "ID" {
					rest = skipInlineImage(rest)
				}
				if !yield(word, operands) {
					return
				}
				operands, arrayStart = nil, -1
				continue
			}

			operands = append(operands, next)
		}
	}
}

func indexOrEnd(data []byte, signs string) int {
	if i := bytes.IndexAny(data, signs); i >= 0 {
		return i
	}
	return len(data)
}

var nameEscape = lazy(`#[0-9a-fA-F]{2}`)

func decodeName(name string) string {
	return nameEscape().ReplaceAllStringFunc(name, func(escape string) string {
		decoded, _ := hex.DecodeString(escape[1:])
		return string(decoded)
	})
}

// cutLiteralString reads a string after its opening bracket.
func cutLiteralString(data []byte) (operand, []byte) {
	var text []byte

	for i, depth := 0, 1; i < len(data); i++ {
		switch c := data[i]; {
		case c == '\\' && i+1 < len(data):
			unescaped, length := unescape(data[i+1:])
			text, i = append(text, unescaped...), i+length
			continue
		case c == '(':
			depth++
		case c == ')':
			if depth--; depth == 0 {
				return operand{text: string(text), isString: true}, data[i+1:]
			}
		}
		text = append(text, data[i])
	}

	return operand{text: string(text), isString: true}, nil
}

// unescape reads what follows a backslash, and returns its meaning and its length.
func unescape(data []byte) (meaning []byte, length int) {
	var code byte
	for length < min(3, len(data)) && data[length] >= '0' && data[length] <= '7' {
		code, length = code<<3|(data[length]-'0'), length+1
	}

	switch letter := strings.IndexByte("nrtbf", data[0]); {
	case length > 0:
		return []byte{code}, length
	case letter >= 0:
		return []byte{"\n\r\t\b\f"[letter]}, 1
	case bytes.HasPrefix(data, []byte("\r\n")):
		return nil, 2
	case data[0] == '\r' || data[0] == '\n':
		return nil, 1
	}
	return data[:1], 1
}

// cutHexString reads a string after its "<".
func cutHexString(data []byte) (operand, []byte) {
	digits, rest, _ := bytes.Cut(data, []byte(">"))
	digits = bytes.Join(bytes.Fields(digits), nil)
	if len(digits)%2 == 1 {
		digits = append(digits, '0')
	}

	text, _ := hex.DecodeString(string(digits)) // the bytes before an invalid digit
	return operand{text: string(text), isString: true}, rest
}

// inlineImageEnd matches "EI" where operators follow it, because the bytes of an image can contain these letters.
var inlineImageEnd = lazy(`(?:[\s\x00>]EI|EI\s+Q)(?:\s*$|\s(?:[\s!-~]{8}|[\s!-~]*$))`)

func skipInlineImage(data []byte) []byte {
	span := inlineImageEnd().FindIndex(data)
	if span == nil {
		panic(errBroken) // paintPage marks the page, as it does for the panics of the library
	}
	return data[span[0]+bytes.Index(data[span[0]:], []byte("EI"))+len("EI"):]
}
