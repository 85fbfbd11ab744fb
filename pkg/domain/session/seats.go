package session

import (
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Seat is an entry on a session's attendance list: a person who attended or was expected.
type Seat struct {
	Participant string
	// Offices lists the person's functions in this session, such as chair or secretary.
	Offices []eventv1.Office
	// Capacity is the person's constituency and employment when they were added to the list. Later changes in the
	// group do not affect this session.
	decision.Capacity
	// Late is true if the person declared their stakeholder group or employment only after arriving. Despite its name,
	// it does not mean that they arrived late.
	Late bool
	// Left is true if the person is not present now. Absent is true if they were expected but never came, and Excused
	// is true if they sent their apologies.
	Left, Absent, Excused bool
	// Elsewhere is true if the person takes part remotely, by telephone or video.
	Elsewhere bool
	// CameAt and LeftAt are the times of a late arrival and an early departure according to imported minutes, or zero.
	CameAt, LeftAt time.Time
	// Seq is the log sequence of the commit that added the person to the list.
	Seq uint64
	// MergedInto is the id that replaced this participant after they turned out to be a duplicate, or empty.
	MergedInto string
	// MergedHere is true if this entry is a duplicate of another participant, and was marked as present when the two
	// were merged.
	MergedHere bool
	// MovedSeq and MovedAt are the log sequence and the time of the person's last arrival or departure. They are zero
	// if the person never came.
	MovedSeq uint64
	MovedAt  time.Time
}

// Attended reports whether the person came to the session at any time. It is false for a duplicate that was merged into
// another participant.
func (s Seat) Attended() bool { return !s.Absent && s.MergedInto == "" }

// Attendance returns everyone who came to the session at any time, and whether each of them is present now.
func (s *State) Attendance() (attendance []decision.Attendance) {
	for _, seat := range s.Seats {
		if seat.MovedSeq != 0 { // 0 means that the person never arrived
			attendance = append(attendance, decision.Attendance{
				Participant: seat.Participant, Here: !seat.Left, Seq: seat.MovedSeq, At: seat.MovedAt,
			})
		}
	}
	return attendance
}

// seatIndex returns the participant's index in the attendance list s.Seats, or -1.
func (s *State) seatIndex(participant string) int {
	return slices.IndexFunc(s.Seats, func(seat Seat) bool { return seat.Participant == participant })
}

// isPresent reports whether the participant is currently present, in person or remotely.
func (s *State) isPresent(participant string) bool {
	i := s.seatIndex(participant)
	return i >= 0 && !s.Seats[i].Left
}

// seatParticipants handles the SeatParticipants command, which adds people to the attendance list, as present or as
// expected but absent. It also handles the return of people who had left.
func (s *State) seatParticipants(
	c *commandv1.SeatParticipants, actor *eventv1.Actor, roll decision.Roll, at *timestamppb.Timestamp,
) (events []*eventv1.Event, err error) {
	if err := s.requireNotOver(); err != nil {
		return nil, err
	}

	seats, err := checkSeats(c.Seats, roll)
	if err != nil {
		return nil, err
	}
	if len(seats) == 0 {
		return nil, decider.Refuse("session/nobody-named")
	}

	for _, seat := range seats {
		i := s.seatIndex(seat.Participant)
		isListed := i >= 0
		if isListed && seat.Absent {
			continue // never mark a person as absent who is already on the list
		}
		if isListed && actor.GetCapacity() == eventv1.Capacity_CAPACITY_PARTICIPANT {
			seat.Offices = s.Seats[i].Offices // a participant cannot change their own offices, such as chair
		}
		seat.CalledLast = s.mustJoinRound(seat) // a latecomer speaks last in a round of turns that is in progress
		events = append(events, eventv1.NewEvent(at, seat))
	}

	return events, nil
}

// unseatParticipant handles the UnseatParticipant command, which records a participant's departure from the meeting.
// The departure can give a majority to a candidate for leading the meeting.
func (s *State) unseatParticipant(c *commandv1.UnseatParticipant, at *timestamppb.Timestamp) ([]*eventv1.Event, error) {
	if err := s.requireNotOver(); err != nil {
		return nil, err
	}
	if !s.isPresent(c.Participant) {
		return nil, decider.Refuse("session/not-in-the-room", "participant", c.Participant)
	}
	return s.withLeadIfElected(&eventv1.ParticipantLeft{Participant: c.Participant}, at), nil
}

// Leave returns the events that record the departure of a participant whose membership has ended, including any
// resulting election of a meeting leader. It returns nil if the participant is not present or the session is over.
func (s *State) Leave(participant string, at *timestamppb.Timestamp) []*eventv1.Event {
	if s.HasEnded() || !s.isPresent(participant) {
		return nil
	}
	return s.withLeadIfElected(&eventv1.ParticipantLeft{Participant: participant}, at)
}

// checkEnrolled returns an error if the participant is not on the group's roll (its list of enrolled participants).
func checkEnrolled(roll decision.Roll, participant string) error {
	if _, enrolled := roll(participant); !enrolled {
		return decider.Refuse("session/not-enrolled", "participant", participant)
	}
	return nil
}

// checkSeats validates entries for the attendance list: each person must be enrolled and listed only once. It returns
// copies in which each person's constituency and employment are filled in from the group's roll.
func checkSeats(requested []*eventv1.ParticipantSeated, roll decision.Roll) ([]*eventv1.ParticipantSeated, error) {
	seats := make([]*eventv1.ParticipantSeated, len(requested))
	seen := map[string]bool{}
	for i, seat := range requested {
		capacity, enrolled := roll(seat.Participant)
		if !enrolled {
			return nil, decider.Refuse("session/not-enrolled", "participant", seat.Participant)
		}
		if seen[seat.Participant] {
			return nil, decider.Refuse("session/seated-twice", "participant", seat.Participant)
		}

		seen[seat.Participant] = true
		seats[i] = proto.CloneOf(seat)
		setCapacity(seats[i], capacity)
	}

	return seats, nil
}

// setCapacity copies a person's constituency (stakeholder group) and employment into their attendance event.
func setCapacity(seat *eventv1.ParticipantSeated, c decision.Capacity) {
	seat.Constituency, seat.EmployedByDepartment = c.Constituency, c.EmployedByDepartment
	seat.SpeaksFor = c.Sides() // the constituencies that an organisation represents
}

// NoteCapacity returns the event that records the constituency and employment ("capacity") that an attendee declares
// during an open session. It returns nil if nothing changes, or if the attendee had declared them before arriving.
func (s *State) NoteCapacity(participant string, capacity decision.Capacity) *eventv1.CapacityNoted {
	i := s.seatIndex(participant)
	if s.Phase != Open || i < 0 {
		return nil
	}

	seat := s.Seats[i]
	hasDeclared, declaredAfterArrival := seat.Capacity != decision.Capacity{}, seat.Late
	declaredBeforeArrival := hasDeclared && !declaredAfterArrival
	if seat.Absent || declaredBeforeArrival || seat.Capacity == capacity {
		return nil
	}

	return &eventv1.CapacityNoted{
		Participant: participant, Constituency: capacity.Constituency, EmployedByDepartment: capacity.EmployedByDepartment,
	}
}

// evolveCapacityNoted stores the constituency and employment that an attendee declared during the session.
func (s *State) evolveCapacityNoted(e *eventv1.CapacityNoted) {
	if i := s.seatIndex(e.Participant); i >= 0 {
		s.Seats[i].Capacity = decision.Capacity{Constituency: e.Constituency, EmployedByDepartment: e.EmployedByDepartment}
		s.Seats[i].Late = true // means "declared after arriving"
	}
}

// evolveSeated adds a person to the attendance list, or updates their entry if they are already on it. It records an
// arrival unless the event marks them as absent.
func (s *State) evolveSeated(e *eventv1.ParticipantSeated, seq uint64, at time.Time) {
	i := s.seatIndex(e.Participant)
	if i < 0 {
		i = len(s.Seats)
		capacity := decision.Capacity{
			Constituency: e.Constituency, EmployedByDepartment: e.EmployedByDepartment,
			SpeaksFor: strings.Join(e.SpeaksFor, " "),
		}
		// Start with Left set, so that setLeft below sees a change and records the arrival.
		s.Seats = append(s.Seats, Seat{Participant: e.Participant, Left: true, Seq: seq, Capacity: capacity})
	}

	seat := &s.Seats[i]
	seat.Offices, seat.Absent, seat.Excused, seat.Elsewhere = e.Offices, e.Absent, e.Excused, e.Elsewhere
	seat.MergedInto, seat.MergedHere = "", false // the person no longer counts as a merged duplicate
	seat.CameAt, seat.LeftAt = timeOrZero(e.CameAt), timeOrZero(e.LeftAt)
	seat.setLeft(e.Absent, seq, at)

	if e.CalledLast && s.Circle != nil { // a latecomer gets the last turn in the current round
		circle := *s.Circle
		circle.Next = append(slices.Clone(circle.Next), e.Participant)
		s.Circle = &circle
	}
}

// evolveLeft records a participant's departure from the meeting, and ends whatever depended on their presence.
func (s *State) evolveLeft(e *eventv1.ParticipantLeft, seq uint64, at time.Time) {
	if i := s.seatIndex(e.Participant); i >= 0 {
		seat := &s.Seats[i]
		seat.MergedInto = e.MergedInto                     // set if the id is a duplicate of another participant
		seat.MergedHere = e.MergedInto != "" && !seat.Left // present when merged
		seat.setLeft(true, seq, at)
	}

	if s.Lead == e.Participant {
		s.Lead = ""
	}

	// Drop their request to lead the meeting, their pending turn to speak, and their request for help.
	s.Asks = slices.DeleteFunc(s.Asks, func(a Ask) bool { return a.Participant == e.Participant })
	s.removeFromCircle(e.Participant)
	s.Calls = withoutParticipant(s.Calls, e.Participant)
}

// setLeft marks the person as away or present. A change is recorded as their last departure or arrival.
func (s *Seat) setLeft(left bool, seq uint64, at time.Time) {
	if s.Left != left {
		s.Left, s.MovedSeq, s.MovedAt = left, seq, at
	}
}
