package decision

import (
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Paper codes let people without a device vote in secret (docs/rules/secret.md). The participant who gives a code
// could use it, so the record shows who gave it to whom. The ballots service stores the codes, and queries this
// package for the valid one.

// PaperCode records that a participant was given a code, not the code itself.
type PaperCode struct {
	Participant, GivenBy string
	At                   time.Time
	// Seq is the commit that gave the code. It identifies the code among several of one participant.
	Seq uint64
	// Ended is true if the code was taken back or replaced.
	Ended bool
}

func givePaperCodes(
	s *State, c *commandv1.GivePaperCodes, roll Roll, at *timestamppb.Timestamp,
) (events []*eventv1.Event, err error) {
	switch {
	case !s.Charter.GetBoxed():
		return nil, decider.Refuse("decision/no-box")
	case s.Phase != Posed && s.Phase != Open:
		return nil, decider.Refuse("decision/not-open")
	case len(c.Participants) == 0:
		return nil, decider.Refuse("decision/no-ballot")
	}

	for i, participant := range c.Participants {
		if slices.Contains(c.Participants[:i], participant) {
			return nil, decider.Refuse("decision/elector-twice", "participant", participant)
		}
		if err := checkEnrolled(roll, participant); err != nil {
			return nil, err
		}

		e := s.Standing(participant)
		switch {
		case s.Phase == Posed: // the electorate is not final yet
		case e == nil:
			return nil, decider.Refuse("decision/not-in-electorate", "participant", participant)
		case !hasVote(e):
			return nil, decider.Refuse("decision/no-vote", "participant", participant)
		}

		events = append(events, eventv1.NewEvent(at, &eventv1.PaperCodeGiven{Participant: participant}))
	}

	return events, nil
}

// takeBackPaperCodes ends codes. It ignores participants without one.
func takeBackPaperCodes(s *State, c *commandv1.TakeBackPaperCodes, at *timestamppb.Timestamp) []*eventv1.Event {
	var events []*eventv1.Event
	for i, participant := range c.Participants {
		if s.PaperCodeOf(participant) > 0 && !slices.Contains(c.Participants[:i], participant) {
			events = append(events, eventv1.NewEvent(at, &eventv1.PaperCodeTakenBack{Participant: participant}))
		}
	}
	return events
}

// PaperCodeOf returns the commit that gave the participant's valid code, or 0 if they have none.
func (s *State) PaperCodeOf(participant string) uint64 {
	if s.Phase != Posed && s.Phase != Open {
		return 0
	}

	for _, c := range slices.Backward(s.PaperCodes) {
		if c.Participant == participant && !c.Ended {
			return c.Seq
		}
	}

	return 0
}

// endPaperCode ends the participant's current code, if any.
func (s *State) endPaperCode(participant string) {
	s.PaperCodes = slices.Clone(s.PaperCodes) // cloned states share the slice
	for i := range s.PaperCodes {
		if s.PaperCodes[i].Participant == participant {
			s.PaperCodes[i].Ended = true
		}
	}
}

func (s *State) foldPaperCode(participant string, at time.Time, f decider.Fact) {
	s.endPaperCode(participant)
	code := PaperCode{Participant: participant, GivenBy: f.Actor.GetParticipant(), At: at, Seq: f.Seq}
	s.PaperCodes = append(slices.Clip(s.PaperCodes), code)
}
