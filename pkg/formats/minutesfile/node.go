package minutesfile

import (
	"regexp"
	"strconv"
	"strings"
)

// This file defines the syntax tree that represents both YAML and JSON, for reading and for writing. Each node points
// to its parent, so that its path can be built only when a message needs it.

// nodeKind is the type of a value in the syntax tree, such as object, list or text.
type nodeKind uint8

const (
	objectNode nodeKind = iota
	listNode
	textNode
	numberNode // as written, not necessarily a whole number
	boolNode
	nullNode
	unreadableNode // already reported (for example a YAML alias), so later steps skip it
)

// node is one value in the syntax tree of a minutes file.
type node struct {
	kind         nodeKind
	value        string
	children     []*node
	parent       *node
	key          string
	index        int
	line, column int // 1-based position in the file of the node's key or list entry
	// hasError is true if the node or one of its descendants could not be decoded.
	hasError bool
	// cutAtComment is true if an unquoted YAML value is followed by a "#", as in "Room #3". YAML reads the rest of the
	// line as a comment, although the author may have meant it as text.
	cutAtComment bool
	// inline is true for an object or a list that is written on one line.
	inline bool
}

// get returns nil if the key is missing or n is nil, so calls can be chained.
func (n *node) get(key string) *node {
	if n == nil || n.kind != objectNode {
		return nil
	}

	for _, child := range n.children {
		if child.key == key {
			return child
		}
	}

	return nil
}

// entry returns nil if there is no such element or n is nil, so calls can be chained.
func (n *node) entry(index int) *node {
	if n == nil || n.kind != listNode || index < 0 || index >= len(n.children) {
		return nil
	}
	return n.children[index]
}

// childNodes returns nil for a nil node.
func (n *node) childNodes() []*node {
	if n == nil {
		return nil
	}
	return n.children
}

func (n *node) markError() {
	for ; n != nil && !n.hasError; n = n.parent {
		n.hasError = true
	}
}

// keySet holds the members of an object by key, to detect duplicates.
type keySet map[string]*node

// add reports whether the key of the member n is new. For a duplicate, it reports a problem to r and marks n.
func (k keySet) add(r *reader, n *node) bool {
	if original := k[n.key]; original != nil {
		r.report(n, "minutes/duplicate-key", "key", shorten(n.key), "first_line", strconv.Itoa(original.line))
		n.markError()
		return false
	}

	k[n.key] = n
	return true
}

// simpleKey matches the keys that can appear in a path without quotes.
var simpleKey = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_-]{0,39}$`)

func (n *node) path() string {
	if n.parent == nil {
		return ""
	}

	parentPath := n.parent.path()
	if n.parent.kind == listNode {
		return parentPath + "[" + strconv.Itoa(n.index) + "]"
	}

	return joinPath(parentPath, n.key)
}

func joinPath(path, key string) string {
	switch {
	case !simpleKey.MatchString(key):
		return path + `["` + shorten(key) + `"]`
	case path == "":
		return key
	}
	return path + "." + key
}

// Place returns the 1-based line and column of a path, such as `items[0].decision.electorate[3].ballot`, in the parsed
// file. `decision` and `decisions[0]` are equivalent. If the file omits the key, Place returns the position of the
// nearest enclosing object or list. If f did not come from Parse, it returns 0, 0.
func (f *File) Place(path string) (line, column int) {
	currentNode := f.root
	if currentNode == nil {
		return 0, 0
	}

	for path != "" {
		var next *node
		next, path = followPath(currentNode, path)
		if next == nil {
			break
		}
		currentNode = next
	}

	return currentNode.line, currentNode.column
}

// followPath returns the child of n that the first key or index of path selects, and the rest of the path. The child is
// nil if it does not exist.
func followPath(n *node, path string) (child *node, rest string) {
	if afterBracket, isIndex := strings.CutPrefix(path, "["); isIndex {
		indexText, rest, _ := strings.Cut(afterBracket, "]")
		index, err := strconv.Atoi(indexText)
		if err != nil {
			return nil, ""
		}
		// A single `decision` is equivalent to `decisions[0]`.
		if index == 0 && n.key == "decision" && n.kind == objectNode {
			return n, rest
		}
		return n.entry(index), rest
	}

	path = strings.TrimPrefix(path, ".")
	keyEnd := strings.IndexAny(path, ".[")
	if keyEnd < 0 {
		keyEnd = len(path)
	}

	key, rest := path[:keyEnd], path[keyEnd:]
	child = n.get(key)
	switch {
	// An item has either one `decision` or a list `decisions`. Accept either form in the path.
	case child == nil && key == "decision":
		child = n.get("decisions").entry(0)
	case child == nil && key == "decisions":
		child = n.get("decision")
	}

	return child, rest
}

// DecisionPath returns the path of a decision for use in messages, such as "items[0].decisions[1]". If the item has the
// single key `decision` instead of a list, the path is "items[0].decision".
func (f *File) DecisionPath(itemIndex, decisionIndex int) string {
	path := itemPath(itemIndex)
	usesSingularKey := f.root.get("items").entry(itemIndex).get("decision") != nil
	if f.root == nil { // f was not parsed, so use the form that JSON would choose
		usesSingularKey = itemIndex < len(f.Items) && len(f.Items[itemIndex].Decisions) == 1
	}
	if usesSingularKey {
		return path + ".decision"
	}

	return path + ".decisions[" + strconv.Itoa(decisionIndex) + "]"
}
