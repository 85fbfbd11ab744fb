package meeting

import (
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/session"
)

// A person who enters a large meeting first gets only a few of its seats (the entries of its attendance list).
// Otherwise each arrival would decrypt and encode the names of all attendees. The complete list follows over the
// WebSocket, for which the gateway reads it once for all clients.

// maxFullListAttendees is the largest meeting, in attendees, whose participants receive the complete attendance list
// when they first load it.
const maxFullListAttendees = 200

// shortAttendanceList returns the part of a large meeting's attendance list that a participant receives first: their
// own entry (seat), and the entries of the people who run the meeting. It returns nil if the participant gets the
// complete list, because the meeting is small or they help to run it.
func shortAttendanceList(meeting *session.State, participant string) []session.Seat {
	if participant == query.NoSeats {
		return []session.Seat{}
	}
	if participant == "" || len(meeting.Seats) <= maxFullListAttendees {
		return nil
	}

	seats := []session.Seat{}
	for _, seat := range meeting.Seats {
		runsSession := seat.Participant == meeting.Lead || len(seat.Offices) > 0
		isOwnSeat := seat.Participant == participant
		if runsSession && isOwnSeat {
			return nil
		}
		if runsSession || isOwnSeat {
			seats = append(seats, seat)
		}
	}

	return seats
}
