package erasure_test

import (
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/peoplecall"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people"
	. "tavolo/services/people/internal/peopletest"
)

// startMerged returns a seat that a facilitator listed, and its person, who has joined later on her phone.
func startMerged(t *testing.T) (s *Server, listed string, dina Person) {
	t.Parallel()
	s, _, dina = StartWithGroup(t)
	listed = s.Enrol("orari", "u9")[0]
	merge(s, Pseudonym(dina), listed)
	return s, listed, dina
}

func merge(s *Server, duplicate, first string) {
	Must(s, peoplecall.SetMerged,
		&peoplev1.SetMergedRequest{Workspace: "dsm", Initiative: "orari", Merged: map[string]string{duplicate: first}})
}

func requestFor(participant string) *peoplev1.AskToForgetRequest {
	return &peoplev1.AskToForgetRequest{Workspace: "dsm", Initiative: "orari", Participant: participant, Reason: "Lettera"}
}

func wantDueSeats(s *Server, want ...string) {
	s.T.Helper()
	s.AdvanceClock(Week)
	WantEqual(s.T, "seats to erase", WantLen(s.T, "erasures", beginErasures(s), 1)[0].Seats, seats(want...))
}

func TestOwnErasureCoversTheListedSeat(t *testing.T) {
	s, listed, dina := startMerged(t)
	requestErasure(s, ownRequest(dina))
	wantDueSeats(s, Pseudonym(dina), listed)
}

func TestErasureOfTheListedSeatReachesHerPhone(t *testing.T) {
	s, listed, dina := startMerged(t)
	due := requestErasure(s, requestFor(listed))
	WantEqual(t, "due time on her phone", s.Me(dina.Device).ForgottenAt.AsTime(), due)
	wantDueSeats(s, listed, Pseudonym(dina))
}

func TestErasureCoversTwoSeatsWithoutAccounts(t *testing.T) {
	t.Parallel()
	s := StartWithLink(t)
	both := s.Enrol("orari", "u8", "u9")
	merge(s, both[1], both[0])

	onlyDuplicate := &peoplev1.UnusedRequest{Workspace: "dsm", Since: timestamppb.New(s.Now()), Seats: seats(both[1])}
	WantEqual(t, "erasures of a person who comes under her first seat", Must(s, peoplecall.ScheduleInactive, onlyDuplicate).Told, 0)

	requestErasure(s, requestFor(both[1]))
	wantDueSeats(s, both[1], both[0])
}

func TestErasureSparesASeatThatHasNotConfirmed(t *testing.T) {
	t.Parallel()
	s, _, dina := StartWithGroup(t)
	ugo := s.Join("link", "Ugo")
	merge(s, Pseudonym(ugo), Pseudonym(dina))

	requestErasure(s, ownRequest(ugo))
	wantDueSeats(s, Pseudonym(ugo))
}

func split(s *Server) {
	Must(s, peoplecall.SetMerged, &peoplev1.SetMergedRequest{Workspace: "dsm", Initiative: "orari"})
}

func TestSplitSparesTheOtherPerson(t *testing.T) {
	s, listed, dina := startMerged(t)
	requestErasure(s, requestFor(listed))
	split(s)

	WantEqual(t, "due time on her phone", s.Me(dina.Device).ForgottenAt, nil)
	wantDueSeats(s, listed)
}

func TestMergeAfterTheRequestAddsNoOne(t *testing.T) {
	t.Parallel()
	s, _, dina := StartWithGroup(t)
	listed := s.Enrol("orari", "u9")[0]
	requestErasure(s, requestFor(listed))

	s.AdvanceClock(Day)
	merge(s, Pseudonym(dina), listed)
	wantDueSeats(s, listed)
}

func TestRepeatedRequestCoversALaterMerge(t *testing.T) {
	t.Parallel()
	s, _, dina := StartWithGroup(t)
	listed := s.Enrol("orari", "u9")[0]
	requestErasure(s, requestFor(listed))

	s.AdvanceClock(Day)
	merge(s, Pseudonym(dina), listed)
	due := requestErasure(s, requestFor(listed))
	WantEqual(t, "due time", due, s.Now().Add(Week))
	WantEqual(t, "due time on her phone", s.Me(dina.Device).ForgottenAt.AsTime(), due)
	wantDueSeats(s, listed, Pseudonym(dina))
}

func TestConfirmationAfterTheRequestAddsNoOne(t *testing.T) {
	t.Parallel()
	s, _, dina := StartWithGroup(t)
	ugo := s.Join("link", "Ugo")
	merge(s, Pseudonym(ugo), Pseudonym(dina))
	requestErasure(s, ownRequest(dina))

	s.AdvanceClock(Day)
	Must(s, peoplecall.ConfirmSeat, &peoplev1.KnowSeatRequest{
		Account: dina.Account, Here: dina.Device,
		Seat: &apiv1.KnowSeatRequest{Workspace: "dsm", Initiative: "orari", Participant: Pseudonym(ugo)},
	})
	wantDueSeats(s, Pseudonym(dina))
}

func proveMerge(s *Server, duplicate, first string) {
	Must(s, peoplecall.SetMerged, &peoplev1.SetMergedRequest{
		Workspace: "dsm", Initiative: "orari", Merged: map[string]string{duplicate: first}, Proved: []string{duplicate},
	})
}

func TestRequestFollowsALaterProvedMerge(t *testing.T) {
	t.Parallel()
	s := StartWithLink(t)
	both := s.Enrol("orari", "u8", "u9")
	requestErasure(s, requestFor(both[0]))

	s.AdvanceClock(Day)
	proveMerge(s, both[1], both[0])
	wantDueSeats(s, both...)
}

func TestRequestBeforeARestoreFollowsNoMerge(t *testing.T) {
	t.Parallel()
	for name, join := range map[string]func(*Server, string, string){"by a facilitator": merge, "proved": proveMerge} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := StartWithLink(t)
			both := s.Enrol("orari", "u8", "u9")
			join(s, both[1], both[0])
			requestErasure(s, requestFor(both[0]))

			s.Stop()
			nothing := func(string, string) bool { return false }
			OK(people.EndLostSeats(t.Context(), s.Dir, people.Lost{Group: nothing, Participant: nothing}))(t)
			s.Restart()
			wantDueSeats(s, both[0])
		})
	}
}

func TestErasedSeatJoinsNoOthers(t *testing.T) {
	t.Parallel()
	s, _, dina := StartWithGroup(t)
	listed, ugo := s.Enrol("orari", "u9")[0], s.Join("link", "Ugo")
	merges := &peoplev1.SetMergedRequest{
		Workspace: "dsm", Initiative: "orari", Merged: map[string]string{listed: Pseudonym(dina), Pseudonym(ugo): Pseudonym(dina)},
	}
	Must(s, peoplecall.SetMerged, merges)
	requestErasure(s, ownRequest(dina))
	s.AdvanceClock(Week)
	Must(s, peoplecall.CompleteErasure, &peoplev1.ForgetRequest{Id: beginErasures(s)[0].Id})

	Must(s, peoplecall.SetMerged, merges)
	WantEqual(t, "Ugo's seat", Pseudonym(s.Identify("Ugo")), Pseudonym(ugo))
	requestErasure(s, requestFor(listed))
	wantDueSeats(s, listed)
}

func TestHerPhoneCancelsTheErasureOfHerListedSeat(t *testing.T) {
	s, listed, dina := startMerged(t)
	requestErasure(s, requestFor(listed))
	NoError(t, cancelErasure(s, dina))

	s.AdvanceClock(Week)
	WantLen(t, "erasures", beginErasures(s), 0)
}

// A restore brings back a merge that was undone before the erasure.
func TestRepeatedErasureFollowsNoMerge(t *testing.T) {
	s, listed, dina := startMerged(t)
	split(s)
	requestErasure(s, requestFor(listed))
	s.AdvanceClock(Week)
	Must(s, peoplecall.CompleteErasure, &peoplev1.ForgetRequest{Id: beginErasures(s)[0].Id})

	s.Stop()
	s.Exec("accounts.db", `INSERT INTO merged VALUES ('dsm', 'orari', ?, ?, 1, 0)`, Pseudonym(dina), listed)
	s.Restart()
	wantDueSeats(s, listed)
	WantEqual(t, "her right", s.Identify("Dina").Memberships[0].Grant, TakePart)
}

func TestUnconfirmedMergeKeepsTheFirstSeatActive(t *testing.T) {
	t.Parallel()
	s, _, lostPhone := StartWithGroup(t)
	s.AdvanceClock(200 * Day)
	since := timestamppb.New(s.Now().Add(-Day))
	s.Invite("new link", TakePart, "orari", 1)
	newPhone := s.Join("new link", "Dina di nuovo")
	merge(s, Pseudonym(newPhone), Pseudonym(lostPhone))

	silent := &peoplev1.UnusedRequest{Workspace: "dsm", Since: since, Seats: seats(Pseudonym(lostPhone), Pseudonym(newPhone))}
	WantEqual(t, "erasures for inactivity", Must(s, peoplecall.ScheduleInactive, silent).Told, 0)
}
