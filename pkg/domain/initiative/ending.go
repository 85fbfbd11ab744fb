package initiative

import (
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// End says when, by whom and why a group was ended. The zero value means that the group is working.
type End struct {
	At time.Time
	// By is empty if the facilitator had no seat.
	By     string
	Reason decider.Words
}

// HasEnded reports whether the group was ended and not reopened since.
func (s *State) HasEnded() bool { return !s.End.At.IsZero() }

func (s *State) end(c *commandv1.EndInitiative) (proto.Message, error) {
	switch {
	case s.HasEnded():
		return nil, nil
	case c.Reason.GetSealed() == nil:
		return nil, decider.Refuse("initiative/end-without-reason")
	}
	return &eventv1.InitiativeEnded{Reason: c.Reason.GetSealed()}, nil
}

func (s *State) reopen() proto.Message {
	if !s.HasEnded() {
		return nil
	}
	return &eventv1.InitiativeReopened{}
}

func (s *State) evolveEnded(e *eventv1.InitiativeEnded, f decider.Fact) {
	s.End = End{At: f.Event.OccurredAt.AsTime(), By: f.Actor.GetParticipant(), Reason: f.SealedText("reason", e.Reason)}
}
