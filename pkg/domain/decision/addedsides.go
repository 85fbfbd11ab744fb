package decision

import (
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// An agreement and an outside decision also get the sides that people state or correct afterwards
// (docs/rules/agreements.md). A vote never does, because its count may depend on them.

// followsPeople reports whether later sides and merges reach the decision.
func (s *State) followsPeople() bool {
	return s.Phase == Closed && WithoutVote(s.Charter.GetRule()) && s.heldInTavolo
}

// AddSides returns the event that gives the decision the sides that it lacks, or nil. sideless lists the attendees whom
// the attendance has without a side.
func (s *State) AddSides(roll Roll, sideless []string) *eventv1.SidesAdded {
	if !s.followsPeople() {
		return nil
	}

	stillLacksSide := func(participant string) bool {
		side, _ := roll(participant)
		return side == Capacity{}
	}
	return sidesEvent(slices.DeleteFunc(s.withoutSide(sideless), stillLacksSide), roll)
}

// CorrectSides returns the event that replaces the sides which people have changed since the decision, or nil. A side
// stays if the quorum needed it. The person who has just answered is in the event even if her side is the same.
func (s *State) CorrectSides(roll Roll, answered string) *eventv1.SidesAdded {
	if !s.followsPeople() || s.countsAllSides() {
		return nil
	}

	recorded := map[string]Capacity{}
	maps.Copy(recorded, s.AddedSides)
	for _, elector := range s.Electors {
		recorded[elector.Participant] = StatedCapacity(elector)
	}

	var changed []string
	for _, participant := range slices.Sorted(maps.Keys(recorded)) {
		side, isMember := roll(participant)
		isChanged := isMember && recorded[participant] != (Capacity{}) && recorded[participant] != side
		if (isChanged || participant == answered) && s.isQuorateWithoutSidesOf(append(slices.Clip(changed), participant)...) {
			changed = append(changed, participant)
		}
	}
	return sidesEvent(changed, roll)
}

// isQuorateWithoutSidesOf does not count the sides that were added or corrected either, because they may be hidden.
func (s *State) isQuorateWithoutSidesOf(people ...string) bool {
	electors := slices.Clone(s.Electors)
	for i, elector := range electors {
		if _, isAdded := s.AddedSides[elector.Participant]; isAdded || slices.Contains(people, elector.Participant) {
			electors[i] = proto.CloneOf(elector)
			electors[i].SideHidden = true
		}
	}
	return NewPoll(s.Charter.GetRule(), s.withUnnamedVoters(electors)).quorate
}

func sidesEvent(people []string, roll Roll) *eventv1.SidesAdded {
	if len(people) == 0 {
		return nil
	}

	event := &eventv1.SidesAdded{}
	for _, participant := range people {
		side, _ := roll(participant)
		event.Sides = append(event.Sides, &eventv1.AddedSide{
			Participant: participant, Constituency: side.Constituency,
			EmployedByDepartment: side.EmployedByDepartment, SpeaksFor: side.Sides(),
		})
	}
	return event
}

func (s *State) withoutSide(attendees []string) (people []string) {
	for _, elector := range s.Electors {
		if elector.Constituency == "" && !elector.EmployedByDepartment && len(elector.SpeaksFor) == 0 {
			people = append(people, elector.Participant)
		}
	}
	for _, attendee := range attendees {
		if s.AddedSides[attendee] == (Capacity{}) && s.electorByID(attendee) == nil {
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
