package eventlog

import (
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Detection of unknown fields and values in an encoded commit, with a table built once from the schema. Checking
// each message by reflection took more than half of the time of reading a log.

// shape describes a message type.
type shape struct {
	name   string
	fields []*fieldShape // by field number; nil for unknown fields
}

type fieldShape struct {
	wireType   protowire.Type
	packed     bool           // a repeated field that may be encoded in packed form
	message    *shape         // for a message field, else nil
	enumValues map[int32]bool // for an enumeration, else nil
	enumName   string
}

// maxFieldNumber bounds the field numbers, and so the size of the table. Those of events are in the hundreds.
const maxFieldNumber = 1 << 12

var commitShape = buildShape((&eventv1.Commit{}).ProtoReflect().Descriptor(), map[protoreflect.FullName]*shape{})

func buildShape(descriptor protoreflect.MessageDescriptor, built map[protoreflect.FullName]*shape) *shape {
	if existing := built[descriptor.FullName()]; existing != nil {
		return existing
	}

	result := &shape{name: string(descriptor.Name())}
	built[descriptor.FullName()] = result

	for i := range descriptor.Fields().Len() {
		field := descriptor.Fields().Get(i)
		if field.Number() >= maxFieldNumber {
			panic("eventlog: the field number of " + string(field.FullName()) + " is too large")
		}
		for len(result.fields) <= int(field.Number()) {
			result.fields = append(result.fields, nil)
		}
		result.fields[field.Number()] = buildFieldShape(field, built)
	}

	return result
}

func buildFieldShape(field protoreflect.FieldDescriptor, built map[protoreflect.FullName]*shape) *fieldShape {
	result := &fieldShape{wireType: wireType(field.Kind())}
	result.packed = field.IsList() && result.wireType != protowire.BytesType
	if field.Message() != nil {
		result.message = buildShape(field.Message(), built)
	}

	if field.Enum() != nil {
		result.enumValues, result.enumName = map[int32]bool{}, string(field.Enum().Name())
		for i := range field.Enum().Values().Len() {
			result.enumValues[int32(field.Enum().Values().Get(i).Number())] = true
		}
	}

	return result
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
		panic("eventlog: events have no groups")
	}

	return protowire.VarintType
}

// findUnknown describes the first unknown field or enumeration value at any depth of a message, or returns "".
func (s *shape) findUnknown(data []byte) string {
	for len(data) > 0 {
		number, wire, n := protowire.ConsumeTag(data)
		if n < 0 {
			return "not a message"
		}

		data = data[n:]
		var field *fieldShape
		if int(number) < len(s.fields) {
			field = s.fields[number]
		}
		if field == nil || !field.acceptsWireType(wire) {
			return "an unknown field in " + s.name
		}
		if n = protowire.ConsumeFieldValue(number, wire, data); n < 0 {
			return "not a message"
		}

		if field.message != nil || field.enumValues != nil {
			if reason := field.findUnknown(wire, data[:n]); reason != "" {
				return reason
			}
		}

		data = data[n:]
	}

	return ""
}

func (f *fieldShape) acceptsWireType(wire protowire.Type) bool {
	return wire == f.wireType || (f.packed && wire == protowire.BytesType)
}

func (f *fieldShape) findUnknown(wire protowire.Type, value []byte) string {
	if wire == protowire.BytesType {
		value, _ = protowire.ConsumeBytes(value)
	}
	if f.message != nil {
		return f.message.findUnknown(value)
	}

	for len(value) > 0 {
		number, n := protowire.ConsumeVarint(value)
		if n < 0 || !f.enumValues[int32(number)] {
			return "an unknown value of " + f.enumName
		}
		value = value[n:]
	}

	return ""
}
