package minutesfile

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"unicode"

	"tavolo/pkg/text/usertext"
)

// This file writes a File as JSON, through a syntax tree that the object codecs build. The output is
// deterministic: keys have the order of the codecs, maps are sorted by key, and default values are omitted.

// JSON writes a file so that Parse returns an equal File. It does not validate f.
func JSON(f *File) []byte {
	var text bytes.Buffer
	writeJSON(&text, fileCodec.write(f), 0)
	text.WriteByte('\n')
	return text.Bytes()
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
