package aggregate

import (
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
)

// MissingSides counts the members who attended a meeting and have not been asked for their side. It is 0 once no answer
// can count for that meeting any more.
func MissingSides(meeting *session.State, group *initiative.State) (n int) {
	if meeting.MinutesApproved() || !meeting.HeldLive() {
		return 0
	}

	for participant, side := range sidesOfAttendees(meeting) {
		if side == (decision.Capacity{}) && group.LacksSide(participant) {
			n++
		}
	}
	return n
}

func sidesOfAttendees(meeting *session.State) map[string]decision.Capacity {
	sides := map[string]decision.Capacity{}
	for _, seat := range meeting.Seats {
		if seat.Attended() {
			sides[seat.Participant] = seat.Capacity
		}
	}
	return sides
}
