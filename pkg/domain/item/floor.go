package item

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The floor of an item in a session consists of the current speaker and the raised hands.
//
//	RaiseHand ──► on the list ──GiveFloor──► speaking ──ReturnFloor──► contribution with its duration
//
// One person speaks at a time. The facilitator can give the floor to anyone, without a raised hand and in any
// order. The floor also ends with the session, which callers must check separately.

// Floor has the current speaker and the raised hands for this item in one session.
type Floor struct {
	Session string
	// Speaking is empty if no one has the floor.
	Speaking string
	Since    time.Time
	// Hands are in the order in which they were raised.
	Hands []string
}

// Floor returns the floor of one session. The caller must not modify it.
func (s *State) Floor(session string) Floor {
	if i := s.floor(session); i >= 0 {
		return s.floors[i]
	}
	return Floor{Session: session}
}

func (s *State) floor(session string) int {
	return slices.IndexFunc(s.floors, func(f Floor) bool { return f.Session == session })
}

func raise(s *State, c *commandv1.RaiseHand, roll decision.Roll, at *timestamppb.Timestamp) ([]*eventv1.Event, error) {
	if err := s.checkSpeaker(c.Participant, roll); err != nil {
		return nil, err
	}
	if f := s.Floor(c.Session); f.Speaking == c.Participant || slices.Contains(f.Hands, c.Participant) {
		return nil, nil // the hand is already raised, or the person is speaking
	}
	return []*eventv1.Event{eventv1.NewEvent(at, &eventv1.HandRaised{Session: c.Session, Participant: c.Participant})}, nil
}

func give(s *State, c *commandv1.GiveFloor, roll decision.Roll, at *timestamppb.Timestamp) ([]*eventv1.Event, error) {
	if err := s.checkSpeaker(c.Participant, roll); err != nil {
		return nil, err
	}

	switch s.Floor(c.Session).Speaking {
	case "":
		return []*eventv1.Event{eventv1.NewEvent(at, &eventv1.FloorGiven{Session: c.Session, Participant: c.Participant})}, nil
	case c.Participant:
		return nil, nil // the person is already speaking
	}

	return nil, decider.Refuse("item/floor-taken")
}

func (s *State) checkSpeaker(participant string, roll decision.Roll) error {
	if err := s.checkDiscussed(); err != nil {
		return err
	}
	if participant == "" {
		return decider.Refuse("item/nobody-named")
	}
	return checkEnrolled(roll, participant)
}

// maxTurn limits the duration of a turn. A longer one means that the end was forgotten.
const maxTurn = 4 * time.Hour

// returnFloor ends a turn. The same commit contains the resulting contribution, so that no turn is lost or counted
// twice. Speaker and facilitator may both end a turn: the second command changes nothing, but a text in it becomes
// a separate contribution.
func returnFloor(
	s *State, c *commandv1.ReturnFloor, roll decision.Roll, at *timestamppb.Timestamp,
) ([]*eventv1.Event, error) {
	floor := s.Floor(c.Session)
	if c.Participant == "" {
		return nil, decider.Refuse("item/not-speaking", "participant", "")
	}
	if floor.Speaking != c.Participant {
		return s.wordsAfterTurn(c, roll, at)
	}

	returned := &eventv1.FloorReturned{Session: c.Session, Participant: c.Participant}
	if c.Mistaken {
		return []*eventv1.Event{eventv1.NewEvent(at, returned)}, nil
	}

	kind, seconds := c.Kind, c.Seconds
	if kind == eventv1.ContributionKind_CONTRIBUTION_KIND_UNSPECIFIED {
		kind = eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT
	}

	switch {
	case seconds > uint32(maxTurn/time.Second):
		return nil, decider.Refuse(
			"item/turn-too-long", "found", strconv.Itoa(int((seconds+59)/60)), "most", strconv.Itoa(int(maxTurn/time.Minute)),
		)
	case seconds == 0:
		seconds = turnSeconds(at.AsTime().Sub(floor.Since))
	}

	said := &commandv1.Contribution{By: c.Participant, Kind: kind, Seconds: seconds, Text: c.Text, EnteredBy: c.EnteredBy}
	r, err := nextContribution(said, c.Session, s.recordedIn(c.Session), roll)
	if err != nil {
		return nil, err
	}

	returned.Contribution = r.Number
	return []*eventv1.Event{eventv1.NewEvent(at, returned), eventv1.NewEvent(at, r)}, nil
}

// wordsAfterTurn records a text that a speaker sent after the end of the turn, if there is one.
func (s *State) wordsAfterTurn(
	c *commandv1.ReturnFloor, roll decision.Roll, at *timestamppb.Timestamp,
) ([]*eventv1.Event, error) {
	if c.Text == nil || c.Mistaken {
		return nil, nil
	}
	if err := s.checkDiscussed(); err != nil {
		return nil, err
	}

	kind := cmp.Or(c.Kind, eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT)
	said := &commandv1.Contribution{By: c.Participant, Kind: kind, Text: c.Text, EnteredBy: c.EnteredBy}
	r, err := nextContribution(said, c.Session, s.recordedIn(c.Session), roll)
	if err != nil {
		return nil, err
	}

	return []*eventv1.Event{eventv1.NewEvent(at, r)}, nil
}

// turnSeconds returns the duration of a turn in whole seconds, and at least one, because 0 means that it was not measured.
func turnSeconds(turn time.Duration) uint32 {
	return uint32(min(max(turn, time.Second), maxTurn).Round(time.Second) / time.Second)
}

// evolveFloor folds the events about the floor.
func (s *State) evolveFloor(f decider.Fact) {
	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_HandRaised:
		s.changeFloor(e.HandRaised.Session, func(x *Floor) { x.Hands = append(x.Hands, e.HandRaised.Participant) })
	case *eventv1.Event_HandLowered:
		s.changeFloor(e.HandLowered.Session, func(x *Floor) { x.lower(e.HandLowered.Participant) })
	case *eventv1.Event_FloorGiven:
		s.changeFloor(e.FloorGiven.Session, func(x *Floor) {
			x.lower(e.FloorGiven.Participant)
			x.Speaking, x.Since = e.FloorGiven.Participant, f.Event.OccurredAt.AsTime()
		})
	case *eventv1.Event_FloorReturned:
		s.changeFloor(e.FloorReturned.Session, func(x *Floor) { x.Speaking, x.Since = "", time.Time{} })
	}
}

func (x *Floor) lower(participant string) {
	x.Hands = slices.DeleteFunc(x.Hands, func(p string) bool { return p == participant })
}

// changeFloor changes the floor of a session, and deletes it when it is empty, because items exist for years.
func (s *State) changeFloor(session string, by func(*Floor)) {
	i := s.floor(session)
	if i < 0 {
		i = len(s.floors)
		s.floors = append(s.floors, Floor{Session: session})
	}

	by(&s.floors[i])
	if x := s.floors[i]; x.Speaking == "" && len(x.Hands) == 0 {
		s.floors = slices.Delete(s.floors, i, i+1)
	}
}
