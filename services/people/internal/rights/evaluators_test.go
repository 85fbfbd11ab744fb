package rights_test

import (
	"testing"

	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	. "tavolo/services/people/internal/peopletest"
)

type grants = map[string]apiv1.Grant

// startWithEvaluators lets Eva, who has no group, and the facilitator Elena evaluate "dsm" and "other".
func startWithEvaluators(t *testing.T) (s *Server, eva, elena, dina Person) {
	t.Helper()
	s, elena, dina = StartWithGroup(t)
	s.Invite("read", Read, "", 0)
	Must(s, peoplecall.Invite, &peoplev1.InviteRequest{
		Secret: Hash("read both"), Code: Hash("code both"),
		Invitation: &apiv1.InviteRequest{Workspace: "dsm", Also: []string{"other"}, Grant: Read, Hours: 1},
	})

	s.Enter(EnterForm{Secret: "read both", Token: "Elena"})
	wantGrants(s, "Elena", grants{"dsm/": Read, "dsm/orari": Facilitate, "other/": Read})
	return s, s.Join("read both", "Eva"), elena, dina
}

func wantRefused(s *Server, form EnterForm, code string) {
	s.T.Helper()
	_, err := s.TryEnter(form)
	WantEqual(s.T, "refusal of "+form.Token, decider.CodeOf(err), code)
}

func namesOf(ended []*apiv1.EndedEvaluation) (names []string) {
	for _, right := range ended {
		names = append(names, right.Name)
	}
	return names
}

// wantTold compares the ended rights on the administrator's start page and in the list of rights.
func wantTold(s *Server, want ...string) {
	s.T.Helper()
	WantEqual(s.T, "the administrator's notices", namesOf(s.Me(s.Identify("Giulia").Device).EndedEvaluations), want)
	list := Must(s, peoplecall.ListRights, &apiv1.ListRightsRequest{Workspace: "dsm"})
	WantEqual(s.T, "ended rights", namesOf(list.EndedEvaluations), want)
}

func TestMemberGetsNoRightToEvaluateHerDepartment(t *testing.T) {
	t.Parallel()
	s, _, _, dina := startWithEvaluators(t)
	s.Invite("guest", Read, "orari", 0)
	s.Join("guest", "Lia")
	OK(setGrant(s, Administer, "orari", s.Join("link", "Olga").Account, 0))(t)

	for _, memberReaderOrFormerMember := range []string{"Dina", "Lia", "Olga"} {
		wantRefused(s, EnterForm{Secret: "read", Token: memberReaderOrFormerMember}, "account/evaluator-in-group")
	}
	wantTold(s)

	s.Enter(EnterForm{Secret: "read both", Token: "Dina"})
	wantGrants(s, "Dina", grants{"dsm/orari": TakePart, "other/": Read})
	wantTold(s, "Dina")

	s.Invite("lead all", Facilitate, "", 0)
	s.Enter(EnterForm{Secret: "lead all", Token: "Dina"})
	_, err := setGrant(s, Administer, "", dina.Account, Read)
	WantEqual(t, "lowering a member's right to that of an evaluator", decider.CodeOf(err), "account/evaluator-in-group")
}

func TestEvaluatorIsAskedBeforeSheJoins(t *testing.T) {
	t.Parallel()
	s, eva, _, dina := startWithEvaluators(t)

	wantRefused(s, EnterForm{Secret: "link", Token: "Eva"}, "account/ends-evaluation")
	for _, grant := range []apiv1.Grant{Read, TakePart, Facilitate} {
		_, err := setGrant(s, Administer, "orari", eva.Account, grant)
		WantEqual(t, "putting her into a group", decider.CodeOf(err), "account/evaluator-not-asked")
	}
	wantGrants(s, "Eva", grants{"dsm/": Read, "other/": Read})
	wantTold(s)

	s.Enter(EnterForm{Secret: "link", Token: "Eva", EndsEvaluation: true})
	wantGrants(s, "Eva", grants{"dsm/orari": TakePart, "other/": Read})
	wantTold(s, "Eva")
	WantEqual(t, "her own notices", namesOf(s.Me(eva.Device).EndedEvaluations), []string{"Eva"})
	WantEqual(t, "a member's notices", namesOf(s.Me(dina.Device).EndedEvaluations), nil)

	giulia := s.Identify("Giulia")
	Must(s, peoplecall.DismissAdmission, &peoplev1.DismissRequest{
		Account: giulia.Account, Here: giulia.Device, Admission: s.Me(giulia.Device).EndedEvaluations[0].Id,
	})
	WantEqual(t, "dismissed notices", namesOf(s.Me(giulia.Device).EndedEvaluations), nil)
}

func TestRightToEvaluateEndsWithFacilitating(t *testing.T) {
	t.Parallel()

	setInGroup := func(grant apiv1.Grant) func(s *Server, elena, dina Person) {
		return func(s *Server, elena, _ Person) {
			Must(s, peoplecall.SetGrant, &peoplev1.SetGrantRequest{
				Own: Facilitate, Change: &apiv1.SetGrantRequest{Workspace: "dsm", Initiative: "orari", Account: elena.Account, Grant: grant},
			})
		}
	}
	for name, stop := range map[string]func(s *Server, elena, dina Person){
		"she is demoted": setInGroup(TakePart),
		"she leaves":     setInGroup(0),
		"her right is withdrawn": func(s *Server, elena, _ Person) {
			Must(s, peoplecall.WithdrawRight, &apiv1.WithdrawRightRequest{Workspace: "dsm", Initiative: "orari", Account: elena.Account})
		},
		"she hands over": func(s *Server, elena, dina Person) {
			resp := Must(s, peoplecall.HandOver, &peoplev1.HandOverRequest{
				Here: elena.Device, Own: Facilitate,
				Handover: &apiv1.HandOverRequest{Workspace: "dsm", Initiative: "orari", Giver: elena.Account, Successor: Pseudonym(dina)},
			})
			WantEqual(s.T, "keeps access", resp.KeepsAccess, false)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, _, elena, dina := startWithEvaluators(t)
			stop(s, elena, dina)

			wantTold(s, "Elena")
			wantRefused(s, EnterForm{Secret: "read", Token: "Elena"}, "account/evaluator-in-group")
		})
	}
}

func TestMergedAccountsSeatsCountAsTheEvaluators(t *testing.T) {
	t.Parallel()
	s, _, elena, dina := startWithEvaluators(t)

	Must(s, peoplecall.SetMerged, &peoplev1.SetMergedRequest{
		Workspace: "dsm", Initiative: "orari", Merged: map[string]string{Pseudonym(dina): Pseudonym(elena)},
	})
	wantTold(s)

	s.Invite("second group", TakePart, "altro", 0)
	s.Enter(EnterForm{Secret: "second group", Token: "Dina"})
	wantGrants(s, "Elena", grants{"dsm/orari": Facilitate, "other/": Read})
	wantTold(s, "Elena")
}

func TestClaimToAMembersNameEndsTheRight(t *testing.T) {
	t.Parallel()
	s, _, elena, dina := startWithEvaluators(t)

	claim := &peoplev1.AskBackRequest{
		Invitation: &peoplev1.LookRequest{Secret: Hash("link")}, Name: "Dina", Token: Hash("Eva"), NewToken: Hash("new"),
	}
	WantEqual(t, "a claim without consent", decider.CodeOf(Try(s, peoplecall.RequestRecovery, claim)), "account/ends-evaluation")
	claim.EndsEvaluation = true
	Must(s, peoplecall.RequestRecovery, claim)
	wantTold(s)

	waiting := Must(s, peoplecall.ListRecoveries, &peoplev1.ReturnsRequest{Workspace: "dsm", Initiative: "orari"}).Returns
	Must(s, peoplecall.ConfirmRecovery, &peoplev1.ConfirmRequest{
		By:   elena.Account,
		Said: &apiv1.ConfirmReturnRequest{Workspace: "dsm", Initiative: "orari", ReturnId: waiting[0].Id, Participant: Pseudonym(dina)},
	})
	wantTold(s, "Eva")
}

func TestFirstStartEndsTheRightsOfMembers(t *testing.T) {
	t.Parallel()
	s, _, _, dina := startWithEvaluators(t)

	s.Stop()
	s.Exec("accounts.db", `DROP TABLE ended_evaluation; DROP TABLE claimed_seat; DROP INDEX membership_of_evaluator`)
	for _, workspace := range []string{"dsm", "other"} {
		s.Exec("accounts.db", `INSERT INTO membership VALUES (?, ?, '', '', ?, NULL, 0)`, dina.Account, workspace, Read)
	}
	s.Restart()

	wantGrants(s, "Dina", grants{"dsm/orari": TakePart, "other/": Read})
	wantGrants(s, "Elena", grants{"dsm/": Read, "dsm/orari": Facilitate, "other/": Read})
	wantGrants(s, "Eva", grants{"dsm/": Read, "other/": Read})
	wantTold(s, "Dina")
}
