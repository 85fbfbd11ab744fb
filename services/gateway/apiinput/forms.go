package apiinput

import (
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
)

// Form is what a field takes.
type Form struct {
	// Name is stable, because programs read it.
	Name string
	// Example is JSON, in which capitals and … stand for the sender's own values.
	Example string
	// Choices are the values of an enum, or the fields of an object.
	Choices []string
}

// Once is the form of a field that was sent twice, or together with its alternative.
var Once = Form{Name: "once"}

// UUIDv7 is the form of the id under which a request can be repeated.
var UUIDv7 = Form{Name: "uuid7", Example: `"019d0650-7c80-7a3e-9b41-5be3b81d06c8"`}

func (f Form) key() string {
	if f.Name == knownField {
		return "gateway/unreadable-field"
	}
	return "input/" + f.Name
}

const (
	pseudonym, day, side, hash = "pseudonym", "day", "side", "sha256"
	knownField                 = "known-field"
)

// fieldsByContent says what the strings of the contract hold: the id of a kind of aggregate, or one of the forms above.
// Message.field overrides a bare name. A test compares this table with the comments of the contract.
var fieldsByContent = map[string]string{
	"workspace":  "workspace merged_into",
	"initiative": "initiative",
	"session": "session sessions in_session taken_in written_in part_of reports_on unapproved_sessions " +
		"ChooseWorkingGroup.group AssignWorkingGroups.groups",
	"item":          "item items move_from",
	"decision":      "decision decisions in_place_of same_people_as repeats requests reminders",
	"questionnaire": "questionnaire questionnaires OpenQuestionnaire.repeats",
	"jointdocument": "jointdocument",
	pseudonym: "absent abstaining against agreed by came_forward can_lead chair claimed_by confirmer contested_by " +
		"delegates drawn_participant endorsed_by entered_by excused heard holder implementer not_excused objected objector " +
		"organisation others owner participant participants people precommitted_by present proposed_by requires_for " +
		"took_part tutor veto with without_say GiveProxy.to Proxy.to SplitSeats.from",
	day:  "day due taken_on",
	side: "by_constituency constituencies constituency of requires speaks_for unnamed",
	hash: "link_hash",
	// The gateway fills these in, or they also take other ids than a member's.
	"": "RecordVisit.by WithdrawVisit.by giver respondent respondents",
}

var contentByField = func() map[string]string {
	contents := map[string]string{}
	for content, fields := range fieldsByContent {
		for field := range strings.FieldsSeq(fields) {
			contents[field] = content
		}
	}
	return contents
}()

var idForms = map[string]Form{
	"workspace":     {Name: "id", Example: `"dsm-lago"`},
	"initiative":    {Name: "id", Example: `"centre"`},
	"session":       {Name: "full-id", Example: `"INITIATIVE:SESSION"`},
	"item":          {Name: "full-id", Example: `"INITIATIVE:ITEM"`},
	"questionnaire": {Name: "full-id", Example: `"INITIATIVE:QUESTIONNAIRE"`},
	"jointdocument": {Name: "full-id", Example: `"INITIATIVE:DOCUMENT"`},
	"decision":      {Name: "decision-id", Example: `"INITIATIVE:SESSION:DECISION"`},
}

func qualifiedName(field protoreflect.FieldDescriptor) string {
	return string(field.Parent().Name() + "." + field.Name())
}

// contentOf returns a key of fieldsByContent, or "". For a map it describes the keys.
func contentOf(field protoreflect.FieldDescriptor) string {
	if field.Kind() != protoreflect.StringKind && field.Kind() != protoreflect.BytesKind && !field.IsMap() {
		return ""
	}
	if content, isListed := contentByField[qualifiedName(field)]; isListed {
		return content
	}
	return contentByField[string(field.Name())]
}

func formOfField(field protoreflect.FieldDescriptor) Form {
	switch {
	case field.IsMap():
		return Form{Name: "map", Example: `{"…": ` + FormOfValue(field.MapValue()).Example + "}"}
	case field.IsList():
		return Form{Name: "list", Example: "[" + FormOfValue(field).Example + "]"}
	}
	return FormOfValue(field)
}

// FormOfValue returns the form of a field's value, or of one element if the field is a list.
func FormOfValue(field protoreflect.FieldDescriptor) Form {
	switch content := contentOf(field); content {
	case "":
	case pseudonym:
		return Form{Name: pseudonym, Example: `"PSEUDONYM"`}
	case day:
		return Form{Name: day, Example: `"2026-03-19"`}
	case side:
		return Form{Name: side, Example: `"user"`}
	case hash:
		return Form{Name: hash, Example: `"BASE64"`}
	default:
		return idForms[content]
	}

	switch field.Kind() {
	case protoreflect.StringKind:
		return Form{Name: "string", Example: `"…"`}
	case protoreflect.BoolKind:
		return Form{Name: "boolean", Example: "true"}
	case protoreflect.BytesKind:
		return Form{Name: "base64", Example: `"BASE64"`}
	case protoreflect.FloatKind, protoreflect.DoubleKind:
		return Form{Name: "number", Example: "0.5"}
	case protoreflect.EnumKind:
		return enumForm(field.Enum().Values())
	case protoreflect.MessageKind:
		return messageForm(field.Message())
	}
	return Form{Name: "integer", Example: "1"}
}

func enumForm(values protoreflect.EnumValueDescriptors) Form {
	form := Form{Name: "enum"}
	for i := min(1, values.Len()-1); i < values.Len(); i++ { // the first value means "not stated"
		form.Choices = append(form.Choices, string(values.Get(i).Name()))
	}
	form.Example = strconv.Quote(form.Choices[0])
	return form
}

func messageForm(message protoreflect.MessageDescriptor) Form {
	switch message.FullName() {
	case "tavolo.command.v1.Text":
		return Form{Name: "text", Example: `{"clear": "…"}`}
	case "google.protobuf.Timestamp":
		return Form{Name: "time", Example: `"2026-03-19T15:00:00+01:00"`}
	}
	return Form{Name: "object", Example: "{…}", Choices: fieldNames(message.Fields())}
}

func fieldNames(fields protoreflect.FieldDescriptors) (names []string) {
	for i := range fields.Len() {
		names = append(names, fields.Get(i).JSONName())
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == "sealed" }) // which no client may send
}
