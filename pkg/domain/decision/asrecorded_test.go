package decision

import (
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// notRestated has, by reason, the fields of the recording commands that asCommand leaves empty.
var notRestated = map[string]string{
	"they address the command":                   "workspace decision",
	"they say how it is applied":                 "replace in_place_of corrects keeps_hands",
	"the correction takes people from the state": "present without_say same_people_as",
	"roomThen keeps who answers":                 "confirmer",
	"foldCorrection keeps them":                  "passages",
}

func TestAsCommandRestatesEveryField(t *testing.T) {
	t.Parallel()

	terms := func(method eventv1.Method) *eventv1.Charter {
		return &eventv1.Charter{
			Rule: &eventv1.Rule{Method: method, ByManagement: true}, Implementer: "u1", Due: "2026-05-04", ConfirmWithinDays: 9,
			ToOtherBody: true, OpenQuestion: true, Followed: eventv1.Followed_FOLLOWED_NO, Matter: eventv1.Matter_MATTER_PLANS,
		}
	}
	vote := terms(eventv1.Method_METHOD_MAJORITY)
	outcomes := []*State{
		{Item: "i1", Charter: terms(eventv1.Method_METHOD_ELSEWHERE)},
		{Item: "i1", Charter: terms(eventv1.Method_METHOD_AGREEMENT), Phase: Asked, AskedBy: "u1"},
		{Item: "i1", Charter: vote, ShowOfHands: true, Ballots: map[string]Ballot{"u1": {}}},
		{Item: "i1", Charter: vote, ShowOfHands: true, Secret: &eventv1.TallyReported{Total: &eventv1.Tally{For: 3}}},
	}

	isRestated := map[protoreflect.FieldDescriptor]bool{}
	for _, outcome := range outcomes {
		command := outcomeOf(outcome.asCommand(nil)).(protoreflect.ProtoMessage).ProtoReflect()
		fields := command.Descriptor().Fields()
		for i := range fields.Len() {
			isRestated[fields.Get(i)] = isRestated[fields.Get(i)] || command.Has(fields.Get(i))
		}
	}

	var listed []string
	for _, names := range notRestated {
		listed = append(listed, strings.Fields(names)...)
	}
	for field, got := range isRestated {
		if want := !slices.Contains(listed, string(field.Name())); got != want {
			t.Errorf("%s is restated: %t, want %t; copy it in asCommand and set it here, or list it in notRestated",
				field.FullName(), got, want)
		}
	}
}
