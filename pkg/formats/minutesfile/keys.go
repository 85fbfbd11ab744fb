package minutesfile

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/text/usertext"
)

// This file defines object codecs. An object codec lists the fields of one kind of object in a minutes file, and each
// field codec says how the value of its key is read and written. The reader, the writer, the suggestions for misspelt
// keys and the test of the JSON schema all use these codecs.

// fieldCodec converts one key of a YAML or JSON object to and from a field of the Go type T.
type fieldCodec[T any] struct {
	key        string
	required   bool
	enumValues []string
	// child describes the keys of the nested object, if the field's value is an object or a list of objects. Otherwise
	// it is nil.
	child anyObjectCodec
	read  func(r *reader, n *node, into *T)
	write func(from *T) *node // encodes the field as a syntax tree node; nil if it is empty or the default
}

// objectCodec converts one kind of YAML or JSON object to and from the Go type T. It has one fieldCodec for each
// allowed key.
type objectCodec[T any] struct {
	name       string
	inline     bool // written on one line in YAML
	defaults   T
	fields     []fieldCodec[T]
	beforeRead func(n *node)                     // rewrites an alternative notation in n; may be nil
	afterRead  func(r *reader, n *node, into *T) // runs after all keys were read; may be nil
}

// anyObjectCodec is an objectCodec of any type. It lets code list all the keys that a minutes file can have.
type anyObjectCodec interface {
	forEachKey(visit func(object, key string, required bool, enumValues []string, child anyObjectCodec))
}

func (o *objectCodec[T]) forEachKey(
	visit func(object, key string, required bool, enumValues []string, child anyObjectCodec),
) {
	for _, f := range o.fields {
		visit(o.name, f.key, f.required, f.enumValues, f.child)
	}
}

func (o *objectCodec[T]) keys() []string {
	return mapSlice(o.fields, func(f fieldCodec[T]) string { return f.key })
}

// read reports unknown, empty and missing keys to r.
func (o *objectCodec[T]) read(r *reader, n *node) T {
	decoded := o.defaults
	if n.kind != objectNode {
		r.reportBadType(n, "minutes/expects-object")
		return decoded
	}

	if o.beforeRead != nil {
		o.beforeRead(n)
	}

	for _, child := range n.children {
		f := o.findField(child.key)
		switch {
		case f == nil:
			r.reportUnknownKey(child, o.keys())
		case child.kind == unreadableNode:
		case child.kind == nullNode:
			args := []string{"key", f.key}
			if child.cutAtComment {
				args = append(args, "comment", "")
			}
			r.reportInvalid(child, "minutes/nothing-written", args...)
		default:
			f.read(r, child, &decoded)
		}
	}

	for _, f := range o.fields {
		if f.required && n.get(f.key) == nil {
			r.reportMissingKey(n, f.key, "minutes/missing-key", "key", f.key)
			n.markError()
		}
	}

	if o.afterRead != nil {
		o.afterRead(r, n, &decoded)
	}

	return decoded
}

func (o *objectCodec[T]) findField(key string) *fieldCodec[T] {
	for i := range o.fields {
		if o.fields[i].key == key {
			return &o.fields[i]
		}
	}
	return nil
}

func (o *objectCodec[T]) write(from *T) *node {
	n := &node{kind: objectNode, inline: o.inline}
	for _, f := range o.fields {
		if child := f.write(from); child != nil {
			child.key = f.key
			n.children = append(n.children, child)
		}
	}

	return n
}

func (r *reader) reportInvalid(n *node, code string, args ...string) {
	r.report(n, code, args...)
	n.markError()
}

func (r *reader) reportBadType(n *node, code string) {
	if n.kind != unreadableNode {
		r.reportInvalid(n, code)
	}
}

func (f fieldCodec[T]) asRequired() fieldCodec[T] {
	f.required = true
	return f
}

// withEmptyList returns a copy of the list field f that is written as [] when it is empty, instead of being omitted.
func (f fieldCodec[T]) withEmptyList() fieldCodec[T] {
	write := f.write
	f.write = func(from *T) *node {
		if n := write(from); n != nil {
			return n
		}
		return &node{kind: listNode, inline: true}
	}

	return f
}

// The functions below construct field codecs, one for each type of value. Their argument fieldAddr returns the address
// of the value within a T.

func valueField[T any, V comparable](
	key string, defaultValue V, fieldAddr func(*T) *V, read func(*reader, *node) V, write func(V) *node,
) fieldCodec[T] {
	return fieldCodec[T]{
		key:  key,
		read: func(r *reader, n *node, into *T) { *fieldAddr(into) = read(r, n) },
		write: func(from *T) *node {
			if *fieldAddr(from) == defaultValue {
				return nil
			}
			return write(*fieldAddr(from))
		},
	}
}

// optionalField returns the codec for a pointer field, so that an omitted key (nil) differs from a zero value.
func optionalField[T, V any](
	key string, fieldAddr func(*T) **V, read func(*reader, *node) V, write func(*V) *node,
) fieldCodec[T] {
	readPointer := func(r *reader, n *node) *V { return new(read(r, n)) }
	return valueField(key, nil, fieldAddr, readPointer, write)
}

func textField[T any](key string, fieldAddr func(*T) *string) fieldCodec[T] {
	return valueField(key, "", fieldAddr, textReader(key), newTextNode)
}

// textReader returns a function that reads the free text under key. The function reports a text that is too long, or
// that a YAML comment may have cut short.
func textReader(key string) func(*reader, *node) string {
	return func(r *reader, n *node) string {
		if n.kind != textNode && n.kind != numberNode {
			r.reportBadType(n, "minutes/expects-text")
			return ""
		}
		if excessChars := usertext.Excess(n.value, usertext.MaxText); excessChars > 0 {
			r.report(n, "minutes/text-too-long",
				"key", key, "over", strconv.Itoa(excessChars), "most", strconv.Itoa(usertext.MaxText))
		}
		if n.cutAtComment {
			r.reportContradiction(n, "minutes/comment-in-text", "key", key)
		}
		return n.value
	}
}

func textsField[T any](key string, fieldAddr func(*T) *[]string) fieldCodec[T] {
	return fieldCodec[T]{
		key:  key,
		read: func(r *reader, n *node, into *T) { *fieldAddr(into) = readList(r, n, textReader(key)) },
		write: func(from *T) *node {
			return newListNode(*fieldAddr(from), oneLine, func(s *string) *node { return newTextNode(*s) })
		},
	}
}

// newTextNode returns nil for an empty text, so that the key is omitted.
func newTextNode[W ~string](s W) *node {
	if s == "" {
		return nil
	}
	return &node{kind: textNode, value: string(s)}
}

func newCodeNode[W ~string](code *W) *node { return &node{kind: textNode, value: string(*code)} }

func idField[T any](key string, fieldAddr func(*T) *string) fieldCodec[T] {
	return valueField(key, "", fieldAddr, readID, newTextNode)
}

// readID reads an id, and returns "" if it is invalid. An unquoted number such as 007 is accepted as the text "007".
func readID(r *reader, n *node) string {
	isScalar := n.kind == textNode || n.kind == numberNode
	if !isScalar || !validID(n.value) {
		r.reportBadType(n, "minutes/id")
		return ""
	}
	return n.value
}

func enumField[T any, W ~string](key string, values []W, defaultValue W, fieldAddr func(*T) *W) fieldCodec[T] {
	allowed := toStrings(values)
	read := func(r *reader, n *node) W { return W(r.readEnum(n, allowed)) }
	f := valueField(key, defaultValue, fieldAddr, read, newTextNode)
	f.enumValues = allowed
	return f
}

func (r *reader) readEnum(n *node, allowed []string) string {
	if n.kind == textNode && slices.Contains(allowed, n.value) {
		return n.value
	}

	if n.kind != unreadableNode {
		args := []string{"allowed", strings.Join(allowed, ", ")}
		if suggestion := r.suggestWord(n.value, allowed); suggestion != "" {
			args = append(args, "near", suggestion)
		}
		r.reportInvalid(n, "minutes/unknown-word", args...)
	}

	return ""
}

func numberField[T any](key string, minimum, defaultValue int64, fieldAddr func(*T) *int64) fieldCodec[T] {
	return valueField(key, defaultValue, fieldAddr, numberReader(minimum), newNumberNode)
}

func numberReader(minimum int64) func(*reader, *node) int64 {
	return func(r *reader, n *node) int64 { return r.readWholeNumber(n, minimum) }
}

func newNumberNode(v int64) *node { return &node{kind: numberNode, value: formatInt(v)} }

func formatInt(v int64) string { return strconv.FormatInt(v, 10) }

func (r *reader) readWholeNumber(n *node, minimum int64) int64 {
	isDecimalInteger := n.kind == numberNode && strings.Trim(n.value, "+-0123456789") == ""
	if !isDecimalInteger {
		r.reportBadType(n, "minutes/expects-whole-number")
		return 0
	}

	number, err := strconv.ParseInt(n.value, 10, 64)
	underflows := err != nil && strings.HasPrefix(n.value, "-") // below the range of int64
	isBelowMinimum := err == nil && number < minimum
	switch {
	case underflows, isBelowMinimum:
		r.reportInvalid(n, "minutes/number-too-small",
			"found", shortenNumber(n.value), "least", formatInt(minimum))
	case err != nil || number > MaxNumber:
		r.reportInvalid(n, "minutes/number-too-large", "found", shortenNumber(n.value), "most", strconv.Itoa(MaxNumber))
	default:
		return number
	}

	return 0
}

func shortenNumber(s string) string {
	const maxDigits = 20
	return shortenTo(s, maxDigits)
}

func boolField[T any](key string, defaultValue bool, fieldAddr func(*T) *bool) fieldCodec[T] {
	return valueField(key, defaultValue, fieldAddr, readBool, newBoolNode)
}

func newBoolNode(v bool) *node { return &node{kind: boolNode, value: strconv.FormatBool(v)} }

func readBool(r *reader, n *node) bool {
	if n.kind != boolNode {
		r.reportBadType(n, "minutes/expects-true-or-false")
		return false
	}
	return strings.EqualFold(n.value, "true")
}

func objectField[T, E any](key string, nested *objectCodec[E], fieldAddr func(*T) **E) fieldCodec[T] {
	f := optionalField(key, fieldAddr, nested.read, nested.write)
	f.child = nested
	return f
}

func requiredObjectField[T, E any](key string, nested *objectCodec[E], fieldAddr func(*T) *E) fieldCodec[T] {
	return fieldCodec[T]{
		key: key, child: nested, required: true,
		read:  func(r *reader, n *node, into *T) { *fieldAddr(into) = nested.read(r, n) },
		write: func(from *T) *node { return nested.write(fieldAddr(from)) },
	}
}

// listField returns the field codec for a list of objects. An entry that cannot be decoded stays in the list, so that
// the indexes of the slice match those of the file.
func listField[T, E any](key string, nested *objectCodec[E], fieldAddr func(*T) *[]E) fieldCodec[T] {
	return fieldCodec[T]{
		key: key, child: nested,
		read:  func(r *reader, n *node, into *T) { *fieldAddr(into) = readList(r, n, nested.read) },
		write: func(from *T) *node { return newListNode(*fieldAddr(from), multiLine, nested.write) },
	}
}

func readList[E any](r *reader, n *node, read func(*reader, *node) E) []E {
	if n.kind != listNode {
		r.reportBadType(n, "minutes/expects-list")
		return nil
	}

	var list []E
	for _, entry := range n.children {
		list = append(list, read(r, entry))
	}

	return list
}

// oneLine and multiLine are the two layouts of a written list, for the argument inline of newListNode.
const oneLine, multiLine = true, false

// newListNode returns nil for an empty slice, so that the key is omitted.
func newListNode[E any](list []E, inline bool, write func(*E) *node) *node {
	if len(list) == 0 {
		return nil
	}

	n := &node{kind: listNode, inline: inline}
	for i := range list {
		n.children = append(n.children, write(&list[i]))
	}

	return n
}

func newMapNode[K ~string, V any](values map[K]V, write func(V) *node) *node {
	n := &node{kind: objectNode, inline: true}
	for _, key := range slices.Sorted(maps.Keys(values)) {
		child := write(values[key])
		child.key = string(key)
		n.children = append(n.children, child)
	}
	return n
}

// codesField treats a duplicate in the list as an error. fieldAddr returns the list's address within a T. enumValues
// lists the allowed codes, or is nil.
func codesField[T any, W ~string](
	key string, enumValues []W, readCode func(*reader, *node) string, fieldAddr func(*T) *[]W,
) fieldCodec[T] {
	return fieldCodec[T]{
		key: key, enumValues: toStrings(enumValues),
		read: func(r *reader, n *node, into *T) {
			codes := readList(r, n, func(r *reader, entry *node) W { return W(readCode(r, entry)) })
			seen := make(map[W]bool, len(codes))
			for i, code := range codes {
				if code != "" && seen[code] {
					r.reportInvalid(n.entry(i), "minutes/duplicate-entry", "id", shorten(string(code)))
				}
				seen[code] = true
			}
			*fieldAddr(into) = codes
		},
		write: func(from *T) *node { return newListNode(*fieldAddr(from), oneLine, newCodeNode) },
	}
}
