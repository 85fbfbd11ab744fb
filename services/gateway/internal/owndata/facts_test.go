package owndata

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// bookkeeping lists the flags of events about a person that say how the record was kept, and not what she answered.
var bookkeeping = strings.Fields(`side_hidden over card keeps_end after_meeting elsewhere called_last keeps_wording
	keeps_proposer beforehand by_electorate same_as_outcome allowed_by_rule whole_day in_part reason_may_leave from_tasks
	corrected with_link without_vote unfinished written_later by_card decided_without_them right_given_by_operator`)

var catalogueKey = regexp.MustCompile(`[a-z]/[a-z]`)

func subjectOf(message protoreflect.MessageDescriptor) protoreflect.FieldDescriptor {
	for _, name := range []protoreflect.Name{"participant", "by", "respondent", "proposed_by", "to"} {
		if field := message.Fields().ByName(name); field != nil && field.Kind() == protoreflect.StringKind {
			return field
		}
	}
	return nil
}

// answersIn returns each value of a field that can hold an answer, a side or a choice.
func answersIn(field protoreflect.FieldDescriptor) (values []protoreflect.Value) {
	switch name := string(field.Name()); {
	case field.Enum() != nil:
		for i := 1; i < field.Enum().Values().Len(); i++ {
			values = append(values, protoreflect.ValueOfEnum(field.Enum().Values().Get(i).Number()))
		}
	case field.Kind() == protoreflect.BoolKind && !slices.Contains(bookkeeping, name):
		values = append(values, protoreflect.ValueOfBool(true))
	case name == "constituency", name == "speaks_for":
		values = append(values, protoreflect.ValueOfString("user"))
	case name == "consent":
		for code := range consentKeys {
			values = append(values, protoreflect.ValueOfString(code))
		}
	}
	return values
}

func TestEveryAnswerOfTheContractHasWords(t *testing.T) {
	t.Parallel()

	for i := range eventTypes.Len() {
		eventType := eventTypes.Get(i)
		describe := func(facts protoreflect.Message) string {
			entry := &apiv1.OfOneEntry{Event: string(eventType.Name()), Facts: protojson.Format(facts.Interface())}
			return strings.Join(describeFacts("it", entry), ", ")
		}

		bare := (&eventv1.Event{}).ProtoReflect().NewField(eventType).Message()
		subject, fields := subjectOf(bare.Descriptor()), bare.Descriptor().Fields()
		if subject == nil {
			continue
		}
		bare.Set(subject, protoreflect.ValueOfString("p-ada"))

		for j := range fields.Len() {
			field := fields.Get(j)
			for _, value := range answersIn(field) {
				facts := proto.Clone(bare.Interface()).ProtoReflect()
				if field.IsList() {
					facts.Mutable(field).List().Append(value)
				} else {
					facts.Set(field, value)
				}

				if got := describe(facts); catalogueKey.MatchString(got) || got == describe(bare) {
					t.Errorf("%s = %v reads %q, want words for it", field.FullName(), value, got)
				}
			}
		}
	}
}
