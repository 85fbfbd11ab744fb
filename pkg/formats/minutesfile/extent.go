package minutesfile

import (
	"bytes"
	"strconv"

	"go.yaml.in/yaml/v3"
)

// This file measures a file that exceeds the limits, so that the error message can give its size and nesting depth.

func measureJSON(text []byte) (values, depth int) {
	values = 1 // the root; each comma adds a value, and so does the first child of each object or array
	nesting := 0
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '"': // skip the string, including escaped quotes
			for i++; i < len(text) && text[i] != '"'; i++ {
				if text[i] == '\\' {
					i++
				}
			}
		case ',':
			values++
		case '[', '{':
			nesting++
			rest := bytes.TrimLeft(text[i+1:], " \t\r\n")
			isEmpty := len(rest) > 0 && (rest[0] == ']' || rest[0] == '}')
			if !isEmpty {
				values++
				depth = max(depth, nesting+1) // the children are one level deeper
			}
		case ']', '}':
			nesting--
		}
	}

	return values, max(depth, nesting)
}

func measureYAML(n *yaml.Node) (values, depth int) {
	for i, child := range n.Content {
		if n.Kind == yaml.MappingNode && i%2 == 0 {
			continue
		}
		childValues, childDepth := measureYAML(child)
		values += childValues
		depth = max(depth, childDepth)
	}

	return values + 1, depth + 1
}

// formatMiB rounds up, so that a size just over a limit does not appear to equal the limit.
func formatMiB(size int) string {
	const mebibyte = 1 << 20
	return strconv.Itoa((size+mebibyte-1)/mebibyte) + " MiB"
}
