package apidoc

import (
	"strconv"
	"strings"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"
)

// Example requests for each method, with plausible values chosen by field name.

// exampleValues holds values by field name.
var exampleValues = map[string]string{
	"workspace":         "dsm-bologna",
	"initiative":        "csm-orari",
	"session":           "csm-orari:2026-03-05",
	"item":              "csm-orari:i1",
	"questionnaire":     "csm-orari:q1",
	"jointdocument":     "csm-orari:t1",
	"items":             "csm-orari:i1",
	"decision":          "csm-orari:2026-03-05:d1",
	"participant":       "p-7d1f0c52",
	"by":                "p-7d1f0c52",
	"proposed_by":       "p-7d1f0c52",
	"took_part":         "p-7d1f0c52",
	"who":               "users:strict",
	"region":            "Emilia-Romagna",
	"constituency":      "user",
	"constituencies":    "user",
	"of":                "user",
	"due":               "2026-04-01",
	"name":              "Ada",
	"ref":               "u1",
	"title":             "Apertura del sabato",
	"question":          "Aprire il Centro diurno il sabato mattina?",
	"text":              "Il sabato è il giorno più lungo.",
	"reason":            "Così è stato deciso insieme.",
	"numerator":         "2",
	"denominator":       "3",
	"at_least_sequence": "42",
	"id":                "01992f4e-7a00-7c3d-9b2e-5f0c6a1d4e88",
	"secret":            "K7QM3X",
	"account":           "01992f4e-7a00-7d11-8a40-2b9c0f3e6d55",
	"device":            "01992f4e-7a00-7e22-9c51-3cad104f7e66",
	"consents_given":    "research",
	"consents_refused":  "name_in_minutes",
	"hours":             "168",

	"ImportMinutesRequest.name": "terzo-incontro.yaml",
}

// omittedFields lists fields that would make examples less clear: those about other people, and those that the server
// fills in.
var omittedFields = map[string]bool{
	"entered_by": true, "Command.id": true, "actor": true, "occurred_at": true, "correlation": true, "causation": true,
	"proxy": true, "recused": true, "mandate": true, "veto": true, "requires_for": true, "chair": true, "holder": true,
	"objector": true, "answers": true, "reply": true, "precommitted_by": true, "min_members_for": true,
	"caught_up": true, "as_of": true, "from": true, "to": true, "owner": true, "quorum": true, "constituencies": true,
	"Charter.secret": true, "employed_by_department": true, "closes_at": true, "Enrolment.participant": true,
	"ActRecorded.reason": true, "ActRecorded.by_electorate": true, "ActRecorded.due": true,
	"ActRecorded.allowed_by_rule": true,
}

// oneofChoices selects the field of a oneof that examples use; the default is the first.
var oneofChoices = map[protoreflect.FullName]protoreflect.Name{
	"tavolo.command.v1.Command.of": "pose_decision",
	"tavolo.event.v1.Threshold.of": "majority",
}

// enumChoices selects the enumeration value that examples use; the default is the first after the unspecified one.
var enumChoices = map[protoreflect.FullName]protoreflect.Name{
	"tavolo.event.v1.Standing": "STANDING_BINDING_VOTE",
	"tavolo.event.v1.Role":     "ROLE_DECISIVE",
}

// maxDepth limits the nesting of messages in an example.
const maxDepth = 4

// example returns an example request as JSON.
func example(m protoreflect.MessageDescriptor) ([]byte, error) {
	return protojson.Marshal(exampleMessage(m, "", 0))
}

func exampleMessage(
	descriptor protoreflect.MessageDescriptor, valueName protoreflect.Name, depth int,
) *dynamicpb.Message {
	msg := dynamicpb.NewMessage(descriptor)
	for i := range descriptor.Fields().Len() {
		field := descriptor.Fields().Get(i)
		if oneof := field.ContainingOneof(); oneof != nil {
			want, ok := oneofChoices[oneof.FullName()]
			if !ok {
				want = oneof.Fields().Get(0).Name()
			}
			if field.Name() != want {
				continue
			}
		}

		omitted := omittedFields[string(field.Name())] || omittedFields[string(descriptor.Name()+"."+field.Name())]
		if omitted || field.Message() != nil && depth == maxDepth {
			continue
		}

		valueName := valueName
		if field.Name() != "clear" { // the value of a Text depends on the field that contains the Text
			valueName = field.Name()
		}

		switch {
		case field.IsMap():
			// Maps stay empty: their schema is clear, and empty maps are common.
		case field.IsList():
			list := msg.Mutable(field).List()
			list.Append(exampleValue(field, valueName, depth))
		default:
			msg.Set(field, exampleValue(field, valueName, depth))
		}
	}

	return msg
}

// exampleValue returns a value for a field. valueName is the field name that determines the value, for the content of a
// Text that of the containing field.
func exampleValue(field protoreflect.FieldDescriptor, valueName protoreflect.Name, depth int) protoreflect.Value {
	text := exampleValues[string(valueName)]
	if special, ok := exampleValues[string(field.Parent().Name())+"."+string(field.Name())]; ok {
		text = special
	}

	switch field.Kind() {
	case protoreflect.BoolKind:
		return protoreflect.ValueOfBool(true)
	case protoreflect.Int32Kind, protoreflect.Sint32Kind, protoreflect.Sfixed32Kind:
		return protoreflect.ValueOfInt32(1)
	case protoreflect.Uint32Kind, protoreflect.Fixed32Kind:
		return protoreflect.ValueOfUint32(uint32(parseCount(text)))
	case protoreflect.Int64Kind, protoreflect.Sint64Kind, protoreflect.Sfixed64Kind:
		return protoreflect.ValueOfInt64(1)
	case protoreflect.Uint64Kind, protoreflect.Fixed64Kind:
		return protoreflect.ValueOfUint64(parseCount(text))
	case protoreflect.FloatKind:
		return protoreflect.ValueOfFloat32(1)
	case protoreflect.DoubleKind:
		return protoreflect.ValueOfFloat64(1)
	case protoreflect.BytesKind:
		return protoreflect.ValueOfBytes([]byte("format: tavolo-minutes/1\n"))
	case protoreflect.EnumKind:
		values := field.Enum().Values()
		if v := values.ByName(enumChoices[field.Enum().FullName()]); v != nil {
			return protoreflect.ValueOfEnum(v.Number())
		}
		return protoreflect.ValueOfEnum(values.Get(min(1, values.Len()-1)).Number())
	case protoreflect.MessageKind, protoreflect.GroupKind:
		if field.Message().FullName() == timestampName {
			instant := dynamicpb.NewMessage(field.Message())
			instant.Set(
				field.Message().Fields().ByName("seconds"), protoreflect.ValueOfInt64(1772726400),
			) // 2026-03-05T16:00:00Z
			return protoreflect.ValueOfMessage(instant)
		}
		return protoreflect.ValueOfMessage(exampleMessage(field.Message(), valueName, depth+1))
	default:
		if text == "" {
			text = strings.ReplaceAll(string(valueName), "_", "-")
		}
		return protoreflect.ValueOfString(text)
	}
}

// parseCount parses a number; anything else gives 1.
func parseCount(text string) uint64 {
	count, _ := strconv.ParseUint(text, 10, 64)
	return max(count, 1)
}
