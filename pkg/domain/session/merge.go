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
	i := s.seat(second)
	if s.Phase != Open || i < 0 || s.Seats[i].MergedInto != "" {
		return nil
	}

	was, own := s.Seats[i], s.seat(first)
	if !was.Left && (own < 0 || s.Seats[own].Left) {
		seat := &eventv1.ParticipantSeated{Participant: first, Offices: was.Offices, Elsewhere: was.Elsewhere}
		if own >= 0 {
			for _, o := range s.Seats[own].Offices {
				if !slices.Contains(seat.Offices, o) {
					seat.Offices = append(slices.Clone(seat.Offices), o)
				}
			}
		}

		if capacity, known := roll(first); known {
			seat.Constituency, seat.EmployedByDepartment, seat.SpeaksFor = capacity.Constituency, capacity.EmployedByDepartment, capacity.Sides()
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
	i := s.seat(second)
	if s.Phase != Open || i < 0 || s.Seats[i].MergedInto == "" || !s.Seats[i].MergedHere {
		return nil
	}

	x := s.Seats[i]
	facts = []proto.Message{&eventv1.ParticipantSeated{Participant: second, Offices: x.Offices, Elsewhere: x.Elsewhere,
		Constituency: x.Constituency, EmployedByDepartment: x.EmployedByDepartment, SpeaksFor: x.Sides()}}

	first := s.seat(x.MergedInto)
	if first < 0 || s.Seats[first].Left || s.Seats[first].MovedSeq != x.MovedSeq {
		return facts
	}
	if s.Lead == x.MergedInto {
		facts = append(facts, &eventv1.LeadGiven{Participant: second})
	}

	return append(facts, &eventv1.ParticipantLeft{Participant: x.MergedInto})
}
