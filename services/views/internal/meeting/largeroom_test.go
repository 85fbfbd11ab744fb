package meeting

import (
	"testing"

	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/views/internal/viewstest"
)

func TestLargeRoomFirstShowsOwnSeatAndLead(t *testing.T) {
	t.Parallel()

	const people = maxFullListAttendees + 1
	server := viewstest.LargeMeeting(t, people, features...)
	seats := server.Session().Seats
	own, lead := seats[0].Participant, seats[1].Participant
	server.Do(&commandv1.HandOverLead{Workspace: "dsm", Session: "csm:s1", Participant: lead})

	read := func(participant string) *apiv1.SessionView {
		return viewstest.Call(server, query.GetSession,
			&apiv1.GetSessionRequest{Workspace: "dsm", Session: "csm:s1", AtLeastSequence: server.Seq, SeatOf: participant})
	}

	first := read(own)
	viewstest.Equal(t, "seats of a participant", first.Seats, seats[:2])
	viewstest.Equal(t, "their seats are marked as omitted", first.SeatsOmitted, true)

	leaders := read(lead)
	viewstest.Equal(t, "seats of the lead", []any{len(leaders.Seats), leaders.SeatsOmitted}, []any{people, false})
}
