package live

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/services/gateway/reply"
)

// Decodes a document to JSON values and reuses those of the previous version. Equal messages share the same map,
// which is then neither encoded nor compared again. After a new ballot among a thousand, only one line is encoded.

// decodeMessage returns the decoded JSON of a message. was is the previous message
// and value its decoded JSON; was is nil if there is none.
func decodeMessage(m, was protoreflect.Message, value map[string]any) (map[string]any, error) {
	if same, err := sameEncoding(m, was); same || err != nil {
		return value, err
	}

	shallow := m
	if was != nil { // its parts are handled one by one
		shallow = m.New()
		m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
			if !isObject(f) {
				shallow.Set(f, v)
			}
			return true
		})
	}

	data, err := reply.EncodeJSON(shallow.Interface())
	if err != nil {
		return nil, err
	}

	decoded := map[string]any{}
	numbers := json.NewDecoder(bytes.NewReader(data))
	numbers.UseNumber()

	if err := numbers.Decode(&decoded); err != nil || was == nil {
		return decoded, err
	}

	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		if !isObject(f) {
			return true
		}

		name := f.JSONName()
		if f.IsList() {
			before, _ := value[name].([]any)
			decoded[name], err = decodeList(lineKeys[name], v.List(), was.Get(f).List(), before)
			return err == nil
		}

		var inner protoreflect.Message
		before, there := value[name].(map[string]any)
		if there && was.Has(f) {
			inner = was.Get(f).Message()
		}

		decoded[name], err = decodeMessage(v.Message(), inner, before)
		return err == nil
	})

	return decoded, err
}

// sameEncoding reports whether two messages have the same encoding.
func sameEncoding(m, was protoreflect.Message) (bool, error) {
	if was == nil || proto.Size(m.Interface()) != proto.Size(was.Interface()) {
		return false, nil
	}

	one := proto.MarshalOptions{Deterministic: true}
	a, err := one.Marshal(m.Interface())
	if err != nil {
		return false, err
	}

	b, err := one.Marshal(was.Interface())
	return bytes.Equal(a, b), err
}

// isObject reports whether a field contains messages that are objects in JSON; timestamps are strings there.
func isObject(f protoreflect.FieldDescriptor) bool {
	return f.Message() != nil && !f.IsMap() && !strings.HasPrefix(string(f.Message().FullName()), "google.protobuf.")
}

// decodeList is like decodeMessage, for a list. The parameter by names the field that identifies a line;
// if it is empty, decodeList matches lines by index. If nothing changed, it returns value itself.
func decodeList(by string, list, was protoreflect.List, value []any) ([]any, error) {
	if len(value) != was.Len() {
		return nil, fmt.Errorf("gateway: a list of %d lines has %d in JSON", was.Len(), len(value))
	}

	at := map[string]int{}
	for i := 0; by != "" && i < was.Len(); i++ {
		at[lineKey(by, was.Get(i).Message())] = i
	}

	all, same := make([]any, list.Len()), list.Len() == was.Len()
	for i := range all {
		line := list.Get(i).Message()
		j, known := i, i < was.Len()
		if by != "" {
			j, known = at[lineKey(by, line)]
		}

		var before protoreflect.Message
		var decoded map[string]any
		if known {
			before = was.Get(j).Message()
			decoded, _ = value[j].(map[string]any)
		}

		now, err := decodeMessage(line, before, decoded)
		if err != nil {
			return nil, err
		}

		all[i] = now
		same = same && known && i == j && sameMap(now, decoded)
	}

	if same {
		return value, nil
	}

	return all, nil
}

// lineKey returns the field that identifies a line.
func lineKey(by string, line protoreflect.Message) string {
	if f := line.Descriptor().Fields().ByJSONName(by); f != nil {
		return line.Get(f).String()
	}
	return ""
}

// sharesMemory reports whether two values share their memory, as unchanged
// values do (decodeMessage). It does not compare contents.
func sharesMemory(a, b any) bool {
	switch a := a.(type) {
	case map[string]any:
		b, ok := b.(map[string]any)
		return ok && sameMap(a, b)
	case []any:
		b, ok := b.([]any)
		return ok && len(a) == len(b) && len(a) > 0 && &a[0] == &b[0]
	}

	return false
}

func sameMap(a, b map[string]any) bool {
	return reflect.ValueOf(a).Pointer() == reflect.ValueOf(b).Pointer()
}
