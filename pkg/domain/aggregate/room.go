package aggregate

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// voterListCache caches a group's member lists or a meeting's attendance list, because every ballot needs them.
// VoteContext fills the cache on first use, and each new event replaces it with an empty one.
type voterListCache struct {
	once sync.Once
	// votingMembers holds the ids of the group's members who may vote. It is nil in the cache of a meeting.
	votingMembers []string
	formerMembers []decision.FormerMember
	// attendance lists the people who came to the meeting. It is nil in the cache of a group.
	attendance []decision.Attendance
	// indexByParticipant maps each participant id to the person's place (slice index) in the attendance list.
	indexByParticipant decision.Places
	// chair is the participant id of the chairperson, if any.
	chair string
}

// VoteContext returns the context in which a vote takes place, called its "room": the group's members and the meeting's
// attendance.
func VoteContext(group, meeting *Aggregate) decision.Room {
	group.cache.once.Do(func() { group.cache.fillMembers(group.Initiative) })
	meeting.cache.once.Do(func() { meeting.cache.fillAttendance(meeting.Session) })

	room := decision.Room{
		Roll: group.Initiative.LookUpMember, Members: group.cache.votingMembers, FormerMembers: group.cache.formerMembers,
		StandingRule: group.Initiative.StandingRuleAt, Management: group.Initiative.Management.Management,
		Merged: group.Initiative.Merged(), Split: group.Initiative.Split(),
		Seats: meeting.cache.attendance, Places: meeting.cache.indexByParticipant, Chair: meeting.cache.chair,
		AsOf: meeting.Seq, Over: meeting.Session.Phase == session.Closed, StandIn: meeting.Session.Lead,
	}
	if !meeting.Session.WrittenLater || room.StandIn != "" { // a stand-in could try out the sides of a past meeting too
		room.ShowsSide = group.Initiative.ShowsSide
	}

	return room
}

// UsualRuleLacksSides reports whether too few members show their side for the usual rule that a group has now.
func UsualRuleLacksSides(group *initiative.State, now time.Time) bool {
	usual := group.StandingRuleAt(now)
	if usual == nil || !decision.CountsSides(usual.Rule) {
		return false
	}

	members := decision.Room{Roll: group.LookUpMember, ShowsSide: group.ShowsSide, Members: group.Voters()}
	return decision.LacksShownSides(usual.Rule, members)
}

func (c *voterListCache) fillMembers(s *initiative.State) {
	c.votingMembers, c.formerMembers = s.Voters(), s.Former()
}

func (c *voterListCache) fillAttendance(s *session.State) {
	c.attendance, c.indexByParticipant = s.Attendance(), decision.Places{}
	for i, seat := range c.attendance {
		c.indexByParticipant[seat.Participant] = i
	}

	for _, seat := range s.Seats {
		if seat.Attended() && slices.Contains(seat.Offices, eventv1.Office_OFFICE_CHAIR) {
			c.chair = cmp.Or(c.chair, seat.Participant)
		}
	}
}

// WithRoom returns the decision aggregate a, brought up to date with room: the current attendance of its meeting and
// membership of its group. It does not modify a. See decision.State.WithRoom.
func (a *Aggregate) WithRoom(room decision.Room) *Aggregate {
	withCurrentVoters := a.Decision.WithRoom(room)
	if withCurrentVoters == a.Decision {
		return a
	}
	clone := *a
	clone.Decision = withCurrentVoters
	return &clone
}
