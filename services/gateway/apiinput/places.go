package apiinput

import (
	"crypto/sha256"
	"iter"
	"strconv"
	"strings"
	"time"
	"uuid"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/domain/aggregate"
)

// maxDepth ends the search in a request that nests commands without end.
const maxDepth = 16

// wholeField is the index of a place that is no element of a list.
const wholeField = -1

// place is a field of a request, set or not, or one element of a list.
type place struct {
	parent     protoreflect.Message
	parentPath string
	field      protoreflect.FieldDescriptor
	index      int
	value      protoreflect.Value
}

func (p place) isSet() bool { return p.parent.Has(p.field) }

func (p place) isCollection() bool {
	return p.index == wholeField && (p.field.IsList() || p.field.IsMap())
}

func (p place) holds(text string) bool {
	return p.field.Kind() == protoreflect.StringKind && !p.isCollection() && p.value.String() == text
}

func (p place) path() string {
	path := fieldPath(p.parentPath, p.field.JSONName())
	if p.index != wholeField {
		return elementPath(path, p.index)
	}
	return path
}

func (p place) form() Form {
	if p.index == wholeField {
		return formOfField(p.field)
	}
	return FormOfValue(p.field)
}

func fieldPath(parent, name string) string {
	if parent == "" {
		return name
	}
	return parent + "." + name
}

func elementPath(list string, index int) string { return list + "[" + strconv.Itoa(index) + "]" }

// places iterates over a request in the order of the contract. It does not enter maps.
func places(request protoreflect.Message) iter.Seq[place] {
	return func(yield func(place) bool) { visitFields(request, "", 0, yield) }
}

func visitFields(message protoreflect.Message, path string, depth int, yield func(place) bool) bool {
	fields := message.Descriptor().Fields()
	for i := range fields.Len() {
		field := fields.Get(i)
		if !visit(place{message, path, field, wholeField, message.Get(field)}, depth, yield) {
			return false
		}
	}
	return true
}

func visit(p place, depth int, yield func(place) bool) bool {
	switch {
	case !yield(p):
		return false
	case !p.isSet(), p.field.IsMap(), depth == maxDepth:
	case p.isCollection():
		list := p.value.List()
		for i := range list.Len() {
			if p.index, p.value = i, list.Get(i); !visit(p, depth, yield) {
				return false
			}
		}
	case p.field.Message() != nil:
		return visitFields(p.value.Message(), p.path(), depth+1, yield)
	}
	return true
}

// isMalformed reports whether a value was sent that its field never takes, whatever the record holds.
func (p place) isMalformed() bool {
	if !p.isSet() || p.isCollection() {
		return false
	}

	switch content := contentOf(p.field); content {
	case "":
		return p.field.Enum() != nil && p.field.Enum().Values().ByNumber(p.value.Enum()) == nil
	case side: // a department can have codes of its own
		return strings.Trim(p.value.String(), "abcdefghijklmnopqrstuvwxyz0123456789-_") != ""
	case pseudonym:
		_, err := uuid.Parse(p.value.String())
		return err != nil
	case day:
		_, err := time.Parse(time.DateOnly, p.value.String())
		return err != nil && p.value.String() != ""
	case hash:
		return len(p.value.Bytes()) != sha256.Size
	default:
		return !aggregate.Key{Kind: aggregate.Kind(content), ID: p.value.String()}.IsWellFormed()
	}
}
