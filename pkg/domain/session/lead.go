package session

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// A participant can lead a single meeting, in addition to the facilitators of the initiative.
//
//	HandOverLead ────────────────────────────────────────► a participant leads until the close
//	AskToLead ──► those present ──AgreeToLead──► more than half
//
// The voters are fixed when a participant asks to lead: everyone in the room except the facilitators. People who
// arrive later have no vote, so no one can be brought in for it. People who leave no longer count. Each person can
// support one candidate, and no one can take the lead alone. The gateway checks that the facilitators are really
// absent, because it sees their devices. A facilitator can end all this with one tap.

// Ask is a participant's request to lead.
type Ask struct {
	Participant string
	// Among are the voters, and Agreed those who support the request. The participant who asks is in both.
	Among, Agreed []string
}

// LeadChange is a change of the lead. Participant is empty if the lead returned to the facilitators.
type LeadChange struct {
	Participant string
	At          time.Time
	// Agreed of Present supported it. Both are 0 if the lead was handed over.
	Agreed, Present uint32
	Seq             uint64
}

// minSupporters is the minimum number of supporters: the participant who asks and another one.
const minSupporters = 2

// Count returns the voters who are still in the room, those of them who support the request, and how many
// supporters are needed.
func (s *State) Count(a Ask) (present, agreed []string, needed int) {
	present = slices.DeleteFunc(slices.Clone(a.Among), func(p string) bool { return !s.isInRoom(p) })
	agreed = slices.DeleteFunc(slices.Clone(a.Agreed), func(p string) bool { return !slices.Contains(present, p) })
	return present, agreed, max(len(present)/2+1, minSupporters)
}

// withLeadGiven returns the event of a fact, followed by LeadGiven if the fact completes a majority for a candidate.
func (s *State) withLeadGiven(fact proto.Message, at *timestamppb.Timestamp) []*eventv1.Event {
	trial := s.Clone()
	Evolve(trial, decider.Fact{Event: eventv1.NewEvent(at, fact)})

	for _, ask := range trial.Asks {
		if present, agreed, needed := trial.Count(ask); len(agreed) >= needed {
			return decider.Events(at, fact, &eventv1.LeadGiven{
				Participant: ask.Participant, Agreed: uint32(len(agreed)), Present: uint32(len(present)),
			})
		}
	}

	return decider.Events(at, fact)
}

// handOverLead gives the lead to a participant, or back to the facilitators if newLead is empty.
func (s *State) handOverLead(newLead string, roll decision.Roll) (proto.Message, error) {
	isUnchanged := newLead == s.Lead && len(s.Asks) == 0
	if err := s.requireNotOver(); err != nil || isUnchanged {
		return nil, err
	}

	if newLead != "" {
		if err := checkEnrolled(roll, newLead); err != nil {
			return nil, err
		}
		if s.Phase == Open && !s.isInRoom(newLead) {
			return nil, decider.Refuse("session/lead-not-here")
		}
	}

	return &eventv1.LeadGiven{Participant: newLead}, nil
}

func (s *State) askIndex(candidate string) int {
	return slices.IndexFunc(s.Asks, func(a Ask) bool { return a.Participant == candidate })
}

func (s *State) askToLead(c *commandv1.AskToLead, now time.Time) (proto.Message, error) {
	switch {
	case s.Over():
		return nil, s.requireNotOver()
	case s.Phase == Prepared && (s.StartsAt.IsZero() || now.Before(s.StartsAt)):
		return nil, decider.Refuse("session/lead-too-early") // the facilitators are not late yet
	case !s.isInRoom(c.Participant):
		return nil, decider.Refuse("session/not-here")
	case slices.Contains(c.CanLead, c.Participant):
		return nil, decider.Refuse("session/leads-already")
	case s.Lead == c.Participant || s.askIndex(c.Participant) >= 0:
		return nil, nil
	}

	voters := slices.DeleteFunc(s.peopleInRoom(), func(p string) bool { return slices.Contains(c.CanLead, p) })
	if len(voters) < minSupporters {
		return nil, decider.Refuse("session/lead-nobody-else")
	}

	return &eventv1.LeadAsked{Participant: c.Participant, Among: voters}, nil
}

// agreeToLead supports a candidate, or withdraws the support if the command names none.
func (s *State) agreeToLead(c *commandv1.AgreeToLead, at *timestamppb.Timestamp) ([]*eventv1.Event, error) {
	if err := s.requireNotOver(); err != nil {
		return nil, err
	}

	fact := &eventv1.LeadAgreed{Participant: c.Participant, With: c.With}
	if c.With == "" {
		if slices.ContainsFunc(s.Asks, func(a Ask) bool { return slices.Contains(a.Agreed, c.Participant) }) {
			return decider.Events(at, fact), nil
		}
		return nil, nil
	}

	i := s.askIndex(c.With)
	switch {
	case i < 0 && s.Lead == c.With:
		return nil, nil // others gave the lead first
	case i < 0:
		return nil, decider.Refuse("session/lead-not-asked")
	case !s.isInRoom(c.Participant):
		return nil, decider.Refuse("session/not-here")
	case !slices.Contains(s.Asks[i].Among, c.Participant):
		return nil, decider.Refuse("session/lead-no-say")
	case slices.Contains(s.Asks[i].Agreed, c.Participant):
		return nil, nil
	}

	return s.withLeadGiven(fact, at), nil
}

func (s *State) evolveLead(f decider.Fact) {
	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_LeadAsked:
		candidate := e.LeadAsked.Participant
		s.withdrawSupport(candidate)
		s.Asks = append(s.Asks, Ask{Participant: candidate, Among: e.LeadAsked.Among, Agreed: []string{candidate}})
	case *eventv1.Event_LeadAgreed:
		s.withdrawSupport(e.LeadAgreed.Participant)
		if i := s.askIndex(e.LeadAgreed.With); i >= 0 {
			s.Asks[i].Agreed = append(s.Asks[i].Agreed, e.LeadAgreed.Participant)
		}
	case *eventv1.Event_LeadGiven:
		given := e.LeadGiven
		s.Lead, s.Asks = given.Participant, nil
		s.Leads = append(s.Leads, LeadChange{
			Participant: given.Participant, At: f.Event.OccurredAt.AsTime(),
			Agreed: given.Agreed, Present: given.Present, Seq: f.Seq,
		})
	}
}

// withdrawSupport withdraws a participant's support and own request.
func (s *State) withdrawSupport(participant string) {
	s.Asks = slices.DeleteFunc(s.Asks, func(a Ask) bool { return a.Participant == participant })
	for i := range s.Asks {
		s.Asks[i].Agreed = withoutParticipant(s.Asks[i].Agreed, participant)
	}
}

func cloneAsks(asks []Ask) []Ask {
	c := slices.Clone(asks)
	for i := range c {
		c[i].Agreed = slices.Clone(c[i].Agreed)
	}
	return c
}
