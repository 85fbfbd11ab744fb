package access

import (
	"cmp"
	"slices"
	"strconv"
	"uuid"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/text/uuids"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file keeps from evaluators in which order people joined. A pseudonym is a UUIDv7, which begins with the time of
// its creation, and the views list people as they were enrolled. So evaluators get an alias for each pseudonym, and
// lists of people in the order of their random numbers.

// aliasNamespace must never change, because evaluators keep aliases in their own data.
var aliasNamespace = uuid.MustParse("5b0f4c52-7d0e-4a53-9c3e-2f6a1d8e9b47")

func alias(participant string) string {
	return uuids.NewV5(aliasNamespace, []byte(participant)).String()
}

// pseudonym returns the label that evaluators see instead of a participant's name, such as "persona 4821". The label is
// the same in every language and on every page of a group. Number 0 means that the participant has no number.
func pseudonym(number uint32) string {
	if number == 0 {
		return "persona"
	}
	return "persona " + strconv.Itoa(int(number))
}

var withNumbers = &typeSearch{isWanted: func(message protoreflect.MessageDescriptor) bool {
	return message.Fields().ByName("number") != nil
}}

// addNumbersOfRows adds the people of a response about a whole department, whose rows state their numbers.
func addNumbersOfRows(message protoreflect.Message, numbers map[string]uint32) {
	switch message.Interface().(type) {
	case *apiv1.Judgement, *apiv1.MarkRow, *apiv1.PersonRoles:
		if participant := subject(message); participant != "" {
			numbers[participant] = message.Interface().(interface{ GetNumber() uint32 }).GetNumber()
		}
		return
	}

	for nested := range withNumbers.nested(message) {
		addNumbersOfRows(nested, numbers)
	}
}

// disguisePeople sorts the people in all lists by their numbers, and replaces their pseudonyms with aliases.
func disguisePeople(message protoreflect.Message, numbers map[string]uint32) {
	for field, value := range message.Range {
		switch {
		case field.IsMap(): // maps are keyed by codes, and hold no pseudonyms
		case field.IsList():
			disguisePeopleInList(field, value.List(), numbers)
		case field.Message() != nil:
			disguisePeople(value.Message(), numbers)
		case field.Kind() == protoreflect.StringKind && numbers[value.String()] > 0:
			message.Set(field, protoreflect.ValueOfString(alias(value.String())))
		}
	}
}

// The order of these lists does not come from the group's list: it is by time, or already by group and number.
var listsInOwnOrder = map[protoreflect.Name]bool{"ContributionView": true, "LeadChange": true, "PersonRoles": true}

func disguisePeopleInList(field protoreflect.FieldDescriptor, list protoreflect.List, numbers map[string]uint32) {
	switch {
	case field.Message() != nil:
		if !listsInOwnOrder[field.Message().Name()] {
			sortPeople(list, numbers, func(entry protoreflect.Value) string { return subject(entry.Message()) })
		}
		for i := range list.Len() {
			disguisePeople(list.Get(i).Message(), numbers)
		}
	case field.Kind() == protoreflect.StringKind:
		sortPeople(list, numbers, protoreflect.Value.String)
		for i := range list.Len() {
			if id := list.Get(i).String(); numbers[id] > 0 {
				list.Set(i, protoreflect.ValueOfString(alias(id)))
			}
		}
	}
}

// sortPeople leaves the other entries, such as the roles of sides, in their positions. A placeholder comes first.
func sortPeople(list protoreflect.List, numbers map[string]uint32, personOf func(protoreflect.Value) string) {
	var positions []int
	var entries []protoreflect.Value
	for i := range list.Len() {
		if person := personOf(list.Get(i)); numbers[person] > 0 || person == pseudonym(0) {
			positions, entries = append(positions, i), append(entries, list.Get(i))
		}
	}

	slices.SortStableFunc(entries, func(a, b protoreflect.Value) int {
		return cmp.Compare(numbers[personOf(a)], numbers[personOf(b)])
	})
	for i, position := range positions {
		list.Set(position, entries[i])
	}
}

// subject returns the pseudonym of the person whom an entry of a list is about, or "".
func subject(entry protoreflect.Message) string {
	switch entry := entry.Interface().(type) {
	case interface{ GetParticipant() string }:
		return entry.GetParticipant()
	case *apiv1.TalkTime:
		return entry.Who
	case *apiv1.ContributionView:
		return entry.By
	}
	return ""
}
