package minutes

import (
	"bytes"
	"strconv"

	"go.yaml.in/yaml/v3"
)

// Size and nesting depth of a file beyond the limits, for the message that refuses it.

// jsonExtent returns the number of values in a JSON text and its nesting depth.
func jsonExtent(text []byte) (values, depth int) {
	values, open := 1, 0
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '"':
			for i++; i < len(text) && text[i] != '"'; i++ {
				if text[i] == '\\' {
					i++
				}
			}
		case ',':
			values++
		case '[', '{':
			// In ASCII, ] and } come two positions after [ and {.
			if open++; !bytes.HasPrefix(bytes.TrimLeft(text[i+1:min(len(text), i+64)], " \t\r\n"), []byte{text[i] + 2}) {
				values, depth = values+1, max(depth, open+1)
			}
		case ']', '}':
			open--
		}
	}

	return values, max(depth, open)
}

// deeperThan returns the offset of the first bracket of a JSON text beyond the nesting limit, or -1.
func deeperThan(limit int, text []byte) int {
	open, quoted := 0, false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case quoted && c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == '[', c == '{':
			if open++; open > limit {
				return i
			}
		case c == ']', c == '}':
			open--
		}
	}

	return -1
}

// yamlExtent returns the same for parsed YAML.
func yamlExtent(n *yaml.Node) (values, depth int) {
	for i, child := range n.Content {
		if n.Kind == yaml.MappingNode && i%2 == 0 {
			continue // a key
		}
		v, d := yamlExtent(child)
		values, depth = values+v, max(depth, d)
	}

	return values + 1, depth + 1
}

// mebibytes rounds up, so that a size over the limit never looks allowed.
func mebibytes(bytes int) string { return strconv.Itoa((bytes+1<<20-1)>>20) + " MiB" }
