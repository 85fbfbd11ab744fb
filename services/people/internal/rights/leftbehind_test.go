package rights_test

import (
	"slices"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	. "tavolo/services/people/internal/peopletest"
)

func inviteAs(s *Server, giver Person, secret, initiative string, grant apiv1.Grant) {
	s.T.Helper()
	Must(s, peoplecall.Invite, &peoplev1.InviteRequest{
		Account: giver.Account, Secret: Hash(secret), Code: Hash("code " + secret),
		Invitation: &apiv1.InviteRequest{Workspace: "dsm", Initiative: initiative, Grant: grant, Hours: 30 * 24},
	})
}

func enterWith(s *Server, secret string) error {
	return ErrorOf(s.TryEnter(EnterForm{Secret: secret, Name: "Holder of " + secret}))
}

func eraseAtOnce(s *Server, person Person) {
	s.T.Helper()
	Must(s, peoplecall.RequestErasure, &peoplev1.AskToForgetRequest{
		Workspace: "dsm", Initiative: "orari", Participant: Pseudonym(person), Reason: "Lettera", AtOnce: true,
	})
	for _, leaving := range Must(s, peoplecall.BeginErasures, &peoplev1.LeavingRequest{}).People {
		Must(s, peoplecall.CompleteErasure, &peoplev1.ForgetRequest{Id: leaving.Id})
	}
}

// createTokens returns the hashes of a token of each kind.
func createTokens(s *Server, creator string) map[apiv1.TokenRight][]byte {
	s.T.Helper()

	secrets := map[apiv1.TokenRight][]byte{}
	for number := int32(1); apiv1.TokenRight_name[number] != ""; number++ {
		token := &apiv1.CreateTokenRequest{
			Workspace: "dsm", Name: "Gestionale", Right: apiv1.TokenRight(number), ExpiresAt: timestamppb.New(s.Now().Add(Week)),
		}
		if token.Right.NeedsInitiative() {
			token.Initiative = "orari"
		}
		secrets[token.Right] = Hash(creator + token.Right.String())
		Must(s, peoplecall.StoreToken, &peoplev1.KeepTokenRequest{Account: creator, Secret: secrets[token.Right], Token: token})
	}
	return secrets
}

func wantTokens(s *Server, secrets map[apiv1.TokenRight][]byte, ended ...apiv1.TokenRight) {
	s.T.Helper()
	for right, secret := range secrets {
		want := ""
		if slices.Contains(ended, right) {
			want = "token/withdrawn"
		}
		if got := decider.CodeOf(ErrorOf(Call(s, peoplecall.IdentifyToken, &peoplev1.IdentifyTokenRequest{Secret: secret}))); got != want {
			s.T.Errorf("%v: refusal %q, want %q", right, got, want)
		}
	}
}

func TestInvitationsAndGrantsEndWithTheirMakersRight(t *testing.T) {
	t.Parallel()
	withdraw := func(initiative string) func(*Server, Person, Person) {
		return func(s *Server, giver, _ Person) {
			Must(s, peoplecall.WithdrawRight,
				&apiv1.WithdrawRightRequest{Workspace: "dsm", Initiative: initiative, Account: giver.Account})
		}
	}
	erase := func(s *Server, giver, _ Person) { eraseAtOnce(s, giver) }
	handOver := func(s *Server, giver, successor Person, administration bool) {
		Must(s, peoplecall.HandOver, &peoplev1.HandOverRequest{
			Here: giver.Device, Own: Facilitate,
			Handover: &apiv1.HandOverRequest{
				Workspace: "dsm", Initiative: "orari", Giver: giver.Account, Successor: Pseudonym(successor),
				Administration: administration,
			},
		})
	}

	for name, c := range map[string]struct {
		administers bool
		endRight    func(s *Server, giver, member Person)
	}{
		"administrator withdrawn": {true, withdraw("")},
		"administrator erased":    {true, erase},
		"administrator expired": {true, func(s *Server, giver, _ Person) {
			renewal := &apiv1.RenewRightRequest{Workspace: "dsm", Account: giver.Account, EndsAt: timestamppb.New(s.Now().Add(Day))}
			Must(s, peoplecall.RenewRight, &peoplev1.RenewRightRequest{Renewal: renewal})
			s.AdvanceClock(2 * Day)
			Must(s, peoplecall.ListRights, &apiv1.ListRightsRequest{Workspace: "dsm"})
		}},
		"administration handed over": {true, func(s *Server, giver, member Person) {
			handOver(s, giver, member, true)
			Must(s, peoplecall.AnswerHandover, &peoplev1.AnswerHandoverRequest{
				Account: member.Account, Here: member.Device,
				Answer: &apiv1.AnswerHandoverRequest{Giver: giver.Account, Accept: true},
			})
		}},
		"facilitator withdrawn": {false, withdraw("orari")},
		"facilitator erased":    {false, erase},
		"group handed over":     {false, func(s *Server, giver, member Person) { handOver(s, giver, member, false) }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, giver, dina := StartWithGroup(t)
			inviteAs(s, giver, "to the group", "orari", TakePart)
			wantInGroup := "account/invitation-ended"
			if c.administers {
				s.Invite("administer", Administer, "", 2)
				s.Join("administer", "Ada") // the last administrator would keep an expired right
				s.Enter(EnterForm{Secret: "administer", Token: "Elena"})
				inviteAs(s, giver, "spare", "", Administer)
			}
			if name == "administrator withdrawn" || name == "administrator expired" { // she still facilitates
				wantInGroup = ""
			}

			hers, operators := createTokens(s, giver.Account), createTokens(s, "")
			if c.administers {
				wantTokens(s, hers)
			}

			c.endRight(s, giver, dina)
			wantTokens(s, hers, apiv1.TokenRight_TOKEN_RIGHT_FACILITATE, apiv1.TokenRight_TOKEN_RIGHT_EVALUATE)
			wantTokens(s, operators)
			if c.administers {
				WantCode(t, enterWith(s, "spare"), "account/invitation-ended")
			}
			WantCode(t, enterWith(s, "to the group"), wantInGroup)
			NoError(t, enterWith(s, "link"))
		})
	}
}

func TestTokensAndSubscriptionsOfFormerAdministratorsAreNamed(t *testing.T) {
	t.Parallel()
	s, _, dina := StartWithGroup(t)
	s.Invite("administer", Administer, "", 1)
	s.Enter(EnterForm{Secret: "administer", Token: "Dina"})

	token := Must(s, peoplecall.StoreToken, &peoplev1.KeepTokenRequest{
		Account: dina.Account, Secret: Hash("token"),
		Token: &apiv1.CreateTokenRequest{
			Workspace: "dsm", Name: "Cruscotto", Right: apiv1.TokenRight_TOKEN_RIGHT_FIGURES,
			ExpiresAt: timestamppb.New(s.Now().Add(Week)),
		},
	}).Id
	subscription := NewID()
	Must(s, peoplecall.NoteSubscription, &peoplev1.NoteSubscriptionRequest{
		Account: dina.Account, Subscription: subscription,
		Scope: &feedv1.FeedScope{Places: []*feedv1.FeedPlace{{Workspace: "dsm"}}},
	})
	leftBehind := func() []*apiv1.LeftAccess {
		return Must(s, peoplecall.ListRights, &apiv1.ListRightsRequest{Workspace: "dsm"}).LeftBehind
	}
	WantLen(t, "while she administers", leftBehind(), 0)

	Must(s, peoplecall.WithdrawRight, &apiv1.WithdrawRightRequest{Workspace: "dsm", Account: dina.Account})
	WantEqual(t, "after the withdrawal", leftBehind(),
		[]*apiv1.LeftAccess{{Id: token, Name: "Dina"}, {Id: subscription, Name: "Dina"}})

	eraseAtOnce(s, dina)
	WantEqual(t, "after her erasure", leftBehind(), []*apiv1.LeftAccess{{Id: token}, {Id: subscription}})
}
