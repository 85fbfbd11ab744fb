package decision

import (
	"slices"
	"time"

	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file keeps former members out of new votes (docs/rules/ownership.md, section 9).

// recentRemovalPeriod is how long an expulsion counts as recent. A new vote records all recently expelled members.
const recentRemovalPeriod = 7 * 24 * time.Hour

// FormerMember is a participant whose membership has ended.
type FormerMember struct {
	Participant string
	EndedAt     time.Time
	// LeftVoluntarily is false if another person removed the member or withdrew her access.
	LeftVoluntarily bool
}

func (r *Room) isExMember(participant string) bool {
	person := r.canonicalID(participant)
	return slices.ContainsFunc(r.FormerMembers, func(m FormerMember) bool { return m.Participant == person })
}

func (r *Room) checkMember(participant string) error {
	if r.isExMember(participant) {
		return decider.Refuse("initiative/former-member")
	}
	return nil
}

// withoutFormer drops the people who left the group after the planned electorate was written.
func (r *Room) withoutFormer(electors []*eventv1.Elector) []*eventv1.Elector {
	if len(r.FormerMembers) == 0 {
		return electors
	}
	return slices.DeleteFunc(slices.Clone(electors), func(e *eventv1.Elector) bool { return r.isExMember(e.Participant) })
}

func (r *Room) recentlyRemoved(at time.Time) (participants []string) {
	for _, member := range r.FormerMembers {
		if !member.LeftVoluntarily && at.Sub(member.EndedAt) <= recentRemovalPeriod {
			participants = append(participants, member.Participant)
		}
	}
	return participants
}
