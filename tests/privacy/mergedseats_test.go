package privacy

import (
	"net/http"
	"slices"
	"testing"

	"tavolo/pkg/domain/decider/decidertest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// enterAs returns the phone and the seat of a newcomer. side may be empty.
func enterAs(facilitator *Browser, name, side string) (phone *Browser, seat string) {
	phone = facilitator.Server.Browser()
	me := phone.EnterWith(&apiv1.EnterRequest{Secret: facilitator.Invite(0).Secret, Name: name, Constituency: side, Id: NewID()})
	return phone, me.Memberships[0].Participant
}

func mergeSeats(facilitator *Browser, first, second string) {
	MustCallAs[apiv1.MergeSeatsResponse](facilitator,
		&apiv1.MergeSeatsRequest{Workspace: DSM, Initiative: Orari, Participant: first, With: second})
}

func showSide(participant string, given bool) *commandv1.StateConsents {
	return &commandv1.StateConsents{
		Workspace: DSM, Initiative: Orari, Participant: participant,
		Consents: []*eventv1.ConsentStated{{Participant: participant, Consent: "capacity_beside_name", Given: given}},
	}
}

func TestErasureCoversTheSeatOfALostPhone(t *testing.T) {
	t.Parallel()

	for _, named := range []string{"the lost seat", "the new seat"} {
		t.Run(named, func(t *testing.T) {
			t.Parallel()

			server, giulia := StartWithExample(t)
			lostPhone, lost := enterAs(giulia, "Lidia Persa", "user")
			newPhone, found := enterAs(giulia, "Lia Nuova", "user")
			mergeSeats(giulia, lost, found)

			seat, spared := found, lostPhone
			if named == "the lost seat" {
				seat, spared = lost, newPhone
			}
			MustCallAs[apiv1.ForgetPersonResponse](server.Operator(), &apiv1.ForgetPersonRequest{
				Workspace: DSM, Initiative: Orari, Participant: seat, Reason: "Chiesto per iscritto", AtOnce: true,
			})

			Until(t, "both seats are erased", func() bool {
				group := giulia.Initiative()
				return FindParticipant(group, lost).Forgotten && FindParticipant(group, found).Forgotten
			})
			ExpectTexts(t, "the group", giulia.Initiative().String(), "!Lidia", "!Nuova")
			if me := spared.Me(); me.Account == "" || len(me.Memberships) > 0 {
				t.Errorf("the account that never confirmed the merge = %v, want it kept, without the erased seat", me)
			}
		})
	}
}

func TestErasureOfAWronglyMergedSeatCanBeStopped(t *testing.T) {
	t.Parallel()

	for who, stop := range map[string]func(holder, administrator *Browser){
		"by its holder": func(holder, _ *Browser) { MustCallAs[apiv1.MeView](holder, &apiv1.StayRequest{}) },
		"by an administrator": func(_, administrator *Browser) {
			list := &apiv1.ListErasuresRequest{Workspace: DSM, Initiative: Orari}
			planned := MustCallAs[apiv1.ListErasuresResponse](administrator, list).Erasures
			ofSeat := planned[slices.IndexFunc(planned, (*apiv1.PlannedErasure).GetMerged)]
			MustCallAs[apiv1.ListErasuresResponse](administrator,
				&apiv1.CancelErasureRequest{Workspace: DSM, Initiative: Orari, Id: ofSeat.Id})
		},
	} {
		t.Run(who, func(t *testing.T) {
			t.Parallel()

			server, giulia := StartWithExample(t)
			ugo, ugoSeat := enterAs(giulia, "Ugo", "family")
			nora, noraSeat := enterAs(giulia, "Nora", "user")
			mergeSeats(giulia, ugoSeat, noraSeat)

			due := MustCallAs[apiv1.MeView](nora, &apiv1.AskToBeForgottenRequest{}).ForgottenAt
			if me := ugo.Me(); !me.ForgottenSeat || !me.ForgottenAt.AsTime().Equal(due.AsTime()) {
				t.Fatalf("Ugo reads %v, want that his seat will be erased at %v", me, due)
			}

			stop(ugo, server.Operator())
			if me := ugo.Me(); me.ForgottenAt != nil || FindParticipant(giulia.Initiative(), noraSeat).MergedInto != "" {
				t.Errorf("Ugo reads %v, want no erasure, and the seats apart", me)
			}
			if me := nora.Me(); me.ForgottenSeat || !me.ForgottenAt.AsTime().Equal(due.AsTime()) {
				t.Errorf("Nora reads %v, want her own erasure at %v", me, due)
			}
		})
	}
}

func TestAnswersOnAPhoneHoldForTheListedSeat(t *testing.T) {
	t.Parallel()

	_, giulia := StartWithExample(t)
	listed := giulia.AddByName("Ada Verdi", "")
	phone, own := enterAs(giulia, "Ada", "user")
	phone.SendAll(researchConsent(own, true))
	answersOf := func(seat string) (side string, agreesToResearch bool) {
		row := FindParticipant(giulia.Initiative(), seat)
		return row.Constituency, slices.ContainsFunc(row.Consents, func(c *eventv1.ConsentStated) bool {
			return c.Consent == "research" && c.Given
		})
	}

	mergeSeats(giulia, listed, own)
	if side, agrees := answersOf(listed); side != "user" || !agrees {
		t.Errorf("after the merge: side %q, research %t; want her own answers", side, agrees)
	}

	MustCallAs[apiv1.MergeSeatsResponse](giulia,
		&apiv1.SplitSeatsRequest{Workspace: DSM, Initiative: Orari, Participant: own, From: listed})
	if side, agrees := answersOf(listed); side != "" || agrees {
		t.Errorf("the listed seat after the split: side %q, research %t; want no answer", side, agrees)
	}
	if side, agrees := answersOf(own); side != "user" || !agrees {
		t.Errorf("her own seat after the split: side %q, research %t; want her answers", side, agrees)
	}
}

func TestMergeStartsTheFirstDayOfAnAdmittedDeviceAgain(t *testing.T) {
	t.Parallel()

	_, giulia := StartWithExample(t)
	listed := giulia.AddByName("Ilde", "")
	device := letIn(giulia, "Ilde", listed)
	phone, own := enterAs(giulia, "Ilde B.", "user")
	phone.SendAll(showSide(own, false))

	mergeSeats(giulia, listed, own)
	ExpectCode(t, "the device shows her side", device.Call(showSide(listed, true), &commandv1.Receipt{}), "account/device-new")
}

func TestFirstBrowserReadsNoSideOfASilentSeat(t *testing.T) {
	t.Parallel()

	_, giulia := StartWithExample(t)
	curious, first := enterAs(giulia, "Carlo", "")
	curious.SendAll(showSide(first, true))
	_, second := enterAs(giulia, "Vera", "researcher")
	other, _ := enterAs(giulia, "Otto", "family")
	mergeSeats(giulia, first, second)

	for reader, browser := range map[string]*Browser{"the first browser": curious, "another member": other} {
		for _, seat := range []string{first, second} {
			if side := FindParticipant(browser.Initiative(), seat).Constituency; side != "" {
				t.Errorf("%s reads the side %q", reader, side)
			}
		}
	}
	curious.ExpectPage("/me/data.json", nil, http.StatusOK, "!researcher")
}

func TestWrongMergeLeavesNoSideWithTheOtherSeat(t *testing.T) {
	t.Parallel()

	const session = Orari + ":sera"
	_, giulia := StartWithExample(t)
	curious, first := enterAs(giulia, "Carlo", "")
	_, second := enterAs(giulia, "Vera", "researcher")
	giulia.SendAll(
		&commandv1.PrepareSession{Workspace: DSM, Session: session, Title: ClearText("Sera")},
		&commandv1.OpenSession{Workspace: DSM, Session: session},
		&commandv1.SeatParticipants{Workspace: DSM, Session: session, Seats: []*eventv1.ParticipantSeated{{Participant: first}}},
		&commandv1.CloseSession{Workspace: DSM, Session: session},
	)
	expectNoSide := func(when string) {
		t.Helper()
		meeting := MustCallAs[apiv1.SessionView](curious, &apiv1.GetSessionRequest{Workspace: DSM, Session: session})
		ExpectTexts(t, "the meeting "+when, meeting.String(), "Carlo", "!researcher")
		curious.ExpectPage("/me/data.json", nil, http.StatusOK, "!researcher")
	}

	mergeSeats(giulia, first, second)
	expectNoSide("during the merge")

	giulia.SendAll(
		&commandv1.PrepareSession{Workspace: DSM, Session: session + "-2", Title: ClearText("Dopo")},
		&commandv1.OpenSession{Workspace: DSM, Session: session + "-2"},
		&commandv1.AdoptMinutes{Workspace: DSM, Session: session, InSession: session + "-2", Read: decidertest.LatestMinutes()},
	)
	MustCallAs[apiv1.MergeSeatsResponse](giulia,
		&apiv1.SplitSeatsRequest{Workspace: DSM, Initiative: Orari, Participant: second, From: first})
	expectNoSide("after the approval and the split")
}

func TestStrangerWhoStaysLeavesHerSeatsMerged(t *testing.T) {
	t.Parallel()

	_, giulia := StartWithExample(t)
	ugo, ugoSeat := enterAs(giulia, "Ugo", "family")
	_, lost := enterAs(giulia, "Lidia Persa", "user")
	phone, found := enterAs(giulia, "Lia Nuova", "user")
	mergeSeats(giulia, lost, found)
	mergeSeats(giulia, ugoSeat, lost)

	MustCallAs[apiv1.MeView](phone, &apiv1.AskToBeForgottenRequest{})
	MustCallAs[apiv1.MeView](ugo, &apiv1.StayRequest{})
	group := giulia.Initiative()
	if FindParticipant(group, found).MergedInto != lost || FindParticipant(group, lost).MergedInto != "" {
		t.Errorf("the people are %v, want her two seats merged, and Ugo apart", group.Participants)
	}
}
