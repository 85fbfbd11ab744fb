package apidoc

import (
	"google.golang.org/protobuf/reflect/protoreflect"
)

// The messages as JSON Schema (2020-12, the dialect of OpenAPI 3.1) in protobuf's JSON form: names in
// lowerCamelCase, 64-bit numbers as strings, enumeration values by name, bytes as base64, timestamps in RFC 3339.

// object is a JSON object.
type object = map[string]any

// schemas collects the messages and enumerations that a document references.
type schemas struct {
	named object
	// sent has the messages that clients send. All others come from the server, which writes every field that has a
	// default. Nil: unknown.
	sent map[protoreflect.FullName]bool
}

// markSent adds a message of a request, and those in it.
func (s *schemas) markSent(m protoreflect.MessageDescriptor) {
	if s.sent[m.FullName()] {
		return
	}

	s.sent[m.FullName()] = true
	for i := range m.Fields().Len() {
		if inner := m.Fields().Get(i).Message(); inner != nil {
			s.markSent(inner)
		}
	}
}

const timestamp = "google.protobuf.Timestamp"

// ref returns a reference to a message or enumeration and adds its schema on first use.
func (s *schemas) ref(d protoreflect.Descriptor) object {
	name := string(d.FullName())
	if _, known := s.named[name]; !known {
		s.named[name] = object{} // prevents endless recursion for messages that contain themselves
		switch d := d.(type) {
		case protoreflect.MessageDescriptor:
			s.named[name] = s.message(d)
		case protoreflect.EnumDescriptor:
			s.named[name] = enum(d)
		}
	}

	return object{"$ref": "#/components/schemas/" + name}
}

func (s *schemas) message(m protoreflect.MessageDescriptor) object {
	properties, required := object{}, []string{}
	for i := range m.Fields().Len() {
		f := m.Fields().Get(i)
		properties[f.JSONName()] = s.field(f)
		if !f.HasPresence() {
			required = append(required, f.JSONName())
		}
	}

	o := object{"type": "object", "properties": properties, "additionalProperties": false}
	if s.sent != nil && !s.sent[m.FullName()] && len(required) > 0 {
		o["required"] = required
	}
	if c := comment(m); c != "" {
		o["description"] = c
	}

	var only []any
	for i := range m.Oneofs().Len() {
		if one := m.Oneofs().Get(i); !one.IsSynthetic() {
			only = append(only, atMostOne(one))
		}
	}

	if len(only) > 0 {
		o["allOf"] = only
	}

	return o
}

// atMostOne returns a schema that allows at most one field of a oneof.
func atMostOne(one protoreflect.OneofDescriptor) object {
	var each, any_ []any
	for i := range one.Fields().Len() {
		has := object{"required": []string{one.Fields().Get(i).JSONName()}}
		each, any_ = append(each, has), append(any_, has)
	}
	return object{"oneOf": append(each, object{"not": object{"anyOf": any_}})}
}

func (s *schemas) field(f protoreflect.FieldDescriptor) object {
	var o object
	switch {
	case f.IsMap():
		o = object{"type": "object", "additionalProperties": s.value(f.MapValue())}
	case f.IsList():
		o = object{"type": "array", "items": s.value(f)}
	default:
		o = s.value(f)
	}

	if c := comment(f); c != "" {
		o["description"] = c
	}

	return o
}

func (s *schemas) value(f protoreflect.FieldDescriptor) object {
	switch f.Kind() {
	case protoreflect.BoolKind:
		return object{"type": "boolean"}
	case protoreflect.Int32Kind, protoreflect.Sint32Kind, protoreflect.Sfixed32Kind:
		return object{"type": "integer", "format": "int32"}
	case protoreflect.Uint32Kind, protoreflect.Fixed32Kind:
		return object{"type": "integer", "minimum": 0, "maximum": 1<<32 - 1}
	case protoreflect.Int64Kind, protoreflect.Sint64Kind, protoreflect.Sfixed64Kind:
		return object{"type": "string", "pattern": "^-?[0-9]+$"}
	case protoreflect.Uint64Kind, protoreflect.Fixed64Kind:
		return object{"type": "string", "pattern": "^[0-9]+$"}
	case protoreflect.FloatKind, protoreflect.DoubleKind:
		return object{"type": "number"}
	case protoreflect.BytesKind:
		return object{"type": "string", "contentEncoding": "base64"}
	case protoreflect.EnumKind:
		return s.ref(f.Enum())
	case protoreflect.MessageKind, protoreflect.GroupKind:
		if f.Message().FullName() == timestamp {
			return object{"type": "string", "format": "date-time"}
		}
		return s.ref(f.Message())
	default:
		return object{"type": "string"}
	}
}

// enum returns the schema of an enumeration, with a description of each value.
func enum(e protoreflect.EnumDescriptor) object {
	var names []string
	says := comment(e)
	for i := range e.Values().Len() {
		v := e.Values().Get(i)
		names = append(names, string(v.Name()))
		says += "\n* `" + string(v.Name()) + "`: " + comment(v)
	}

	return object{"type": "string", "enum": names, "description": says}
}
