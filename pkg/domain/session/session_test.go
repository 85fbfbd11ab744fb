package session_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func roll(participant string) (decision.Capacity, bool) {
	c, ok := map[string]decision.Capacity{"u1": {Constituency: "user"}, "s1": {Constituency: "psw", EmployedByDepartment: true}}[participant]
	return c, ok
}

func scenario(t *testing.T) decidertest.Scenario[session.State] {
	return decidertest.For(t, decidertest.Rules[session.State]{
		Decide: func(s *session.State, cmd *commandv1.Command) ([]*eventv1.Event, error) {
			return session.Decide(s, cmd, roll, decidertest.Now)
		},
		Evolve: session.Evolve,
	})
}

var (
	sealed   = &eventv1.Sealed{KeyId: []byte("key"), Version: 1, Ciphertext: []byte("words")}
	words    = &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: sealed}}
	prepared = &eventv1.SessionPrepared{Title: sealed, Kind: eventv1.SessionKind_SESSION_KIND_MEETING}
	opened   = &eventv1.SessionOpened{}
	closed   = &eventv1.SessionClosed{}
	u1       = &eventv1.ParticipantSeated{Participant: "u1", Constituency: "user", Offices: []eventv1.Office{eventv1.Office_OFFICE_CHAIR}}
	open     = &commandv1.OpenSession{}
	end      = &commandv1.CloseSession{}
)

func seat(ids ...string) *commandv1.SeatParticipants {
	c := &commandv1.SeatParticipants{}
	for _, id := range ids {
		c.Seats = append(c.Seats, &eventv1.ParticipantSeated{Participant: id})
	}
	return c
}

func TestSessionIsPreparedOnce(t *testing.T) {
	t.Parallel()
	prepare := &commandv1.PrepareSession{Title: words, Kind: prepared.Kind}
	scenario(t).When(prepare).Then(prepared)
	scenario(t).Given(prepared).When(prepare).Refused("session/already-prepared")
	scenario(t).Given(prepared, opened, closed).When(prepare).Refused("session/already-prepared")
}

func TestUnpreparedSessionRefusesCommands(t *testing.T) {
	t.Parallel()
	scenario(t).When(open).Refused("session/unknown")
	scenario(t).When(seat("u1")).Refused("session/unknown")
	scenario(t).When(&commandv1.CorrectSession{}).Refused("session/unknown")
}

func TestSessionOpensAndCloses(t *testing.T) {
	t.Parallel()
	scenario(t).Given(prepared).When(end).Refused("session/not-open")
	scenario(t).Given(prepared).When(open).Then(opened)
	scenario(t).Given(prepared, opened).When(end).Then(closed)
	scenario(t).Given(prepared, opened, closed).When(open).Refused("session/closed")
}

func TestRepeatedOpenAndCloseChangeNothing(t *testing.T) {
	t.Parallel()
	scenario(t).Given(prepared, opened).When(open).Then()
	scenario(t).Given(prepared, opened, closed).When(end).Then()
}

func TestSessionCannotCloseBeforeItOpened(t *testing.T) {
	t.Parallel()
	later := decidertest.At(decidertest.Now.Add(time.Hour), opened)
	scenario(t).Given(prepared, later).When(end).Refused("session/closed-before-opened")
}

func TestSeatUsesTheCapacityOfTheRoll(t *testing.T) {
	t.Parallel()
	claim := &commandv1.SeatParticipants{Seats: []*eventv1.ParticipantSeated{{Participant: "s1", Constituency: "user", Offices: []eventv1.Office{eventv1.Office_OFFICE_SECRETARY}}}}
	scenario(t).Given(prepared).When(claim).
		Then(&eventv1.ParticipantSeated{Participant: "s1", Constituency: "psw", EmployedByDepartment: true, Offices: []eventv1.Office{eventv1.Office_OFFICE_SECRETARY}})
	scenario(t).Given(prepared).When(seat("u1", "x9")).Refused("session/not-enrolled")
	scenario(t).Given(prepared).When(seat("u1", "u1")).Refused("session/seated-twice")
	scenario(t).Given(prepared).When(seat()).Refused("session/nobody-named")
}

func TestReturningPersonKeepsTheCapacity(t *testing.T) {
	t.Parallel()
	again := &eventv1.ParticipantSeated{Participant: "u1", Constituency: "psw", EmployedByDepartment: true}
	s := scenario(t).Given(prepared, u1, &eventv1.ParticipantLeft{Participant: "u1"}, again).State()
	if len(s.Seats) != 1 || s.Seats[0].Left || len(s.Seats[0].Offices) != 0 || s.Seats[0].Constituency != "user" || s.Seats[0].EmployedByDepartment {
		t.Errorf("Seats = %+v, want u1 present as a user who is not employed, without an office", s.Seats)
	}
}

func TestOnlyPeopleInTheRoomCanLeave(t *testing.T) {
	t.Parallel()
	leave := &commandv1.UnseatParticipant{Participant: "u1"}
	left := &eventv1.ParticipantLeft{Participant: "u1"}
	scenario(t).Given(prepared, opened, u1).When(leave).Then(left)
	scenario(t).Given(prepared, opened).When(leave).Refused("session/not-in-the-room")
	scenario(t).Given(prepared, opened, u1, left).When(leave).Refused("session/not-in-the-room")

	if s := scenario(t).Given(prepared, opened, u1, left).State(); len(s.Seats) != 1 || !s.Seats[0].Left {
		t.Errorf("Seats = %+v, want one that is marked as left", s.Seats)
	}
}

func TestAgendaNamesEachItemOnce(t *testing.T) {
	t.Parallel()
	scenario(t).Given(prepared).When(&commandv1.SetAgenda{Items: []string{"a:i1", "a:i2"}}).Then(&eventv1.AgendaSet{Items: []string{"a:i1", "a:i2"}})
	scenario(t).Given(prepared).When(&commandv1.SetAgenda{Items: []string{"a:i1", "a:i1"}}).Refused("session/item-twice")
	scenario(t).Given(prepared).When(&commandv1.CorrectSession{Items: []string{"a:i1", "a:i1"}}).Refused("session/item-twice")
}

func TestClosedSessionAcceptsOnlyCorrections(t *testing.T) {
	t.Parallel()
	after := scenario(t).Given(prepared, opened, u1, closed)
	after.When(seat("u1")).Refused("session/closed")
	after.When(&commandv1.UnseatParticipant{Participant: "u1"}).Refused("session/closed")
	from, to := timestamppb.New(decidertest.Now), timestamppb.New(decidertest.Now.Add(time.Hour))
	after.When(&commandv1.CorrectSession{Title: words, OpenedAt: from, ClosedAt: to, Seats: seat("s1").Seats, Items: []string{"a:i2"}}).
		Then(&eventv1.SessionCorrected{Title: sealed, OpenedAt: from, ClosedAt: to, Items: []string{"a:i2"}, Seats: []*eventv1.ParticipantSeated{{Participant: "s1", Constituency: "psw", EmployedByDepartment: true}}})
}

func TestCorrectionsFollowTheSameRules(t *testing.T) {
	t.Parallel()
	from, before := timestamppb.New(decidertest.Now), timestamppb.New(decidertest.Now.Add(-time.Hour))
	given := scenario(t).Given(prepared, opened)
	given.When(&commandv1.CorrectSession{OpenedAt: from, ClosedAt: before}).Refused("session/closed-before-opened")
	given.When(&commandv1.CorrectSession{ClosedAt: before}).Refused("session/not-open")
	given.When(&commandv1.CorrectSession{OpenedAt: from, Seats: seat("x9").Seats}).Refused("session/not-enrolled")
}

func TestCorrectionReplacesTheRecord(t *testing.T) {
	t.Parallel()
	from := timestamppb.New(decidertest.Now.Add(-time.Hour))
	correction := &eventv1.SessionCorrected{Kind: eventv1.SessionKind_SESSION_KIND_ASSEMBLY, OpenedAt: from, Items: []string{"a:i2"}, Seats: []*eventv1.ParticipantSeated{{Participant: "s1", Constituency: "psw"}}}

	s := scenario(t).Given(prepared, opened, u1, &eventv1.AgendaSet{Items: []string{"a:i1"}}, closed, correction).State()
	if s.Phase != session.Open || !s.ClosedAt.IsZero() || !s.OpenedAt.Equal(from.AsTime()) || s.OpenedSeq != 6 || s.Corrections != 1 ||
		len(s.Seats) != 1 || s.Seats[0].Participant != "s1" || len(s.Items) != 1 || s.Items[0] != "a:i2" {
		t.Errorf("state = %+v, want exactly the correction %v", s, correction)
	}
}

func TestCorrectingATitleDoesNotOpenTheSession(t *testing.T) {
	t.Parallel()
	s := scenario(t).Given(prepared, &eventv1.SessionCorrected{Title: sealed}).State()
	if s.Phase != session.Prepared || !s.OpenedAt.IsZero() || s.OpenedSeq != 0 {
		t.Errorf("state after a correction without an opening = %+v, want it prepared", s)
	}
	scenario(t).Given(prepared, &eventv1.SessionCorrected{Title: sealed}).When(open).Then(opened)
}

func TestSessionRefusesOtherCommands(t *testing.T) {
	t.Parallel()
	scenario(t).Given(prepared).When(&commandv1.AdmitItem{}).Refused("session/not-its-command")
}

func TestCloneIsIndependent(t *testing.T) {
	t.Parallel()
	given := scenario(t).Given(prepared, opened, u1, &eventv1.AgendaSet{Items: []string{"a:i1"}})
	s := given.State()
	c := s.Clone()
	session.Evolve(c, decider.Fact{Event: decidertest.At(decidertest.Now, &eventv1.ParticipantLeft{Participant: "u1"})})
	c.Items[0] = "a:i9"

	if diff := decidertest.Differ(given.State(), s); diff != "" {
		t.Errorf("folding the clone changed the original:\n%s", diff)
	}
}

// Participants cannot give themselves an office, and keep theirs when they leave for a moment. A facilitator
// removes offices by naming none.
func TestReturningParticipantKeepsOffices(t *testing.T) {
	t.Parallel()
	returning := decidertest.Command(seat("u1"))
	returning.Actor = &eventv1.Actor{Participant: "u1", Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}
	given := scenario(t).Given(prepared, opened, u1, &eventv1.ParticipantLeft{Participant: "u1"})
	given.When(returning).Then(u1)
	given.When(seat("u1")).Then(&eventv1.ParticipantSeated{Participant: "u1", Constituency: "user"})
	scenario(t).Given(prepared, opened).When(returning).Then(&eventv1.ParticipantSeated{Participant: "u1", Constituency: "user"})
}

func TestExpectedPersonHasASeatWithoutBeingPresent(t *testing.T) {
	t.Parallel()

	absent := &eventv1.ParticipantSeated{Participant: "s1", Absent: true}
	filled := &eventv1.ParticipantSeated{Participant: "s1", Constituency: "psw", EmployedByDepartment: true, Absent: true}
	expect := &commandv1.SeatParticipants{Seats: []*eventv1.ParticipantSeated{absent}}
	scenario(t).Given(prepared, opened).When(expect).Then(filled)

	s := scenario(t).Given(prepared, opened, filled).State()
	if !s.Seats[0].Absent || !s.Seats[0].Left {
		t.Errorf("seat of an expected person = %+v, want Absent and Left", s.Seats[0])
	}

	// People in the room stay there, and an expected person may still come.
	scenario(t).Given(prepared, opened, &eventv1.ParticipantSeated{Participant: "s1"}).When(expect).Then()
	s = scenario(t).Given(prepared, opened, filled, &eventv1.ParticipantSeated{Participant: "s1"}).State()
	if s.Seats[0].Absent || s.Seats[0].Left {
		t.Errorf("seat of a person who came = %+v, want neither Absent nor Left", s.Seats[0])
	}
}
