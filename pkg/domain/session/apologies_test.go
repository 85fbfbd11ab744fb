package session_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	apology   = &eventv1.ParticipantSeated{Participant: "u1", Constituency: "user", Absent: true, Excused: true}
	noApology = &eventv1.ParticipantSeated{Participant: "u1", Absent: true, ApologyWithdrawn: true}
)

func TestApologyCanBeUndoneAndRepeated(t *testing.T) {
	t.Parallel()

	send := &commandv1.SeatParticipants{Seats: []*eventv1.ParticipantSeated{apology}}
	undo := &commandv1.SeatParticipants{Seats: []*eventv1.ParticipantSeated{noApology}}
	scenario(t).Given(prepared, apology).When(send).Then()
	scenario(t).Given(prepared, apology).When(undo).Then(noApology)
	scenario(t).Given(prepared, apology, noApology).When(send).Then(apology)
	scenario(t).Given(prepared, opened, u1).When(undo).Then()
}

func TestApologyLapsesOnlyWithItsDay(t *testing.T) {
	t.Parallel()

	start := time.Date(2099, time.February, 8, 14, 0, 0, 0, time.UTC)
	later, nextWeek := timestamppb.New(start.Add(time.Hour)), timestamppb.New(start.AddDate(0, 0, 7))
	given := scenario(t).Given(&eventv1.SessionPrepared{StartsAt: timestamppb.New(start)}, apology)
	given.When(&commandv1.DescribeSession{StartsAt: later}).Then(&eventv1.SessionDescribed{StartsAt: later})
	given.When(&commandv1.DescribeSession{StartsAt: nextWeek}).Then(&eventv1.SessionDescribed{StartsAt: nextWeek}, noApology)
}

func TestArrivalAfterApologyHasTodaysSide(t *testing.T) {
	t.Parallel()

	withoutSide := &eventv1.ParticipantSeated{Participant: "u1", Absent: true, Excused: true}
	scenario(t).Given(prepared, withoutSide, opened).When(seat("u1")).
		Then(noApology, &eventv1.ParticipantSeated{Participant: "u1", Constituency: "user"})
}
