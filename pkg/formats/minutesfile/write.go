package minutesfile

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"strings"
	"unicode"

	"tavolo/pkg/text/usertext"
)

// This file writes a File as YAML or JSON, through a syntax tree that the object codecs build. The output is
// deterministic: keys have the order of the codecs, maps are sorted by key, and default values are omitted.

// Write writes a file so that Parse returns an equal File. format is "yaml" or "json". It does not validate f.
func Write(w io.Writer, f *File, format string) error {
	root := fileCodec.write(f)
	var text bytes.Buffer
	switch format {
	case "yaml":
		writeYAML(&text, root, 0)
	case "json":
		writeJSON(&text, root, 0)
		text.WriteByte('\n')
	default:
		return fmt.Errorf("write minutes: unknown format %q, want yaml or json", format)
	}

	_, err := w.Write(text.Bytes())
	return err
}

// JSON returns a file as Write writes it in that format.
func JSON(f *File) ([]byte, error) {
	var text bytes.Buffer
	err := Write(&text, f, "json")
	return text.Bytes(), err
}

const indentUnit = "  "

// brackets has the opening and closing characters of an object and of a list, indexed by nodeKind.
var brackets = [...]struct{ opening, closing byte }{
	objectNode: {opening: '{', closing: '}'},
	listNode:   {opening: '[', closing: ']'},
}

func writeNewLine(w *bytes.Buffer, depth int) {
	w.WriteByte('\n')
	for range depth {
		w.WriteString(indentUnit)
	}
}

func writeJSON(w *bytes.Buffer, n *node, depth int) {
	switch n.kind {
	case textNode:
		w.WriteString(quote(n.value))
		return
	case numberNode, boolNode:
		w.WriteString(n.value)
		return
	}

	w.WriteByte(brackets[n.kind].opening)
	for i, child := range n.children {
		if i > 0 {
			w.WriteByte(',')
		}

		switch {
		case !n.inline:
			writeNewLine(w, depth+1)
		case i > 0:
			w.WriteByte(' ')
		}

		if n.kind == objectNode {
			w.WriteString(quote(child.key) + ": ")
		}

		child.inline = child.inline || n.inline // everything inside a one-line value stays on that line
		writeJSON(w, child, depth+1)
	}

	if !n.inline && len(n.children) > 0 {
		writeNewLine(w, depth)
	}

	w.WriteByte(brackets[n.kind].closing)
}

func writeYAML(w *bytes.Buffer, n *node, depth int) {
	for i, child := range n.children {
		if i > 0 || n.kind == listNode { // the caller has already indented the first key of an object
			w.WriteString(strings.Repeat(indentUnit, depth))
		}

		if n.kind == objectNode {
			w.WriteString(child.key + ":")
		} else {
			w.WriteString("-")
		}

		switch {
		case isSingleLine(child):
			w.WriteByte(' ')
			const inFlow = false
			writeFlow(w, child, inFlow)
			w.WriteByte('\n')
		case n.kind == listNode: // the first key of the object follows the dash
			w.WriteByte(' ')
			writeYAML(w, child, depth+1)
		case child.kind == listNode:
			w.WriteByte('\n')
			writeYAML(w, child, depth+1)
		default:
			writeNewLine(w, depth+1)
			writeYAML(w, child, depth+1)
		}
	}
}

func isSingleLine(n *node) bool {
	return n.inline || len(n.children) == 0
}

func writeFlow(w *bytes.Buffer, n *node, inFlow bool) {
	switch n.kind {
	case textNode:
		w.WriteString(yamlText(n, inFlow))
		return
	case numberNode, boolNode:
		w.WriteString(n.value)
		return
	}

	w.WriteByte(brackets[n.kind].opening)
	for i, child := range n.children {
		if i > 0 {
			w.WriteString(", ")
		}
		if n.kind == objectNode {
			w.WriteString(child.key + ": ")
		}
		const childInFlow = true
		writeFlow(w, child, childInFlow)
	}

	w.WriteByte(brackets[n.kind].closing)
}

var (
	// unquotedTextPattern matches text that YAML reads without quotes: words that start with a letter or a digit, without
	// special characters of YAML. Within a flow value, a question mark is special, too.
	unquotedTextPattern = regexp.MustCompile(`^[\pL\p{Nd}](?:[\pL\p{Nd} _./'’;!?()-]*[\pL\p{Nd}_./'’;!?()-])?$`)
	// nonStringPattern matches values that some YAML parsers read as a boolean, null, number or date if unquoted.
	nonStringPattern = regexp.MustCompile(`^(?i:y|yes|n|no|on|off|true|false|null|[0-9][0-9_.,:xob+-]*(e[0-9+-]*)?|` +
		`[0-9]{4}-[0-9]{1,2}-[0-9]{1,2}.*|0x[0-9a-f_]*)$`)
)

// yamlText returns the value of n as a YAML scalar. It omits the quotes only if every YAML parser would still read a
// string.
func yamlText(n *node, inFlow bool) string {
	hasFlowIndicator := inFlow && strings.Contains(n.value, "?") // "?" is special inside [...] and {...}
	isSafeUnquoted := unquotedTextPattern.MatchString(n.value) && !nonStringPattern.MatchString(n.value) &&
		!hasFlowIndicator
	if n.unquoted || isSafeUnquoted {
		return n.value
	}
	return quote(n.value)
}

func quote(s string) string {
	var encoded bytes.Buffer
	encoder := json.NewEncoder(&encoded)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(s); err != nil {
		panic("write minutes: encode a string as JSON: " + err.Error())
	}

	var escaped strings.Builder
	for _, c := range strings.TrimSuffix(encoded.String(), "\n") {
		if needsEscape(c) {
			fmt.Fprintf(&escaped, `\u%04x`, c)
		} else {
			escaped.WriteRune(c)
		}
	}

	return escaped.String()
}

func needsEscape(c rune) bool {
	if c > 0xffff {
		return false // YAML has no surrogate pairs, so characters beyond the basic plane are written unescaped
	}
	isUnusualSpace := c != ' ' && unicode.IsSpace(c)
	isInvisible := c == '\ufeff' || unicode.Is(unicode.Cf, c) // the byte-order mark and format characters
	return usertext.IsControl(c) || isUnusualSpace || isInvisible || c >= 0xfffe
}
