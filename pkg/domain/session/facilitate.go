package session

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file implements facilitation methods that help all participants to be heard: signalling that something is
// unclear, silent writing, rounds in which each person speaks once, a show of thumbs, breaks, and asking one's tutor
// (support person) for help. None of them is a vote. docs/rules/roles.md says which count as being heard.

// Circle is a round of speaking turns in progress: the meeting goes around the circle, and each person speaks once.
type Circle struct {
	// Form is the type of this round of speaking turns, such as the check-in that opens a meeting.
	Form eventv1.CircleForm
	// Item is the id of the agenda item under discussion, if any.
	Item string
	// Next lists the people who have not had their turn yet, in order. People who leave the meeting are removed.
	Next []string
	// Heard lists the people who have had their turn.
	Heard []string
	// Spoke and Passed count the people who spoke and who declined to speak in this round of turns.
	Spoke, Passed uint32
}

// Activity is one facilitated activity in a meeting, such as a round of turns or a break. The activities are listed in
// an appendix of the minutes. Who started an activity is not recorded.
type Activity struct {
	// Kind is one of the Activity constants, such as ActivityRound. Item is the agenda item that was being discussed,
	// if any.
	Kind, Item string
	// At is when the activity began. Until is when it ended, or zero while it lasts.
	At, Until time.Time
	// Spoke and Passed count the people who spoke and who declined to speak in a round of turns. Notes counts the notes
	// from an exercise in which everyone writes silently. Up, Between and Down are the result of an informal poll by
	// thumbs, where Between is a thumb held sideways.
	Spoke, Passed, Notes, Up, Between, Down uint32
}

// The kinds of facilitated activities, as values of Activity.Kind.
const (
	ActivityRound    = "round"     // each person gets one turn to speak
	ActivityCheckIn  = "check_in"  // an opening round
	ActivityCheckOut = "check_out" // a closing round
	ActivityWriting  = "writing"   // everyone silently writes a note
	ActivityThumbs   = "thumbs"    // an informal show of thumbs
	ActivityBreak    = "break"
	ActivityUnclear  = "unclear" // a participant signalled that the item is unclear
)

// maxThumbs is the maximum total count in a show of thumbs. No meeting has more people.
const maxThumbs = 10_000

// signalUnclear returns no event once there are as many of these anonymous signals as people present.
func (s *State) signalUnclear() (proto.Message, error) {
	if err := s.RequireOpen(); err != nil {
		return nil, err
	}
	if signalCount := int(s.Unclear); signalCount >= len(s.presentPeople()) {
		return nil, nil
	}
	return &eventv1.ClarityAsked{Item: s.CurrentItem}, nil
}

func (s *State) clearUnclearSignals() (proto.Message, error) {
	if err := s.RequireOpen(); err != nil || s.Unclear == 0 {
		return nil, err
	}
	return &eventv1.ClarityGiven{Item: s.CurrentItem}, nil
}

func (s *State) beginCircle(c *commandv1.BeginCircle) (proto.Message, error) {
	if err := s.RequireOpen(); err != nil {
		return nil, err
	}

	speakingOrder := s.presentPeople()
	if len(speakingOrder) == 0 {
		return nil, decider.Refuse("session/nobody-here")
	}

	// Every second round starts with the remote participants and runs in reverse order of arrival, so that the same
	// people are not always last.
	if earlierRounds := s.Circles; earlierRounds%2 == 1 {
		slices.Reverse(speakingOrder)
		slices.SortStableFunc(speakingOrder, func(a, b string) int {
			return s.remoteFirstRank(a) - s.remoteFirstRank(b)
		})
	}

	return &eventv1.CircleBegun{Item: s.CurrentItem, Form: c.Form, Participants: speakingOrder}, nil
}

func (s *State) answerCircle(c *commandv1.AnswerCircle) (proto.Message, error) {
	if err := s.RequireOpen(); err != nil || !s.Circle.awaits(c.Participant) {
		return nil, err
	}
	return &eventv1.CircleAnswered{Participant: c.Participant, Passed: c.Passed}, nil
}

// RoundItem returns the item of the round in progress. It is empty for a round that opens or closes the meeting.
func (s *State) RoundItem() string {
	if s.Circle == nil || activityKindByRoundType[s.Circle.Form] != "" {
		return ""
	}
	return s.Circle.Item
}

func (c *Circle) awaits(participant string) bool {
	return c != nil && slices.Contains(c.Next, participant)
}

func (s *State) beginWriting() (proto.Message, error) {
	if err := s.RequireOpen(); err != nil || s.Writing() != nil {
		return nil, err
	}
	return &eventv1.WritingBegun{Item: s.CurrentItem}, nil
}

// countSilentNote returns the event that counts one note, during an exercise in which each person silently writes a
// note. Authors and texts are not recorded, so the count is simply capped at the number of people present. It returns
// no event at that cap, or if no such exercise is running.
func (s *State) countSilentNote() (proto.Message, error) {
	if err := s.RequireOpen(); err != nil {
		return nil, err
	}
	if writing := s.Writing(); writing == nil || int(writing.Notes) >= len(s.presentPeople()) {
		return nil, nil
	}
	return &eventv1.NoteWritten{}, nil
}

func (s *State) endWriting() (proto.Message, error) {
	if err := s.RequireOpen(); err != nil || s.Writing() == nil {
		return nil, err
	}
	return &eventv1.WritingEnded{}, nil
}

func (s *State) setHelpRequest(c *commandv1.CallTutor) (proto.Message, error) {
	if err := s.RequireOpen(); err != nil {
		return nil, err
	}

	wantsHelp := !c.Over
	if wantsHelp == slices.Contains(s.Calls, c.Participant) {
		return nil, nil
	}
	if wantsHelp && !s.isPresent(c.Participant) {
		return nil, nil
	}
	return &eventv1.TutorCalled{Participant: c.Participant, Over: c.Over}, nil
}

func (s *State) recordThumbs(c *commandv1.TakeTemperature) (proto.Message, error) {
	if err := s.RequireOpen(); err != nil {
		return nil, err
	}
	totalThumbs := uint64(c.Up) + uint64(c.Between) + uint64(c.Down)
	if totalThumbs == 0 || totalThumbs > maxThumbs {
		return nil, decider.Refuse("session/thumbs")
	}
	return &eventv1.TemperatureTaken{Item: s.CurrentItem, Up: c.Up, Between: c.Between, Down: c.Down}, nil
}

// remoteFirstRank returns 0 for a participant who takes part remotely and 1 for everyone else, so that sorting by it
// puts remote participants first.
func (s *State) remoteFirstRank(participant string) int {
	if i := s.attendeeIndex(participant); i >= 0 && s.Seats[i].Elsewhere {
		return 0
	}
	return 1
}

// Writing returns the phase of silent writing that is in progress, or nil.
func (s *State) Writing() *Activity { return s.currentActivity(ActivityWriting) }

func (s *State) currentActivity(kind string) *Activity {
	for i, activity := range slices.Backward(s.Forms) {
		if activity.Kind == kind && activity.Until.IsZero() {
			return &s.Forms[i]
		}
	}
	return nil
}

func (s *State) beginActivity(kind, item string, at time.Time) {
	s.Forms = append(s.Forms, Activity{Kind: kind, Item: item, At: at})
}

func (s *State) endActivities(at time.Time, kinds ...string) {
	for i, activity := range s.Forms {
		if activity.Until.IsZero() && slices.Contains(kinds, activity.Kind) {
			s.Forms[i].Until = at
		}
	}
}

func (s *State) presentPeople() []string {
	var people []string
	for _, seat := range s.Seats {
		if !seat.Left {
			people = append(people, seat.Participant)
		}
	}
	return people
}

func (s *State) evolveFacilitation(f decider.Fact) {
	at := f.Event.OccurredAt.AsTime()
	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_ClarityAsked:
		s.Unclear++
		s.beginActivity(ActivityUnclear, e.ClarityAsked.Item, at)
	case *eventv1.Event_ClarityGiven:
		s.Unclear = 0
		s.endActivities(at, ActivityUnclear)
	case *eventv1.Event_WritingBegun:
		s.beginActivity(ActivityWriting, e.WritingBegun.Item, at)
	case *eventv1.Event_NoteWritten:
		if writing := s.Writing(); writing != nil {
			writing.Notes++
		}
	case *eventv1.Event_WritingEnded:
		s.endActivities(at, ActivityWriting)
	case *eventv1.Event_TutorCalled:
		s.Calls = withoutParticipant(s.Calls, e.TutorCalled.Participant)
		if !e.TutorCalled.Over {
			s.Calls = append(s.Calls, e.TutorCalled.Participant)
		}
	case *eventv1.Event_CircleBegun:
		newRound := e.CircleBegun
		s.endActivities(at, ActivityWriting, ActivityRound, ActivityCheckIn, ActivityCheckOut)
		s.beginActivity(cmp.Or(activityKindByRoundType[newRound.Form], ActivityRound), newRound.Item, at)
		s.Circle = &Circle{Form: newRound.Form, Item: newRound.Item, Next: slices.Clone(newRound.Participants)}
		s.Circles++
	case *eventv1.Event_CircleAnswered:
		s.evolveCircleAnswered(e.CircleAnswered, at)
	case *eventv1.Event_TemperatureTaken:
		thumbsPoll := e.TemperatureTaken
		s.Forms = append(s.Forms, Activity{
			Kind: ActivityThumbs, Item: thumbsPoll.Item, At: at, Until: at,
			Up: thumbsPoll.Up, Between: thumbsPoll.Between, Down: thumbsPoll.Down,
		})
	}
}

// activityKindByRoundType maps the type of a speaking round (its CircleForm) to an Activity.Kind. It lists only the
// check-in and the check-out of a meeting. All other rounds have the kind ActivityRound.
var activityKindByRoundType = map[eventv1.CircleForm]string{
	eventv1.CircleForm_CIRCLE_FORM_CHECK_IN:  ActivityCheckIn,
	eventv1.CircleForm_CIRCLE_FORM_CHECK_OUT: ActivityCheckOut,
}

func (s *State) evolveCircleAnswered(e *eventv1.CircleAnswered, at time.Time) {
	if circle := s.removeFromCircle(e.Participant); circle != nil {
		circle.Heard = append(slices.Clone(circle.Heard), e.Participant)
		if e.Passed {
			circle.Passed++
		} else {
			circle.Spoke++
		}

		// The minutes show these counts only for ordinary rounds, not for the opening and closing rounds of a meeting.
		if round := s.currentActivity(ActivityRound); round != nil {
			round.Spoke, round.Passed = circle.Spoke, circle.Passed
			if !e.Passed && !slices.Contains(s.RoundSpeakers, e.Participant) {
				s.RoundSpeakers = append(slices.Clip(s.RoundSpeakers), e.Participant)
			}
		}
	}

	if s.Circle == nil {
		s.endActivities(at, ActivityRound, ActivityCheckIn, ActivityCheckOut)
	}
}

func (s *State) mustJoinRound(seat *eventv1.ParticipantSeated) bool {
	isArriving := !seat.Absent && !s.isPresent(seat.Participant)
	if s.Circle == nil || !isArriving {
		return false
	}

	return !slices.Contains(s.Circle.Heard, seat.Participant) && !s.Circle.awaits(seat.Participant)
}

func (s *State) removeFromCircle(participant string) *Circle {
	if !s.Circle.awaits(participant) {
		return nil
	}

	round := *s.Circle // copy the round of speaking turns, because clones of the state share it
	round.Next = withoutParticipant(round.Next, participant)
	s.Circle = &round
	if len(round.Next) == 0 {
		s.Circle = nil // the round is over, but the caller still gets its final state
	}

	return &round
}

func withoutParticipant(people []string, participant string) []string {
	return slices.DeleteFunc(slices.Clone(people), func(p string) bool { return p == participant })
}

// WithoutBreakSince returns when the meeting's last break ended, or when the meeting opened if it has had no break. It
// returns the zero time if the meeting is paused or not open.
func (s *State) WithoutBreakSince() time.Time {
	if s.Phase != Open || s.Paused {
		return time.Time{}
	}
	if s.ResumedAt.After(s.OpenedAt) {
		return s.ResumedAt
	}
	return s.OpenedAt
}
