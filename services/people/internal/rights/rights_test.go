package rights_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/peoplecall"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	. "tavolo/services/people/internal/peopletest"
)

func setGrant(s *Server, own apiv1.Grant, initiative, account string, grant apiv1.Grant) ([]*apiv1.GrantLine, error) {
	resp, err := Call(s, peoplecall.SetGrant, &peoplev1.SetGrantRequest{
		Own: own, OwnInWorkspace: own,
		Change: &apiv1.SetGrantRequest{Workspace: "dsm", Initiative: initiative, Account: account, Grant: grant},
	})
	return resp.Grants, err
}

func wantGrants(s *Server, token string, want map[string]apiv1.Grant) {
	s.T.Helper()
	got := map[string]apiv1.Grant{}
	for _, member := range s.Identify(token).Memberships {
		got[member.Workspace+"/"+member.Initiative] = member.Grant
	}
	WantEqual(s.T, "grants of "+token, got, want)
}

func TestSetGrantLimitsAndLastAdministrator(t *testing.T) {
	t.Parallel()
	s, elena, dina := StartWithGroup(t)
	s.Invite("whole", Administer, "", 0)
	giulia, carla := s.Identify("Giulia"), s.Join("whole", "Carla")

	for _, c := range []struct {
		own     apiv1.Grant
		account string
		grant   apiv1.Grant
		code    string
	}{
		{Facilitate, dina.Account, Facilitate, ""},
		{Facilitate, dina.Account, Administer, "account/grant-beyond-own"},
		{Facilitate, carla.Account, TakePart, "account/grant-beyond-own"},
		{Facilitate, "", TakePart, "account/person-unknown"},
		{Administer, giulia.Account, TakePart, "account/last-administrator"},
		{Administer, dina.Account, TakePart, ""},
		{Administer, carla.Account, Facilitate, ""},
		{Facilitate, elena.Account, 0, ""},
	} {
		WantCode(t, ErrorOf(setGrant(s, c.own, "orari", c.account, c.grant)), c.code)
	}

	listed := map[string]apiv1.Grant{}
	for _, person := range OK(setGrant(s, Administer, "orari", dina.Account, TakePart))(t) {
		listed[person.Name] = person.Grant
	}
	WantEqual(t, "listed grants", listed,
		map[string]apiv1.Grant{"Dina": TakePart, "Elena": 0, "Carla": Facilitate, "Giulia": Administer})
	wantGrants(s, "Carla", map[string]apiv1.Grant{"dsm/": Facilitate, "dsm/orari": Facilitate})

	wantGrants(s, "Elena", nil)
	WantEqual(t, "account of a blocked person", s.Identify("Elena").Account, elena.Account)
	WantCode(t, ErrorOf(s.TryEnter(EnterForm{Secret: "lead", Token: "Elena"})), "account/shut-out")

	s.DiscardAnnouncements()
	OK(setGrant(s, Administer, "orari", elena.Account, TakePart))(t)
	wantGrants(s, "Elena", map[string]apiv1.Grant{"dsm/orari": TakePart})
	s.WantAnnounced(elena.Device)

	Must(s, peoplecall.MakeAdmin, &peoplev1.BelongRequest{Account: dina.Account, Workspace: "nuovo"})
	wantGrants(s, "Dina", map[string]apiv1.Grant{"dsm/orari": TakePart, "nuovo/": Administer})
}

// An earlier invitation to one initiative must not let a person in who is blocked in the whole workspace. Only an
// explicit new grant does.
func TestBlockedPersonCannotUseOlderInvitations(t *testing.T) {
	t.Parallel()
	s := StartWithLink(t)
	s.Invite("whole", Facilitate, "", 0)
	s.Invite("lead", Facilitate, "orari", 0)
	anna := s.Join("whole", "Anna").Account

	OK(setGrant(s, Administer, "", anna, 0))(t)
	WantCode(t, ErrorOf(s.TryEnter(EnterForm{Secret: "link", Token: "Anna"})), "account/shut-out")
	seat := &apiv1.BecomeParticipantRequest{Workspace: "dsm", Initiative: "orari"}
	WantCode(t, Try(s, peoplecall.JoinAsParticipant, &peoplev1.BecomeRequest{Account: anna, Seat: seat}),
		"account/shut-out")
	wantGrants(s, "Anna", nil)

	OK(setGrant(s, Administer, "orari", anna, TakePart))(t)
	s.Enter(EnterForm{Secret: "link", Token: "Anna"})
	WantCode(t, ErrorOf(s.TryEnter(EnterForm{Secret: "lead", Token: "Anna"})), "account/shut-out")
	wantGrants(s, "Anna", map[string]apiv1.Grant{"dsm/orari": TakePart})
}

// inviteUntil invites into the whole department, with a last day in so many days.
func inviteUntil(s *Server, secret string, grant apiv1.Grant, days int) error {
	return Try(s, peoplecall.Invite, &peoplev1.InviteRequest{
		Secret: Hash(secret), Code: Hash("code " + secret), Invitation: &apiv1.InviteRequest{
			Workspace: "dsm", Grant: grant, Hours: 168, RightEndsAt: timestamppb.New(s.Now().AddDate(0, 0, days)),
		},
	})
}

// wantRights compares rights with lines of name, initiative, day of the last use, and days from the start to the end.
func wantRights(t *testing.T, when string, resp *apiv1.ListRightsResponse, want ...string) {
	t.Helper()
	var got []string
	for _, right := range resp.Rights {
		line := right.Name + " " + right.Initiative + " " + right.UsedOn
		if right.EndsAt != nil {
			line += fmt.Sprint(" +", int(right.EndsAt.AsTime().Sub(StartTime)/Day))
		}
		got = append(got, strings.Join(strings.Fields(line), " "))
	}
	WantEqual(t, "rights "+when, got, want)
}

func TestRightsEndAndAreWithdrawn(t *testing.T) {
	t.Parallel()
	s, elena, _ := StartWithGroup(t)
	WantCode(t, inviteUntil(s, "late", Read, 800), "account/last-day")
	s.Invite("endless", Administer, "", 0)
	NoError(t, errors.Join(inviteUntil(s, "administer", Administer, 10), inviteUntil(s, "read", Read, 10)))
	s.Join("endless", "Ada")
	bruno, rita := s.Join("administer", "Bruno"), s.Join("read", "Rita")

	Must(s, peoplecall.RecordRightUse, &peoplev1.RightUsedRequest{Account: rita.Account, Workspace: "dsm"})
	list := &apiv1.ListRightsRequest{Workspace: "dsm"}
	wantRights(t, "at first", Must(s, peoplecall.ListRights, list),
		"Giulia", "Ada", "Bruno +10", "Rita 2026-03-05 +10", "Elena orari")

	newEnd := timestamppb.New(StartTime.Add(40 * Day))
	renew := &apiv1.RenewRightRequest{Workspace: "dsm", Account: rita.Account, EndsAt: newEnd}
	wantRights(t, "after a renewal", Must(s, peoplecall.RenewRight, &peoplev1.RenewRightRequest{Renewal: renew}),
		"Giulia", "Ada", "Bruno +10", "Rita 2026-03-05 +40", "Elena orari")

	s.DiscardAnnouncements()
	s.AdvanceClock(10 * Day)
	wantRights(t, "after ten days", Must(s, peoplecall.ListRights, list),
		"Giulia", "Ada", "Rita 2026-03-05 +40", "Elena orari")
	wantGrants(s, "Bruno", nil)
	s.WantAnnounced(bruno.Device)

	withdraw := &apiv1.WithdrawRightRequest{Workspace: "dsm", Account: rita.Account}
	for range 2 {
		wantRights(t, "after a withdrawal", Must(s, peoplecall.WithdrawRight, withdraw), "Giulia", "Ada", "Elena orari")
	}
	wantGrants(s, "Rita", nil)
	s.WantAnnounced(rita.Device)

	// The same link does not give the right back, but a new one does.
	WantCode(t, ErrorOf(s.TryEnter(EnterForm{Secret: "read", Token: "Rita"})), "account/invitation-ended")
	NoError(t, inviteUntil(s, "again", Read, 5))
	s.Enter(EnterForm{Secret: "again", Token: "Rita"})

	withdraw = &apiv1.WithdrawRightRequest{Workspace: "dsm", Initiative: "orari", Account: elena.Account}
	wantRights(t, "without the facilitator", Must(s, peoplecall.WithdrawRight, withdraw), "Giulia", "Ada", "Rita +15")
	wantGrants(s, "Elena", map[string]apiv1.Grant{"dsm/orari": TakePart})
}

func TestTokenWorksUntilWithdrawnOrExpired(t *testing.T) {
	t.Parallel()
	s := Start(t)
	store := func(secret string) *apiv1.TokenView {
		return Must(s, peoplecall.StoreToken, &peoplev1.KeepTokenRequest{Secret: Hash(secret), Token: &apiv1.CreateTokenRequest{
			Workspace: "dsm", Initiative: "orari", Name: secret, Right: apiv1.TokenRight_TOKEN_RIGHT_MINUTES,
			ExpiresAt: timestamppb.New(s.Now().Add(Week)),
		}})
	}
	identify := func(secret string) error {
		return Try(s, peoplecall.IdentifyToken, &peoplev1.IdentifyTokenRequest{Secret: Hash(secret)})
	}

	first, second := store("first"), store("second")
	NoError(t, identify("first"))
	WantCode(t, identify("third"), "account/token-unknown")

	withdraw := &apiv1.WithdrawTokenRequest{Workspace: "other", Token: first.Id}
	WantCode(t, Try(s, peoplecall.WithdrawToken, withdraw), "token/unknown")
	withdraw.Workspace = "dsm"
	first.UsedAt, first.WithdrawnAt = timestamppb.New(s.Now().Truncate(time.Hour)), timestamppb.New(s.Now())
	WantEqual(t, "tokens", Must(s, peoplecall.WithdrawToken, withdraw).Tokens, []*apiv1.TokenView{second, first})
	WantCode(t, identify("first"), "token/withdrawn")

	s.AdvanceClock(Week)
	WantCode(t, identify("second"), "token/expired")
}
