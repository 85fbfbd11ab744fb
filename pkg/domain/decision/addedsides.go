package decision

import (
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// An agreement and an outside decision also get the sides that people state only afterwards (docs/rules/agreements.md).
// A vote never does, because its count may depend on them.

// AddSides returns the event that gives the decision the sides that it lacks, or nil. sideless lists the attendees whom
// the attendance has without a side.
func (s *State) AddSides(roll Roll, sideless []string) *eventv1.SidesAdded {
	if s.Phase != Closed || !WithoutVote(s.Charter.GetRule()) || !s.heldInTavolo {
		return nil
	}

	var sides []*eventv1.AddedSide
	for _, participant := range s.withoutSide(sideless) {
		if side, _ := roll(participant); side != (Capacity{}) {
			sides = append(sides, &eventv1.AddedSide{
				Participant: participant, Constituency: side.Constituency,
				EmployedByDepartment: side.EmployedByDepartment, SpeaksFor: side.Sides(),
			})
		}
	}

	if len(sides) == 0 {
		return nil
	}
	return &eventv1.SidesAdded{Sides: sides}
}

func (s *State) withoutSide(attendees []string) (people []string) {
	for _, elector := range s.Electors {
		if elector.Constituency == "" && !elector.EmployedByDepartment && len(elector.SpeaksFor) == 0 {
			people = append(people, elector.Participant)
		}
	}
	for _, attendee := range attendees {
		if _, isAdded := s.AddedSides[attendee]; !isAdded && s.electorByID(attendee) == nil {
			people = append(people, attendee)
		}
	}
	return people
}

func (s *State) foldAddedSides(e *eventv1.SidesAdded) {
	added := map[string]Capacity{}
	maps.Copy(added, s.AddedSides)
	for _, side := range e.Sides {
		added[side.Participant] = Capacity{
			Constituency: side.Constituency, EmployedByDepartment: side.EmployedByDepartment,
			SpeaksFor: strings.Join(side.SpeaksFor, " "),
		}
	}

	withSides := func(electors []*eventv1.Elector) []*eventv1.Elector {
		electors = slices.Clone(electors)
		for i, elector := range electors {
			if side, isAdded := added[elector.Participant]; isAdded {
				electors[i] = proto.CloneOf(elector)
				side.Hidden = elector.SideHidden // the quorum of an agreement stays as it was counted
				side.copyTo(electors[i])
			}
		}
		return electors
	}
	s.Electors, s.AtOpening = withSides(s.Electors), withSides(s.AtOpening)
	s.AddedSides = added
}
