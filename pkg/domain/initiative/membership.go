package initiative

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file ends and resumes memberships (docs/rules/ownership.md, section 9). A former member stays in State.Members,
// because past votes and roles refer to them.

// Ending says how, when and why a membership ended. The zero value means that it has not ended.
type Ending struct {
	// How says whether the member left, lost access or was removed.
	How    eventv1.MembershipEnd
	At     time.Time
	Reason decider.Words
}

// Ended reports whether the membership has ended.
func (e Ending) Ended() bool { return e.How != eventv1.MembershipEnd_MEMBERSHIP_END_UNSPECIFIED }

// Span is one unbroken membership. To is zero while it lasts.
type Span struct{ From, To time.Time }

// Includes reports whether the membership lasted at that time.
func (s Span) Includes(at time.Time) bool {
	return !at.Before(s.From) && (s.To.IsZero() || at.Before(s.To))
}

// Spans returns a new list of the member's memberships, the oldest first. It is never empty.
func (m *Member) Spans() []Span {
	return append(slices.Clone(m.earlierSpans), Span{m.Since, m.Ending.At})
}

// IsFormer reports whether the participant's membership has ended. For a merged duplicate, it checks the participant
// into whom the duplicate was merged.
func (s *State) IsFormer(participant string) bool {
	i, ok := s.indexByID[s.CanonicalID(participant)]
	return ok && s.Members[i].Ending.Ended()
}

// Former returns the people whose membership has ended, in order of enrolment.
func (s *State) Former() (former []decision.FormerMember) {
	for i := range s.Members {
		member := &s.Members[i]
		if member.Ending.Ended() && !s.isDuplicate(member.Participant) {
			leftVoluntarily := member.Ending.How == eventv1.MembershipEnd_MEMBERSHIP_END_LEFT ||
				member.Ending.How == eventv1.MembershipEnd_MEMBERSHIP_END_UNDATED // no one was removed
			former = append(former, decision.FormerMember{
				Participant: member.Participant, EndedAt: member.Ending.At, LeftVoluntarily: leftVoluntarily,
			})
		}
	}
	return former
}

// LostMemberAfter reports whether a membership has ended after that time.
func (s *State) LostMemberAfter(at time.Time) bool {
	return slices.ContainsFunc(s.Members, func(member Member) bool { return member.Ending.At.After(at) })
}

// KeepMembersOf undoes the ends of memberships after that time. Call it only on a clone.
func (s *State) KeepMembersOf(at time.Time) {
	for i := range s.Members {
		if s.Members[i].Ending.At.After(at) {
			s.Members[i].Ending = Ending{}
		}
	}
}

// endMembership returns no event if the membership has already ended. A removal needs a reason.
func (s *State) endMembership(c *commandv1.EndMembership, actor *eventv1.Actor) (proto.Message, error) {
	if err := s.checkMember(c.Participant); err != nil {
		return nil, err
	}
	if s.IsFormer(c.Participant) {
		return nil, nil
	}

	ended := &eventv1.MembershipEnded{Participant: s.CanonicalID(c.Participant)}
	switch {
	case actor.GetCapacity() == eventv1.Capacity_CAPACITY_IMPORT && c.Reason == nil:
		ended.End = eventv1.MembershipEnd_MEMBERSHIP_END_UNDATED
	case s.CanonicalID(actor.GetParticipant()) == ended.Participant:
		ended.End = eventv1.MembershipEnd_MEMBERSHIP_END_LEFT
	case c.AccessWithdrawn:
		ended.End = eventv1.MembershipEnd_MEMBERSHIP_END_ACCESS_WITHDRAWN
	case c.Reason.GetSealed() == nil:
		return nil, decider.Refuse("initiative/removal-without-reason")
	default:
		ended.End, ended.Reason = eventv1.MembershipEnd_MEMBERSHIP_END_REMOVED, c.Reason.GetSealed()
	}

	return ended, nil
}

func (s *State) resumeMembership(c *commandv1.ResumeMembership) (proto.Message, error) {
	isOutside := s.IsFormer(c.Participant) || s.IsGuest(c.Participant)
	if err := s.checkPerson(c.Participant); err != nil || !isOutside {
		return nil, err
	}
	return &eventv1.MembershipResumed{Participant: s.CanonicalID(c.Participant)}, nil
}

func (s *State) evolveMembershipEnded(e *eventv1.MembershipEnded, f decider.Fact) {
	i, ok := s.indexByID[e.Participant]
	if !ok {
		return
	}

	s.Members[i].Ending = Ending{How: e.End, At: f.Event.OccurredAt.AsTime(), Reason: f.SealedText("reason", e.Reason)}
	s.releaseDuties(e.Participant)
	for _, task := range s.Tasks {
		if s.DoesTask(&task, e.Participant) && task.Open() {
			givenBack := s.givenBack(&task, e.Participant)
			givenBack.AfterMeeting = true
			s.evolveTaskEnded(givenBack, f)
			s.Tasks[task.Number-1].ChangedSeq = f.Seq // released: approvals from before it do not count
		}
	}
}

func (s *State) evolveMembershipResumed(e *eventv1.MembershipResumed, at time.Time) {
	if i, ok := s.indexByID[e.Participant]; ok {
		if !s.Members[i].Guest {
			s.Members[i].earlierSpans = s.Members[i].Spans()
		}
		s.Members[i].Since, s.Members[i].Ending, s.Members[i].Guest = at, Ending{}, false
	}
}
