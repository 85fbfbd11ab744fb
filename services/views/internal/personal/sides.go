package personal

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/person"
)

// clearSidesOfOtherSeats removes from a participant's facts each side that a merge has copied to her seat.
func clearSidesOfOtherSeats(facts protoreflect.Message, group *initiative.State, participant string) {
	fields := facts.Descriptor().Fields()
	constituency, employed := fields.ByName("constituency"), fields.ByName("employed_by_department")
	if constituency != nil && employed != nil {
		side := person.Side{Constituency: facts.Get(constituency).String(), EmployedByDepartment: facts.Get(employed).Bool()}
		if !group.IsOwnSide(participant, side) {
			facts.Clear(constituency)
			facts.Clear(employed)
		}
	}

	for field, value := range facts.Range {
		switch {
		case field.Message() == nil, field.IsMap():
		case field.IsList():
			for i := range value.List().Len() {
				clearSidesOfOtherSeats(value.List().Get(i).Message(), group, participant)
			}
		default:
			clearSidesOfOtherSeats(value.Message(), group, participant)
		}
	}
}
