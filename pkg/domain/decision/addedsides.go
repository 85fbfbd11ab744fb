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

// LateSides is what a meeting knows about sides now.
type LateSides struct {
	Roll Roll
	// Sideless lists the attendees whom the attendance has without a side.
	Sideless []string
	// MoreAwaited is true while an attendee has not been asked, and the minutes are not approved.
	MoreAwaited bool
	// RolesHidden is true if members have not been able to read the decision's roles so far, whatever its sides.
	RolesHidden bool
}

// AddSides returns the event that gives the decision the sides that it lacks, or nil. Roles that members can read
// already change at most once, and never for one person alone, whose side the change would show.
func (s *State) AddSides(late LateSides) *eventv1.SidesAdded {
	if s.Phase != Closed || !WithoutVote(s.Charter.GetRule()) || !s.heldInTavolo {
		return nil
	}

	added := &eventv1.SidesAdded{MoreAwaited: late.MoreAwaited}
	for _, participant := range s.withoutSide(late.Sideless) {
		if side, _ := late.Roll(participant); side != (Capacity{}) {
			added.Sides = append(added.Sides, &eventv1.AddedSide{
				Participant: participant, Constituency: side.Constituency,
				EmployedByDepartment: side.EmployedByDepartment, SpeaksFor: side.Sides(),
			})
		}
	}

	if late.RolesHidden || s.AwaitsSides {
		if len(added.Sides) == 0 && added.MoreAwaited == s.AwaitsSides {
			return nil
		}
		return added
	}
	if added.MoreAwaited || len(added.Sides) < 2 || len(s.AddedSides) > 0 {
		return nil
	}
	return added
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
	s.AddedSides, s.AwaitsSides = added, e.MoreAwaited
}
