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

func (s *State) isInRoom(participant string) bool {
	i := s.seat(participant)
	return i >= 0 && !s.Seats[i].Left
}

// leadGivenAfter returns the event that gives the lead to the first
// participant who has enough supporters after the given facts, or nil.
func (s *State) leadGivenAfter(facts ...proto.Message) *eventv1.LeadGiven {
	after := s.Clone()
	for _, f := range facts {
		Evolve(after, decider.Fact{Event: eventv1.NewEvent(&timestamppb.Timestamp{}, f)})
	}

	for _, a := range after.Asks {
		if present, agreed, needed := after.Count(a); len(agreed) >= needed {
			return &eventv1.LeadGiven{Participant: a.Participant, Agreed: uint32(len(agreed)), Present: uint32(len(present))}
		}
	}

	return nil
}

// decideLead decides the commands about the lead.
func (s *State) decideLead(cmd *commandv1.Command, roll decision.Roll, now time.Time) ([]proto.Message, error) {
	switch s.Phase {
	case Closed:
		return nil, decider.Refuse("session/closed")
	case CalledOff:
		return nil, decider.Refuse("session/called-off")
	}

	switch c := cmd.Of.(type) {
	case *commandv1.Command_AskToLead:
		return s.ask(c.AskToLead, now)
	case *commandv1.Command_AgreeToLead:
		return s.agree(c.AgreeToLead)
	case *commandv1.Command_HandOverLead:
		to := c.HandOverLead.Participant
		_, known := roll(to)
		switch {
		case to == s.Lead && len(s.Asks) == 0:
			return nil, nil
		case to == "":
		case !known:
			return nil, decider.Refuse("session/not-enrolled", "participant", to)
		case s.Phase == Open && !s.isInRoom(to):
			return nil, decider.Refuse("session/lead-not-here")
		}

		return []proto.Message{&eventv1.LeadGiven{Participant: to}}, nil
	}

	return nil, decider.Refuse("session/not-its-command")
}

func (s *State) ask(c *commandv1.AskToLead, now time.Time) ([]proto.Message, error) {
	switch {
	case s.Phase == Prepared && (s.StartsAt.IsZero() || now.Before(s.StartsAt)):
		return nil, decider.Refuse("session/lead-too-early") // the facilitators are not late yet
	case !s.isInRoom(c.Participant):
		return nil, decider.Refuse("session/not-here")
	case slices.Contains(c.CanLead, c.Participant):
		return nil, decider.Refuse("session/leads-already")
	case s.Lead == c.Participant || slices.ContainsFunc(s.Asks, func(a Ask) bool { return a.Participant == c.Participant }):
		return nil, nil
	}

	asked := &eventv1.LeadAsked{Participant: c.Participant}
	for _, seat := range s.Seats {
		if !seat.Left && !slices.Contains(c.CanLead, seat.Participant) {
			asked.Among = append(asked.Among, seat.Participant)
		}
	}

	if len(asked.Among) < minSupporters {
		return nil, decider.Refuse("session/lead-nobody-else")
	}

	return []proto.Message{asked}, nil
}

func (s *State) agree(c *commandv1.AgreeToLead) ([]proto.Message, error) {
	said := &eventv1.LeadAgreed{Participant: c.Participant, With: c.With}
	if c.With == "" {
		if slices.ContainsFunc(s.Asks, func(a Ask) bool { return slices.Contains(a.Agreed, c.Participant) }) {
			return []proto.Message{said}, nil
		}
		return nil, nil
	}

	i := slices.IndexFunc(s.Asks, func(a Ask) bool { return a.Participant == c.With })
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

	if given := s.leadGivenAfter(said); given != nil {
		return []proto.Message{said, given}, nil
	}

	return []proto.Message{said}, nil
}

// evolveLead folds the events about the lead, and reports whether the event was one of them.
func (s *State) evolveLead(f decider.Fact) bool {
	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_LeadAsked:
		s.withdrawSupport(e.LeadAsked.Participant)
		s.Asks = append(s.Asks, Ask{e.LeadAsked.Participant, e.LeadAsked.Among, []string{e.LeadAsked.Participant}})
	case *eventv1.Event_LeadAgreed:
		s.withdrawSupport(e.LeadAgreed.Participant)
		if i := slices.IndexFunc(s.Asks, func(a Ask) bool { return a.Participant == e.LeadAgreed.With }); i >= 0 {
			s.Asks[i].Agreed = append(s.Asks[i].Agreed, e.LeadAgreed.Participant)
		}
	case *eventv1.Event_LeadGiven:
		g := e.LeadGiven
		s.Lead, s.Asks = g.Participant, nil
		s.Leads = append(s.Leads, LeadChange{g.Participant, f.Event.OccurredAt.AsTime(), g.Agreed, g.Present, f.Seq})
	default:
		return false
	}

	return true
}

// withdrawSupport withdraws a participant's support and own request.
func (s *State) withdrawSupport(participant string) {
	s.Asks = slices.DeleteFunc(s.Asks, func(a Ask) bool { return a.Participant == participant })
	for i := range s.Asks {
		s.Asks[i].Agreed = slices.DeleteFunc(s.Asks[i].Agreed, func(p string) bool { return p == participant })
	}
}

// endLeadOf ends the lead and the request of a participant who left.
func (s *State) endLeadOf(participant string) {
	s.Asks = slices.DeleteFunc(s.Asks, func(a Ask) bool { return a.Participant == participant })
	if s.Lead == participant {
		s.Lead = ""
	}
}

func cloneAsks(asks []Ask) []Ask {
	c := slices.Clone(asks)
	for i := range c {
		c[i].Agreed = slices.Clone(c[i].Agreed)
	}
	return c
}
