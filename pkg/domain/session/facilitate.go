package session

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file covers methods that help all participants to be heard: signalling that something is unclear, silent
// writing, rounds in which each person speaks once, a show of thumbs, breaks, and calling one's chosen tutor. None
// of them is a vote, and none gives a role by itself.

// Circle is a round in which each person in the room speaks once.
type Circle struct {
	Form eventv1.CircleForm
	Item string
	// Next are the people still to speak, in order. Those who leave the room are removed.
	Next []string
	// Heard are the people who spoke or passed.
	Heard         []string
	Spoke, Passed uint32
}

// Form is one use of such a method, for the appendix of the minutes. It does not contain who started it.
type Form struct {
	// Kind is one of the constants below.
	Kind, Item string
	// Until is the time of the end, or zero while it lasts.
	At, Until time.Time
	// Spoke and Passed belong to rounds, Notes to writing, and the others to thumbs.
	Spoke, Passed, Notes, Up, Between, Down uint32
}

const (
	FormRound    = "round"
	FormCheckIn  = "check_in"
	FormCheckOut = "check_out"
	FormWriting  = "writing"
	FormThumbs   = "thumbs"
	FormBreak    = "break"
	FormUnclear  = "unclear"
)

// thumbsMax limits the sum of a show of thumbs. No meeting has more people.
const thumbsMax = 10_000

// facilitate decides the commands of this file, in an open meeting.
func (s *State) facilitate(cmd *commandv1.Command) (proto.Message, error) {
	switch c := cmd.Of.(type) {
	case *commandv1.Command_AskClarity:
		if int(s.Unclear) >= len(s.peopleInRoom()) { // at most one signal per person; the log does not record who sent it
			return nil, nil
		}
		return &eventv1.ClarityAsked{Item: s.CurrentItem}, nil
	case *commandv1.Command_GiveClarity:
		if s.Unclear == 0 {
			return nil, nil
		}
		return &eventv1.ClarityGiven{Item: s.CurrentItem}, nil
	case *commandv1.Command_BeginCircle:
		called := s.peopleInRoom()
		if len(called) == 0 {
			return nil, decider.Refuse("session/nobody-here")
		}
		// every second round starts with those who join remotely, and then reverses the order of arrival
		if s.Circles%2 == 1 {
			slices.Reverse(called)
			slices.SortStableFunc(called, func(a, b string) int { return s.remoteFirst(a) - s.remoteFirst(b) })
		}
		return &eventv1.CircleBegun{Item: s.CurrentItem, Form: c.BeginCircle.Form, Participants: called}, nil
	case *commandv1.Command_AnswerCircle:
		a := c.AnswerCircle
		if s.Circle == nil || !slices.Contains(s.Circle.Next, a.Participant) {
			return nil, nil // the round is over, or the person has spoken
		}
		return &eventv1.CircleAnswered{Participant: a.Participant, Passed: a.Passed}, nil
	case *commandv1.Command_BeginWriting:
		if s.Writing() != nil {
			return nil, nil
		}
		return &eventv1.WritingBegun{Item: s.CurrentItem}, nil
	case *commandv1.Command_WriteNote:
		// the writing is over, or everyone has written a note
		if w := s.Writing(); w == nil || int(w.Notes) >= len(s.peopleInRoom()) {
			return nil, nil
		}
		return &eventv1.NoteWritten{}, nil
	case *commandv1.Command_EndWriting:
		if s.Writing() == nil {
			return nil, nil
		}
		return &eventv1.WritingEnded{}, nil
	case *commandv1.Command_CallTutor:
		t := c.CallTutor
		if calls := slices.Contains(s.Calls, t.Participant); calls != t.Over || !t.Over &&
			!slices.Contains(s.peopleInRoom(), t.Participant) {
			return nil, nil
		}
		return &eventv1.TutorCalled{Participant: t.Participant, Over: t.Over}, nil
	case *commandv1.Command_TakeTemperature:
		t := c.TakeTemperature
		if sum := uint64(t.Up) + uint64(t.Between) + uint64(t.Down); sum == 0 || sum > thumbsMax {
			return nil, decider.Refuse("session/thumbs")
		}
		return &eventv1.TemperatureTaken{Item: s.CurrentItem, Up: t.Up, Between: t.Between, Down: t.Down}, nil
	}

	return nil, decider.Refuse("session/not-its-command")
}

// remoteFirst sorts people who join remotely before those in the room.
func (s *State) remoteFirst(participant string) int {
	if i := s.seat(participant); i >= 0 && s.Seats[i].Elsewhere {
		return 0
	}
	return 1
}

// Writing returns the current silent writing, or nil.
func (s *State) Writing() *Form { return s.currentForm(FormWriting) }

func (s *State) currentForm(kind string) *Form {
	for i := range slices.Backward(s.Forms) {
		if s.Forms[i].Kind == kind && s.Forms[i].Until.IsZero() {
			return &s.Forms[i]
		}
	}
	return nil
}

// endForms ends the current forms of these kinds.
func (s *State) endForms(at time.Time, kinds ...string) {
	for i, f := range s.Forms {
		if f.Until.IsZero() && slices.Contains(kinds, f.Kind) {
			s.Forms[i].Until = at
		}
	}
}

// peopleInRoom returns the people in the room, in order of arrival.
func (s *State) peopleInRoom() []string {
	var here []string
	for _, seat := range s.Seats {
		if !seat.Left {
			here = append(here, seat.Participant)
		}
	}
	return here
}

// evolveFacilitation folds the events of this file, and reports whether the event was one of them.
func (s *State) evolveFacilitation(f decider.Fact) bool {
	at := f.Event.OccurredAt.AsTime()
	begins := func(kind, item string) { s.Forms = append(s.Forms, Form{Kind: kind, Item: item, At: at}) }
	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_ClarityAsked:
		s.Unclear++
		begins(FormUnclear, e.ClarityAsked.Item)
	case *eventv1.Event_ClarityGiven:
		s.Unclear = 0
		s.endForms(at, FormUnclear)
	case *eventv1.Event_WritingBegun:
		begins(FormWriting, e.WritingBegun.Item)
	case *eventv1.Event_NoteWritten:
		if w := s.Writing(); w != nil {
			w.Notes++
		}
	case *eventv1.Event_WritingEnded:
		s.endForms(at, FormWriting)
	case *eventv1.Event_TutorCalled:
		who := e.TutorCalled.Participant
		s.Calls = slices.DeleteFunc(slices.Clone(s.Calls), func(p string) bool { return p == who })
		if !e.TutorCalled.Over {
			s.Calls = append(s.Calls, who)
		}
	case *eventv1.Event_CircleBegun:
		b := e.CircleBegun
		s.endForms(at, FormWriting, FormRound, FormCheckIn, FormCheckOut)
		begins(map[eventv1.CircleForm]string{eventv1.CircleForm_CIRCLE_FORM_CHECK_IN: FormCheckIn, eventv1.CircleForm_CIRCLE_FORM_CHECK_OUT: FormCheckOut}[b.Form], b.Item)
		if last := &s.Forms[len(s.Forms)-1]; last.Kind == "" {
			last.Kind = FormRound
		}
		s.Circle, s.Circles = &Circle{Form: b.Form, Item: b.Item, Next: slices.Clone(b.Participants)}, s.Circles+1
	case *eventv1.Event_CircleAnswered:
		s.removeFromCircle(e.CircleAnswered.Participant, func(c *Circle) {
			c.Heard = append(slices.Clone(c.Heard), e.CircleAnswered.Participant)
			if e.CircleAnswered.Passed {
				c.Passed++
			} else {
				c.Spoke++
			}
			// for check-in and check-out, the minutes only mention that they took place
			if round := s.currentForm(FormRound); round != nil {
				round.Spoke, round.Passed = c.Spoke, c.Passed
			}
		})

		if s.Circle == nil {
			s.endForms(at, FormRound, FormCheckIn, FormCheckOut)
		}
	case *eventv1.Event_TemperatureTaken:
		t := e.TemperatureTaken
		s.Forms = append(s.Forms, Form{Kind: FormThumbs, Item: t.Item, At: at, Until: at, Up: t.Up, Between: t.Between, Down: t.Down})
	default:
		return false
	}

	return true
}

// joinsRound reports whether a person who takes a seat gets a turn in the current round. place is the index of
// their earlier seat, or -1.
func (s *State) joinsRound(seat *eventv1.ParticipantSeated, place int) bool {
	if s.Circle == nil || seat.Absent || place >= 0 && !s.Seats[place].Left {
		return false
	}
	return !slices.Contains(s.Circle.Heard, seat.Participant) && !slices.Contains(s.Circle.Next, seat.Participant)
}

// removeFromCircle removes a person from those still to speak. The round ends when none is left.
func (s *State) removeFromCircle(participant string, count func(*Circle)) {
	if s.Circle == nil || !slices.Contains(s.Circle.Next, participant) {
		return
	}

	c := *s.Circle
	c.Next = slices.DeleteFunc(slices.Clone(c.Next), func(p string) bool { return p == participant })
	count(&c)

	if s.Circle = &c; len(c.Next) == 0 {
		s.Circle = nil
	}
}

// WithoutBreakSince returns the end of the last break, or the opening if there was none. It returns zero while the
// meeting is paused or not open.
func (s *State) WithoutBreakSince() time.Time {
	if s.Phase != Open || s.Paused {
		return time.Time{}
	}
	if s.ResumedAt.After(s.OpenedAt) {
		return s.ResumedAt
	}
	return s.OpenedAt
}
