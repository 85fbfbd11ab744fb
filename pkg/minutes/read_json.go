package minutes

import (
	"cmp"
	"encoding/json"
	"errors"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"tavolo/pkg/typed"
)

// This file reads JSON into a syntax tree with positions. encoding/json checks the syntax first, so the parser here can
// assume valid JSON.

// jsonParser builds a syntax tree with line and column numbers from JSON that is known to be valid.
type jsonParser struct {
	r      *reader
	text   string
	offset int
	pos    position
	// overLimit is true once the text has exceeded MaxDepth or MaxValues, which stops the parser.
	overLimit bool
}

func (r *reader) readJSON(data []byte) *node {
	var document json.RawMessage
	var syntaxErr *json.SyntaxError
	if err := json.Unmarshal(data, &document); errors.As(err, &syntaxErr) {
		// encoding/json reports excessive nesting as a syntax error.
		scanned := data[:min(len(data), int(syntaxErr.Offset))]
		if offset := findTooDeepBracket(MaxDepth, scanned); offset >= 0 {
			_, depth := measureJSON(data)
			r.reportAfter(data[:offset], "minutes/too-deep", "limit", strconv.Itoa(MaxDepth), "size", strconv.Itoa(depth))
			return nil
		}
		invalidByte := max(0, int(syntaxErr.Offset)-1) // Offset points just past the invalid byte
		r.reportAfter(data[:invalidByte], "minutes/json-syntax")
		return nil
	}

	parser := &jsonParser{r: r, text: string(data)}
	parser.skip(" \t\r\n")
	root := &node{line: 1, column: 1}
	parser.readValue(root, rootDepth)
	if parser.overLimit {
		return nil
	}

	return root
}

func (p *jsonParser) consume(n int) string {
	token := p.text[p.offset : p.offset+n]
	p.pos.advance(token)
	p.offset += n
	return token
}

func (p *jsonParser) skip(characters string) {
	end := p.offset
	for end < len(p.text) && strings.IndexByte(characters, p.text[end]) >= 0 {
		end++
	}
	p.consume(end - p.offset)
}

// jsonSeparators are the characters that can appear between two keys or values in valid JSON.
const jsonSeparators = " \t\r\n,:"

// readValue expects that the caller has set the line and column of n.
func (p *jsonParser) readValue(n *node, depth int) {
	p.r.valueCount++
	if depth > MaxDepth || p.r.valueCount > MaxValues {
		if !p.overLimit {
			p.reportOverLimit(depth)
		}
		p.overLimit = true
		return
	}

	switch p.text[p.offset] {
	case '{':
		n.kind = objectNode
		p.readMembers(n, depth)
	case '[':
		n.kind = listNode
		p.readEntries(n, depth)
	case '"':
		n.kind, n.value = textNode, p.readString(n)
	case 't', 'f', 'n':
		n.kind = boolNode
		n.value = p.consume(literalLength(p.text[p.offset:]))
		if n.value == "null" {
			n.kind = nullNode
		}
	default:
		n.kind, n.value = numberNode, p.consume(literalLength(p.text[p.offset:]))
	}
}

func (p *jsonParser) reportOverLimit(depth int) {
	totalValues, totalDepth := measureJSON([]byte(p.text))
	// Report the nesting depth, unless the depth is within its limit. In that case, report the number of values.
	code, limit, size := "minutes/too-deep", MaxDepth, totalDepth
	if depth <= MaxDepth {
		code, limit, size = "minutes/too-many-values", MaxValues, totalValues
	}
	p.r.reportAt(p.pos.line+1, p.pos.column+1, "", code, "limit", strconv.Itoa(limit), "size", strconv.Itoa(size))
}

func (p *jsonParser) readMembers(n *node, depth int) {
	p.consume(len("{"))
	seenKeys := keySet{}
	for p.skipToNextChild('}') {
		child := &node{parent: n, line: p.pos.line + 1, column: p.pos.column + 1}
		child.key = p.readString(child)
		p.skip(jsonSeparators)
		p.readValue(child, depth+1)
		if isNew := seenKeys.add(p.r, child); isNew {
			n.children = append(n.children, child)
		}
	}

	p.consume(len("}"))
}

// skipToNextChild skips separators, and reports whether the current object or array has another child to read. It
// returns false at closingBracket, and once the file has exceeded a limit.
func (p *jsonParser) skipToNextChild(closingBracket byte) bool {
	p.skip(jsonSeparators)
	return p.text[p.offset] != closingBracket && !p.overLimit
}

func (p *jsonParser) readEntries(n *node, depth int) {
	p.consume(len("["))
	for p.skipToNextChild(']') {
		child := &node{parent: n, index: len(n.children), line: p.pos.line + 1, column: p.pos.column + 1}
		p.readValue(child, depth+1)
		n.children = append(n.children, child)
	}
	p.consume(len("]"))
}

func literalLength(text string) int {
	end := strings.IndexAny(text, " \t\r\n,]}")
	if end < 0 {
		return len(text)
	}
	return end
}

// readString reports an unpaired surrogate at n, with the same code as other invalid characters.
func (p *jsonParser) readString(n *node) string {
	closingQuote := p.offset + 1
	hasEscapes := false
	for ; p.text[closingQuote] != '"'; closingQuote++ {
		if p.text[closingQuote] == '\\' {
			hasEscapes = true
			closingQuote++ // skip the escaped character, which may be a quote
		}
	}

	quoted := p.consume(closingQuote + 1 - p.offset)
	inner := quoted[1 : len(quoted)-1]
	if !hasEscapes {
		return inner
	}

	text, isValid := unescape(inner)
	if !isValid {
		p.r.report(n, "minutes/control-character")
		n.markError()
		return strings.ToValidUTF8(text, "?")
	}

	return typed.WithoutControls(text)
}

// unescape resolves the escapes of a valid JSON string. isValid is false if the string contains half a surrogate pair,
// which is not a character.
func unescape(s string) (text string, isValid bool) {
	isValid = true
	var builder strings.Builder
	for i := 0; i < len(s); i++ {
		if s[i] != '\\' {
			builder.WriteByte(s[i])
			continue
		}

		i++
		if escaped := s[i]; escaped != 'u' { // a control character such as \n, or a literal such as \"
			builder.WriteByte(cmp.Or(escapedControls[escaped], escaped))
			continue
		}

		char := parseHex4(s[i+1:])
		i += len("XXXX")
		if utf16.IsSurrogate(char) { // the next escape must be the second half of the pair
			lowSurrogate := rune(0)
			if hexDigits, found := strings.CutPrefix(s[i+1:], `\u`); found {
				lowSurrogate = parseHex4(hexDigits)
			}
			char = utf16.DecodeRune(char, lowSurrogate)
			if char == utf8.RuneError {
				isValid = false
			} else {
				i += len(`\uXXXX`)
			}
		}
		builder.WriteRune(char)
	}

	return builder.String(), isValid
}

// escapedControls maps the letter of a JSON escape, such as n, to its control character.
var escapedControls = map[byte]byte{'b': '\b', 'f': '\f', 'n': '\n', 'r': '\r', 't': '\t'}

func parseHex4(s string) rune {
	v, _ := strconv.ParseUint(s[:4], 16, 32)
	return rune(v)
}

// maxListedKeys is the number of keys that a keySet searches linearly before it allocates a map.
const maxListedKeys = 16

// keySet detects duplicate keys in an object. It keeps the first keys in a slice, so that small objects need no map.
type keySet struct {
	firstMembers  []*node          // the first maxListedKeys object members that were seen; searched linearly
	overflowByKey map[string]*node // the object members that did not fit in firstMembers
}

// add records the key of the object member n, and reports whether the key is new. An earlier member with that key can
// be in the small slice or in the overflow map. For a duplicate, add reports a problem to r and flags n as invalid.
func (k *keySet) add(r *reader, n *node) bool {
	original := k.overflowByKey[n.key]
	for _, earlier := range k.firstMembers {
		if earlier.key == n.key {
			original = earlier
		}
	}

	if original != nil {
		r.report(n, "minutes/duplicate-key", "key", shorten(n.key), "first_line", strconv.Itoa(original.line))
		n.markError()
		return false
	}

	if len(k.firstMembers) < maxListedKeys { // small objects need no map
		k.firstMembers = append(k.firstMembers, n)
		return true
	}

	if k.overflowByKey == nil {
		k.overflowByKey = map[string]*node{}
	}

	k.overflowByKey[n.key] = n
	return true
}
