package minutesfile

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"strconv"

	"tavolo/pkg/text/usertext"
)

const jsonSpace = " \t\r\n"

// errOverLimit stops the reading of a file that exceeds MaxDepth or MaxValues. Its problem is already reported.
var errOverLimit = errors.New("over a limit")

// jsonReader builds a syntax tree with lines and columns from the tokens of a decoder.
type jsonReader struct {
	*reader
	data    []byte
	decoder *jsontext.Decoder

	// pos is the position of the byte at offset. Both only advance, so that all positions together take linear time.
	pos    position
	offset int
}

func (r *reader) readJSON(data []byte) *node {
	// The reader itself reports duplicate keys and invalid characters, with their paths.
	decoder := jsontext.NewDecoder(
		bytes.NewBuffer(data), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true),
	)
	j := &jsonReader{reader: r, data: data, decoder: decoder}

	root := &node{line: 1, column: 1}
	err := j.readValue(root, rootDepth)
	if syntaxErr, ok := errors.AsType[*jsontext.SyntacticError](err); ok {
		endOfText := len(bytes.TrimRight(data, jsonSpace))
		r.reportAfter(data[:min(int(syntaxErr.ByteOffset), endOfText)], "minutes/json-syntax")
	}
	if err != nil {
		return nil
	}

	if rest := bytes.TrimLeft(data[decoder.InputOffset():], jsonSpace); len(rest) > 0 {
		r.reportAfter(data[:len(data)-len(rest)], "minutes/json-syntax")
		return nil
	}
	return root
}

// nextPosition returns the 1-based line and column of the next token.
func (j *jsonReader) nextPosition() (line, column int) {
	rest := bytes.TrimLeft(j.data[j.decoder.InputOffset():], jsonSpace+",:")
	start := len(j.data) - len(rest)

	j.pos.advance(string(j.data[j.offset:start]))
	j.offset = start
	return j.pos.line + 1, j.pos.column + 1
}

func (j *jsonReader) readValue(n *node, depth int) error {
	j.valueCount++
	if depth > MaxDepth || j.valueCount > MaxValues {
		j.reportOverLimit(depth)
		return errOverLimit
	}

	switch j.decoder.PeekKind() {
	case '{':
		n.kind = objectNode
		return j.readChildren(n, depth, '}')
	case '[':
		n.kind = listNode
		return j.readChildren(n, depth, ']')
	case '"':
		n.kind = textNode
		return j.readString(n, &n.value)
	case 't', 'f':
		n.kind = boolNode
	case 'n':
		n.kind = nullNode
	default:
		n.kind = numberNode
	}

	literal, err := j.decoder.ReadValue()
	n.value = string(literal)
	return err
}

func (j *jsonReader) readChildren(n *node, depth int, closing jsontext.Kind) error {
	if _, err := j.decoder.ReadToken(); err != nil {
		return err
	}

	seenKeys := keySet{}
	for j.decoder.PeekKind() != closing {
		child := &node{parent: n, index: len(n.children)}
		child.line, child.column = j.nextPosition()
		if n.kind == objectNode {
			if err := j.readString(child, &child.key); err != nil {
				return err
			}
		}
		if err := j.readValue(child, depth+1); err != nil {
			return err
		}

		if n.kind == listNode || seenKeys.add(j.reader, child) {
			n.children = append(n.children, child)
		}
	}

	_, err := j.decoder.ReadToken()
	return err
}

// readString reads the key or the value of n into text.
func (j *jsonReader) readString(n *node, text *string) error {
	quoted, err := j.decoder.ReadValue()
	if err != nil {
		return err
	}

	unquoted, err := jsontext.AppendUnquote(nil, quoted)
	*text = usertext.WithoutControls(string(unquoted))
	if err != nil { // half a surrogate pair
		j.report(n, "minutes/control-character")
		n.markError()
	}
	return nil
}

func (j *jsonReader) reportOverLimit(depth int) {
	totalValues, totalDepth := measureJSON(j.data)
	code, limit, size := "minutes/too-deep", MaxDepth, totalDepth
	if depth <= MaxDepth {
		code, limit, size = "minutes/too-many-values", MaxValues, totalValues
	}

	line, column := j.nextPosition()
	j.reportAt(line, column, "", code, "limit", strconv.Itoa(limit), "size", strconv.Itoa(size))
}
