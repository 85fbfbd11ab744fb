package accounts_test

import (
	"sync"
	"testing"

	"tavolo/pkg/bus/call/peoplecall"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	. "tavolo/services/people/internal/peopletest"
)

func wantEntryRefused(s *Server, entry EnterForm, code string) {
	s.T.Helper()
	WantCode(s.T, ErrorOf(s.TryEnter(entry)), code)
}

func viewInvitation(s *Server, secret string, isCode bool) error {
	return Try(s, peoplecall.ViewInvitation, &peoplev1.LookRequest{Secret: Hash(secret), Code: isCode})
}

func TestFirstLinkWorksOnceAndForADay(t *testing.T) {
	t.Parallel()
	s := Start(t)
	WantEqual(t, "a new server is empty", s.Me("").Empty, true)

	offer := func(secret string, wantNeeded bool) {
		t.Helper()
		resp := Must(s, peoplecall.InviteFirst, &peoplev1.FirstRequest{Secret: Hash(secret)})
		WantEqual(t, "link "+secret+" is needed", resp.Needed, wantNeeded)
	}

	offer("one", true)
	offer("two", true)
	wantEntryRefused(s, EnterForm{Secret: "one", Name: "Giulia"}, "account/invitation-unknown")
	s.AdvanceClock(Day)
	wantEntryRefused(s, EnterForm{Secret: "two", Name: "Giulia"}, "account/invitation-ended")

	offer("three", true)
	giulia := s.Join("three", " Giulia ")
	wantEntryRefused(s, EnterForm{Secret: "three", Name: "Another"}, "account/invitation-ended")
	offer("four", false)

	WantEqual(t, "the first person administers", giulia.Administers, true)
	WantDifferent(t, "her account", giulia.Account, "")
	WantEqual(t, "her view", s.Me(giulia.Device),
		&apiv1.MeView{Account: giulia.Account, Name: "Giulia", Administers: true})
}

// When a whole group enters its code at once, each request must use only one of the few database connections. With
// two, all requests would wait for each other.
func TestGroupEntersItsCodeConcurrently(t *testing.T) {
	t.Parallel()
	s := StartWithLink(t)

	var requests sync.WaitGroup
	for range 40 {
		requests.Go(func() { WantCode(t, viewInvitation(s, "code link", true), "") })
	}
	requests.Wait()
}

func TestInvitationsExpireAndAreRevoked(t *testing.T) {
	t.Parallel()
	s := Start(t)
	s.JoinFirst()
	list := func() []*apiv1.Invitation {
		req := &apiv1.ListInvitationsRequest{Workspace: "dsm", Initiative: "orari"}
		return Must(s, peoplecall.ListInvitations, req).Invitations
	}

	a, b := s.Invite("a", TakePart, "orari", 2), s.Invite("b", Facilitate, "orari", 0)
	want := []*apiv1.Invitation{
		{Id: b.Id, Grant: Facilitate, ExpiresAt: b.ExpiresAt}, {Id: a.Id, Grant: TakePart, ExpiresAt: a.ExpiresAt, Uses: 2},
	}
	WantEqual(t, "invitations", list(), want)

	WantCode(t, viewInvitation(s, "c", false), "account/invitation-unknown")
	WantCode(t, viewInvitation(s, "a", true), "account/invitation-unknown") // the secret of a link is no code
	NoError(t, viewInvitation(s, "a", false))
	NoError(t, viewInvitation(s, "code a", true))

	s.Enter(EnterForm{Secret: "code a", IsCode: true, Name: "Anna"})
	s.Join("a", "Bruno")
	wantEntryRefused(s, EnterForm{Secret: "a", Name: "Carla"}, "account/invitation-ended")
	WantEqual(t, "invitations after two people entered", list(), want[:1])

	s.AdvanceClock(Day) // a code is valid for a day, a link for its week
	WantCode(t, viewInvitation(s, "code b", true), "account/invitation-unknown")
	NoError(t, viewInvitation(s, "b", false))

	revoke := &apiv1.RevokeInvitationRequest{Workspace: "dsm", Initiative: "altro", Id: b.Id}
	WantCode(t, Try(s, peoplecall.RevokeInvitation, revoke), "account/invitation-unknown")
	revoke.Initiative = "orari"
	for range 2 {
		WantLen(t, "invitations after revoking", Must(s, peoplecall.RevokeInvitation, revoke).Invitations, 0)
	}
	WantCode(t, viewInvitation(s, "b", false), "account/invitation-ended")

	s.Invite("c", TakePart, "orari", 0)
	s.AdvanceClock(Week)
	WantCode(t, viewInvitation(s, "c", false), "account/invitation-ended")
}

func TestInvitationNeedsValidHoursAndAFreeCode(t *testing.T) {
	t.Parallel()
	s := StartWithLink(t)
	inviteWithSameCode := func(hours uint32) error {
		return Try(s, peoplecall.Invite, &peoplev1.InviteRequest{
			Secret: Hash("other"), Code: Hash("code link"),
			Invitation: &apiv1.InviteRequest{Workspace: "dsm", Grant: TakePart, Hours: hours},
		})
	}

	WantCode(t, inviteWithSameCode(0), "account/hours-out-of-range")
	WantCode(t, inviteWithSameCode(1441), "account/hours-out-of-range")
	WantCode(t, inviteWithSameCode(1), "account/code-taken")

	s.AdvanceClock(Day) // the code of the other invitation expires
	NoError(t, inviteWithSameCode(1))
}
