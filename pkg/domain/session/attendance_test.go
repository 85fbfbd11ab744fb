package session_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider/decidertest"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestNobodyArrivesBeforeTheMeetingRuns(t *testing.T) {
	t.Parallel()
	startingIn := func(d time.Duration) *eventv1.SessionPrepared {
		return &eventv1.SessionPrepared{StartsAt: timestamppb.New(decidertest.Now.Add(d))}
	}
	seated := &eventv1.ParticipantSeated{Participant: "u1", Constituency: "user"}

	for _, capacity := range []eventv1.Capacity{eventv1.Capacity_CAPACITY_PARTICIPANT, eventv1.Capacity_CAPACITY_FACILITATOR} {
		arrive := decidertest.Asked(&eventv1.Actor{Participant: "u1", Capacity: capacity}, seat("u1"))
		for _, early := range []*eventv1.SessionPrepared{prepared, startingIn(time.Minute), startingIn(-48 * time.Hour)} {
			scenario(t).Given(early).When(arrive).Refused("session/not-running")
		}
		scenario(t).Given(startingIn(-time.Minute)).When(arrive).Then(seated)
		scenario(t).Given(prepared, opened).When(arrive).Then(seated)
	}
}

func TestOpeningClearsOldMarksOfPresence(t *testing.T) {
	t.Parallel()
	inDecember := decidertest.At(decidertest.Now.AddDate(0, -1, 0), u1)
	justNow := &eventv1.ParticipantSeated{Participant: "s1"}
	cleared := &eventv1.AttendanceCorrected{Seats: []*eventv1.ParticipantSeated{
		{Participant: "u1", Constituency: "user", Offices: u1.Offices, Absent: true},
	}}

	before := scenario(t).Given(prepared, inDecember, decidertest.At(decidertest.Now.Add(-time.Hour), justNow))
	before.When(open).Then(opened, cleared)

	state := before.Given(opened, cleared).State()
	if state.Seats[0].Attended() || !state.Seats[1].Attended() || len(state.AttendanceCorrections) > 0 {
		t.Errorf("seats = %+v, corrections = %+v; want only s1 to attend, and no correction after the close",
			state.Seats, state.AttendanceCorrections)
	}
}
