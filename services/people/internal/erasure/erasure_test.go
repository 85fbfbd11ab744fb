package erasure_test

import (
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/peoplecall"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	. "tavolo/services/people/internal/peopletest"
)

func requestErasure(s *Server, req *peoplev1.AskToForgetRequest) (due time.Time) {
	s.T.Helper()
	return Must(s, peoplecall.RequestErasure, req).DueAt.AsTime()
}

func ownRequest(person Person) *peoplev1.AskToForgetRequest {
	return &peoplev1.AskToForgetRequest{Account: person.Account, Here: person.Device}
}

func cancelErasure(s *Server, person Person) error {
	return Try(s, peoplecall.CancelErasure, &peoplev1.StayRequest{Account: person.Account})
}

func beginErasures(s *Server) []*peoplev1.Leaving {
	s.T.Helper()
	return Must(s, peoplecall.BeginErasures, &peoplev1.LeavingRequest{}).People
}

func seats(participants ...string) (seats []*peoplev1.Seat) {
	for _, participant := range participants {
		seats = append(seats, &peoplev1.Seat{Workspace: "dsm", Initiative: "orari", Participant: participant})
	}
	return seats
}

// wantErased checks that no file except the list contains the id of an account.
func wantErased(s *Server, account string) {
	s.T.Helper()
	for name, content := range s.Files() {
		WantEqual(s.T, name+" has the erased account", name != "forgotten" && strings.Contains(content, account), false)
	}
}

// An erasure can be cancelled for a week. After that the person is signed out, and the erasure completes even after a
// crash.
func TestErasureCanBeCancelledForAWeek(t *testing.T) {
	t.Parallel()
	s, _, dina := StartWithGroup(t)
	Must(s, peoplecall.RecordRightUse,
		&peoplev1.RightUsedRequest{Account: dina.Account, Workspace: "dsm", Initiative: "orari"})

	due := s.Now().Add(Week)
	WantEqual(t, "due time", requestErasure(s, ownRequest(dina)), due)
	WantEqual(t, "due time in her view", s.Me(dina.Device).ForgottenAt.AsTime(), due)
	s.AdvanceClock(Week / 2)
	WantEqual(t, "due time of a repeated request", requestErasure(s, ownRequest(dina)), due)

	NoError(t, cancelErasure(s, dina))
	s.AdvanceClock(Week)
	WantLen(t, "erasures after cancelling", beginErasures(s), 0)
	WantEqual(t, "due time in her view after cancelling", s.Me(dina.Device).ForgottenAt, nil)

	requestErasure(s, ownRequest(dina))
	WantLen(t, "erasures before their time", beginErasures(s), 0)
	s.AdvanceClock(Week)
	begun := WantLen(t, "erasures after a week", beginErasures(s), 1)
	WantEqual(t, "erased seats", begun[0].Seats, seats(Pseudonym(dina)))
	WantEqual(t, "account on her device", s.Identify("Dina").Account, "")
	WantCode(t, cancelErasure(s, dina), "account/forgetting-begun")

	backup := s.Files()
	s.SetClock(StartTime) // a crash, after which the clock is behind
	s.Restart()
	WantEqual(t, "erasures after a restart", beginErasures(s), begun)

	for range 2 {
		Must(s, peoplecall.CompleteErasure, &peoplev1.ForgetRequest{Id: begun[0].Id})
	}
	wantErased(s, dina.Account)
	s.Stop()
	WantLacks(t, "log", s.Log.String(), "Dina")

	delete(backup, "forgotten") // restore an older copy, except for the list of erased people
	for name, content := range backup {
		s.WriteFile(name, content)
	}
	s.Restart()
	wantErased(s, dina.Account)
	WantEqual(t, "the erasure is repeated", WantLen(t, "erasures after a restore", beginErasures(s), 1)[0].Again, true)
}

func TestErasureByOthersShowsItsReason(t *testing.T) {
	t.Parallel()
	s, elena, dina := StartWithGroup(t)
	req := &peoplev1.AskToForgetRequest{
		Workspace: "dsm", Initiative: "orari", Participant: Pseudonym(dina),
		Actor: &eventv1.Actor{Participant: Pseudonym(elena)},
	}
	WantCode(t, Try(s, peoplecall.RequestErasure, req), "account/reason-missing")

	req.Reason = "Lettera del 3 marzo"
	due := requestErasure(s, req)
	WantEqual(t, "due time in her view", s.Me(dina.Device).ForgottenAt.AsTime(), due)
	WantEqual(t, "reason in her view", s.Me(dina.Device).ForgottenBecause, req.Reason)

	NoError(t, cancelErasure(s, dina))
	s.AdvanceClock(Week)
	WantLen(t, "erasures after cancelling", beginErasures(s), 0)

	WantCode(t, Try(s, peoplecall.RequestErasure, ownRequest(s.Identify("Giulia"))), "account/runs-everything")

	withoutAccount := &peoplev1.AskToForgetRequest{
		Workspace: "dsm", Initiative: "orari", Participant: NewID(), Reason: "Verbale di carta", AtOnce: true,
	}
	requestErasure(s, withoutAccount)
	begun := WantLen(t, "erasures at once", beginErasures(s), 1)[0]
	WantEqual(t, "erasure of a seat without an account", begun,
		&peoplev1.Leaving{Id: begun.Id, Seats: seats(withoutAccount.Participant), Reason: withoutAccount.Reason})
}

// Inactive people get a notice when the department's retention period ends. They keep their account by opening
// Tavolo within a month. Administrators of the department are never inactive.
func TestInactivePersonHasAMonthToReturn(t *testing.T) {
	t.Parallel()
	const reason, returnPeriod = "Registro, n. 7", 30 * Day
	s, elena, dina := StartWithGroup(t)
	withoutAccount := NewID()
	everyone := seats(Pseudonym(elena), Pseudonym(dina), withoutAccount)

	// schedule reports seats without entries in the log for a year, and returns how many people get a notice.
	schedule := func(idle []*peoplev1.Seat) uint32 {
		since := timestamppb.New(s.Now().AddDate(-1, 0, 0))
		return Must(s, peoplecall.ScheduleInactive,
			&peoplev1.UnusedRequest{Workspace: "dsm", Seats: idle, Since: since, Reason: reason}).Told
	}
	erasureOfDina := func() *peoplev1.Leaving {
		for _, erasure := range beginErasures(s) {
			if erasure.Seats[0].Participant == Pseudonym(dina) {
				return erasure
			}
		}
		return nil
	}

	WantEqual(t, "notices on the first day, for the seat without an account", schedule(everyone), 1)
	for range 10 {
		s.AdvanceClock(40 * Day)
		s.Identify("Elena") // she opens Tavolo without contributing
		beginErasures(s)
	}

	WantEqual(t, "notices after a year, for Dina", schedule(everyone), 1)
	WantEqual(t, "notices of the next check", schedule(everyone), 0)
	if me := s.Me(dina.Device); me.Account != "" && (me.ForgottenAt == nil || !me.ForgottenUnused) {
		t.Errorf("Dina's view = %v, want an erasure for inactivity", me)
	}

	schedule(seats(Pseudonym(elena), withoutAccount)) // Dina spoke in a meeting
	s.AdvanceClock(returnPeriod)
	WantEqual(t, "her erasure after she returned", erasureOfDina(), nil)

	schedule(everyone)
	s.AdvanceClock(returnPeriod)
	erasure := erasureOfDina()
	WantEqual(t, "her erasure after she stayed away", erasure,
		&peoplev1.Leaving{Id: erasure.GetId(), Seats: seats(Pseudonym(dina)), Unused: true, Reason: reason})
}

// An incorrect year in the system clock must not erase the people of a whole department.
func TestErasuresPauseAfterTheClockJumpsAhead(t *testing.T) {
	t.Parallel()
	const year = 365 * Day
	s, _, dina := StartWithGroup(t)

	wantAfter := func(jump time.Duration, when string, paused bool, erasures int) {
		t.Helper()
		s.AdvanceClock(jump)
		resp := Must(s, peoplecall.ScheduleInactive, &peoplev1.UnusedRequest{Workspace: "dsm"})
		WantEqual(t, "paused "+when, resp.Held, paused)
		WantLen(t, "erasures "+when, beginErasures(s), erasures)
	}

	wantAfter(0, "at the first start", false, 0)
	requestErasure(s, ownRequest(dina))
	wantAfter(year, "after a jump", true, 0)
	wantAfter(2*time.Hour, "two hours later", true, 0)
	wantAfter(-year, "after the clock was corrected", false, 0)

	wantAfter(year, "after another jump", true, 0)
	s.Restart()
	wantAfter(time.Hour, "after a restart", true, 0)
	wantAfter(Week, "a week later", false, 1)
}

func TestAdministratorsCancelOnlyWhatOthersRequested(t *testing.T) {
	t.Parallel()
	s, elena, dina := StartWithGroup(t)
	ownDue := requestErasure(s, ownRequest(elena))
	s.AdvanceClock(Day)
	due := requestErasure(s,
		&peoplev1.AskToForgetRequest{Workspace: "dsm", Initiative: "orari", Participant: Pseudonym(dina), Reason: "Lettera"})

	list := func(initiative string) []*apiv1.PlannedErasure {
		return Must(s, peoplecall.ListErasures, &apiv1.ListErasuresRequest{Workspace: "dsm", Initiative: initiative}).Erasures
	}
	planned := WantLen(t, "planned erasures", list("orari"), 2)
	WantEqual(t, "planned erasures", planned, []*apiv1.PlannedErasure{
		{Id: planned[0].Id, Participant: Pseudonym(elena), DueAt: timestamppb.New(ownDue)},
		{Id: planned[1].Id, Participant: Pseudonym(dina), DueAt: timestamppb.New(due), Cancellable: true},
	})
	WantLen(t, "planned erasures of another group", list("cucina"), 0)

	cancel := func(workspace, id string) error {
		return Try(s, peoplecall.CancelOthersErasure, &apiv1.CancelErasureRequest{Workspace: workspace, Id: id})
	}
	WantCode(t, cancel("dsm", planned[0].Id), "account/erasure-unknown")
	WantCode(t, cancel("", planned[0].Id), "account/erasure-unknown")
	WantCode(t, cancel("other", planned[1].Id), "account/erasure-unknown")
	NoError(t, cancel("dsm", planned[1].Id))

	s.Restart()
	s.AdvanceClock(Week)
	WantEqual(t, "erased seats", WantLen(t, "erasures", beginErasures(s), 1)[0].Seats, seats(Pseudonym(elena)))
}
