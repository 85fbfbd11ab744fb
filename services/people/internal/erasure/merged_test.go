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
	wantErasedSeats(s, want...)
}

// wantErasedSeats completes the erasures that are due.
func wantErasedSeats(s *Server, want ...string) {
	s.T.Helper()

	var erased []*peoplev1.Seat
	for _, erasure := range beginErasures(s) {
		erased = append(erased, erasure.Seats...)
		Must(s, peoplecall.CompleteErasure, &peoplev1.ForgetRequest{Id: erasure.Id})
	}
	WantEqual(s.T, "seats to erase", erased, seats(want...))
}

// startTwoPhones has a merge that neither account has confirmed.
func startTwoPhones(t *testing.T) (s *Server, first, second Person) {
	t.Parallel()
	s, _, first = StartWithGroup(t)
	second = s.Join("link", "Ugo")
	merge(s, Pseudonym(second), Pseudonym(first))
	return s, first, second
}

func confirmMerge(s *Server, by, other Person) {
	Must(s, peoplecall.ConfirmSeat, &peoplev1.KnowSeatRequest{
		Account: by.Account, Here: by.Device,
		Seat: &apiv1.KnowSeatRequest{Workspace: "dsm", Initiative: "orari", Participant: Pseudonym(other)},
	})
}

func wantAccountWithoutSeat(s *Server, device string, holder Person) {
	s.T.Helper()
	identity := s.Identify(device)
	WantEqual(s.T, "account", identity.Account, holder.Account)
	WantLen(s.T, "memberships", identity.Memberships, 0)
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

func TestErasureCoversTheSeatOfALostPhone(t *testing.T) {
	s, lost, found := startTwoPhones(t)
	due := requestErasure(s, ownRequest(found))

	view := s.Me(lost.Device)
	WantEqual(t, "due time on the other phone", view.ForgottenAt.AsTime(), due)
	WantEqual(t, "only its seat", view.ForgottenSeat, true)
	listed := Must(s, peoplecall.ListErasures, &apiv1.ListErasuresRequest{Workspace: "dsm", Initiative: "orari"}).Erasures
	other := WantLen(t, "planned erasures", listed, 2)[1]
	WantEqual(t, "what administrators read", []any{other.Participant, other.Merged, other.Cancellable}, []any{Pseudonym(lost), true, true})

	wantDueSeats(s, Pseudonym(found), Pseudonym(lost))
	wantAccountWithoutSeat(s, "Dina", lost)

	s.Restart()
	beginErasures(s)
	wantAccountWithoutSeat(s, "Dina", lost)
}

func TestOnlyItsOwnConfirmationErasesAnAccount(t *testing.T) {
	for name, isConfirmedByIt := range map[string]bool{"by the other account": true, "by the one that asks": false} {
		t.Run(name, func(t *testing.T) {
			s, asking, other := startTwoPhones(t)
			if confirmMerge(s, asking, other); isConfirmedByIt {
				confirmMerge(s, other, asking)
			}

			requestErasure(s, ownRequest(asking))
			wantDueSeats(s, Pseudonym(asking), Pseudonym(other))
			WantEqual(t, "the other account stays", s.Identify("Ugo").Account == other.Account, !isConfirmedByIt)
		})
	}
}

func TestMergedFacilitatorKeepsHerRight(t *testing.T) {
	s, asking, other := startTwoPhones(t)
	s.Stop()
	s.Exec("accounts.db", `UPDATE membership SET may = ? WHERE account = ?`, apiv1.Grant_GRANT_FACILITATE, other.Account)
	s.Restart()

	requestErasure(s, ownRequest(asking))
	wantDueSeats(s, Pseudonym(asking), Pseudonym(other))
	kept := WantLen(t, "memberships", s.Identify("Ugo").Memberships, 1)[0]
	WantEqual(t, "her right and seat", []any{kept.Grant, kept.Participant}, []any{apiv1.Grant_GRANT_FACILITATE, ""})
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

func TestLaterMergeGetsItsOwnWeek(t *testing.T) {
	for name, isSplit := range map[string]bool{"and is erased": false, "and a split spares it": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, _, dina := StartWithGroup(t)
			listed := s.Enrol("orari", "u9")[0]
			due := requestErasure(s, requestFor(listed))

			s.AdvanceClock(3 * Day)
			merge(s, Pseudonym(dina), listed)
			ownDue := s.Now().Add(Week)
			WantEqual(t, "due time of the repeated request", requestErasure(s, requestFor(listed)), due)

			s.AdvanceClock(4 * Day)
			wantErasedSeats(s, listed)
			WantEqual(t, "due time on her phone", s.Me(dina.Device).ForgottenAt.AsTime(), ownDue)

			if isSplit {
				split(s)
				wantDueSeats(s)
			} else {
				wantDueSeats(s, Pseudonym(dina))
			}
		})
	}
}

func TestConfirmationAfterTheRequestSparesTheAccount(t *testing.T) {
	s, asking, other := startTwoPhones(t)
	requestErasure(s, ownRequest(asking))

	s.AdvanceClock(6 * Day)
	confirmMerge(s, other, asking)
	s.AdvanceClock(Day)
	wantErasedSeats(s, Pseudonym(asking), Pseudonym(other))
	wantAccountWithoutSeat(s, "Ugo", other)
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
	wantDueSeats(s, Pseudonym(dina), listed, Pseudonym(ugo))

	Must(s, peoplecall.SetMerged, merges)
	requestErasure(s, requestFor(listed))
	wantDueSeats(s, listed)
}

func TestHolderStopsOnlyTheErasureOfHerSeat(t *testing.T) {
	s, asking, other := startTwoPhones(t)
	requestErasure(s, ownRequest(asking))

	stay := Must(s, peoplecall.CancelErasure, &peoplev1.StayRequest{Account: other.Account})
	WantEqual(t, "seats that the gateway must split", stay.MergedSeats, seats(Pseudonym(other)))
	split(s)
	wantDueSeats(s, Pseudonym(asking))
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
