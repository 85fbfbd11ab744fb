package session

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/italy"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// An apology is an entry of the attendance list. This file takes it off again (docs/rules/ownership.md, section 12).

func (s *State) hasOnlyApologized(participant string) bool {
	return s.isExcused(participant) && s.Seats[s.attendeeIndex(participant)].MovedSeq == 0
}

func apologyWithdrawn(participant string, at *timestamppb.Timestamp) *eventv1.Event {
	return eventv1.NewEvent(at, &eventv1.ParticipantSeated{Participant: participant, Absent: true, ApologyWithdrawn: true})
}

// endsApology also holds for a member who comes after all and has stated another side since, because an entry keeps the
// side that it began with.
func (s *State) endsApology(entry *eventv1.ParticipantSeated) bool {
	if !s.hasOnlyApologized(entry.Participant) {
		return false
	}

	seat := s.Seats[s.attendeeIndex(entry.Participant)]
	hasOtherSide := seat.Constituency != entry.Constituency || seat.EmployedByDepartment != entry.EmployedByDepartment
	return entry.ApologyWithdrawn || !entry.Absent && hasOtherSide
}

// rescheduling is an emitter for a fact with a start. It lets the apologies lapse if that is on another day.
func (s *State) rescheduling(at *timestamppb.Timestamp) func(proto.Message, error) ([]*eventv1.Event, error) {
	day := func(t time.Time) string { return italy.Day(t) }

	return func(fact proto.Message, err error) ([]*eventv1.Event, error) {
		events, err := decider.Emitter(at)(fact, err)
		moved, hasStart := fact.(interface{ GetStartsAt() *timestamppb.Timestamp })
		if err != nil || !hasStart || s.Phase != Prepared || s.StartsAt.IsZero() {
			return events, err
		}

		for _, seat := range s.Seats {
			if s.hasOnlyApologized(seat.Participant) && day(moved.GetStartsAt().AsTime()) != day(s.StartsAt) {
				events = append(events, apologyWithdrawn(seat.Participant, at))
			}
		}
		return events, nil
	}
}

func (s *State) evolveSeated(e *eventv1.ParticipantSeated, seq uint64, at time.Time) {
	if e.ApologyWithdrawn {
		s.Seats = slices.DeleteFunc(s.Seats, func(seat Seat) bool { return seat.Participant == e.Participant })
		return
	}
	s.applyAttendance(e, seq, at)
}
