package minutesfile

import (
	"bytes"
	"errors"
	"io"
	"regexp"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"tavolo/pkg/text/usertext"
)

// This file reads YAML with the core schema of YAML 1.2, in which only true and false are booleans, and `no`, `off` and
// `3-4` are text. Anchors, aliases, tags and merge keys are rejected, because minutes do not need them and aliases can
// expand a small file enormously.

func (r *reader) readYAML(data []byte) *node {
	// Reject a huge file before the YAML library parses it. The estimate is about twice the real number of values.
	if estimate := maxYAMLValues(data); estimate > 2*MaxValues {
		r.reportFile("minutes/too-many-values", "limit", strconv.Itoa(MaxValues), "size", strconv.Itoa(estimate/2))
		return nil
	}

	lines := &lineReader{rest: data}
	documents, err := readDocuments(lines)
	switch {
	case err != nil:
		r.reportYAMLError(data, err, lines.linesRead)
		return nil
	case len(documents) > 1:
		second := documents[1]
		r.reportAt(second.Line, second.Column, "", "minutes/several-documents")
		return nil
	case len(documents) == 0 || len(documents[0].Content) != 1:
		r.reportFile("minutes/empty")
		return nil
	}

	// Keep the lines, so that mayBeCutByComment can find values that a "#" cuts short.
	if bytes.Contains(data, []byte("#")) {
		r.yamlLines = bytes.Split(data, []byte("\n"))
	}

	root := &node{line: 1, column: 1}
	r.yamlRoot = documents[0].Content[0]
	if withinLimits := r.convertYAML(r.yamlRoot, root, rootDepth); !withinLimits {
		return nil
	}

	return root
}

// rootDepth is the nesting depth of the top-level value of a file.
const rootDepth = 1

// lineReader is an io.Reader that returns at most one line per call. After a YAML error, linesRead shows how far the
// decoder got.
type lineReader struct {
	rest      []byte
	linesRead int
}

// Read copies the next line into p, or as much of the line as fits.
func (l *lineReader) Read(p []byte) (int, error) {
	if len(l.rest) == 0 {
		return 0, io.EOF
	}

	chunk := l.rest[:min(len(p), len(l.rest))]
	if newline := bytes.IndexByte(chunk, '\n'); newline >= 0 {
		chunk = chunk[:newline+1]
		l.linesRead++
	}

	l.rest = l.rest[len(chunk):]
	return copy(p, chunk), nil
}

var errYAMLPanic = errors.New("the YAML decoder panicked")

// readDocuments parses at most two documents of a YAML text, which is enough to detect a file that has more than one.
// If the YAML library panics on malformed text, readDocuments returns an error.
func readDocuments(source io.Reader) (documents []*yaml.Node, err error) {
	defer func() {
		if recover() != nil {
			documents, err = nil, errYAMLPanic
		}
	}()

	decoder := yaml.NewDecoder(source)
	for len(documents) < 2 {
		document := &yaml.Node{}
		if err := decoder.Decode(document); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return nil, err
		}
		documents = append(documents, document)
	}

	return documents, nil
}

// maxYAMLValues returns an upper bound on the number of values in a YAML text, without parsing it. It counts the
// characters that can start a value, so the result is typically twice the real number.
func maxYAMLValues(data []byte) int {
	count := 1
	for i, c := range data {
		switch c {
		case ',', '[', '{', ':', '?':
			count++
		case '-':
			if i+1 == len(data) || data[i+1] <= ' ' { // a dash before white space starts a list entry
				count++
			}
		}
	}

	return count
}

// convertYAML returns false if the file exceeds MaxValues or MaxDepth.
func (r *reader) convertYAML(source *yaml.Node, n *node, depth int) bool {
	r.valueCount++
	if r.valueCount > MaxValues {
		valuesInFile, _ := measureYAML(r.yamlRoot)
		r.reportAt(source.Line, source.Column, "", "minutes/too-many-values",
			"limit", strconv.Itoa(MaxValues), "size", strconv.Itoa(valuesInFile))
		return false
	}

	if depth > MaxDepth {
		_, totalDepth := measureYAML(r.yamlRoot)
		r.reportAt(source.Line, source.Column, "", "minutes/too-deep",
			"limit", strconv.Itoa(MaxDepth), "size", strconv.Itoa(totalDepth))
		return false
	}

	if wasRejected := r.reportReference(source, n); wasRejected {
		n.kind = unreadableNode
		n.markError()
		return true
	}

	switch source.Kind {
	case yaml.MappingNode:
		n.kind = objectNode
		return r.convertMembers(source, n, depth)
	case yaml.SequenceNode:
		n.kind = listNode
		n.children = make([]*node, 0, len(source.Content))
		for i, entry := range source.Content {
			child := &node{parent: n, index: i, line: entry.Line, column: entry.Column}
			n.children = append(n.children, child)
			if !r.convertYAML(entry, child, depth+1) {
				return false
			}
		}
	default:
		n.kind = scalarKind(source)
		n.value = usertext.WithoutControls(source.Value)
		n.cutAtComment = source.Style&quotedStyles == 0 && r.mayBeCutByComment(source)
	}

	return true
}

// mayBeCutByComment reports whether an unquoted value is followed by a single space and a "#", as in "title: Room #3".
// YAML treats the rest as a comment, which the author may not know. Intended comments usually have more space before
// them.
func (r *reader) mayBeCutByComment(source *yaml.Node) bool {
	if source.Line < 1 || source.Line > len(r.yamlLines) {
		return false
	}

	line := r.yamlLines[source.Line-1]
	if source.Value == "" { // the comment may have swallowed the whole value, as in "title: #3"
		_, afterKey, _ := bytes.Cut(line, []byte(": "))
		return bytes.HasPrefix(bytes.TrimLeft(afterKey, " "), []byte("#"))
	}

	_, afterValue, found := bytes.Cut(line, []byte(source.Value))
	return found && bytes.HasPrefix(afterValue, []byte(" #"))
}

func (r *reader) convertMembers(source *yaml.Node, n *node, depth int) bool {
	seenKeys := keySet{}
	n.children = make([]*node, 0, len(source.Content)/2)
	for i := 0; i+1 < len(source.Content); i += 2 {
		key, value := source.Content[i], source.Content[i+1]
		child := &node{parent: n, key: key.Value, line: key.Line, column: key.Column}
		if key.Kind == yaml.ScalarNode && key.Tag == "!!merge" {
			r.report(child, "minutes/yaml-merge")
			n.markError()
			continue
		}

		if wasRejected := r.reportReference(key, child); wasRejected {
			n.markError()
			continue
		}

		if key.Kind != yaml.ScalarNode || scalarKind(key) == nullNode {
			r.reportAt(key.Line, key.Column, n.path(), "minutes/key-not-text")
			n.markError()
			continue
		}

		if !r.convertYAML(value, child, depth+1) {
			return false
		}
		if isNew := seenKeys.add(r, child); isNew {
			n.children = append(n.children, child)
		}
	}

	return true
}

func (r *reader) reportReference(source *yaml.Node, n *node) bool {
	switch {
	case source.Kind == yaml.AliasNode || source.Anchor != "":
		r.report(n, "minutes/yaml-reference")
	case source.Style&yaml.TaggedStyle != 0:
		r.report(n, "minutes/yaml-tag")
	default:
		return false
	}

	return true
}

var (
	// yamlNumberPattern matches the scalars that the YAML 1.2 core schema treats as numbers.
	yamlNumberPattern = regexp.MustCompile(`^([-+]?[0-9]+|0o[0-7]+|0x[0-9a-fA-F]+|` +
		`[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?|[-+]?\.(inf|Inf|INF)|\.(nan|NaN|NAN))$`)
	quotedStyles = yaml.SingleQuotedStyle | yaml.DoubleQuotedStyle | yaml.LiteralStyle | yaml.FoldedStyle
)

// scalarKind resolves a scalar according to the core schema (YAML 1.2.2, 10.3.2).
func scalarKind(source *yaml.Node) nodeKind {
	if source.Style&quotedStyles != 0 {
		return textNode
	}
	return unquotedKind(source.Value)
}

func unquotedKind(value string) nodeKind {
	switch value {
	case "", "~", "null", "Null", "NULL":
		return nullNode
	case "true", "True", "TRUE", "false", "False", "FALSE":
		return boolNode
	}

	first := value[0]
	startsLikeNumber := (first >= '0' && first <= '9') || first == '-' || first == '+' || first == '.'
	if startsLikeNumber && yamlNumberPattern.MatchString(value) {
		return numberNode
	}

	return textNode
}

var (
	errorLinePattern = regexp.MustCompile(`line ([0-9]+): `)
	// unknownAnchorPattern matches the YAML decoder's error for an alias (*name) without a definition (&name).
	unknownAnchorPattern = regexp.MustCompile(`unknown anchor '(.*)' referenced`)
	tabIndentPattern     = regexp.MustCompile(`^ *\t`)
)

// yamlHints maps fragments of the YAML decoder's error messages to the problem codes of the most common mistakes.
var yamlHints = []struct{ message, code string }{
	{"exceeded max depth", "minutes/too-deep"},
	{"mapping values are not allowed", "minutes/yaml-colon"},
	{"tab character", "minutes/yaml-tab"},
	{"cannot start any token", "minutes/yaml-character"},
}

// yamlErrorLine returns the 1-based line to report for an error message of the YAML decoder. linesRead is how many
// lines the decoder had consumed when it failed.
func yamlErrorLine(message string, linesRead int) int {
	match := errorLinePattern.FindStringSubmatch(message)
	if match == nil {
		return 1
	}

	line, _ := strconv.Atoi(match[1])
	if isParserError := strings.Contains(message, "did not find expected"); !isParserError {
		return line // errors from the decoder's scanner give the correct line
	}
	line++ // errors from its parser count lines from 0

	// The error may point at the start of the enclosing list or object. The last line read is then more accurate.
	readPastReportedLine := linesRead > line+1
	isListError := strings.Contains(message, "'-' indicator")
	if readPastReportedLine || isListError {
		return linesRead
	}
	return line
}

// reportYAMLError does not keep the decoder's message, which may quote private text from the file.
func (r *reader) reportYAMLError(data []byte, err error, linesRead int) {
	if match := unknownAnchorPattern.FindStringSubmatch(err.Error()); match != nil {
		beforeAlias, _, _ := bytes.Cut(data, []byte("*"+match[1]))
		r.reportAfter(beforeAlias, "minutes/yaml-reference")
		return
	}

	line := yamlErrorLine(err.Error(), linesRead)
	// The real mistake may be on an earlier line than the one where the decoder failed.
	if causeLine, code := findYAMLErrorCause(data, max(line, linesRead)); causeLine > 0 {
		r.reportAt(causeLine, 1, "", code)
		return
	}

	code := "minutes/yaml-syntax"
	for _, hint := range yamlHints {
		if strings.Contains(err.Error(), hint.message) {
			code = hint.code
			break
		}
	}

	lines := bytes.SplitN(data, []byte("\n"), line+1)
	if line <= len(lines) && tabIndentPattern.Match(lines[line-1]) {
		code = "minutes/yaml-tab"
	}

	if code != "minutes/too-deep" {
		r.reportAt(line, 1, "", code)
		return
	}

	_, depth := measureJSON(data) // counts nested brackets, which YAML writes like JSON
	r.reportAt(line, 1, "", code, "limit", strconv.Itoa(MaxDepth), "size", strconv.Itoa(depth))
}
