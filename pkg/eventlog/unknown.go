package eventlog

import (
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file detects unknown fields and enum values in an encoded commit, using a table that is built once from the
// schema. Checking each message by reflection took more than half the time of reading a log.

// messageSchema lists the known fields of a protobuf message type, for a fast scan of its wire format.
type messageSchema struct {
	name       string
	lowFields  []*fieldSchema                    // by field number, up to maxLowNumber; nil for an unknown field
	highFields map[protowire.Number]*fieldSchema // all others
}

// maxLowNumber bounds the slices of fields, which are faster than maps. Protobuf allows numbers above 500 million.
const maxLowNumber = 255

func (s *messageSchema) addField(number protowire.Number, field *fieldSchema) {
	if number > maxLowNumber {
		s.highFields[number] = field
		return
	}

	for len(s.lowFields) <= int(number) {
		s.lowFields = append(s.lowFields, nil)
	}
	s.lowFields[number] = field
}

// field returns nil for an unknown number.
func (s *messageSchema) field(number protowire.Number) *fieldSchema {
	if int(number) < len(s.lowFields) {
		return s.lowFields[number]
	}
	return s.highFields[number]
}

// fieldSchema describes the valid encodings of one protobuf field.
type fieldSchema struct {
	wireType    protowire.Type
	mayBePacked bool           // a repeated scalar field, whose values may be encoded as one byte string
	message     *messageSchema // for a message field, else nil
	enumValues  map[int32]bool // for an enumeration, else nil
	enumName    string
}

// commitSchema lists every field and enum value that this version of Tavolo knows in a commit.
var commitSchema = buildMessageSchema(
	(&eventv1.Commit{}).ProtoReflect().Descriptor(), map[protoreflect.FullName]*messageSchema{},
)

// buildMessageSchema returns the schema of a message type and of all types nested in it. cache holds the schemas built
// so far, which also ends the recursion for recursive types.
func buildMessageSchema(
	descriptor protoreflect.MessageDescriptor, cache map[protoreflect.FullName]*messageSchema,
) *messageSchema {
	if existing := cache[descriptor.FullName()]; existing != nil {
		return existing
	}

	schema := &messageSchema{name: string(descriptor.Name()), highFields: map[protowire.Number]*fieldSchema{}}
	cache[descriptor.FullName()] = schema

	for i := range descriptor.Fields().Len() {
		field := descriptor.Fields().Get(i)
		schema.addField(field.Number(), buildFieldSchema(field, cache))
	}

	return schema
}

func buildFieldSchema(field protoreflect.FieldDescriptor, cache map[protoreflect.FullName]*messageSchema) *fieldSchema {
	schema := &fieldSchema{wireType: wireType(field.Kind())}
	schema.mayBePacked = field.IsList() && schema.wireType != protowire.BytesType
	if field.Message() != nil {
		schema.message = buildMessageSchema(field.Message(), cache)
	}

	if enum := field.Enum(); enum != nil {
		schema.enumName = string(enum.Name())
		schema.enumValues = map[int32]bool{}
		for i := range enum.Values().Len() {
			number := enum.Values().Get(i).Number()
			schema.enumValues[int32(number)] = true
		}
	}

	return schema
}

func wireType(kind protoreflect.Kind) protowire.Type {
	switch kind {
	case protoreflect.StringKind, protoreflect.BytesKind, protoreflect.MessageKind:
		return protowire.BytesType
	case protoreflect.Fixed32Kind, protoreflect.Sfixed32Kind, protoreflect.FloatKind:
		return protowire.Fixed32Type
	case protoreflect.Fixed64Kind, protoreflect.Sfixed64Kind, protoreflect.DoubleKind:
		return protowire.Fixed64Type
	case protoreflect.GroupKind:
		panic("eventlog: protobuf group fields are not supported in events")
	}

	return protowire.VarintType
}

// findUnknown scans an encoded message, including nested messages. It returns a description of the first unknown field
// or enum value, or "" if there is none.
func (s *messageSchema) findUnknown(data []byte) string {
	for len(data) > 0 {
		number, wire, tagLength := protowire.ConsumeTag(data)
		if tagLength < 0 {
			return "not a message"
		}

		data = data[tagLength:]
		field := s.field(number)
		if field == nil || !field.acceptsWireType(wire) {
			return "an unknown field in " + s.name
		}

		valueLength := protowire.ConsumeFieldValue(number, wire, data)
		if valueLength < 0 {
			return "not a message"
		}

		if field.message != nil || field.enumValues != nil {
			if reason := field.findUnknown(wire, data[:valueLength]); reason != "" {
				return reason
			}
		}

		data = data[valueLength:]
	}

	return ""
}

func (f *fieldSchema) acceptsWireType(wire protowire.Type) bool {
	return wire == f.wireType || (f.mayBePacked && wire == protowire.BytesType)
}

func (f *fieldSchema) findUnknown(wire protowire.Type, value []byte) string {
	if wire == protowire.BytesType {
		value, _ = protowire.ConsumeBytes(value)
	}
	if f.message != nil {
		return f.message.findUnknown(value)
	}

	for len(value) > 0 { // an enum field: one number, or several if it is packed
		number, n := protowire.ConsumeVarint(value)
		if n < 0 || !f.enumValues[int32(number)] {
			return "an unknown value of " + f.enumName
		}
		value = value[n:]
	}

	return ""
}
