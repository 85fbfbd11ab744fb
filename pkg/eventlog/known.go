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

// fieldShape describes a field.
type fieldShape struct {
	wire   protowire.Type
	packed bool           // a repeated field that may be encoded in packed form
	of     *shape         // for a message field, else nil
	values map[int32]bool // for an enumeration, else nil
	enum   string
}

// maxFieldNumber bounds the field numbers, and so the size of the table. Those of events are in the hundreds.
const maxFieldNumber = 1 << 12

var commitShape = shapeOf((&eventv1.Commit{}).ProtoReflect().Descriptor(), map[protoreflect.FullName]*shape{})

func shapeOf(d protoreflect.MessageDescriptor, made map[protoreflect.FullName]*shape) *shape {
	if s := made[d.FullName()]; s != nil {
		return s
	}

	s := &shape{name: string(d.Name())}
	made[d.FullName()] = s
	for i := range d.Fields().Len() {
		f := d.Fields().Get(i)
		if f.Number() >= maxFieldNumber {
			panic("eventlog: the number of " + string(f.FullName()) + " is too large")
		}
		for len(s.fields) <= int(f.Number()) {
			s.fields = append(s.fields, nil)
		}
		s.fields[f.Number()] = partOf(f, made)
	}

	return s
}

func partOf(f protoreflect.FieldDescriptor, made map[protoreflect.FullName]*shape) *fieldShape {
	p := &fieldShape{wire: wireOf(f.Kind())}
	p.packed = f.IsList() && p.wire != protowire.BytesType
	if f.Message() != nil {
		p.of = shapeOf(f.Message(), made)
	}

	if f.Enum() != nil {
		p.values, p.enum = map[int32]bool{}, string(f.Enum().Name())
		for i := range f.Enum().Values().Len() {
			p.values[int32(f.Enum().Values().Get(i).Number())] = true
		}
	}

	return p
}

func wireOf(k protoreflect.Kind) protowire.Type {
	switch k {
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
		var p *fieldShape
		if int(number) < len(s.fields) {
			p = s.fields[number]
		}
		if p == nil || wire != p.wire && (!p.packed || wire != protowire.BytesType) {
			return "an unknown field in " + s.name
		}
		if n = protowire.ConsumeFieldValue(number, wire, data); n < 0 {
			return "not a message"
		}

		if p.of != nil || p.values != nil {
			if why := p.findUnknown(wire, data[:n]); why != "" {
				return why
			}
		}

		data = data[n:]
	}

	return ""
}

func (p *fieldShape) findUnknown(wire protowire.Type, value []byte) string {
	if wire == protowire.BytesType {
		value, _ = protowire.ConsumeBytes(value)
	}
	if p.of != nil {
		return p.of.findUnknown(value)
	}

	for len(value) > 0 {
		v, n := protowire.ConsumeVarint(value)
		if n < 0 || !p.values[int32(v)] {
			return "an unknown value of " + p.enum
		}
		value = value[n:]
	}

	return ""
}
