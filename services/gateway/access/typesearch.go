package access

import (
	"iter"
	"sync"

	"google.golang.org/protobuf/reflect/protoreflect"
)

// typeSearch finds messages of some types in a response. It skips the fields whose types cannot hold one, which in an
// export are nearly all.
type typeSearch struct {
	isWanted func(protoreflect.MessageDescriptor) bool
	// fieldsByType caches the result of fields.
	fieldsByType sync.Map
}

// nested is like NestedMessages, but omits the messages that neither are of a wanted type nor can contain one.
func (s *typeSearch) nested(message protoreflect.Message) iter.Seq[protoreflect.Message] {
	return func(yield func(protoreflect.Message) bool) {
		for _, field := range s.fields(message.Descriptor()) {
			if message.Has(field) && !yieldMessages(field, message.Get(field), yield) {
				return
			}
		}
	}
}

func (s *typeSearch) fields(message protoreflect.MessageDescriptor) (fields []protoreflect.FieldDescriptor) {
	if cached, isCached := s.fieldsByType.Load(message); isCached {
		return cached.([]protoreflect.FieldDescriptor)
	}

	for i := range message.Fields().Len() {
		if field := message.Fields().Get(i); s.canHoldWanted(field, map[protoreflect.FullName]bool{}) {
			fields = append(fields, field)
		}
	}
	s.fieldsByType.Store(message, fields)
	return fields
}

func (s *typeSearch) canHoldWanted(field protoreflect.FieldDescriptor, visited map[protoreflect.FullName]bool) bool {
	message := field.Message()
	if message == nil || field.IsMap() || visited[message.FullName()] {
		return false
	}

	visited[message.FullName()] = true
	for i := range message.Fields().Len() {
		if s.canHoldWanted(message.Fields().Get(i), visited) {
			return true
		}
	}
	return s.isWanted(message)
}
