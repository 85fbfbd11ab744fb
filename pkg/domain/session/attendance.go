package session

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file keeps the attendance list true (docs/rules/ownership.md, section 12).

// maxWaitForOpening is how long before the opening a mark of presence still counts.
const maxWaitForOpening = 12 * time.Hour

// AttendanceCorrection is a change of the attendance list after the close.
type AttendanceCorrection struct {
	Participant string
	Present     bool
	// OnlyOutcomes is true if she was on the list already, and the correction says for which outcomes she was there.
	OnlyOutcomes bool
	// By is the facilitator who corrected the list. It is empty if they are not a participant.
	By     string
	At     time.Time
	Seq    uint64
	Reason decider.Words
}

// IsRunning reports whether people can be at the meeting: it is open, or its planned time has come. Members who wait
// for a late facilitator must be present to choose a stand-in.
func (s *State) IsRunning(now time.Time) bool {
	isDue := !s.StartsAt.IsZero() && !now.Before(s.StartsAt) && !s.Forgotten(now)
	return s.Phase == Open || (s.Phase == Prepared && isDue)
}

// checkMayArrive refuses to mark people present before the meeting runs. The operator and imports record meetings
// afterwards, in any order.
func (s *State) checkMayArrive(c *commandv1.SeatParticipants, actor *eventv1.Actor, now time.Time) error {
	isFromScreen := actor.GetCapacity() == eventv1.Capacity_CAPACITY_PARTICIPANT ||
		actor.GetCapacity() == eventv1.Capacity_CAPACITY_FACILITATOR
	hasArrival := slices.ContainsFunc(c.Seats, func(seat *eventv1.ParticipantSeated) bool { return !seat.Absent })
	if s.Phase == Prepared && isFromScreen && hasArrival && !s.IsRunning(now) {
		return decider.Refuse("session/not-running")
	}
	return nil
}

// AddArrivalTimes puts a time into the command for each person who comes for the first time and states none.
func (s *State) AddArrivalTimes(c *commandv1.SeatParticipants, at time.Time) {
	for _, seat := range c.Seats {
		wasThere := s.hasAttended(seat.Participant) || s.hasGuest(seat.Participant)
		if !seat.Absent && !wasThere && seat.CameAt == nil {
			seat.CameAt = timestamppb.New(at)
		}
	}
}

// staleMarks returns the correction of the marks that were set long before the opening, or nil if there are none.
func (s *State) staleMarks(openedAt time.Time, roll decision.Roll) proto.Message {
	correction := &eventv1.AttendanceCorrected{}
	for _, seat := range s.Seats {
		if seat.Attended() && openedAt.Sub(seat.MovedAt) > maxWaitForOpening {
			correction.Seats = append(correction.Seats, s.correctedEntry(seat.Participant, false, roll))
		}
	}

	if len(correction.Seats) == 0 {
		return nil
	}
	return correction
}

// CorrectAttendance returns the events of the command with that name. tookPart reports whether the record shows that a
// participant voted or spoke in the room.
func (s *State) CorrectAttendance(
	c *commandv1.CorrectAttendance, roll decision.Roll, tookPart func(participant string) bool,
	at *timestamppb.Timestamp,
) ([]*eventv1.Event, error) {
	if err := s.checkAttendanceCorrection(c, roll); err != nil {
		return nil, err
	}

	correction := &eventv1.AttendanceCorrected{ByOutcome: c.ByOutcome.GetParticipant()}
	var departures []*eventv1.Event
	for _, participant := range c.Present {
		if profile, _ := roll(participant); !s.hasAttended(participant) && !(profile.Guest && s.hasGuest(participant)) {
			correction.Seats = append(correction.Seats, s.correctedEntry(participant, true, roll))
		}
	}
	for _, participant := range c.NotExcused {
		if s.isExcused(participant) {
			correction.Seats = append(correction.Seats, s.correctedEntry(participant, false, roll))
		}
	}
	for _, participant := range slices.Concat(c.Absent, c.Excused) {
		entry := s.correctedEntry(participant, false, roll)
		entry.Guest = entry.Guest || s.hasGuest(participant)
		entry.Excused = !entry.Guest && slices.Contains(c.Excused, participant)
		switch {
		case s.hasGuest(participant), !s.hasAttended(participant) && entry.Excused && !s.isExcused(participant):
			correction.Seats = append(correction.Seats, entry)
		case !s.hasAttended(participant):
		case !tookPart(participant):
			correction.Seats = append(correction.Seats, entry)
		case s.Phase == Closed, participant == correction.ByOutcome:
			return nil, decider.Refuse("session/took-part", "participant", participant)
		case s.isPresent(participant):
			departures = append(departures, eventv1.NewEvent(at, &eventv1.ParticipantLeft{Participant: participant}))
		}
	}

	if len(correction.Seats) == 0 && correction.ByOutcome == "" {
		return departures, nil
	}
	if s.Phase == Closed {
		correction.Reason = c.Reason.GetSealed()
	}

	return append(departures, eventv1.NewEvent(at, correction)), nil
}

func (s *State) checkAttendanceCorrection(c *commandv1.CorrectAttendance, roll decision.Roll) error {
	people := slices.Concat(c.Present, c.Absent, c.Excused, c.NotExcused)
	if c.ByOutcome != nil && !slices.Contains(people, c.ByOutcome.Participant) {
		people = append(people, c.ByOutcome.Participant)
	}

	switch {
	case s.Phase == Unknown:
		return decider.Refuse("session/unknown")
	case s.Phase != Open && s.Phase != Closed:
		return s.RequireOpen()
	case s.MinutesApproved():
		return decider.Refuse("session/attendance-approved")
	case len(people) == 0:
		return decider.Refuse("session/nobody-named")
	}

	seen := map[string]bool{}
	for _, participant := range people {
		if err := checkEnrolled(roll, participant); err != nil {
			return err
		}
		if seen[participant] {
			return decider.Refuse("session/seated-twice", "participant", participant)
		}
		seen[participant] = true
	}

	return nil
}

func (s *State) isExcused(participant string) bool {
	i := s.attendeeIndex(participant)
	return i >= 0 && s.Seats[i].Absent && s.Seats[i].Excused
}

func (s *State) correctedEntry(participant string, present bool, roll decision.Roll) *eventv1.ParticipantSeated {
	entry := &eventv1.ParticipantSeated{Participant: participant, Absent: !present}
	profile, _ := roll(participant)
	if i := s.attendeeIndex(participant); i >= 0 {
		entry.Offices, profile = s.Seats[i].Offices, s.Seats[i].Capacity
	}

	copyProfile(entry, profile)
	return entry
}

func (s *State) evolveAttendanceCorrected(e *eventv1.AttendanceCorrected, f decider.Fact) {
	at := f.Event.OccurredAt.AsTime()
	wasWrittenInTime := e.Reason == nil && f.Event.AfterClose == nil && !at.After(s.ClosedAt)
	for _, entry := range e.Seats {
		if s.Phase != Closed || wasWrittenInTime || entry.Guest {
			if entry.Absent {
				s.applyDeparture(&eventv1.ParticipantLeft{Participant: entry.Participant}, f.Seq, at)
			}
			s.applyAttendance(entry, f.Seq, at)
			continue
		}

		// A vote can outlast its meeting. An entry that keeps its last movement neither joins nor leaves that vote.
		before := Seat{Absent: true}
		if i := s.attendeeIndex(entry.Participant); i >= 0 {
			before = s.Seats[i]
		}
		s.applyAttendance(entry, f.Seq, at)
		seat := &s.Seats[s.attendeeIndex(entry.Participant)]
		seat.keepMoves(before)
		if before.Absent && entry.Absent {
			continue // only the apologies changed
		}

		s.AttendanceCorrections = append(slices.Clip(s.AttendanceCorrections), AttendanceCorrection{
			Participant: entry.Participant, Present: !entry.Absent, By: f.Actor.GetParticipant(), At: at, Seq: f.Seq,
			Reason: f.SealedText("reason", e.Reason),
		})
	}

	i := s.attendeeIndex(e.ByOutcome)
	if i < 0 || s.Seats[i].Absent {
		return
	}
	s.Seats[i].dropTimes()

	isHers := func(entry *eventv1.ParticipantSeated) bool { return entry.Participant == e.ByOutcome }
	if s.Phase == Closed && !wasWrittenInTime && !slices.ContainsFunc(e.Seats, isHers) {
		s.AttendanceCorrections = append(slices.Clip(s.AttendanceCorrections), AttendanceCorrection{
			Participant: e.ByOutcome, Present: true, OnlyOutcomes: true, By: f.Actor.GetParticipant(), At: at, Seq: f.Seq,
			Reason: f.SealedText("reason", e.Reason),
		})
	}
}
