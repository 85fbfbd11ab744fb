package signin_test

import (
	"testing"
	"time"

	"tavolo/internal/transport/call/peoplecall"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	. "tavolo/services/people/internal/peopletest"
)

func expel(s *Server, person Person, device string) error {
	return Try(s, peoplecall.ExpelIntruder,
		&peoplev1.SignOutRequest{Account: person.Account, Here: person.Device, Device: device})
}

func TestExpellingEndsTheWordsAndFurtherDevices(t *testing.T) {
	t.Parallel()
	s, _, dina := StartWithGroup(t)
	NoError(t, setWords(s, dina, "six words"))
	s.AdvanceClock(time.Hour)
	OK(useWords(s, "six words", "", "intruder"))(t)
	intruder := s.Identify("intruder")

	s.AdvanceClock(time.Hour)
	second := OK(useWords(s, "six words", "", "second"))(t).Device
	NoError(t, approve(s, intruder, second))
	WantCode(t, expel(s, intruder, dina.Device), "account/device-unknown")

	NoError(t, expel(s, dina, intruder.Device))
	for token, want := range map[string]string{"intruder": "", "second": "", "Dina": dina.Account} {
		WantEqual(t, "account on the device "+token, s.Identify(token).Account, want)
	}
	WantCode(t, ErrorOf(useWords(s, "six words", "", "again")), "account/words-unknown")
}

func TestExpellingEndsTheCardOrTheWordsMadeWithIt(t *testing.T) {
	t.Parallel()
	for _, makesWords := range []bool{false, true} {
		s, elena, dina := StartWithGroup(t)
		NoError(t, setWords(s, dina, "her words"))
		Must(s, peoplecall.KeepCard, &peoplev1.KeepCardRequest{
			By: elena.Account, Secret: Hash("card"),
			Card: &apiv1.MakeCardRequest{Workspace: "dsm", Initiative: "orari", Participant: Pseudonym(dina)},
		})

		s.AdvanceClock(time.Hour)
		device := OK(useWords(s, "card", "", "intruder"))(t).Device
		if makesWords {
			s.AdvanceClock(2 * Day)
			NoError(t, setWords(s, s.Identify("intruder"), "his words"))
		}

		NoError(t, expel(s, dina, device))
		for _, words := range []string{"card", "his words"} {
			WantCode(t, ErrorOf(useWords(s, words, "", "again")), "account/words-unknown")
		}
		WantEqual(t, "she keeps her own words", s.Me(dina.Device).HasWayBack, !makesWords)
	}
}
