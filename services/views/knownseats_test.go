package views

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestGetSession_OmitsOnlySeatsThatTheCallerKnows(t *testing.T) {
	t.Parallel()

	h := assembly(t, 6)
	read := func(known uint64) *apiv1.SessionView {
		q := &apiv1.GetSessionRequest{Workspace: "dsm", Session: "csm:s1", AtLeastSequence: h.seq, WithoutLists: true}
		view, err := h.views.getSession(bus.WithKnownSequence(t.Context(), known), q)
		if err != nil {
			t.Fatal(err)
		}
		return view
	}

	first := read(0)
	late := first.Seats[5].Participant
	h.do(&commandv1.CastBallots{Workspace: "dsm", Decision: "csm:s1:d2", Ballots: []*eventv1.BallotCast{
		{Participant: late, Choice: eventv1.Choice_CHOICE_AGAINST},
	}})
	whole := read(0)

	whole.Seats = nil
	if got := read(first.Sequence); !proto.Equal(got, whole) {
		t.Errorf("after a ballot: got %v, want %v", got, whole)
	}
	if got := read(h.seq + 1); len(got.Seats) != 6 {
		t.Errorf("a caller from before a restore got %d seats", len(got.Seats))
	}

	for what, change := range map[string]proto.Message{
		"the session": &commandv1.SeatParticipants{Workspace: "dsm", Session: "csm:s1", Seats: []*eventv1.ParticipantSeated{
			{Participant: late, Offices: []eventv1.Office{eventv1.Office_OFFICE_FACILITATOR}},
		}},
		"the initiative": &commandv1.EnrolParticipants{Workspace: "dsm", Initiative: "csm", Enrolments: []*commandv1.Enrolment{
			{Participant: "p-0000abcd", Constituency: "user"},
		}},
	} {
		known := h.seq
		h.do(change)
		if got := read(known); len(got.Seats) != 6 {
			t.Errorf("after a change of %s: %d seats", what, len(got.Seats))
		}
	}
}
