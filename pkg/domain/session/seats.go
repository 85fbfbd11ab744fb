package session

import (
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Seat is an entry on a session's attendance list: a person who attended or was expected.
type Seat struct {
	Participant string
	// Offices lists the person's functions in this session, such as chair or secretary.
	Offices []eventv1.Office
	// Capacity is the person's constituency and employment. It follows the group's only while the session is open.
	decision.Capacity
	// Left is true whenever the attendee is not in the meeting, whether they went away or never came. Absent is true if
	// they were expected but never came. Excused is true if they sent their apologies.
	Left, Absent, Excused bool
	// Elsewhere is true if the person attends from another place, by telephone or video.
	Elsewhere bool
	// CameAt and LeftAt are the stated times of a late arrival and an early departure, or zero.
	CameAt, LeftAt time.Time
	// Untimed is true if the record does not know when the person came and left. Each outcome says whether she was there.
	Untimed bool
	// Seq is the log sequence of the commit that added the person to the list.
	Seq uint64
	// MergedInto is the id that replaced this participant after they turned out to be a duplicate, or empty.
	MergedInto string
	// MergedHere is true if this attendee was here (present in the meeting) at the moment when their id was merged into
	// another id as a duplicate.
	MergedHere bool
	// MovedSeq is the log sequence of the commit in which the person last moved into or out of the meeting, that is,
	// arrived or left. It is 0 if the person never came.
	MovedSeq uint64
	MovedAt  time.Time // when the person last arrived at or left the meeting, or zero if they never came
	// Moves has the time of each change of Left under this id. Copies of the seat share it.
	Moves []time.Time
}

// Attendance returns the seat as a decision sees it.
func (s Seat) Attendance() decision.Attendance {
	return decision.Attendance{Participant: s.Participant, Here: !s.Left, Seq: s.MovedSeq, At: s.MovedAt, Moves: s.Moves}
}

// Attended reports whether the person came to the session at any time. It is false for a duplicate that was merged into
// another participant.
func (s Seat) Attended() bool { return !s.Absent && s.MergedInto == "" }

// LeftEarlyAt returns when the person left the meeting for good, or zero if they stayed, never came, or left at an
// unknown time.
func (s Seat) LeftEarlyAt() time.Time {
	if s.LeftAt.IsZero() && s.Left && s.Attended() && !s.Untimed {
		return s.MovedAt
	}
	return s.LeftAt
}

// attendanceLists is a copy of State.Seats and State.Guests.
type attendanceLists struct{ seats, guests []Seat }

// WithoutSides returns a read-only copy in which only the known attendees have a side.
func (s *State) WithoutSides(known decision.KnownSides) *State {
	hidden := *s
	hidden.Seats, hidden.Unnamed = slices.Clone(s.Seats), decision.UnnamedWithoutSides(s.Unnamed)
	hidden.merges, hidden.beforeOpening = nil, attendanceLists{}
	for i := range hidden.Seats {
		if seat := &hidden.Seats[i]; !known.Has(seat.Participant, seat.Capacity) {
			seat.Capacity = decision.Capacity{}
		}
	}

	hidden.Guests = slices.Clone(s.Guests)
	for i := range hidden.Guests {
		hidden.Guests[i].Capacity = decision.Capacity{}
	}

	return &hidden
}

// Attendance returns everyone who came to the session at any time, and whether each of them is present now.
func (s *State) Attendance() (attendance []decision.Attendance) {
	for _, seat := range s.Seats {
		if seat.MovedSeq != 0 { // 0 means that the person never arrived
			attendance = append(attendance, seat.Attendance())
		}
	}
	return attendance
}

func (s *State) attendeeIndex(participant string) int {
	return slices.IndexFunc(s.Seats, func(seat Seat) bool { return seat.Participant == participant })
}

func (s *State) isPresent(participant string) bool {
	i := s.attendeeIndex(participant)
	return i >= 0 && !s.Seats[i].Left
}

func (s *State) addAttendees(
	c *commandv1.SeatParticipants, actor *eventv1.Actor, lookUpMember decision.Roll, at *timestamppb.Timestamp,
) (events []*eventv1.Event, err error) {
	if err := s.requireNotOver(); err != nil {
		return nil, err
	}

	entries, err := checkAttendanceEntries(c.Seats, lookUpMember)
	if err != nil {
		return nil, err
	}
	if len(entries) == 0 {
		return nil, decider.Refuse("session/nobody-named")
	}

	for _, entry := range entries {
		if s.endsApology(entry) {
			events = append(events, apologyWithdrawn(entry.Participant, at))
		}

		i := s.attendeeIndex(entry.Participant)
		isListed := i >= 0
		isNewApology := isListed && s.Phase == Prepared && s.Seats[i].Absent && !s.Seats[i].Excused && entry.Excused
		if entry.ApologyWithdrawn || isListed && entry.Absent && !isNewApology {
			continue // never mark a person as absent who is already on the list
		}
		if isListed && actor.GetCapacity() == eventv1.Capacity_CAPACITY_PARTICIPANT {
			entry.Offices = s.Seats[i].Offices // participants cannot change their own functions, such as chair
		}
		if isListed && s.Seats[i].Left && s.Seats[i].Attended() && entry.CameAt == nil && !s.Seats[i].CameAt.IsZero() {
			entry.CameAt = timestamppb.New(s.Seats[i].CameAt) // a latecomer who returns was still not there from the start
		}
		entry.CalledLast = !entry.Guest && s.mustJoinRound(entry) // a latecomer is called last in a running round of speakers
		events = append(events, eventv1.NewEvent(at, entry))
	}

	return events, nil
}

// A departure can give a majority to a candidate for leading the meeting.
func (s *State) unseatParticipant(c *commandv1.UnseatParticipant, at *timestamppb.Timestamp) ([]*eventv1.Event, error) {
	if err := s.requireNotOver(); err != nil {
		return nil, err
	}
	if !s.isPresent(c.Participant) {
		return nil, decider.Refuse("session/not-in-the-room", "participant", c.Participant)
	}
	return s.eventsWithElectionResult(&eventv1.ParticipantLeft{Participant: c.Participant}, at), nil
}

// Leave returns the events that record the departure of a participant whose membership has ended, including any
// resulting election of a meeting leader. It returns nil if the participant is not present or the session is over.
func (s *State) Leave(participant string, at *timestamppb.Timestamp) []*eventv1.Event {
	if s.HasEnded() || s.PhaseAt(at.AsTime()) == Closed || !s.isPresent(participant) {
		return nil
	}
	return s.eventsWithElectionResult(&eventv1.ParticipantLeft{Participant: participant}, at)
}

func checkEnrolled(roll decision.Roll, participant string) error {
	if _, enrolled := roll(participant); !enrolled {
		return decider.Refuse("session/not-enrolled", "participant", participant)
	}
	return nil
}

// checkAttendanceEntries returns copies with each member's stakeholder group and employment filled in.
func checkAttendanceEntries(
	requested []*eventv1.ParticipantSeated, lookUpMember decision.Roll,
) ([]*eventv1.ParticipantSeated, error) {
	attendanceEntries := make([]*eventv1.ParticipantSeated, len(requested))
	seen := map[string]bool{}
	for i, entry := range requested {
		profile, enrolled := lookUpMember(entry.Participant)
		if !enrolled {
			return nil, decider.Refuse("session/not-enrolled", "participant", entry.Participant)
		}
		if seen[entry.Participant] {
			return nil, decider.Refuse("session/seated-twice", "participant", entry.Participant)
		}

		seen[entry.Participant] = true
		attendanceEntries[i] = proto.CloneOf(entry)
		copyProfile(attendanceEntries[i], profile)
	}

	return attendanceEntries, nil
}

func copyProfile(event *eventv1.ParticipantSeated, profile decision.Capacity) {
	event.Constituency, event.EmployedByDepartment = profile.Constituency, profile.EmployedByDepartment
	event.SpeaksFor, event.Guest = profile.Sides(), profile.Guest
}

// FollowSides returns the facts that bring the sides of the attendance up to date. It passes over organisations, because
// the event cannot say for whom they speak.
func (s *State) FollowSides(update decision.SideUpdate) (facts []proto.Message) {
	if s.Phase != Open && s.Phase != Closed {
		return nil
	}

	for _, seat := range s.Seats {
		side, _ := update.Roll(seat.Participant)
		if seat.MergedInto == "" && update.IsDue(seat.Participant, seat.Capacity) && seat.SpeaksFor+side.SpeaksFor == "" {
			facts = append(facts, sideNoted(seat.Participant, side))
		}
	}
	return facts
}

func sideNoted(participant string, side decision.Capacity) *eventv1.CapacityNoted {
	return &eventv1.CapacityNoted{
		Participant: participant, Constituency: side.Constituency, EmployedByDepartment: side.EmployedByDepartment,
	}
}

func (s *State) applyDeclaredProfile(e *eventv1.CapacityNoted) {
	if i := s.attendeeIndex(e.Participant); i >= 0 {
		s.Seats[i].Capacity = decision.Capacity{Constituency: e.Constituency, EmployedByDepartment: e.EmployedByDepartment}
	}
}

func (s *State) applyAttendance(e *eventv1.ParticipantSeated, seq uint64, at time.Time) {
	if s.applyGuest(e, seq); e.Guest {
		return
	}

	i := s.attendeeIndex(e.Participant)
	if i < 0 {
		i = len(s.Seats)
		profile := decision.Capacity{
			Constituency: e.Constituency, EmployedByDepartment: e.EmployedByDepartment,
			SpeaksFor: strings.Join(e.SpeaksFor, " "),
		}
		// A new entry starts as away (Left). setAway below then records the change to present as an arrival.
		s.Seats = append(s.Seats, Seat{Participant: e.Participant, Left: true, Seq: seq, Capacity: profile})
	}

	entry := &s.Seats[i]
	entry.Offices, entry.Absent, entry.Excused, entry.Elsewhere = e.Offices, e.Absent, e.Excused, e.Elsewhere
	if entry.MergedInto != "" { // a device without a connection has seated a duplicate, which is then merged anew
		s.takeMerge(*entry)
	}
	entry.MergedInto, entry.MergedHere = "", false
	entry.CameAt, entry.LeftAt = timeOrZero(e.CameAt), timeOrZero(e.LeftAt)
	entry.setAway(e.Absent, seq, at)
	if e.Absent { // any arrival was a wrong mark
		entry.Moves = nil
	}
	if s.WrittenLater {
		entry.dropTimes()
	}

	if e.CalledLast && s.Circle != nil {
		speakingRound := *s.Circle
		speakingRound.Next = append(slices.Clone(speakingRound.Next), e.Participant)
		s.Circle = &speakingRound
	}
}

func (s *State) applyDeparture(e *eventv1.ParticipantLeft, seq uint64, at time.Time) {
	if i := s.attendeeIndex(e.Participant); i >= 0 {
		entry := &s.Seats[i]
		entry.MergedInto = e.MergedInto
		entry.MergedHere = e.MergedInto != "" && !entry.Left
		entry.setAway(true, seq, at)
	}

	if s.Lead == e.Participant {
		s.Lead = ""
	}

	s.Asks = slices.DeleteFunc(s.Asks, func(a Ask) bool { return a.Participant == e.Participant })
	s.removeFromCircle(e.Participant)
	s.Calls = withoutParticipant(s.Calls, e.Participant)
}

func (s *Seat) dropTimes() { s.Untimed, s.CameAt, s.LeftAt = true, time.Time{}, time.Time{} }

func (s *Seat) setAway(away bool, seq uint64, at time.Time) {
	if s.Left != away {
		s.Left, s.MovedSeq, s.MovedAt, s.Moves = away, seq, at, append(slices.Clip(s.Moves), at)
	}
}

// keepMoves makes a changed entry count as no arrival or departure.
func (s *Seat) keepMoves(before Seat) {
	s.MovedSeq, s.MovedAt = before.MovedSeq, before.MovedAt
	if !s.Absent {
		s.Moves = before.Moves
	}
}
