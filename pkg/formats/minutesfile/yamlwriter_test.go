package minutesfile

import (
	"bytes"
	"regexp"
	"strings"
)

// YAML writes a file as a person would type it, so that the tests can give the YAML reader any file.
func YAML(f *File) []byte {
	var text bytes.Buffer
	writeYAML(&text, fileCodec.write(f), 0)
	return text.Bytes()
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
	isDate := n.key != "id" && (isDay(n) || dateTimePattern.MatchString(n.value))
	if isDate || isSafeUnquoted {
		return n.value
	}
	return quote(n.value)
}
