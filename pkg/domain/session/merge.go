package session

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file updates the attendance list when two participants turn out to be the same person, and when such a merge is
// undone (docs/rules/ownership.md, section 8).

// Merge returns the events that update an open meeting after two participant ids turn out to be the same person. The
// duplicate id leaves the meeting. If only the duplicate was present, the remaining id arrives in its place. If the
// duplicate led the meeting, the remaining id takes over.
func (s *State) Merge(duplicate, remaining string, roll decision.Roll) (facts []proto.Message) {
	i := s.seatIndex(duplicate)
	if s.Phase != Open || i < 0 || s.Seats[i].MergedInto != "" {
		return nil
	}

	duplicateSeat := s.Seats[i]
	if !duplicateSeat.Left && !s.isPresent(remaining) { // only the duplicate is present
		officesOfBoth := s.addOfficesOf(remaining, duplicateSeat.Offices) // such as chair or secretary
		arrival := &eventv1.ParticipantSeated{
			Participant: remaining, Offices: officesOfBoth, Elsewhere: duplicateSeat.Elsewhere,
		}
		if capacity, enrolled := roll(remaining); enrolled {
			setCapacity(arrival, capacity)
		}

		facts = append(facts, arrival)
	}

	if s.Lead == duplicate {
		facts = append(facts, &eventv1.LeadGiven{Participant: remaining})
	}

	return append(facts, &eventv1.ParticipantLeft{Participant: duplicate, MergedInto: remaining})
}

// addOfficesOf returns the union of offices and the offices (such as chair or secretary) that the participant holds in
// this session. It does not modify the argument.
func (s *State) addOfficesOf(participant string, offices []eventv1.Office) []eventv1.Office {
	if i := s.seatIndex(participant); i >= 0 {
		for _, office := range s.Seats[i].Offices {
			if !slices.Contains(offices, office) {
				offices = append(slices.Clip(offices), office)
			}
		}
	}
	return offices
}

// Split returns the events that undo the merge of two participant ids in an open meeting. The id that was merged away
// (duplicate) becomes present again. The other id leaves if it was present only because of the merge.
func (s *State) Split(duplicate string) (facts []proto.Message) {
	i := s.seatIndex(duplicate)
	if s.Phase != Open || i < 0 {
		return nil
	}

	seat := s.Seats[i]
	otherID, wasPresentAtMerge := seat.MergedInto, seat.MergedHere
	if otherID == "" || !wasPresentAtMerge {
		return nil
	}

	arrival := &eventv1.ParticipantSeated{Participant: duplicate, Offices: seat.Offices, Elsewhere: seat.Elsewhere}
	setCapacity(arrival, seat.Capacity)
	facts = []proto.Message{arrival}

	// MovedSeq is the commit of the last arrival or departure. For the duplicate, that commit is the merge.
	otherArrivedByMerge := s.isPresent(otherID) && s.Seats[s.seatIndex(otherID)].MovedSeq == seat.MovedSeq
	if !otherArrivedByMerge {
		return facts
	}
	if s.Lead == otherID {
		facts = append(facts, &eventv1.LeadGiven{Participant: duplicate})
	}

	return append(facts, &eventv1.ParticipantLeft{Participant: otherID})
}
