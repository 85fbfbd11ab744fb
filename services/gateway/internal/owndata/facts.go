package owndata

import (
	"slices"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file words the facts of an entry. The views have already removed what is not the person's own.

var eventTypes = (&eventv1.Event{}).ProtoReflect().Descriptor().Oneofs().ByName("fact").Fields()

var consentKeys = map[string]string{
	initiative.NameInMinutes: "page/person-minutes", initiative.WordsInMinutes: "page/own-data-words",
	initiative.CapacityBesideName: "page/person-show", initiative.Research: "page/person-research",
}

// flagKeys words the fields that say something about the person if they are set.
var flagKeys = map[protoreflect.Name]string{
	"absent": "page/own-data-absent", "excused": "page/own-data-excused", "guest": "page/own-data-guest",
	"employed_by_department": "page/own-data-employed", "recused": "page/own-data-recused",
	"present": "page/own-data-present", "passed": "page/own-data-passed", "important": "page/own-data-important",
	"agreed": "page/own-data-agreed", "took_part": "page/own-data-took-part",
	"apology_withdrawn": "page/own-data-comes", "instructed": "page/own-data-instructed",
	"corrects": "page/own-data-corrects",
}

// A facilitator's copy also has the entries that she made for others, without their content.
var madeForOthers = []string{
	"consent_stated", "capacity_declared", "participant_enrolled", "ballot_cast", "advice_given",
}

// describeFacts returns the name of an entry, followed by its details.
func describeFacts(loc doc.Locale, entry *apiv1.OfOneEntry) []string {
	name := loc.Say("event/" + entry.Event)
	eventType := eventTypes.ByName(protoreflect.Name(entry.Event))
	if eventType == nil {
		return []string{name}
	}

	facts := (&eventv1.Event{}).ProtoReflect().NewField(eventType).Message()
	if protojson.Unmarshal([]byte(entry.Facts), facts.Interface()) != nil {
		return []string{name}
	}
	if slices.Contains(madeForOthers, entry.Event) && !facts.Has(facts.Descriptor().Fields().ByName("participant")) {
		return []string{name, loc.Say("page/own-data-for-other")}
	}

	switch event := facts.Interface().(type) {
	case *eventv1.ConsentStated:
		name = describeConsent(loc, event)
	case *eventv1.CapacityDeclared:
		if event.Constituency == "" {
			name = loc.Say("page/own-data-side", "side", loc.Say("page/own-side-unsaid"))
		}
	case *eventv1.VotingOpened, *eventv1.VoteBegun: // these and VotingClosed also record outcomes without a vote
		name = loc.Say("page/own-data-decision-begun")
	case *eventv1.VotingClosed:
		name = loc.Say("page/own-data-decision-ended")
	case *eventv1.ProxyGiven:
		if elector := event.Elector; elector.GetParticipant() == "" && elector.GetProxy().GetTo() != "" {
			name = loc.Say("page/own-data-proxy-received")
		}
	}
	return appendDetails(loc, []string{name}, facts)
}

// A consent that a department added has only its code.
func describeConsent(loc doc.Locale, consent *eventv1.ConsentStated) string {
	subject := consent.Consent
	if key, isKnown := consentKeys[subject]; isKnown {
		subject = loc.Say(key)
	}

	switch {
	case consent.Given:
		return loc.Say("page/own-data-yes", "what", subject)
	case consent.Unasked:
		return loc.Say("page/own-data-unasked", "what", subject)
	}
	return loc.Say("page/own-data-no", "what", subject)
}

func appendDetails(loc doc.Locale, details []string, message protoreflect.Message) []string {
	fields := message.Descriptor().Fields()
	for i := range fields.Len() {
		field := fields.Get(i)
		for _, value := range valuesOf(message, field) {
			if detail := describeValue(loc, field, value); detail != "" && !slices.Contains(details, detail) {
				details = append(details, detail)
			}
			if field.Message() != nil {
				details = appendDetails(loc, details, value.Message())
			}
		}
	}
	return details
}

func valuesOf(message protoreflect.Message, field protoreflect.FieldDescriptor) (values []protoreflect.Value) {
	switch {
	case !message.Has(field), field.IsMap():
		return nil
	case !field.IsList():
		return []protoreflect.Value{message.Get(field)}
	}

	list := message.Get(field).List()
	for i := range list.Len() {
		values = append(values, list.Get(i))
	}
	return values
}

// describeValue returns "" for a field that only programs need.
func describeValue(loc doc.Locale, field protoreflect.FieldDescriptor, value protoreflect.Value) string {
	switch name := field.Name(); {
	case field.Enum() != nil:
		return loc.EnumLabel(field.Enum(), value.Enum())
	case name == "constituency":
		return loc.Say("page/own-data-side", "side", loc.Constituency(value.String()))
	case name == "speaks_for":
		return loc.Say("page/own-data-speaks-for", "side", loc.Constituency(value.String()))
	case name == "can":
		return loc.Say("page/own-data-can", "when", loc.Moment(value.Message().Interface().(*timestamppb.Timestamp)))
	case flagKeys[name] != "" && (field.Kind() == protoreflect.BoolKind || name == "took_part"):
		return loc.Say(flagKeys[name])
	}
	return ""
}

// describeTexts joins an option with its rank or its dots, which follow it.
func describeTexts(loc doc.Locale, texts []*apiv1.OfOneText) (lines []string) {
	for _, text := range texts {
		switch last := len(lines) - 1; {
		case text.Text == "":
			lines = append(lines, loc.Say("page/own-data-gone"))
		case text.Field == "degree":
			lines = append(lines, loc.ScaleDegree(text.Text))
		case text.Field == "none":
			lines = append(lines, loc.Say("page/ask-none"))
		case text.Field == "rank" && last >= 0:
			lines[last] = loc.Say("page/placed", "n", text.Text, "what", lines[last])
		case text.Field == "dots" && last >= 0:
			lines[last] = loc.Say("page/dotted", "n", text.Text, "what", lines[last])
		default:
			lines = append(lines, text.Text)
		}
	}
	return lines
}
