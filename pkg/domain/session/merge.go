package session

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file gives a person who joined as two participants one seat in the session (docs/rules/ownership.md, 8).

// Merge returns the events with which an open session merges two participants who are one person. The person stays
// as the first participant, with the offices of both.
func (s *State) Merge(second, first string, roll decision.Roll) (facts []proto.Message) {
	i := s.seatIndex(second)
	if s.Phase != Open || i < 0 || s.Seats[i].MergedInto != "" {
		return nil
	}

	secondSeat := s.Seats[i]
	firstIndex := s.seatIndex(first)
	if !secondSeat.Left && !s.isInRoom(first) {
		seat := &eventv1.ParticipantSeated{Participant: first, Offices: secondSeat.Offices, Elsewhere: secondSeat.Elsewhere}
		if firstIndex >= 0 {
			for _, office := range s.Seats[firstIndex].Offices {
				if !slices.Contains(seat.Offices, office) {
					seat.Offices = append(slices.Clone(seat.Offices), office)
				}
			}
		}

		if capacity, enrolled := roll(first); enrolled {
			setCapacity(seat, capacity)
		}

		facts = append(facts, seat)
	}

	if s.Lead == second {
		facts = append(facts, &eventv1.LeadGiven{Participant: first})
	}

	return append(facts, &eventv1.ParticipantLeft{Participant: second, MergedInto: first})
}

// Split returns the events with which an open session undoes a merge. The second participant is present again if
// they were before the merge. The first one leaves if only the merge gave them a seat.
func (s *State) Split(second string) (facts []proto.Message) {
	i := s.seatIndex(second)
	if s.Phase != Open || i < 0 || s.Seats[i].MergedInto == "" || !s.Seats[i].MergedHere {
		return nil
	}

	seat := s.Seats[i]
	seated := &eventv1.ParticipantSeated{Participant: second, Offices: seat.Offices, Elsewhere: seat.Elsewhere}
	setCapacity(seated, seat.Capacity)
	facts = []proto.Message{seated}

	firstIndex := s.seatIndex(seat.MergedInto)
	if firstIndex < 0 || s.Seats[firstIndex].Left || s.Seats[firstIndex].MovedSeq != seat.MovedSeq {
		return facts
	}
	if s.Lead == seat.MergedInto {
		facts = append(facts, &eventv1.LeadGiven{Participant: second})
	}

	return append(facts, &eventv1.ParticipantLeft{Participant: seat.MergedInto})
}
