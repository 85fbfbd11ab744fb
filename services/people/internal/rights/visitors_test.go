package rights_test

import (
	"testing"

	"tavolo/pkg/bus/call/peoplecall"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	. "tavolo/services/people/internal/peopletest"
)

func visitor(s *Server, person Person) *peoplev1.VisitorResponse {
	s.T.Helper()
	return Must(s, peoplecall.Visitor, &peoplev1.VisitorRequest{Account: person.Account, Workspace: "dsm", Initiative: "orari"})
}

func inviteToRead(s *Server, giver Person, secret string) {
	s.T.Helper()
	Must(s, peoplecall.Invite, &peoplev1.InviteRequest{
		Account: giver.Account, Secret: Hash(secret), Code: Hash("code " + secret),
		Invitation: &apiv1.InviteRequest{Workspace: "dsm", Grant: Read, Hours: 1},
	})
}

func TestRightRemembersWhoGaveIt(t *testing.T) {
	t.Parallel()
	s, elena, dina := StartWithGroup(t)
	giverOf := func(person Person) string {
		resp := visitor(s, person)
		if resp.GivenByOperator {
			return "the operator"
		}
		return resp.GiverName
	}

	s.Invite("operator's", Read, "", 0)
	eva := s.Join("operator's", "Eva")
	WantEqual(t, "giver by the operator's invitation", giverOf(eva), "the operator")

	s.Exec("accounts.db", `DELETE FROM right_giver`)
	WantEqual(t, "giver of an older right", giverOf(eva), "")

	inviteToRead(s, elena, "Elena's")
	s.Enter(EnterForm{Secret: "Elena's", Token: "Eva"})
	WantEqual(t, "giver after a new invitation", giverOf(eva), "Elena")

	s.Invite("lead all", Facilitate, "", 0)
	ugo := s.Join("lead all", "Ugo")
	Must(s, peoplecall.SetGrant, &peoplev1.SetGrantRequest{
		Account: dina.Account, Own: Administer, OwnInWorkspace: Administer,
		Change: &apiv1.SetGrantRequest{Workspace: "dsm", Account: ugo.Account, Grant: Read},
	})
	WantEqual(t, "giver of a changed right", giverOf(ugo), "Dina")
}

func TestLostRightToLeadIsRemembered(t *testing.T) {
	t.Parallel()
	s, _, dina := StartWithGroup(t)
	s.Invite("lead all", Facilitate, "", 0)
	s.Invite("read", Read, "", 0)
	lowered, withdrawn, eva := s.Join("lead all", "Ugo"), s.Join("lead all", "Vera"), s.Join("read", "Eva")

	OK(setGrant(s, Administer, "", lowered.Account, Read))(t)
	for _, person := range []Person{withdrawn, eva} {
		Must(s, peoplecall.WithdrawRight, &apiv1.WithdrawRightRequest{Workspace: "dsm", Account: person.Account})
	}
	OK(setGrant(s, Administer, "orari", dina.Account, 0))(t)

	WantEqual(t, "end of a lowered right", visitor(s, lowered).LedUntil.AsTime(), s.Now())
	WantEqual(t, "end of a withdrawn right", visitor(s, withdrawn).LedUntil.AsTime(), s.Now())
	WantEqual(t, "end of an evaluator's lead", visitor(s, eva).LedUntil, nil)
	WantEqual(t, "a former member had a seat", visitor(s, dina).Seated, true)
}

func TestErasingAnAccountDestroysItsNameUnderVisits(t *testing.T) {
	t.Parallel()
	s, _, dina := StartWithGroup(t)
	inviteToRead(s, dina, "read")
	eva := s.Join("read", "Eva")

	signature, commit := visitor(s, eva), NewID()
	open := &peoplev1.OpenRequest{Workspace: "dsm"}
	for _, sealed := range Must(s, peoplecall.Seal, &peoplev1.SealRequest{Workspace: "dsm", Words: []*peoplev1.Words{
		{Subject: signature.Pseudonym, Commit: commit, Field: "f", Text: signature.Name},
		{Subject: signature.Giver, Commit: commit, Field: "f", Text: signature.GiverName},
	}}).Sealed {
		open.Words = append(open.Words, &peoplev1.SealedWords{Commit: commit, Field: "f", Sealed: sealed})
	}
	names := func() []string {
		words := Must(s, peoplecall.Open, open).Words
		return []string{words[0].Text, words[1].Text}
	}
	erase := func(person Person) {
		Must(s, peoplecall.RequestErasure, &peoplev1.AskToForgetRequest{Account: person.Account, Here: person.Device})
		s.AdvanceClock(Week)
		for _, begun := range Must(s, peoplecall.BeginErasures, &peoplev1.LeavingRequest{}).People {
			Must(s, peoplecall.CompleteErasure, &peoplev1.ForgetRequest{Id: begun.Id})
		}
	}

	WantEqual(t, "names", names(), []string{"Eva", "Dina"})
	erase(dina)
	WantEqual(t, "names after the giver's erasure", names(), []string{"Eva", ""})
	WantEqual(t, "signature of a later visit", visitor(s, eva), &peoplev1.VisitorResponse{Pseudonym: signature.Pseudonym, Name: "Eva"})

	backup := s.Files()
	erase(eva)
	WantEqual(t, "names after her own erasure", names(), []string{"", ""})

	s.Stop()
	delete(backup, "forgotten") // restore an older copy, except for the list of erased people
	for name, content := range backup {
		s.WriteFile(name, content)
	}
	s.Restart()
	WantEqual(t, "names after a restore", names(), []string{"", ""})
}
