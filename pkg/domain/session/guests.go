package session

import (
	"slices"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

func (s *State) hasGuest(participant string) bool {
	return slices.ContainsFunc(s.Guests, func(guest Seat) bool { return guest.Participant == participant })
}

// applyGuest folds any entry, because a guest who joins the group during the meeting stops being its guest.
func (s *State) applyGuest(e *eventv1.ParticipantSeated, seq uint64) {
	if s.hasGuest(e.Participant) {
		s.Guests = slices.DeleteFunc(slices.Clone(s.Guests), func(guest Seat) bool { return guest.Participant == e.Participant })
	}
	if !e.Guest || e.Absent {
		return
	}

	s.Guests = append(slices.Clip(s.Guests), Seat{
		Participant: e.Participant, Offices: e.Offices, Seq: seq, Elsewhere: e.Elsewhere,
		Constituency: e.Constituency, EmployedByDepartment: e.EmployedByDepartment, Guest: true,
		CameAt: timeOrZero(e.CameAt), LeftAt: timeOrZero(e.LeftAt),
	})
}
