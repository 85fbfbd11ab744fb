// Package session decides the life of a meeting.
//
//	prepared ──OpenSession──► open ──CloseSession──► closed
//
// People may come and go, and the announcement and the agenda may change, until the close. An open meeting
// discusses one item of its agenda after another, and may pause. After the close, participants may approve the
// minutes; a later change of the minutes needs a new approval. SessionCorrected replaces wrong records.
//
// Deviations from the plan are in course.go, the poll about the date in dates.go, and the lead of a single meeting
// in lead.go. Package item has the contributions, and package decision the decisions.
package session

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/questionnaire"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Phase is the state of a session.
type Phase int

const (
	Unknown Phase = iota
	Prepared
	Open
	Closed
	CalledOff // it does not take place
)

// State is the fold of a session's events. Only Evolve may change it.
type State struct {
	Phase Phase
	Title decider.Words
	Kind  eventv1.SessionKind
	// PreparedAt is when the meeting was first announced.
	PreparedAt time.Time
	StartsAt   time.Time
	OpenedAt   time.Time
	ClosedAt   time.Time
	// WholeDay means that only the date is known; the times are then noon in Italy. Unnamed counts people who were
	// present but not named, by constituency.
	WholeDay bool
	Unnamed  map[string]uint32
	// MovedFrom are the earlier dates of the meeting, oldest first.
	MovedFrom []time.Time
	// CalledOffAt is when the meeting was called off, or zero. CalledOffBecause is the reason.
	CalledOffAt      time.Time
	CalledOffBecause decider.Words
	// Votes are the full ids of the decisions on which a vote was opened here, in order. Votes from versions that
	// did not record this are missing.
	Votes []string
	// Minutes is the planned duration, or 0. Place is a room, an address or a link.
	Minutes uint32
	Place   decider.Words
	// Seats are in order of arrival. People who left are marked.
	Seats       []Seat
	Items       []string
	OpenedSeq   uint64
	Corrections int
	// CurrentItem is the item under discussion, or empty. Paused
	// reports a break. Both are set only while the session is open.
	CurrentItem string
	Paused      bool
	// Reached are the items discussed so far, with the time of the first discussion.
	Reached []Reached
	// MinutesSeq is the last commit of this session that changed the minutes. Items and decisions can change them too.
	MinutesSeq uint64
	// Approvals are the latest approvals of the minutes by each participant, in the order of their first ones.
	Approvals []Approval
	// Lead is the participant who leads this meeting, or empty if the facilitators of the initiative do. Asks are
	// the open requests to lead, in order. Leads are all changes of the lead.
	Lead  string
	Asks  []Ask
	Leads []LeadChange
	// Documents are in the order in which they were added. Withdrawn ones stay, without content.
	Documents []Document
	// Themes are those of the contributions to a focus group, nil if none are recorded.
	Themes *questionnaire.Themes
	// Unclear counts the signals that the current item is unclear, since the last explanation. Circle is the
	// current round, or nil, and Circles the number of rounds so far. ResumedAt is the end of the last break.
	Unclear uint32
	Circle  *Circle
	Circles int
	// Forms are the rounds, writings, shows of thumbs and breaks of the meeting, in order. Calls are the
	// participants who are currently calling their tutor.
	Forms     []Form
	Calls     []string
	ResumedAt time.Time
	// PartOf is the plenary of which this session is a working group, or empty. Groups has the working groups of a
	// plenary, by participant.
	PartOf string
	Groups map[string]string
	// Dates is the poll about the date, or nil if there was none.
	Dates *Dates
}

// Approval is a participant's approval of the minutes as of a commit.
type Approval struct {
	Participant string
	Seq         uint64
}

// Seat is a person who was in the room or was expected.
type Seat struct {
	Participant string
	Offices     []eventv1.Office
	// Capacity is that of the time when the person sat down; later changes do not affect this session. A person
	// without a capacity may still declare one during the session, which sets Late.
	decision.Capacity
	Late bool
	// Left means currently not in the room. Absent means expected but
	// never present. Excused means that the person had cancelled.
	Left, Absent, Excused bool
	// Elsewhere means that the person takes part by telephone or video.
	Elsewhere bool
	// CameAt and LeftAt are the times of a late arrival and an early departure in imported minutes, or zero.
	CameAt, LeftAt time.Time
	Seq            uint64
	// MergedInto is the participant into whom this seat was merged, or "". MergedHere reports whether the person
	// was present then.
	MergedInto string
	MergedHere bool
	// MovedSeq is the commit of the last arrival or departure, and
	// MovedAt its time. MovedSeq is 0 if the person was never present.
	MovedSeq uint64
	MovedAt  time.Time
}

// Clone returns a copy, so that a trial fold does not modify the original.
func (s *State) Clone() *State {
	c := *s
	c.Seats, c.Items, c.Approvals, c.Votes = slices.Clone(s.Seats), slices.Clone(s.Items), slices.Clone(s.Approvals), slices.Clone(s.Votes)
	c.Asks, c.Leads, c.Documents, c.Forms = cloneAsks(s.Asks), slices.Clone(s.Leads), slices.Clone(s.Documents), slices.Clone(s.Forms)
	c.Reached = slices.Clone(s.Reached)
	return &c
}

// Decide returns the events that a command causes, or refuses the command.
func Decide(s *State, cmd *commandv1.Command, roll decision.Roll, now time.Time) ([]*eventv1.Event, error) {
	at := cmd.OccurredAt
	if at == nil {
		at = timestamppb.New(now)
	}

	event := func(fact proto.Message) []*eventv1.Event { return []*eventv1.Event{eventv1.NewEvent(at, fact)} }
	if c, ok := cmd.Of.(*commandv1.Command_PrepareSession); ok {
		if s.Phase != Unknown {
			return nil, decider.Refuse("session/already-prepared", "session", c.PrepareSession.Session)
		}

		p := c.PrepareSession
		if err := checkMinutes(p.Minutes); err != nil {
			return nil, err
		}

		return event(&eventv1.SessionPrepared{
			Title: p.Title.GetSealed(), Kind: p.Kind, StartsAt: p.StartsAt, Minutes: p.Minutes, Place: p.Place.GetSealed(),
			PartOf: p.PartOf,
		}), nil
	}

	if s.Phase == Unknown {
		return nil, decider.Refuse("session/unknown")
	}

	switch c := cmd.Of.(type) {
	case *commandv1.Command_CallOffSession, *commandv1.Command_ReopenSession, *commandv1.Command_TakeBackOpening:
		fact, err := s.decidePlan(cmd, now)
		if fact == nil || err != nil {
			return nil, err
		}
		return event(fact), nil
	case *commandv1.Command_DescribeSession:
		if err := s.refuseOver(); err != nil {
			return nil, err
		}
		d := c.DescribeSession
		if err := checkMinutes(d.Minutes); err != nil {
			return nil, err
		}
		return event(&eventv1.SessionDescribed{Title: d.Title.GetSealed(), Kind: d.Kind, StartsAt: d.StartsAt, Minutes: d.Minutes, Place: d.Place.GetSealed()}), nil
	case *commandv1.Command_AssignWorkingGroups, *commandv1.Command_ChooseWorkingGroup:
		if err := s.refuseOver(); err != nil {
			return nil, err
		}
		fact, err := s.assignGroups(cmd, roll)
		if fact == nil || err != nil {
			return nil, err
		}
		return event(fact), nil
	case *commandv1.Command_OpenSession:
		if s.Phase == Open {
			return nil, nil // opening an open session changes nothing
		}
		if err := s.refuseOver(); err != nil {
			return nil, err
		}
		if err := decision.CheckUnnamed(c.OpenSession.Unnamed); err != nil {
			return nil, err
		}
		return event(&eventv1.SessionOpened{WholeDay: c.OpenSession.WholeDay, Unnamed: c.OpenSession.Unnamed}), nil
	case *commandv1.Command_SeatParticipants:
		if err := s.refuseOver(); err != nil {
			return nil, err
		}

		seats, err := checkSeats(c.SeatParticipants.Seats, roll)
		if err != nil {
			return nil, err
		}

		if len(seats) == 0 {
			return nil, decider.Refuse("session/nobody-named")
		}

		var events []*eventv1.Event
		for _, seat := range seats {
			place := s.seat(seat.Participant)
			if seat.Absent && place >= 0 {
				continue // the person has a seat already, and whether they are present is known
			}
			if place >= 0 && cmd.Actor.GetCapacity() == eventv1.Capacity_CAPACITY_PARTICIPANT {
				seat.Offices = s.Seats[place].Offices // participants who return by themselves keep their offices
			}
			seat.CalledLast = s.joinsRound(seat, place)
			events = append(events, eventv1.NewEvent(at, seat))
		}

		return events, nil
	case *commandv1.Command_UnseatParticipant:
		if err := s.refuseOver(); err != nil {
			return nil, err
		}
		if i := s.seat(c.UnseatParticipant.Participant); i < 0 || s.Seats[i].Left {
			return nil, decider.Refuse("session/not-in-the-room", "participant", c.UnseatParticipant.Participant)
		}

		left := &eventv1.ParticipantLeft{Participant: c.UnseatParticipant.Participant}
		// the departure can complete a majority for another participant's request to lead
		if given := s.leadGivenAfter(left); given != nil {
			return append(event(left), event(given)...), nil
		}

		return event(left), nil
	case *commandv1.Command_SetAgenda:
		if err := s.refuseOver(); err != nil {
			return nil, err
		}
		if err := checkAgenda(c.SetAgenda.Items); err != nil {
			return nil, err
		}
		return event(&eventv1.AgendaSet{Items: c.SetAgenda.Items}), nil
	case *commandv1.Command_AskToLead, *commandv1.Command_AgreeToLead, *commandv1.Command_HandOverLead:
		facts, err := s.decideLead(cmd, roll, now)
		var events []*eventv1.Event
		for _, fact := range facts {
			events = append(events, eventv1.NewEvent(at, fact))
		}
		return events, err
	case *commandv1.Command_SetCurrentItem, *commandv1.Command_PauseSession, *commandv1.Command_ResumeSession,
		*commandv1.Command_AskClarity, *commandv1.Command_GiveClarity, *commandv1.Command_BeginCircle, *commandv1.Command_BeginWriting, *commandv1.Command_WriteNote,
		*commandv1.Command_EndWriting, *commandv1.Command_CallTutor, *commandv1.Command_AnswerCircle, *commandv1.Command_TakeTemperature:
		fact, err := s.decideOpen(cmd)
		if fact == nil || err != nil {
			return nil, err
		}
		return event(fact), nil
	case *commandv1.Command_ApproveMinutes:
		fact, err := s.decideApproval(c.ApproveMinutes)
		if err != nil {
			return nil, err
		}
		return event(fact), nil
	case *commandv1.Command_AddDocument, *commandv1.Command_WithdrawDocument, *commandv1.Command_HideDocument, *commandv1.Command_ForgetDocument:
		fact, err := s.decideDocument(cmd, roll)
		if fact == nil || err != nil {
			return nil, err
		}
		return event(fact), nil
	case *commandv1.Command_RecordGroupThemes:
		fact, err := s.recordThemes(c.RecordGroupThemes)
		if err != nil {
			return nil, err
		}
		return event(fact), nil
	case *commandv1.Command_AskDates, *commandv1.Command_AnswerDates, *commandv1.Command_TakeBackDatesAnswer, *commandv1.Command_ChooseDate, *commandv1.Command_EndDates, *commandv1.Command_MergeDatesAnswers:
		fact, err := s.decideDates(cmd, now)
		if fact == nil || err != nil {
			return nil, err
		}
		return event(fact), nil
	case *commandv1.Command_CloseSession:
		switch s.Phase {
		case Closed:
			return nil, nil // closing a closed session changes nothing
		case Prepared, CalledOff:
			return nil, decider.Refuse("session/not-open")
		}

		ended, err := s.endTime(c.CloseSession, at, now)
		if err != nil {
			return nil, err
		}

		return []*eventv1.Event{eventv1.NewEvent(ended, &eventv1.SessionClosed{})}, nil
	case *commandv1.Command_CorrectSession:
		x := c.CorrectSession
		seats, err := checkSeats(x.Seats, roll)
		if err != nil {
			return nil, err
		}

		if err := checkAgenda(x.Items); err != nil {
			return nil, err
		}
		if err := decision.CheckUnnamed(x.Unnamed); err != nil {
			return nil, err
		}

		switch {
		case x.OpenedAt == nil && x.ClosedAt != nil:
			return nil, decider.Refuse("session/not-open")
		case x.ClosedAt != nil && x.ClosedAt.AsTime().Before(x.OpenedAt.AsTime()):
			return nil, decider.Refuse("session/closed-before-opened")
		}

		return event(&eventv1.SessionCorrected{Title: x.Title.GetSealed(), Kind: x.Kind, OpenedAt: x.OpenedAt, ClosedAt: x.ClosedAt, Seats: seats, Items: x.Items,
			WholeDay: x.WholeDay, Unnamed: x.Unnamed, Place: x.Place.GetSealed()}), nil
	}

	return nil, decider.Refuse("session/not-its-command")
}

// minutesMax is the maximum planned duration: a day.
const minutesMax = 24 * 60

func checkMinutes(minutes uint32) error {
	if minutes > minutesMax {
		return decider.Refuse("session/too-long", "found", strconv.Itoa(int(minutes)), "most", strconv.Itoa(minutesMax))
	}
	return nil
}

// checkSeats refuses people who are not enrolled or are named twice. It copies capacities from the roll.
func checkSeats(asked []*eventv1.ParticipantSeated, roll decision.Roll) ([]*eventv1.ParticipantSeated, error) {
	seats, seen := make([]*eventv1.ParticipantSeated, len(asked)), map[string]bool{}
	for i, a := range asked {
		capacity, known := roll(a.Participant)
		if !known {
			return nil, decider.Refuse("session/not-enrolled", "participant", a.Participant)
		}
		if seen[a.Participant] {
			return nil, decider.Refuse("session/seated-twice", "participant", a.Participant)
		}
		seen[a.Participant] = true
		seats[i] = proto.CloneOf(a)
		seats[i].Constituency, seats[i].EmployedByDepartment, seats[i].SpeaksFor = capacity.Constituency, capacity.EmployedByDepartment, capacity.Sides()
	}

	return seats, nil
}

// Note returns the event for a participant who declares a capacity during the session, or nil if nothing changes.
func (s *State) Note(participant string, capacity decision.Capacity) *eventv1.CapacityNoted {
	i := s.seat(participant)
	if s.Phase != Open || i < 0 || s.Seats[i].Absent || s.Seats[i].Capacity != (decision.Capacity{}) && !s.Seats[i].Late || s.Seats[i].Capacity == capacity {
		return nil
	}
	return &eventv1.CapacityNoted{Participant: participant, Constituency: capacity.Constituency, EmployedByDepartment: capacity.EmployedByDepartment}
}

func checkAgenda(items []string) error {
	seen := map[string]bool{}
	for _, item := range items {
		if seen[item] {
			return decider.Refuse("session/item-twice", "item", item)
		}
		seen[item] = true
	}

	return nil
}

func (s *State) seat(participant string) int {
	return slices.IndexFunc(s.Seats, func(x Seat) bool { return x.Participant == participant })
}

// Evolve folds one event into the state.
func Evolve(s *State, f decider.Fact) {
	if s.evolveLead(f) || s.evolveFacilitation(f) || s.evolveDates(f) {
		return
	}

	if s.evolveDocuments(f) {
		s.MinutesSeq = f.Seq
		return
	}

	at := f.Event.OccurredAt.AsTime()
	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_SessionPrepared:
		p := e.SessionPrepared
		s.Phase, s.Title, s.Kind, s.StartsAt, s.Minutes, s.Place = Prepared, f.Words(
			"title", p.Title,
		), p.Kind, toTime(p.StartsAt), p.Minutes, f.Words("place", p.Place)
		s.PreparedAt, s.PartOf = at, p.PartOf
	case *eventv1.Event_ThemesRecorded:
		s.Themes = questionnaire.FoldThemes(f)
	case *eventv1.Event_WorkingGroupsAssigned:
		s.evolveGroups(e.WorkingGroupsAssigned)
	case *eventv1.Event_SessionDescribed:
		s.describe(e.SessionDescribed, f)
	case *eventv1.Event_SessionOpened:
		s.Phase, s.OpenedAt, s.OpenedSeq = Open, at, f.Seq
		s.WholeDay, s.Unnamed = e.SessionOpened.WholeDay, e.SessionOpened.Unnamed
	case *eventv1.Event_ParticipantSeated:
		s.sit(e.ParticipantSeated, f.Seq, at)
	case *eventv1.Event_CapacityNoted:
		if i := s.seat(e.CapacityNoted.Participant); i >= 0 {
			s.Seats[i].Capacity, s.Seats[i].Late = decision.Capacity{Constituency: e.CapacityNoted.Constituency, EmployedByDepartment: e.CapacityNoted.EmployedByDepartment}, true
		}
	case *eventv1.Event_ParticipantLeft:
		if i := s.seat(e.ParticipantLeft.Participant); i >= 0 {
			s.Seats[i].MergedInto, s.Seats[i].MergedHere = e.ParticipantLeft.MergedInto, e.ParticipantLeft.MergedInto != "" &&
				!s.Seats[i].Left
			s.Seats[i].move(true, f.Seq, at)
		}
		s.endLeadOf(e.ParticipantLeft.Participant)
		s.removeFromCircle(e.ParticipantLeft.Participant, func(*Circle) {})
		s.Calls = slices.DeleteFunc(slices.Clone(s.Calls), func(p string) bool { return p == e.ParticipantLeft.Participant })
	case *eventv1.Event_AgendaSet:
		s.Items = e.AgendaSet.Items
		s.restoreCurrent(s.CurrentItem, s.Paused)
	case *eventv1.Event_CurrentItemSet:
		s.CurrentItem, s.Unclear, s.Circle = e.CurrentItemSet.Item, 0, nil
		s.recordReached(s.CurrentItem, at)
		s.endForms(at, FormUnclear, FormWriting, FormRound, FormCheckIn, FormCheckOut)
		return
	case *eventv1.Event_SessionPaused:
		s.Paused = true
		s.Forms = append(s.Forms, Form{Kind: FormBreak, At: at})
		return
	case *eventv1.Event_SessionResumed:
		s.Paused, s.ResumedAt = false, at
		s.endForms(at, FormBreak)
		return
	case *eventv1.Event_MinutesApproved:
		s.approve(e.MinutesApproved.Participant, f.Seq)
		return
	case *eventv1.Event_VoteBegun:
		s.Votes = append(s.Votes, e.VoteBegun.Decision)
		return
	case *eventv1.Event_SessionCalledOff:
		s.Phase, s.CalledOffAt, s.CalledOffBecause = CalledOff, at, f.Words("reason", e.SessionCalledOff.Reason)
		return
	case *eventv1.Event_SessionReopened:
		s.reopen()
	case *eventv1.Event_OpeningTakenBack:
		s.Phase, s.OpenedAt, s.ClosedAt, s.OpenedSeq = Prepared, time.Time{}, time.Time{}, 0
		s.Reached = nil
		s.restoreCurrent("", false)
	case *eventv1.Event_SessionClosed:
		s.Phase, s.ClosedAt = Closed, at
		s.Lead, s.Asks, s.Unclear, s.Circle, s.Calls = "", nil, 0, nil, nil
		s.endForms(at, FormUnclear, FormWriting, FormRound, FormCheckIn, FormCheckOut, FormBreak)
		s.restoreCurrent("", false)
	case *eventv1.Event_SessionCorrected:
		x, was := e.SessionCorrected, *s
		*s = State{Phase: Prepared, Title: f.Words("title", x.Title), Kind: x.Kind, StartsAt: s.StartsAt, Minutes: s.Minutes, Place: s.Place, Items: x.Items, Corrections: s.Corrections + 1,
			PreparedAt: s.PreparedAt, MovedFrom: s.MovedFrom, Votes: s.Votes, Documents: s.Documents, Themes: s.Themes, Forms: s.Forms,
			Dates: s.Dates, WholeDay: x.WholeDay, Unnamed: x.Unnamed,
			Reached: s.Reached}

		if x.Place != nil {
			s.Place = f.Words("place", x.Place)
		}
		if x.OpenedAt != nil {
			s.Phase, s.OpenedAt, s.OpenedSeq = Open, x.OpenedAt.AsTime(), f.Seq
		}
		if x.ClosedAt != nil {
			s.Phase, s.ClosedAt = Closed, x.ClosedAt.AsTime()
		}

		for _, seat := range x.Seats {
			s.sit(seat, f.Seq, at)
			// a correction does not count as an arrival or departure of people whose presence stays the same
			if i := was.seat(seat.Participant); i >= 0 && was.Seats[i].Left == seat.Absent {
				now := &s.Seats[len(s.Seats)-1]
				now.MovedSeq, now.MovedAt = was.Seats[i].MovedSeq, was.Seats[i].MovedAt
			}
		}

		s.restoreCurrent(was.CurrentItem, was.Paused)
		if s.Leads = was.Leads; s.Phase != Closed {
			s.Lead, s.Asks = was.Lead, was.Asks
		}
	default:
		return
	}

	s.MinutesSeq = f.Seq
}

// toTime converts a timestamp, and nil to the zero time.
func toTime(at *timestamppb.Timestamp) time.Time {
	if at == nil {
		return time.Time{}
	}
	return at.AsTime()
}

// sit adds a seat. For a person who has one, it updates the offices and marks the person as present.
func (s *State) sit(p *eventv1.ParticipantSeated, seq uint64, at time.Time) {
	i := s.seat(p.Participant)
	if i < 0 {
		capacity := decision.Capacity{Constituency: p.Constituency, EmployedByDepartment: p.EmployedByDepartment, SpeaksFor: strings.Join(p.SpeaksFor, " ")}
		i, s.Seats = len(s.Seats), append(s.Seats, Seat{Participant: p.Participant, Capacity: capacity, Left: true, Seq: seq})
	}

	s.Seats[i].Offices, s.Seats[i].Absent, s.Seats[i].Excused, s.Seats[i].Elsewhere = p.Offices, p.Absent, p.Excused, p.Elsewhere
	s.Seats[i].MergedInto, s.Seats[i].MergedHere = "", false
	s.Seats[i].CameAt, s.Seats[i].LeftAt = toTime(p.CameAt), toTime(p.LeftAt)
	s.Seats[i].move(p.Absent, seq, at)

	if p.CalledLast && s.Circle != nil {
		c := *s.Circle
		c.Next, s.Circle = append(slices.Clone(c.Next), p.Participant), &c
	}
}

// move records an arrival or departure.
func (s *Seat) move(left bool, seq uint64, at time.Time) {
	if s.Left != left {
		s.Left, s.MovedSeq, s.MovedAt = left, seq, at
	}
}

// Attendance returns all people who came to the session, and whether they are present.
func (s *State) Attendance() []decision.Attendance {
	var came []decision.Attendance
	for _, x := range s.Seats {
		if x.MovedSeq != 0 {
			came = append(came, decision.Attendance{Participant: x.Participant, Here: !x.Left, Seq: x.MovedSeq, At: x.MovedAt})
		}
	}
	return came
}
