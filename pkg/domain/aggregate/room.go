package aggregate

import (
	"cmp"
	"slices"
	"sync"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// roomCache caches a group's member lists or a meeting's attendance list, because every ballot needs them. RoomOf fills
// the cache on first use, and each new event replaces it with an empty one.
type roomCache struct {
	once sync.Once
	// votingMembers holds the ids of the members who may vote. It and formerMembers are set only for an initiative.
	votingMembers []string
	formerMembers []decision.FormerMember
	// attendance lists the people who came to the meeting. It and the fields below are set only for a session.
	attendance []decision.Attendance
	// indexByParticipant maps a participant id to its index in attendance.
	indexByParticipant decision.Places
	// chair is the participant id of the chairperson, if any.
	chair string
}

// RoomOf collects what a vote needs to know about its group and its meeting, such as the membership and the attendance.
func RoomOf(group, meeting *Aggregate) decision.Room {
	group.cache.once.Do(func() { group.cache.fillMembers(group.Initiative) })
	meeting.cache.once.Do(func() { meeting.cache.fillAttendance(meeting.Session) })

	return decision.Room{
		// The members, and the group's default voting rule.
		Roll: group.Initiative.Roll, Members: group.cache.votingMembers, FormerMembers: group.cache.formerMembers,
		StandingRule: group.Initiative.StandingRuleAt,
		// The merges of duplicate participants, and the merges that were undone.
		Merged: group.Initiative.Merged(), Split: group.Initiative.Split(),
		// The meeting.
		Seats: meeting.cache.attendance, Places: meeting.cache.indexByParticipant, Chair: meeting.cache.chair,
		AsOf: meeting.Seq, Over: meeting.Session.Phase == session.Closed,
	}
}

// fillMembers caches the group's voting members and its former members.
func (c *roomCache) fillMembers(s *initiative.State) {
	c.votingMembers, c.formerMembers = s.Voters(), s.Former()
}

// fillAttendance caches the session's attendance list, its index by participant, and the chairperson.
func (c *roomCache) fillAttendance(s *session.State) {
	c.attendance, c.indexByParticipant = s.Attendance(), decision.Places{}
	for i, seat := range c.attendance {
		c.indexByParticipant[seat.Participant] = i
	}

	for _, seat := range s.Seats {
		if seat.Attended() && slices.Contains(seat.Offices, eventv1.Office_OFFICE_CHAIR) {
			c.chair = cmp.Or(c.chair, seat.Participant) // keep the first of several chairpersons
		}
	}
}

// WithRoom returns the decision aggregate a, brought up to date with room: the current attendance of its meeting and
// membership of its group. It does not modify a. See decision.State.WithRoom.
func (a *Aggregate) WithRoom(room decision.Room) *Aggregate {
	updated := a.Decision.WithRoom(room)
	if updated == a.Decision { // nothing changed
		return a
	}
	clone := *a
	clone.Decision = updated
	return &clone
}
