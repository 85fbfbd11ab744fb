package signin_test

import (
	"testing"

	"tavolo/pkg/bus/call/peoplecall"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	. "tavolo/services/people/internal/peopletest"
)

func handOver(s *Server, giver Person, successor string) error {
	return Try(s, peoplecall.HandOver, &peoplev1.HandOverRequest{
		Here: giver.Device, Own: Administer,
		Handover: &apiv1.HandOverRequest{
			Workspace: "dsm", Initiative: "orari", Giver: giver.Account, Successor: successor, Leave: true, Administration: true,
		},
	})
}

func answerHandover(s *Server, person, giver Person, accept bool) error {
	return Try(s, peoplecall.AnswerHandover, &peoplev1.AnswerHandoverRequest{
		Account: person.Account, Here: person.Device,
		Answer: &apiv1.AnswerHandoverRequest{Giver: giver.Account, Accept: accept},
	})
}

func TestInstallationNeedsADeviceThatTheGiverTrusts(t *testing.T) {
	t.Parallel()
	s, elena, dina := StartWithGroup(t)
	giulia, seat := s.Identify("Giulia"), s.Enrol("orari", "u9")[0]
	WantCode(t, handOver(s, giulia, seat), "account/handover-no-way-in")
	NoError(t, confirm(s, giulia, OK(requestRecovery(s, "link", "Bruno", "by Giulia"))(t), seat, false))
	NoError(t, confirm(s, elena, OK(requestRecovery(s, "link", "Bruno", "by Elena"))(t), seat, false))
	s.AdvanceClock(2 * Week)

	WantCode(t, handOver(s, elena, seat), "account/grant-beyond-own")
	NoError(t, handOver(s, giulia, seat))
	WantEqual(t, "successor's grant", s.Identify("by Giulia").Memberships[0].Grant, Facilitate)
	WantEqual(t, "the giver administers meanwhile", s.Identify("Giulia").Administers, true)
	WantCode(t, answerHandover(s, dina, giulia, true), "account/handover-unknown")
	NoError(t, answerHandover(s, dina, giulia, false))
	WantCode(t, answerHandover(s, s.Identify("by Elena"), giulia, true), "account/handover-device")

	NoError(t, answerHandover(s, s.Identify("by Giulia"), giulia, true))
	for token, want := range map[string]bool{"Giulia": false, "by Elena": false, "by Giulia": true} {
		WantEqual(t, token+" administers", s.Identify(token).Administers, want)
	}
	WantEqual(t, "secrets withheld", s.Identify("by Giulia").Memberships[0].SecretsWithheld, true)
}

func TestInstallationSkipsAnotherFacilitatorsMerge(t *testing.T) {
	t.Parallel()
	s, elena, dina := StartWithGroup(t)
	seat := s.Enrol("orari", "u9")[0]
	Must(s, peoplecall.SetMerged, &peoplev1.SetMergedRequest{
		Workspace: "dsm", Initiative: "orari", Merged: map[string]string{Pseudonym(dina): seat}, By: elena.Account,
	})

	WantCode(t, handOver(s, s.Identify("Giulia"), seat), "account/handover-merged")
}

func TestDepartmentPassesWithoutTheGiversOtherGroup(t *testing.T) {
	t.Parallel()
	s, _, dina := StartWithGroup(t)
	s.Invite("department", Administer, "", 0)
	s.Invite("trips", TakePart, "gite", 0)
	rita := s.Join("department", "Rita")
	s.Enter(EnterForm{Secret: "trips", Token: "Rita"})

	NoError(t, handOver(s, rita, Pseudonym(dina)))
	NoError(t, answerHandover(s, rita, rita, false))
	WantCode(t, answerHandover(s, dina, rita, true), "account/handover-unknown")

	NoError(t, handOver(s, rita, Pseudonym(dina)))
	NoError(t, answerHandover(s, dina, rita, true))
	WantEqual(t, "Dina's right", s.Identify("Dina").Memberships[0], &apiv1.Membership{Workspace: "dsm", Grant: Administer})
	WantEqual(t, "Dina has the installation", s.Identify("Dina").Administers, false)
	WantEqual(t, "Rita's other group", WantLen(t, "Rita's rights", s.Identify("Rita").Memberships, 1)[0].Grant, Facilitate)
	for _, secret := range []string{"department", "lead"} {
		WantCode(t, ErrorOf(s.TryEnter(EnterForm{Secret: secret, Token: "Rita"})), "account/invitation-ended")
	}
}
