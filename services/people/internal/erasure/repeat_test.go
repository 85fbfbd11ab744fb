package erasure_test

import (
	"testing"

	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/privacy/erasurelist"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	. "tavolo/services/people/internal/peopletest"
)

// backUp returns a function that restores the present files, except for the list of erasures.
func backUp(s *Server) (restore func()) {
	s.Stop()
	files := s.Files()
	delete(files, erasurelist.FileName)
	s.Restart()

	return func() {
		s.Stop()
		for name, content := range files {
			s.WriteFile(name, content)
		}
		s.Restart()
	}
}

func TestRequestAndCancellationOutlastARestore(t *testing.T) {
	t.Parallel()
	s, _, dina := StartWithGroup(t)

	beforeRequest := backUp(s)
	due := requestErasure(s, ownRequest(dina))
	beforeRequest()
	WantEqual(t, "due time after a restore", s.Me(dina.Device).ForgottenAt.AsTime(), due)

	beforeCancellation := backUp(s)
	NoError(t, cancelErasure(s, dina))
	beforeCancellation()
	s.AdvanceClock(Week)
	WantLen(t, "erasures after a cancellation and a restore", beginErasures(s), 0)

	requestErasure(s, ownRequest(dina))
	s.AdvanceClock(Week)
	begun := WantLen(t, "erasures after a second request", beginErasures(s), 1)
	s.SetClock(StartTime)
	beforeRequest()
	WantEqual(t, "account on her device", s.Identify("Dina").Account, "")
	WantEqual(t, "erasures after an interruption and a restore", beginErasures(s), begun)
}

func TestErasureInOneWorkspaceSparesALaterMembership(t *testing.T) {
	t.Parallel()
	s, _, dina := StartWithGroup(t)
	Must(s, peoplecall.MakeAdmin, &peoplev1.BelongRequest{Account: dina.Account, Workspace: "other"})
	requestErasure(s, &peoplev1.AskToForgetRequest{
		Workspace: "dsm", Initiative: "orari", Participant: Pseudonym(dina), Reason: "Lettera", AtOnce: true,
	})
	Must(s, peoplecall.CompleteErasure, &peoplev1.ForgetRequest{Id: WantLen(t, "erasures", beginErasures(s), 1)[0].Id})

	s.AdvanceClock(Day)
	Must(s, peoplecall.MakeAdmin, &peoplev1.BelongRequest{Account: dina.Account, Workspace: "dsm"})
	s.Restart()
	for _, membership := range WantLen(t, "memberships", s.Identify("Dina").Memberships, 2) {
		WantEqual(t, "grant in "+membership.Workspace, membership.Grant, apiv1.Grant_GRANT_ADMINISTER)
	}
}
