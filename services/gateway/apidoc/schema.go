package apidoc

import (
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
)

// This file converts protobuf messages to JSON Schema 2020-12, the dialect of OpenAPI 3.1. The schemas follow
// protobuf's JSON mapping: names in lowerCamelCase, 64-bit numbers as strings, enum values by name, bytes as base64,
// and timestamps in RFC 3339.

// object is a decoded JSON object.
type object = map[string]any

// nestedObject returns the JSON object at a path of keys below parent. It panics if the path does not exist, so use it
// only on embedded documents.
func nestedObject(parent object, path ...string) object {
	for _, key := range path {
		parent = parent[key].(object)
	}
	return parent
}

// schemas collects the JSON schemas of the messages and enums that a document refers to.
type schemas struct {
	byName object
	// usedInRequests is the set of messages that clients can send. Their schemas have no required fields. If the map is
	// nil, no schema has required fields.
	usedInRequests map[protoreflect.FullName]bool
}

func (s *schemas) markInRequest(m protoreflect.MessageDescriptor) {
	if s.usedInRequests[m.FullName()] {
		return
	}

	s.usedInRequests[m.FullName()] = true
	for _, field := range elements(m.Fields()) {
		if inner := field.Message(); inner != nil {
			s.markInRequest(inner)
		}
	}
}

const timestampName = "google.protobuf.Timestamp"

func (s *schemas) ref(d protoreflect.Descriptor) object {
	name := string(d.FullName())
	if _, known := s.byName[name]; !known {
		s.byName[name] = object{} // prevents endless recursion for messages that contain themselves
		switch d := d.(type) {
		case protoreflect.MessageDescriptor:
			s.byName[name] = s.messageSchema(d)
		case protoreflect.EnumDescriptor:
			s.byName[name] = enumSchema(d)
		}
	}

	return object{"$ref": "#/components/schemas/" + name}
}

func (s *schemas) messageSchema(message protoreflect.MessageDescriptor) object {
	properties, alwaysWritten := object{}, []string{}
	for _, field := range elements(message.Fields()) {
		properties[field.JSONName()] = s.fieldSchema(field)
		if !field.HasPresence() { // the server writes such a field even if it has the default value
			alwaysWritten = append(alwaysWritten, field.JSONName())
		}
	}

	schema := object{"type": "object", "properties": properties, "additionalProperties": false}
	sentByServerOnly := s.usedInRequests != nil && !s.usedInRequests[message.FullName()]
	if sentByServerOnly && len(alwaysWritten) > 0 {
		schema["required"] = alwaysWritten
	}
	if description := comment(message); description != "" {
		schema["description"] = description
	}

	var oneofConstraints []any
	for _, oneof := range elements(message.Oneofs()) {
		if !oneof.IsSynthetic() {
			oneofConstraints = append(oneofConstraints, atMostOne(oneof))
		}
	}

	if len(oneofConstraints) > 0 {
		schema["allOf"] = oneofConstraints
	}

	return schema
}

func atMostOne(oneof protoreflect.OneofDescriptor) object {
	var alternatives []any
	for _, field := range elements(oneof.Fields()) {
		alternatives = append(alternatives, object{"required": []string{field.JSONName()}})
	}

	noFieldSet := object{"not": object{"anyOf": alternatives}}
	return object{"oneOf": append(alternatives, noFieldSet)}
}

func (s *schemas) fieldSchema(f protoreflect.FieldDescriptor) object {
	var schema object
	switch {
	case f.IsMap():
		schema = object{"type": "object", "additionalProperties": s.valueSchema(f.MapValue())}
	case f.IsList():
		schema = object{"type": "array", "items": s.valueSchema(f)}
	default:
		schema = s.valueSchema(f)
	}

	if description := comment(f); description != "" {
		schema["description"] = description
	}

	return schema
}

func (s *schemas) valueSchema(f protoreflect.FieldDescriptor) object {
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
		if f.Message().FullName() == timestampName {
			return object{"type": "string", "format": "date-time"}
		}
		return s.ref(f.Message())
	default:
		return object{"type": "string"}
	}
}

func enumSchema(enum protoreflect.EnumDescriptor) object {
	var names []string
	var description strings.Builder
	description.WriteString(comment(enum))
	for _, value := range elements(enum.Values()) {
		names = append(names, string(value.Name()))
		description.WriteString("\n* `" + string(value.Name()) + "`: " + comment(value))
	}

	return object{"type": "string", "enum": names, "description": description.String()}
}
