package session

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file lets a participant lead a single meeting with a facilitator's rights. Either a facilitator hands the lead
// over, or the people present elect the participant.
//
//	HandOverLead ────────────────────────────────────────► a participant leads until the close
//	AskToLead ──► those present ──AgreeToLead──► more than half
//
// The voters are fixed when a participant asks to lead: everyone present except the facilitators. Later arrivals have
// no vote, so that a candidate cannot bring in supporters, and people who leave no longer count. Each person can
// support one candidate, and a candidate needs at least one other supporter. The gateway checks that the facilitators
// are really absent, because only it sees their devices. A facilitator can take the lead back at any time.

// Ask records that a participant has asked to lead the meeting. The people present have not yet elected them.
type Ask struct {
	Participant string
	// Among lists the people among whom the election of a meeting leader is held: the eligible voters. Agreed lists the
	// voters who support this candidate. The candidate is in both lists.
	Among, Agreed []string
}

// LeadChange records a change in who leads the meeting.
type LeadChange struct {
	// Participant is the new leader, or empty if the lead returned to the facilitators.
	Participant string
	At          time.Time
	// Agreed is how many voters agreed to the new meeting leader, and Present is how many voters were present. Both are
	// 0 if the leader was appointed without a vote.
	Agreed, Present uint32
	// Seq is the log sequence of the commit that changed the leader.
	Seq uint64
}

// minSupporters is the minimum number of supporters that a candidate needs to lead a meeting, including the candidate.
const minSupporters = 2

// CountLeadSupport tallies the support for a participant's request to lead the meeting. request.Among lists the
// eligible voters, and request.Agreed the supporters. The function returns both lists without the people who have left,
// and the number of supporters needed.
func (s *State) CountLeadSupport(request Ask) (present, agreed []string, needed int) {
	present = slices.DeleteFunc(slices.Clone(request.Among), func(p string) bool { return !s.isPresent(p) })
	agreed = slices.DeleteFunc(slices.Clone(request.Agreed), func(p string) bool { return !slices.Contains(present, p) })
	majority := len(present)/2 + 1
	return present, agreed, max(majority, minSupporters)
}

// eventsWithElectionResult returns payload as an event, and checks whether that event elects a leader for the meeting.
// If a candidate then has a majority, it adds the event that makes them the leader (LeadGiven). A majority can arise
// because someone adds their support, or because a voter leaves.
func (s *State) eventsWithElectionResult(payload proto.Message, at *timestamppb.Timestamp) []*eventv1.Event {
	nextState := s.Clone()
	Evolve(nextState, decider.Fact{Event: eventv1.NewEvent(at, payload)})

	for _, request := range nextState.Asks {
		voters, supporters, needed := nextState.CountLeadSupport(request)
		if len(supporters) >= needed {
			return decider.Events(at, payload, &eventv1.LeadGiven{
				Participant: request.Participant, Agreed: uint32(len(supporters)), Present: uint32(len(voters)),
			})
		}
	}

	return decider.Events(at, payload)
}

// An empty newLeader returns the lead to the facilitators.
func (s *State) handOverLead(newLeader string, lookUpMember decision.Roll) (proto.Message, error) {
	if err := s.requireNotOver(); err != nil {
		return nil, err
	}
	if newLeader == s.Lead && len(s.Asks) == 0 {
		return nil, nil
	}

	if newLeader != "" {
		if err := checkEnrolled(lookUpMember, newLeader); err != nil {
			return nil, err
		}
		if s.Phase == Open && !s.isPresent(newLeader) {
			return nil, decider.Refuse("session/lead-not-here")
		}
	}

	return &eventv1.LeadGiven{Participant: newLeader}, nil
}

func (s *State) leadRequestIndex(candidate string) int {
	return slices.IndexFunc(s.Asks, func(a Ask) bool { return a.Participant == candidate })
}

// askToLead makes a participant a candidate for leading a meeting whose facilitators are absent. c.CanLead lists the
// people who already have the right to lead. Everyone else who is present may vote, including the candidate.
func (s *State) askToLead(c *commandv1.AskToLead, now time.Time) (proto.Message, error) {
	if err := s.requireNotOver(); err != nil {
		return nil, err
	}

	isBeforeStart := s.StartsAt.IsZero() || now.Before(s.StartsAt)
	switch {
	case s.Phase == Prepared && isBeforeStart:
		return nil, decider.Refuse("session/lead-too-early")
	case !s.isPresent(c.Participant):
		return nil, decider.Refuse("session/not-here")
	case slices.Contains(c.CanLead, c.Participant):
		return nil, decider.Refuse("session/leads-already")
	case s.Lead == c.Participant || s.leadRequestIndex(c.Participant) >= 0:
		return nil, nil
	}

	// People who have the right to lead anyway, such as facilitators, do not vote.
	voters := slices.DeleteFunc(s.presentPeople(), func(p string) bool { return slices.Contains(c.CanLead, p) })
	if len(voters) < minSupporters {
		return nil, decider.Refuse("session/lead-nobody-else")
	}

	return &eventv1.LeadAsked{Participant: c.Participant, Among: voters}, nil
}

func (s *State) agreeToLead(c *commandv1.AgreeToLead, at *timestamppb.Timestamp) ([]*eventv1.Event, error) {
	if err := s.requireNotOver(); err != nil {
		return nil, err
	}

	voter, candidate := c.Participant, c.With
	supportEvent := &eventv1.LeadAgreed{Participant: voter, With: candidate}
	if candidate == "" {
		isBackedByVoter := func(candidacy Ask) bool { return slices.Contains(candidacy.Agreed, voter) }
		if slices.ContainsFunc(s.Asks, isBackedByVoter) {
			return decider.Events(at, supportEvent), nil
		}
		return nil, nil
	}

	i := s.leadRequestIndex(candidate)
	switch {
	case i < 0 && s.Lead == candidate:
		return nil, nil
	case i < 0:
		return nil, decider.Refuse("session/lead-not-asked")
	case !s.isPresent(voter):
		return nil, decider.Refuse("session/not-here")
	case !slices.Contains(s.Asks[i].Among, voter):
		return nil, decider.Refuse("session/lead-no-say")
	case slices.Contains(s.Asks[i].Agreed, voter):
		return nil, nil
	}

	return s.eventsWithElectionResult(supportEvent, at), nil
}

func (s *State) evolveLead(f decider.Fact) {
	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_LeadAsked:
		candidate := e.LeadAsked.Participant
		s.withdrawSupport(candidate) // a candidate supports only their own request
		s.Asks = append(s.Asks, Ask{Participant: candidate, Among: e.LeadAsked.Among, Agreed: []string{candidate}})
	case *eventv1.Event_LeadAgreed:
		voter, candidate := e.LeadAgreed.Participant, e.LeadAgreed.With
		s.withdrawSupport(voter) // a voter supports at most one candidate
		if i := s.leadRequestIndex(candidate); i >= 0 {
			s.Asks[i].Agreed = append(s.Asks[i].Agreed, voter)
		}
	case *eventv1.Event_LeadGiven:
		leaderChange := e.LeadGiven
		s.Lead, s.Asks = leaderChange.Participant, nil
		s.Leads = append(s.Leads, LeadChange{
			Participant: leaderChange.Participant, At: f.Event.OccurredAt.AsTime(),
			Agreed: leaderChange.Agreed, Present: leaderChange.Present, Seq: f.Seq,
		})
	}
}

func (s *State) withdrawSupport(participant string) {
	s.Asks = slices.DeleteFunc(s.Asks, func(a Ask) bool { return a.Participant == participant })
	for i := range s.Asks {
		s.Asks[i].Agreed = withoutParticipant(s.Asks[i].Agreed, participant)
	}
}

func cloneLeadRequests(requests []Ask) []Ask {
	clonedRequests := slices.Clone(requests)
	for i := range clonedRequests {
		clonedRequests[i].Agreed = slices.Clone(clonedRequests[i].Agreed)
	}
	return clonedRequests
}
