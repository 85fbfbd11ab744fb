package session_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	callOff   = &commandv1.CallOffSession{Reason: words}
	calledOff = &eventv1.SessionCalledOff{Reason: sealed}
	reopen    = &commandv1.ReopenSession{}
	takeBack  = &commandv1.TakeBackOpening{}
)

func eventBefore(d time.Duration, fact proto.Message) *eventv1.Event {
	return decidertest.At(decidertest.Now.Add(-d), fact)
}

func TestAMeetingThatWasAnnouncedCanBeCalledOff(t *testing.T) {
	t.Parallel()
	before := scenario(t).Given(prepared)
	before.When(callOff).Then(calledOff)
	before.When(&commandv1.CallOffSession{}).Then(&eventv1.SessionCalledOff{})
	before.Given(calledOff).When(callOff).Then()
	before.Given(opened).When(callOff).Refused("session/took-place")
	before.Given(opened, closed).When(callOff).Refused("session/took-place")

	s := before.Given(calledOff).State()
	if s.Phase != session.CalledOff || !s.CalledOffAt.Equal(decidertest.Now) || s.CalledOffBecause.Sealed == nil {
		t.Errorf("state = %+v, want it called off now, with the reason", s)
	}
}

func TestCalledOffMeetingRefusesCommands(t *testing.T) {
	t.Parallel()

	cancelled := scenario(t).Given(prepared, calledOff)
	cancelled.When(open).Refused("session/called-off")
	cancelled.When(seat("u1")).Refused("session/called-off")
	cancelled.When(&commandv1.DescribeSession{}).Refused("session/called-off")
	cancelled.When(&commandv1.SetAgenda{}).Refused("session/called-off")
	cancelled.When(&commandv1.PauseSession{}).Refused("session/called-off")
	cancelled.When(end).Refused("session/not-open")
	cancelled.When(reopen).Then(&eventv1.SessionReopened{})
	reopened := cancelled.Given(&eventv1.SessionReopened{})
	reopened.When(open).Then(opened)

	if s := reopened.State(); s.Phase != session.Prepared || !s.CalledOffAt.IsZero() || s.CalledOffBecause.Sealed != nil {
		t.Errorf("state after reopening = %+v, want it prepared, without a cancellation", s)
	}
}

func TestTheOldDayOfAMovedMeetingStaysReadable(t *testing.T) {
	t.Parallel()
	first, second := timestamppb.New(decidertest.Now.Add(time.Hour)), timestamppb.New(decidertest.Now.Add(48*time.Hour))
	s := scenario(t).Given(&eventv1.SessionPrepared{StartsAt: first}, &eventv1.SessionDescribed{StartsAt: first, Minutes: 90}, &eventv1.SessionDescribed{StartsAt: second}).State()
	if len(s.MovedFrom) != 1 || !s.MovedFrom[0].Equal(first.AsTime()) || !s.StartsAt.Equal(second.AsTime()) {
		t.Errorf("moved from %v to %v, want from the first day to the second", s.MovedFrom, s.StartsAt)
	}
	if s := scenario(t).Given(prepared, &eventv1.SessionDescribed{StartsAt: first}).State(); len(s.MovedFrom) != 0 {
		t.Errorf("MovedFrom after a first date = %v, want none", s.MovedFrom)
	}
}

func TestAMeetingClosedByMistakeGoesOnWithinADay(t *testing.T) {
	t.Parallel()
	begun := scenario(t).Given(prepared, eventBefore(30*time.Hour, opened))
	begun.When(reopen).Then() // it is already open
	begun.Given(eventBefore(23*time.Hour, closed)).When(reopen).Then(&eventv1.SessionReopened{})
	begun.Given(eventBefore(25*time.Hour, closed)).When(reopen).Refused("session/closed-long-ago")

	s := begun.Given(closed, &eventv1.SessionReopened{}).State()
	if s.Phase != session.Open || !s.ClosedAt.IsZero() || s.OpenedAt.IsZero() {
		t.Errorf("state after reopening = %+v, want it open, with its opening and no close", s)
	}
}

func TestAMeetingBegunByMistakeIsAnnouncedAgainUntilTheFirstVote(t *testing.T) {
	t.Parallel()
	begun := scenario(t).Given(prepared, opened)
	begun.When(takeBack).Then(&eventv1.OpeningTakenBack{RestoresAttendance: true})

	// a facilitator may close the session first to get rid of it
	begun.Given(closed).When(takeBack).Then(&eventv1.OpeningTakenBack{RestoresAttendance: true})
	begun.Given(&eventv1.VoteBegun{Decision: "d"}).When(takeBack).Refused("session/voted-already")
	scenario(t).Given(prepared, eventBefore(25*time.Hour, opened)).When(takeBack).Refused("session/opened-long-ago")
	scenario(t).Given(prepared).When(takeBack).Then()
	takenBack := begun.Given(closed, &eventv1.OpeningTakenBack{})
	takenBack.When(open).Then(opened)

	if s := takenBack.State(); s.Phase != session.Prepared || !s.OpenedAt.IsZero() || !s.ClosedAt.IsZero() {
		t.Errorf("state = %+v, want it prepared, without an opening or a close", s)
	}
}

func TestTakeBackOpening_EndsRunningActivities(t *testing.T) {
	t.Parallel()

	s := scenario(t).Given(prepared, opened, u1, &eventv1.CircleBegun{Participants: []string{"u1"}},
		&eventv1.ClarityAsked{}, &eventv1.WritingBegun{}, &eventv1.TutorCalled{Participant: "u1"}, paused,
		&eventv1.OpeningTakenBack{}, opened).State()

	if s.Circle != nil || s.Unclear != 0 || len(s.Calls) != 0 {
		t.Errorf("got the round %+v, %d signals and the calls %v, want none", s.Circle, s.Unclear, s.Calls)
	}
	for _, activity := range s.Forms {
		if activity.Until.IsZero() {
			t.Errorf("the activity %q is running, want it ended", activity.Kind)
		}
	}
}

func TestForgottenMeetingIsClosedWithItsRealEnd(t *testing.T) {
	t.Parallel()
	closeAt := func(at time.Time) *commandv1.CloseSession {
		return &commandv1.CloseSession{EndedAt: timestamppb.New(at)}
	}

	begun := scenario(t).Given(prepared, eventBefore(500*time.Hour, opened))
	endedAt := decidertest.Now.Add(-498 * time.Hour)
	begun.When(closeAt(endedAt)).Then(decidertest.At(endedAt, closed))
	begun.When(closeAt(decidertest.Now.Add(time.Minute))).Refused("session/ends-later")
	begun.When(closeAt(decidertest.Now.Add(-501 * time.Hour))).Refused("session/closed-before-opened")
}

func TestForgottenMeetings(t *testing.T) {
	t.Parallel()

	at := func(d time.Duration) time.Time { return decidertest.Now.Add(d) }
	announced := scenario(t).Given(&eventv1.SessionPrepared{StartsAt: timestamppb.New(decidertest.Now), Minutes: 60})
	for _, c := range []struct {
		name string
		s    *session.State
		now  time.Time
		want bool
	}{
		{"still to come", announced.State(), at(-time.Hour), false},
		{"the same evening", announced.State(), at(12 * time.Hour), false},
		{"never begun", announced.State(), at(14 * time.Hour), true},
		{"without a day", scenario(t).Given(prepared).State(), at(9999 * time.Hour), false},
		{"never closed", announced.Given(opened).State(), at(14 * time.Hour), true},
		{"closed", announced.Given(opened, closed).State(), at(14 * time.Hour), false},
		{"called off", announced.Given(calledOff).State(), at(14 * time.Hour), false},
	} {
		if got := c.s.Forgotten(c.now); got != c.want {
			t.Errorf("%s: forgotten %v, want %v", c.name, got, c.want)
		}
	}
}

func TestCorrectionKeepsVotesAndEarlierDates(t *testing.T) {
	t.Parallel()
	first := timestamppb.New(decidertest.Now)
	s := scenario(t).Given(&eventv1.SessionPrepared{StartsAt: first}, &eventv1.SessionDescribed{}, opened, &eventv1.VoteBegun{Decision: "d"}, &eventv1.SessionCorrected{OpenedAt: first}).State()
	if len(s.Votes) != 1 || len(s.MovedFrom) != 1 {
		t.Errorf("got the votes %v and the earlier dates %v, want one of each", s.Votes, s.MovedFrom)
	}
}

func TestImportWithoutEndIsPastAfterItsDay(t *testing.T) {
	t.Parallel()

	noon := time.Date(2026, time.March, 5, 11, 0, 0, 0, time.UTC)
	midnight, later := noon.Add(12*time.Hour), noon.AddDate(0, 1, 0)
	fact := func(by eventv1.Capacity, at time.Time, event proto.Message) decider.Fact {
		return decider.Fact{Actor: &eventv1.Actor{Capacity: by}, Event: decidertest.At(at, event)}
	}
	const file, person = eventv1.Capacity_CAPACITY_IMPORT, eventv1.Capacity_CAPACITY_FACILITATOR
	imported := fact(file, noon, &eventv1.SessionOpened{})
	corrected := fact(file, noon, &eventv1.SessionCorrected{OpenedAt: timestamppb.New(noon)})
	entry := fact(person, later, &eventv1.AgendaSet{})
	reopened := []decider.Fact{imported, fact(file, noon, &eventv1.SessionClosed{}), fact(person, noon, &eventv1.SessionReopened{})}

	for name, c := range map[string]struct {
		facts []decider.Fact
		now   time.Time
		want  session.Phase
	}{
		"on its day":                {[]decider.Fact{imported}, midnight.Add(-time.Second), session.Open},
		"at midnight in Italy":      {[]decider.Fact{imported}, midnight, session.Closed},
		"an evening after midnight": {[]decider.Fact{fact(file, midnight.Add(-time.Hour), &eventv1.SessionOpened{})}, midnight, session.Open},
		"corrected":                 {[]decider.Fact{imported, corrected}, later, session.Closed},
		"on the day of an entry":    {[]decider.Fact{imported, entry}, later, session.Open},
		"after that day":            {[]decider.Fact{imported, entry}, later.AddDate(0, 0, 1), session.Closed},
		"held in Tavolo":            {[]decider.Fact{fact(person, noon, &eventv1.SessionOpened{}), corrected}, later, session.Open},
		"reopened":                  {reopened, later, session.Open},
	} {
		s := &session.State{Phase: session.Prepared}
		for _, f := range c.facts {
			session.Evolve(s, f)
		}
		if got := s.PhaseAt(c.now); got != c.want || s.Phase != session.Open || got == session.Closed && s.Forgotten(c.now) {
			t.Errorf("%s: shown as %v, phase %v, forgotten %t; want %v and open", name, got, s.Phase, s.Forgotten(c.now), c.want)
		}

		session.Evolve(s, fact(file, noon, &eventv1.ParticipantSeated{Participant: "ada"}))
		if leaves := s.Leave("ada", timestamppb.New(c.now)) != nil; leaves != (c.want == session.Open) {
			t.Errorf("%s: the end of a membership records a departure: %t", name, leaves)
		}
	}
}
