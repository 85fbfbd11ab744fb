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

// This file converts responses to generic JSON values for diffing. A nested message that did not change reuses the map
// from the previous version, so it is neither encoded nor compared again. For example, when one ballot is added to a
// thousand, only that ballot is encoded.

// To save work, it reuses the unchanged parts of an earlier result: previous is the earlier version of the message, or
// nil, and previousJSON is its JSON object.
func messageToJSON(message, previous protoreflect.Message, previousJSON map[string]any) (map[string]any, error) {
	if previous != nil && proto.Equal(message.Interface(), previous.Interface()) {
		return previousJSON, nil
	}

	toEncode := message
	if previous != nil { // leave out the nested messages; the last loop converts them one by one
		toEncode = message.New()
		for field, value := range message.Range {
			if !holdsMessages(field) {
				toEncode.Set(field, value)
			}
		}
	}

	data, err := reply.EncodeJSON(toEncode.Interface())
	if err != nil {
		return nil, err
	}

	object := map[string]any{}
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	if err := decoder.Decode(&object); err != nil {
		return object, err
	}
	if previous == nil {
		return object, nil
	}

	for field, value := range message.Range {
		name := field.JSONName()
		switch {
		case !holdsMessages(field):
		case field.IsList():
			previousList := previous.Get(field).List()
			previousListJSON, _ := previousJSON[name].([]any)
			object[name], err = listToJSON(idFieldByList[name], value.List(), previousList, previousListJSON)
		default:
			var previousNested protoreflect.Message
			previousNestedJSON, existed := previousJSON[name].(map[string]any)
			if existed && previous.Has(field) {
				previousNested = previous.Get(field).Message()
			}
			object[name], err = messageToJSON(value.Message(), previousNested, previousNestedJSON)
		}
		if err != nil {
			return nil, err
		}
	}

	return object, nil
}

// holdsMessages reports whether a field holds nested messages that become JSON objects. It is false for map fields, and for
// well-known types such as timestamps, which become strings.
func holdsMessages(field protoreflect.FieldDescriptor) bool {
	return field.Message() != nil && !field.IsMap() &&
		!strings.HasPrefix(string(field.Message().FullName()), "google.protobuf.")
}

// Old and new elements are matched by the field idField, or by index if idField is empty. If nothing changed,
// listToJSON returns previousJSON itself.
func listToJSON(idField string, list, previous protoreflect.List, previousJSON []any) ([]any, error) {
	if len(previousJSON) != previous.Len() {
		return nil, fmt.Errorf("inconsistent cached response: a protobuf list has %d elements, but its JSON has %d",
			previous.Len(), len(previousJSON))
	}

	previousIndexByID := map[string]int{}
	if idField != "" {
		for i := range previous.Len() {
			previousIndexByID[elementID(idField, previous.Get(i).Message())] = i
		}
	}

	elements := make([]any, list.Len())
	isListUnchanged := list.Len() == previous.Len()
	for i := range elements {
		element := list.Get(i).Message()
		previousIndex, existed := i, i < previous.Len()
		if idField != "" {
			previousIndex, existed = previousIndexByID[elementID(idField, element)]
		}

		var previousElement protoreflect.Message
		var previousElementJSON map[string]any
		if existed {
			previousElement = previous.Get(previousIndex).Message()
			previousElementJSON, _ = previousJSON[previousIndex].(map[string]any)
		}

		elementJSON, err := messageToJSON(element, previousElement, previousElementJSON)
		if err != nil {
			return nil, err
		}

		elements[i] = elementJSON
		isAtSameIndex := existed && i == previousIndex
		isListUnchanged = isListUnchanged && isAtSameIndex && sameMap(elementJSON, previousElementJSON)
	}

	if isListUnchanged {
		return previousJSON, nil
	}

	return elements, nil
}

func elementID(idField string, element protoreflect.Message) string {
	if field := element.Descriptor().Fields().ByJSONName(idField); field != nil {
		return element.Get(field).String()
	}
	return ""
}

// sharesMemory reports whether a and b are the very same map or slice. It does not compare contents. This is a fast
// test for equality, because messageToJSON reuses unchanged values.
func sharesMemory(a, b any) bool {
	switch a := a.(type) {
	case map[string]any:
		b, ok := b.(map[string]any)
		return ok && sameMap(a, b)
	case []any:
		b, ok := b.([]any)
		if !ok || len(a) != len(b) {
			return false
		}
		return len(a) > 0 && &a[0] == &b[0]
	}

	return false
}

// sameMap reports whether a and b are the very same map, not just equal ones.
func sameMap(a, b map[string]any) bool {
	return reflect.ValueOf(a).Pointer() == reflect.ValueOf(b).Pointer()
}
