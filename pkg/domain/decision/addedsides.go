package decision

import (
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// An outcome gets the sides that people state or correct afterwards, unless they could change its result
// (docs/rules/agreements.md, "Sides that are stated afterwards").

// SideUpdate says which of the sides that a meeting or an outcome has copied are due to be replaced.
type SideUpdate struct {
	// Roll has today's sides.
	Roll Roll
	// HasChanged reports whether a person has taken another side since the meeting, which is no correction.
	HasChanged func(participant string) bool
	// Restated has the people whose hidden side is recorded even if it stays the same. Members would otherwise see from
	// the numbers of the entries whether it did.
	Restated []string
}

// IsDue reports whether a person's recorded side must be replaced by today's.
func (u SideUpdate) IsDue(participant string, recorded Capacity) bool {
	today, isMember := u.Roll(participant)
	if !isMember || recorded != (Capacity{}) && u.HasChanged(participant) {
		return false
	}
	return today != recorded || slices.Contains(u.Restated, participant)
}

// followsPeople reports whether later sides and merges can reach the decision.
func (s *State) followsPeople() bool {
	return s.Phase == Closed && s.heldInTavolo && (WithoutVote(s.Charter.GetRule()) || !s.DependsOnSides())
}

// RecordedSides returns the side that the outcome has for each of its people. attendees has those of the attendance.
func (s *State) RecordedSides(attendees map[string]Capacity) map[string]Capacity {
	recorded := map[string]Capacity{}
	maps.Copy(recorded, attendees)
	maps.Copy(recorded, s.AddedSides)
	for _, elector := range s.Electors {
		recorded[elector.Participant] = StatedCapacity(elector)
	}
	return recorded
}

// FollowSides returns the event that brings the outcome's sides up to date, or nil. A side stays if a quorum needed it.
func (s *State) FollowSides(update SideUpdate, attendees map[string]Capacity) *eventv1.SidesAdded {
	if !s.followsPeople() {
		return nil
	}

	var due []string
	recorded := s.RecordedSides(attendees)
	mayReplace := func(participant string) bool {
		return recorded[participant] == Capacity{} || !CountsSides(s.Charter.GetRule()) ||
			!s.countsAllSides() && s.isQuorateWithoutSidesOf(append(slices.Clip(due), participant)...)
	}
	for _, participant := range slices.Sorted(maps.Keys(recorded)) {
		if update.IsDue(participant, recorded[participant]) && mayReplace(participant) {
			due = append(due, participant)
		}
	}
	return sidesEvent(due, update.Roll)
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

func (s *State) foldAddedSides(e *eventv1.SidesAdded, seq uint64) {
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
				s.SidesChanged = s.SidesChanged || side != StatedCapacity(elector) && !WithoutVote(s.Charter.GetRule())
				electors[i] = proto.CloneOf(elector)
				side.Hidden = elector.SideHidden // the quorum of an agreement stays as it was counted
				side.copyTo(electors[i])
			}
		}
		return electors
	}
	s.Electors, s.AtOpening = withSides(s.Electors), withSides(s.AtOpening)
	s.AddedSides = added

	if e.RaisesRole {
		s.RaisedBySideSeqs = append(slices.Clip(s.RaisedBySideSeqs), seq)
	}
}
