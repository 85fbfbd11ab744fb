package meetings

import (
	"net/http"
	"net/url"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/rpc"
	. "tavolo/tests/systemtest"
)

func TestCardIsLimitedUntilItsWordsAreReplaced(t *testing.T) {
	t.Parallel()
	server, giulia := StartWithExample(t)
	hanna := giulia.AddByName("Hanna", "user")
	oldCard, card := giulia.PrintCard(hanna), giulia.PrintCard(hanna)
	phone, giuliasSecond := server.Browser(), server.Browser()
	ExpectCode(t, "an earlier card", phone.Call(oldCard, &apiv1.MeView{}), "account/words-unknown")

	MustCallAs[apiv1.MeView](giuliasSecond, card)
	me := MustCallAs[apiv1.MeView](phone, card)
	if me.Name != "Hanna" || me.Memberships[0].Participant != hanna || !me.Card.GetHeldHere() || me.Card.PrintedBy != "Giulia" {
		t.Fatalf("signed in as %v, want Hanna in her seat, with the card that Giulia printed", me)
	}
	ExpectCode(t, "erasure", phone.Call(&apiv1.AskToBeForgottenRequest{}, &apiv1.MeView{}), "account/card-words")

	declare := &commandv1.DeclareCapacity{Workspace: DSM, Initiative: Orari, Participant: hanna, Constituency: "family"}
	phone.SendAll(declare)
	if source := FindParticipant(phone.Initiative(), hanna).SideSource; source.GetOwn() || !source.GetByCard() {
		t.Errorf("source = %v, want an answer by card", source)
	}

	MustCallAs[apiv1.WayBack](phone, &apiv1.MakeWayBackRequest{})
	if me := phone.Me(); me.Account == "" || me.Card != nil || giuliasSecond.Me().Account != "" {
		t.Errorf("after new words: %v, want Hanna without a card, and on no other device", me)
	}
	ExpectCode(t, "the replaced card", giuliasSecond.Call(card, &apiv1.MeView{}), "account/words-unknown")

	phone.SendAll(declare)
	ExpectCode(t, "the facilitator", giulia.Call(declare, &commandv1.Receipt{}), "initiative/answered-by-member")
}

func TestMemberWithOnlyACardTakesPart(t *testing.T) {
	t.Parallel()
	server, giulia := StartWithExample(t)
	hanna, phone := giulia.AddByName("Hanna", "user"), server.Browser()
	MustCallAs[apiv1.MeView](phone, giulia.PrintCard(hanna))
	if row := FindParticipant(phone.Initiative(), hanna); row.Constituency != "user" || len(row.Withheld) > 0 {
		t.Errorf("her row = %v, want the side that Giulia recorded", row)
	}

	const session, item, vote = Orari + ":today", Orari + ":garden", Orari + ":today:garden"
	giulia.SendAll(
		&commandv1.PrepareSession{Workspace: DSM, Session: session}, &commandv1.OpenSession{Workspace: DSM, Session: session})
	phone.SendAll(
		&commandv1.SeatParticipants{Workspace: DSM, Session: session, Seats: []*eventv1.ParticipantSeated{{Participant: hanna}}},
		&commandv1.ProposeItem{Workspace: DSM, Item: item, Title: rpc.ClearText("Un orto"), ProposedBy: hanna},
	)
	giulia.SendAll(
		&commandv1.PoseDecision{Workspace: DSM, Decision: vote, Item: item, Question: rpc.ClearText("Fare un orto?")},
		&commandv1.WriteCharter{Workspace: DSM, Decision: vote, Charter: &eventv1.Charter{
			Rule:       &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY},
			Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE},
		}},
		&commandv1.OpenVoting{Workspace: DSM, Decision: vote},
	)
	phone.SendAll(&commandv1.CastBallots{
		Workspace: DSM, Decision: vote, Ballots: []*eventv1.BallotCast{{Participant: hanna, Choice: eventv1.Choice_CHOICE_FOR}},
	})

	own := MustCallAs[apiv1.GetOwnBallotsResponse](phone,
		&apiv1.GetOwnBallotsRequest{Workspace: DSM, Session: session, Participant: hanna})
	if len(own.Ballots) != 1 || own.Ballots[0].Choice != eventv1.Choice_CHOICE_FOR {
		t.Errorf("her ballots = %v, want the one that she cast", own.Ballots)
	}
	phone.ExpectPage("/me/data.json", nil, http.StatusOK, "Un orto", "!CHOICE_FOR")
	phone.ExpectPage("/me/data.html?lang=en", nil, http.StatusOK, "Un orto", "no votes and no private answers")
}

func TestCardCannotLockItsOwnerOut(t *testing.T) {
	t.Parallel()
	server, giulia := StartWithExample(t)
	phone, other := server.Browser(), server.Browser()
	ada := phone.Enter(giulia.Invite(0).Secret, "Ada").Memberships[0].Participant
	ExpectView(t, giulia, "Ada", func(v *apiv1.InitiativeView) bool { return FindParticipant(v, ada).Name != "" })

	MustCallAs[apiv1.MeView](other, giulia.PrintCard(ada))
	ExpectCode(t, "new words", other.Call(&apiv1.MakeWayBackRequest{}, &apiv1.WayBack{}), "account/device-new")
	if me := phone.Me(); len(me.NewDevices) != 1 || me.Card == nil || me.Card.HeldHere {
		t.Errorf("Ada's phone = %v, want notice of the card and of the device that used it", me)
	}

	request := &apiv1.MakeCardRequest{Workspace: DSM, Initiative: Orari, Participant: ada}
	ExpectCode(t, "a member", phone.Call(request, &apiv1.WayBack{}), "gateway/not-permitted")
}

func TestCardOnABorrowedPhoneMergesNobody(t *testing.T) {
	t.Parallel()
	server, giulia := StartWithExample(t)
	phone := server.Browser()
	ada := phone.Enter(giulia.Invite(0).Secret, "Ada").Memberships[0].Participant
	hanna := giulia.AddByName("Hanna", "")

	me := MustCallAs[apiv1.MeView](phone, giulia.PrintCard(hanna))
	if me.Memberships[0].Participant != hanna || len(me.MergedSeats) > 0 || len(me.People) != 2 {
		t.Errorf("signed in as %v, want Hanna in her own seat, on a device that she shares with Ada", me)
	}
	if seen := FindParticipant(phone.Initiative(), ada); seen.SideSource != nil || seen.MergedInto != "" {
		t.Errorf("Hanna reads %v about Ada, want neither a source nor a merge", seen)
	}
}

func TestInvitationLastsUntilItsMeetingHasEnded(t *testing.T) {
	t.Parallel()
	server, giulia := StartWithExample(t)
	const session = Orari + ":later"
	giulia.SendAll(&commandv1.PrepareSession{Workspace: DSM, Session: session})

	poster := MustCallAs[apiv1.InvitationMade](giulia, &apiv1.InviteRequest{Workspace: DSM, Initiative: Orari, Session: session})
	if poster.ExpiresAt.AsTime().Sub(testclock.Now()) < 300*24*time.Hour || poster.CodeExpiresAt.AsTime().Sub(testclock.Now()) > 24*time.Hour {
		t.Errorf("link ends at %v and code at %v, want a year and a day", poster.ExpiresAt.AsTime(), poster.CodeExpiresAt.AsTime())
	}
	server.Browser().Enter(poster.Secret, "Ada")

	giulia.SendAll(&commandv1.OpenSession{Workspace: DSM, Session: session}, &commandv1.CloseSession{Workspace: DSM, Session: session})
	for _, request := range []proto.Message{
		&apiv1.LookAtInvitationRequest{Secret: poster.Secret},
		&apiv1.EnterRequest{Secret: poster.Secret, Name: "Bruno", Id: NewID()},
		&apiv1.AskBackRequest{Secret: poster.Code, Name: "Ada"},
	} {
		ExpectCode(t, Procedure(request), server.Browser().Call(request, &apiv1.MeView{}), "account/meeting-ended")
	}

	open := MustCallAs[apiv1.ListInvitationsResponse](giulia, &apiv1.ListInvitationsRequest{Workspace: DSM, Initiative: Orari})
	if len(open.Invitations) > 0 {
		t.Errorf("open invitations = %v, want none", open.Invitations)
	}
}

func TestEvaluatorsAndMembersReadWhatWasEntered(t *testing.T) {
	t.Parallel()
	server, giulia := StartWithExample(t)
	MustCallAs[apiv1.MeView](giulia, &apiv1.BecomeParticipantRequest{Workspace: DSM, Initiative: Orari})
	phone := server.Browser()
	ada := phone.Enter(giulia.Invite(0).Secret, "Ada").Memberships[0].Participant
	hanna, mino := giulia.AddByName("Hanna", "professional"), giulia.AddByName("Mino", "user")

	const session, item, vote = Orari + ":today", Orari + ":garden", Orari + ":today:garden"
	giulia.SendAll(
		&commandv1.DeclareCapacity{Workspace: DSM, Initiative: Orari, Participant: hanna, Constituency: "user"},
		&commandv1.PrepareSession{Workspace: DSM, Session: session}, &commandv1.OpenSession{Workspace: DSM, Session: session},
		&commandv1.SeatParticipants{Workspace: DSM, Session: session, Seats: []*eventv1.ParticipantSeated{{Participant: ada}, {Participant: hanna}}},
		&commandv1.ProposeItem{Workspace: DSM, Item: item, Title: rpc.ClearText("Un orto"), ProposedBy: ada},
		&commandv1.PoseDecision{Workspace: DSM, Decision: vote, Item: item, Question: rpc.ClearText("Fare un orto?")},
		&commandv1.WriteCharter{Workspace: DSM, Decision: vote, Charter: &eventv1.Charter{
			Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}, Ratification: eventv1.Ratification_RATIFICATION_NONE,
			Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE},
		}},
		&commandv1.OpenVoting{Workspace: DSM, Decision: vote},
		&commandv1.CastBallots{Workspace: DSM, Decision: vote, Ballots: []*eventv1.BallotCast{
			{Participant: ada, Choice: eventv1.Choice_CHOICE_FOR}, {Participant: hanna, Choice: eventv1.Choice_CHOICE_FOR},
		}},
		&commandv1.CloseVoting{Workspace: DSM, Decision: vote}, &commandv1.CloseSession{Workspace: DSM, Session: session},
		&commandv1.CorrectAttendance{Workspace: DSM, Session: session, Present: []string{mino}, Reason: rpc.ClearText("C'era.")},
	)

	findings := MustCallAs[apiv1.ListFindingsResponse](giulia, &apiv1.ListFindingsRequest{Workspace: DSM}).Findings
	for _, code := range []string{"side_changed", "attendance_corrected"} {
		if !slices.ContainsFunc(findings, func(f *apiv1.FindingView) bool { return f.Code == code && f.People == 1 }) {
			t.Errorf("findings = %v, want %s about one person", findings, code)
		}
	}

	year := MustCallAs[apiv1.OwnYear](phone, &apiv1.GetOwnYearRequest{Workspace: DSM, Initiative: Orari, Participant: ada})
	if len(year.Decisions) != 1 || year.Decisions[0].Role != "decisive" || year.Decisions[0].Id != vote {
		t.Errorf("Ada's decisions = %v, want her decisive role in %s", year.Decisions, vote)
	}
	if len(year.Proposals) != 1 || year.Proposals[0].State != "adopted" || year.Proposals[0].Decision != vote {
		t.Errorf("Ada's proposals = %v, want one that %s adopted", year.Proposals, vote)
	}
	others := &apiv1.GetOwnYearRequest{Workspace: DSM, Initiative: Orari, Participant: hanna}
	ExpectCode(t, "another's year", phone.Call(others, &apiv1.OwnYear{}), "gateway/for-oneself")
}

const peopleAddress = "/w/" + DSM + "/i/" + Orari + "/people"

func TestRemovalEndsOpenInvitations(t *testing.T) {
	t.Parallel()
	server, giulia := StartWithExample(t)
	ivo, invitation := giulia.AddByName("Ivo", "family"), giulia.Invite(0)

	removal := url.Values{"command": {NewID()}, "do": {"remove-member"}, "who": {"end-invitations"}, "text": {"Moved away."}}
	giulia.ExpectPage("/w/"+DSM+"/i/"+Orari+"/membership/"+ivo, removal, http.StatusOK)

	entry := &apiv1.EnterRequest{Secret: invitation.Secret, Name: "Ivan", Id: NewID()}
	if server.Browser().Call(entry, &apiv1.MeView{}) == "" {
		t.Error("the invitation still admits people after the removal")
	}
}

func TestADeviceDrawsOnlyAnUnusedPseudonym(t *testing.T) {
	t.Parallel()

	e := openNotedMeeting(t)
	addGuest := func(sender, ref, pseudonym string) (code string) {
		return e.devices[sender].Call(&commandv1.EnrolParticipants{
			Workspace: DSM, Initiative: Orari, ByName: true,
			Enrolments: []*commandv1.Enrolment{{Ref: ClearText(ref), Name: ClearText("Elena"), Guest: true, DrawnParticipant: pseudonym}},
		}, &commandv1.Receipt{})
	}

	if addGuest("Ada", "g1", NewID()) == "" {
		t.Error("a member added a guest, want a refusal")
	}
	ExpectCode(t, "a member's pseudonym", addGuest("Marta", "g2", e.ids["Ada"]), "command/pseudonym-by-client")
	ExpectCode(t, "a name as pseudonym", addGuest("Marta", "g3", "elena"), "command/pseudonym-by-client")
	ExpectCode(t, "an unused pseudonym", addGuest("Marta", "g4", NewID()), "")
}
