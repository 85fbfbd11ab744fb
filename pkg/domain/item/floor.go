package item

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file manages the floor: who is speaking about an agenda item in a session, and who is waiting to speak.
//
//	RaiseHand ──► on the list ──GiveFloor──► speaking ──ReturnFloor──► contribution with its duration
//
// One person speaks at a time. The facilitator can give the floor to anyone, without a raised hand and in any
// order. This package does not know when a session ends, so callers must ignore the floor of a closed session.

// Floor holds the current speaker and the waiting list for one agenda item in one session.
type Floor struct {
	Session string
	// Speaking is the participant who is speaking, or empty.
	Speaking string
	// Since is when the current speaker was given the floor, that is, when their turn to speak began.
	Since time.Time
	// Hands lists the participants who are waiting to speak, in the order in which they raised their hands.
	Hands []string
}

// Has reports whether a participant is speaking or has raised a hand.
func (f Floor) Has(participant string) bool {
	return f.Speaking == participant || slices.Contains(f.Hands, participant)
}

// Floor returns the current speaker and the waiting list for this item in the given session. The caller must not modify
// the result.
func (s *State) Floor(session string) Floor {
	if i := s.speakerQueueIndex(session); i >= 0 {
		return s.speakerQueues[i]
	}
	return Floor{Session: session}
}

func (s *State) speakerQueueIndex(session string) int {
	return slices.IndexFunc(s.speakerQueues, func(f Floor) bool { return f.Session == session })
}

func (s *State) raiseHand(c *commandv1.RaiseHand, roll decision.Roll) (proto.Message, error) {
	if err := s.checkSpeaker(c.Participant, roll); err != nil {
		return nil, err
	}
	if s.Floor(c.Session).Has(c.Participant) {
		return nil, nil
	}
	return &eventv1.HandRaised{Session: c.Session, Participant: c.Participant}, nil
}

func (s *State) lowerHand(c *commandv1.LowerHand) (proto.Message, error) {
	if !slices.Contains(s.Floor(c.Session).Hands, c.Participant) {
		return nil, nil
	}
	return &eventv1.HandLowered{Session: c.Session, Participant: c.Participant}, nil
}

func (s *State) giveFloor(c *commandv1.GiveFloor, roll decision.Roll) (proto.Message, error) {
	if err := s.checkSpeaker(c.Participant, roll); err != nil {
		return nil, err
	}

	currentSpeaker := s.Floor(c.Session).Speaking
	if currentSpeaker == c.Participant {
		return nil, nil
	}
	if currentSpeaker != "" {
		return nil, decider.Refuse("item/floor-taken")
	}
	return &eventv1.FloorGiven{Session: c.Session, Participant: c.Participant}, nil
}

func (s *State) checkSpeaker(participant string, roll decision.Roll) error {
	if err := s.requireDiscussable(); err != nil {
		return err
	}
	if participant == "" {
		return decider.Refuse("item/nobody-named")
	}
	return checkEnrolled(roll, participant)
}

// maxTurn is the maximum duration of a speaking turn. A longer turn means that the facilitator forgot to end it.
const maxTurn = 4 * time.Hour

// returnFloor also emits the contribution that records the turn, so that no turn is lost or counted twice.
func (s *State) returnFloor(
	c *commandv1.ReturnFloor, lookUpMember decision.Roll, at *timestamppb.Timestamp,
) ([]*eventv1.Event, error) {
	speakerQueue := s.Floor(c.Session)
	if c.Participant == "" {
		return nil, decider.Refuse("item/not-speaking", "participant", "")
	}
	// The turn may already have ended, for example if both the speaker and the facilitator sent the command.
	if speakerQueue.Speaking != c.Participant {
		emit := decider.Emitter(at)
		return emit(s.recordLateText(c, lookUpMember))
	}

	turnEnded := &eventv1.FloorReturned{Session: c.Session, Participant: c.Participant}
	if c.Mistaken {
		return decider.Events(at, turnEnded), nil
	}
	if c.Seconds > uint32(maxTurn/time.Second) {
		turnLengthMinutes := strconv.Itoa(int((c.Seconds + 59) / 60)) // rounded up
		limitMinutes := strconv.Itoa(int(maxTurn / time.Minute))
		return nil, decider.Refuse("item/turn-too-long", "found", turnLengthMinutes, "most", limitMinutes)
	}

	seconds := cmp.Or(c.Seconds, turnSeconds(at.AsTime().Sub(speakerQueue.Since)))
	contribution, err := s.contributionFromTurn(c, seconds, lookUpMember)
	if err != nil {
		return nil, err
	}

	turnEnded.Contribution = contribution.Number
	return decider.Events(at, turnEnded, contribution), nil
}

// recordLateText handles a speaker's text that arrives after their turn has ended. It records the text as a
// contribution with no speaking time. It returns nil if there is no text, or if the turn was given by mistake.
func (s *State) recordLateText(c *commandv1.ReturnFloor, lookUpMember decision.Roll) (proto.Message, error) {
	if c.Text == nil || c.Mistaken {
		return nil, nil
	}
	if err := s.requireDiscussable(); err != nil {
		return nil, err
	}
	const speakingSeconds = 0
	return s.contributionFromTurn(c, speakingSeconds, lookUpMember)
}

func (s *State) contributionFromTurn(
	c *commandv1.ReturnFloor, seconds uint32, lookUpMember decision.Roll,
) (*eventv1.ContributionRecorded, error) {
	kind := cmp.Or(c.Kind, eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT)
	turn := &commandv1.Contribution{By: c.Participant, Kind: kind, Seconds: seconds, Text: c.Text, EnteredBy: c.EnteredBy}
	return nextContribution(turn, c.Session, s.contributionEventsIn(c.Session), lookUpMember)
}

// turnSeconds returns at least 1, because 0 means "not measured".
func turnSeconds(turn time.Duration) uint32 {
	return uint32(min(max(turn, time.Second), maxTurn).Round(time.Second) / time.Second)
}

func (s *State) evolveFloor(f decider.Fact) {
	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_HandRaised:
		s.changeQueue(e.HandRaised.Session, func(floor *Floor) {
			floor.Hands = append(floor.Hands, e.HandRaised.Participant)
		})
	case *eventv1.Event_HandLowered:
		s.changeQueue(e.HandLowered.Session, func(floor *Floor) { floor.removeHand(e.HandLowered.Participant) })
	case *eventv1.Event_FloorGiven:
		s.changeQueue(e.FloorGiven.Session, func(floor *Floor) {
			floor.removeHand(e.FloorGiven.Participant)
			floor.Speaking, floor.Since = e.FloorGiven.Participant, f.Event.OccurredAt.AsTime()
		})
	case *eventv1.Event_FloorReturned:
		s.changeQueue(e.FloorReturned.Session, func(floor *Floor) { floor.Speaking, floor.Since = "", time.Time{} })
	}
}

func (f *Floor) removeHand(participant string) {
	f.Hands = slices.DeleteFunc(f.Hands, func(p string) bool { return p == participant })
}

// changeQueue deletes a queue that becomes empty, so that an item that is discussed for years does not accumulate
// queues.
func (s *State) changeQueue(session string, change func(*Floor)) {
	i := s.speakerQueueIndex(session)
	if i < 0 {
		i = len(s.speakerQueues)
		s.speakerQueues = append(s.speakerQueues, Floor{Session: session})
	}

	change(&s.speakerQueues[i])
	if queue := s.speakerQueues[i]; queue.Speaking == "" && len(queue.Hands) == 0 {
		s.speakerQueues = slices.Delete(s.speakerQueues, i, i+1)
	}
}
