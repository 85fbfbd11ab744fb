package apidoc

import (
	"cmp"
	_ "embed"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"
	"google.golang.org/protobuf/types/known/timestamppb"
)

//go:embed examples.json
var examplesJSON []byte

// exampleChoices is the content of examples.json. It refers to a field either by its name alone or as Message.field.
type exampleChoices struct {
	// Values has the example value for each field.
	Values map[string]string
	// Omitted lists the fields to leave out of example requests: those that the server fills in, and those that concern
	// people other than the sender.
	Omitted []string
	// Oneofs has the field to set for each oneof. The default is its first field.
	Oneofs map[protoreflect.FullName]protoreflect.Name
	// Enums has the value to use for each enum. The default is the first value after the unspecified one.
	Enums map[protoreflect.FullName]protoreflect.Name
}

// loadExampleChoices returns the decoded examples.json.
var loadExampleChoices = sync.OnceValue(func() (choices exampleChoices) {
	if err := json.Unmarshal(examplesJSON, &choices); err != nil {
		panic("apidoc: decode examples.json: " + err.Error())
	}
	return choices
})

// maxExampleDepth is the number of levels of nested messages that an example shows.
const maxExampleDepth = 4

func example(m protoreflect.MessageDescriptor) ([]byte, error) {
	const noParentField, depth = "", 0
	return protojson.Marshal(exampleMessage(m, noParentField, depth))
}

func exampleMessage(
	descriptor protoreflect.MessageDescriptor, parentField protoreflect.Name, depth int,
) *dynamicpb.Message {
	choices := loadExampleChoices()
	msg := dynamicpb.NewMessage(descriptor)
	for _, field := range elements(descriptor.Fields()) {
		if oneof := field.ContainingOneof(); oneof != nil {
			chosenField := cmp.Or(choices.Oneofs[oneof.FullName()], oneof.Fields().Get(0).Name())
			if field.Name() != chosenField {
				continue
			}
		}

		omitted := slices.Contains(choices.Omitted, string(field.Name())) ||
			slices.Contains(choices.Omitted, qualifiedName(field))
		if omitted || (field.Message() != nil && depth == maxExampleDepth) {
			continue
		}

		valueName := field.Name()
		if valueName == "clear" {
			valueName = parentField
		}

		switch {
		case field.IsMap():
			// Leave maps empty. Their schema is self-explanatory.
		case field.IsList():
			msg.Mutable(field).List().Append(exampleValue(field, valueName, depth))
		default:
			msg.Set(field, exampleValue(field, valueName, depth))
		}
	}

	return msg
}

func qualifiedName(field protoreflect.FieldDescriptor) string {
	return string(field.Parent().Name() + "." + field.Name())
}

func exampleValue(field protoreflect.FieldDescriptor, valueName protoreflect.Name, depth int) protoreflect.Value {
	choices := loadExampleChoices()
	text := cmp.Or(choices.Values[qualifiedName(field)], choices.Values[string(valueName)])

	switch field.Kind() {
	case protoreflect.BoolKind:
		return protoreflect.ValueOfBool(true)
	case protoreflect.Int32Kind, protoreflect.Sint32Kind, protoreflect.Sfixed32Kind:
		return protoreflect.ValueOfInt32(1)
	case protoreflect.Uint32Kind, protoreflect.Fixed32Kind:
		return protoreflect.ValueOfUint32(uint32(positiveNumberOrOne(text)))
	case protoreflect.Int64Kind, protoreflect.Sint64Kind, protoreflect.Sfixed64Kind:
		return protoreflect.ValueOfInt64(1)
	case protoreflect.Uint64Kind, protoreflect.Fixed64Kind:
		return protoreflect.ValueOfUint64(positiveNumberOrOne(text))
	case protoreflect.FloatKind:
		return protoreflect.ValueOfFloat32(1)
	case protoreflect.DoubleKind:
		return protoreflect.ValueOfFloat64(1)
	case protoreflect.BytesKind:
		return protoreflect.ValueOfBytes([]byte("format: tavolo-minutes/1\n"))
	case protoreflect.EnumKind:
		values := field.Enum().Values()
		if chosen := values.ByName(choices.Enums[field.Enum().FullName()]); chosen != nil {
			return protoreflect.ValueOfEnum(chosen.Number())
		}
		firstSpecified := values.Get(min(1, values.Len()-1)) // index 0 is the unspecified value
		return protoreflect.ValueOfEnum(firstSpecified.Number())
	case protoreflect.MessageKind, protoreflect.GroupKind:
		if field.Message().FullName() == timestampName {
			exampleTime := timestamppb.New(time.Date(2026, 3, 5, 16, 0, 0, 0, time.UTC))
			return protoreflect.ValueOfMessage(exampleTime.ProtoReflect())
		}
		return protoreflect.ValueOfMessage(exampleMessage(field.Message(), valueName, depth+1))
	default:
		return protoreflect.ValueOfString(cmp.Or(text, strings.ReplaceAll(string(valueName), "_", "-")))
	}
}

func positiveNumberOrOne(text string) uint64 {
	count, _ := strconv.ParseUint(text, 10, 64)
	return max(count, 1)
}
