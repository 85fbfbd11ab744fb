package signin_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/peoplecall"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people"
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

// startWithIntruder returns Dina, and a device that has just used her words "six words".
func startWithIntruder(t *testing.T) (s *Server, dina, intruder Person) {
	t.Parallel()
	s, _, dina = StartWithGroup(t)
	NoError(t, setWords(s, dina, "six words"))
	s.AdvanceClock(time.Minute)
	OK(useWords(s, "six words", "", "intruder"))(t)
	return s, dina, s.Identify("intruder")
}

func wantOut(s *Server, tokens ...string) {
	s.T.Helper()
	for _, token := range tokens {
		WantEqual(s.T, "account on the device "+token, s.Identify(token).Account, "")
	}
}

func wantEnded(s *Server, phrases ...string) {
	s.T.Helper()
	for _, words := range phrases {
		WantCode(s.T, ErrorOf(useWords(s, words, "", "again")), "account/words-unknown")
	}
}

func TestIntruderCannotAnswerForHer(t *testing.T) {
	s, dina, intruder := startWithIntruder(t)
	second := OK(useWords(s, "six words", "", "second"))(t).Device

	NoError(t, approve(s, intruder, intruder.Device))
	NoError(t, approve(s, intruder, second))
	NoError(t, approve(s, s.Identify("second"), intruder.Device))
	OK(s.SignOut(intruder, intruder.Device))(t)
	WantLen(t, "her questions", s.Me(dina.Device).NewDevices, 2)

	NoError(t, expel(s, dina, intruder.Device))
	wantOut(s, "second")
	wantEnded(s, "six words")
	WantLen(t, "her questions after the answer", s.Me(dina.Device).NewDevices, 0)
}

func TestHerYesEndsTheQuestionOnAllDevices(t *testing.T) {
	s, dina, tablet := startWithIntruder(t)
	NoError(t, approve(s, dina, tablet.Device))
	third := OK(useWords(s, "six words", "", "third"))(t).Device

	NoError(t, approve(s, tablet, third))
	WantLen(t, "questions on her phone", s.Me(dina.Device).NewDevices, 0)
}

func TestSigningAnUnconfirmedDeviceOutStillAsks(t *testing.T) {
	s, dina, intruder := startWithIntruder(t)
	OK(s.SignOut(dina, intruder.Device))(t)

	wantAskedAbout(s, dina, intruder.Device, apiv1.Returned_RETURNED_BY_WORDS)
	NoError(t, expel(s, dina, intruder.Device))
	wantEnded(s, "six words")
}

func TestSignedOutDeviceCanStillExpel(t *testing.T) {
	s, dina, intruder := startWithIntruder(t)
	OK(s.SignOut(intruder, dina.Device))(t)
	NoError(t, setWords(s, intruder, "his words"))
	OK(useWords(s, "his words", "", "second"))(t)

	herPhone := s.Identify("Dina")
	WantEqual(t, "her phone", herPhone, &peoplev1.IdentifyResponse{Device: dina.Device, Personal: true})
	WantLen(t, "its questions", s.Me(dina.Device).NewDevices, 2)

	// Her phone may be the stolen one, so the answer does not sign it in.
	NoError(t, expel(s, herPhone, intruder.Device))
	wantOut(s, "intruder", "second", "Dina")
	wantEnded(s, "six words", "his words")
	WantCode(t, expel(s, herPhone, intruder.Device), "account/signed-out")
}

func TestSigningInAgainKeepsTheElderDeviceElder(t *testing.T) {
	s, dina, intruder := startWithIntruder(t)
	OK(s.SignOut(intruder, dina.Device))(t)
	s.AdvanceClock(time.Hour)
	OK(useWords(s, "six words", "Dina", "unused"))(t)

	WantCode(t, expel(s, intruder, dina.Device), "account/device-unknown")
	NoError(t, expel(s, dina, intruder.Device))
	WantEqual(t, "account on her phone", s.Identify("Dina").Account, dina.Account)
}

func TestLostPhoneAnswersOnlyForSixtyDays(t *testing.T) {
	s, lost, newPhone := startWithIntruder(t)
	OK(s.SignOut(newPhone, lost.Device))(t)

	s.AdvanceClock(60 * Day)
	WantLen(t, "questions on the last day", s.Me(lost.Device).NewDevices, 1)
	s.AdvanceClock(time.Second)
	WantCode(t, expel(s, s.Identify("Dina"), newPhone.Device), "account/signed-out")
}

func TestOperatorsSignOutEndsTheQuestions(t *testing.T) {
	s, lost, _ := startWithIntruder(t)
	OK(s.SignOut(&peoplev1.IdentifyResponse{Account: lost.Account}, lost.Device))(t)
	WantEqual(t, "the lost phone", s.Identify("Dina"), &peoplev1.IdentifyResponse{})
}

func TestIntruderCannotRepeatAnInvitationToReturn(t *testing.T) {
	s, dina, intruder := startWithIntruder(t)
	id := NewID()
	s.Enter(EnterForm{Secret: "link", Token: "intruder", ID: id})
	NoError(t, expel(s, dina, intruder.Device))

	WantCode(t, ErrorOf(s.TryEnter(EnterForm{Secret: "link", ID: id})), "account/name-missing")
}

func TestExpellingEndsWhatTheIntruderSetUp(t *testing.T) {
	t.Parallel()
	s, elena, dina := StartWithGroup(t)
	s.Stop()
	NoError(t, s.Serve(people.Options{Login: startProvider(t), Loopback: true}))
	setUp := func(by Person, name string) {
		s.Exec("accounts.db", `INSERT INTO way VALUES (?, ?, 0, x'00', 'it', 1, 1, 0, 0, 0, ?)`, name, by.Account, s.Now().Unix())
		Must(s, peoplecall.Invite, &peoplev1.InviteRequest{
			Account: by.Account, Secret: Hash(name), Code: Hash("code " + name),
			Invitation: &apiv1.InviteRequest{Workspace: "dsm", Initiative: "orari", Grant: TakePart, Hours: 1, Uses: 1},
		})
		Must(s, peoplecall.StoreToken, &peoplev1.KeepTokenRequest{
			Account: by.Account, Secret: Hash(name),
			Token: &apiv1.CreateTokenRequest{
				Workspace: "dsm", Name: name, Right: apiv1.TokenRight_TOKEN_RIGHT_FIGURES,
				ExpiresAt: timestamppb.New(s.Now().Add(Week)),
			},
		})
	}

	setUp(elena, "hers")
	NoError(t, setWords(s, elena, "six words"))
	s.AdvanceClock(time.Minute)
	OK(useWords(s, "six words", "", "intruder"))(t)
	intruder := s.Identify("intruder")

	setUp(intruder, "his")
	printCard(s, intruder, dina, "Dina's card")
	NoError(t, beginLogin(s, intruder).complete("intruder", "browser"))
	NoError(t, beginLogin(s, &peoplev1.IdentifyResponse{}).complete("intruder", "browser"))
	NoError(t, newKeyHolder(s, "intruder").use(toCreate))
	Must(s, peoplecall.RequestErasure, &peoplev1.AskToForgetRequest{Account: intruder.Account, Here: intruder.Device})

	NoError(t, expel(s, elena, intruder.Device))
	wantOut(s, "intruder", "new")
	wantEnded(s, "six words", "Dina's card")
	WantCode(t, beginLogin(s, &peoplev1.IdentifyResponse{}).complete("intruder", "browser"), "account/login-unknown")
	WantLen(t, "passkeys", Must(s, peoplecall.ListPasskeys, &peoplev1.PasskeysRequest{Account: elena.Account}).Passkeys, 0)
	WantEqual(t, "her erasure", s.Me(elena.Device).ForgottenAt, nil)
	WantEqual(t, "addresses for notices", selectText(s, `SELECT group_concat(id) FROM way`), "hers")
	WantEqual(t, "valid tokens", selectText(s, `SELECT group_concat(secret = ?) FROM token WHERE withdrawn = 0`, Hash("hers")), "1")
	WantCode(t, ErrorOf(s.TryEnter(EnterForm{Secret: "his", Name: "Ugo"})), "account/invitation-ended")
	s.Join("hers", "Nadia")
}

// startWithFacilitatorsIntruder returns the facilitator Elena, a device that has used her words, and Dina.
func startWithFacilitatorsIntruder(t *testing.T) (s *Server, elena, intruder, dina Person) {
	t.Parallel()
	s, elena, dina = StartWithGroup(t)
	inviteAs(s, elena, "her earlier link", Facilitate)
	NoError(t, setWords(s, elena, "six words"))
	s.AdvanceClock(time.Minute)
	OK(useWords(s, "six words", "", "intruder"))(t)
	return s, elena, s.Identify("intruder"), dina
}

func inviteAs(s *Server, by Person, secret string, grant apiv1.Grant) {
	Must(s, peoplecall.Invite, &peoplev1.InviteRequest{
		Account: by.Account, Secret: Hash(secret), Code: Hash("code " + secret),
		Invitation: &apiv1.InviteRequest{Workspace: "dsm", Initiative: "orari", Grant: grant, Hours: 1, Uses: 1},
	})
}

func promote(s *Server, by, person Person) {
	Must(s, peoplecall.SetGrant, &peoplev1.SetGrantRequest{
		Account: by.Account, Own: Facilitate,
		Change: &apiv1.SetGrantRequest{Workspace: "dsm", Initiative: "orari", Account: person.Account, Grant: Facilitate},
	})
}

func wantGrants(s *Server, want map[string]apiv1.Grant) {
	s.T.Helper()
	got := map[string]apiv1.Grant{}
	for token := range want {
		got[token] = apiv1.Grant_GRANT_UNSPECIFIED
		for _, membership := range s.Identify(token).Memberships {
			got[token] = membership.Grant
		}
	}
	WantEqual(s.T, "grants", got, want)
}

func TestExpellingTakesBackTheRightsThatHeGave(t *testing.T) {
	s, elena, intruder, dina := startWithFacilitatorsIntruder(t)
	s.Join("her earlier link", "Nadia")

	promote(s, intruder, dina)
	inviteAs(s, intruder, "to read", apiv1.Grant_GRANT_READ)
	s.Join("to read", "Reader")
	inviteAs(s, intruder, "to lead", Facilitate)
	ugo := s.Join("to lead", "Ugo")
	promote(s, ugo, s.Join("link", "Vito"))
	letIn(s, ugo, dina, "let in by Ugo")

	NoError(t, expel(s, elena, intruder.Device))
	wantOut(s, "let in by Ugo")
	wantGrants(s, map[string]apiv1.Grant{
		"Elena": Facilitate, "Nadia": Facilitate, "Dina": TakePart, "Ugo": TakePart, "Vito": TakePart,
		"Reader": apiv1.Grant_GRANT_UNSPECIFIED,
	})
}

func TestExpellingSparesARightThatAnotherGaveAgain(t *testing.T) {
	s, elena, intruder, dina := startWithFacilitatorsIntruder(t)
	promote(s, intruder, dina)
	promote(s, s.Identify("Giulia"), dina)

	NoError(t, expel(s, elena, intruder.Device))
	wantGrants(s, map[string]apiv1.Grant{"Dina": Facilitate})
}

func TestSecondFacilitatorAnswersForTheDeviceThatHeLetIn(t *testing.T) {
	s, elena, intruder, dina := startWithFacilitatorsIntruder(t)
	promote(s, s.Identify("Giulia"), dina)
	asDina := letIn(s, intruder, dina, "as Dina")
	ugo, vito := s.Join("link", "Ugo"), s.Join("link", "Vito")
	promote(s, intruder, vito)
	for _, accomplice := range []Person{ugo, vito} {
		promote(s, asDina, accomplice)
	}

	NoError(t, expel(s, elena, intruder.Device))
	wantGrants(s, map[string]apiv1.Grant{"Ugo": Facilitate, "Vito": TakePart})
	NoError(t, expel(s, dina, asDina.Device))
	wantGrants(s, map[string]apiv1.Grant{"Ugo": TakePart, "Dina": Facilitate})
}

func TestExpellingSparesWhatAnEarlierFacilitatorGave(t *testing.T) {
	s, elena, intruder, dina := startWithFacilitatorsIntruder(t)
	nadia := s.Join("her earlier link", "Nadia")
	promote(s, intruder, nadia)
	promote(s, nadia, dina)

	NoError(t, expel(s, elena, intruder.Device))
	wantGrants(s, map[string]apiv1.Grant{"Nadia": Facilitate, "Dina": Facilitate})
}

func TestExpellingBlocksAgainWhomHeLetBack(t *testing.T) {
	t.Parallel()
	s, elena, dina := StartWithGroup(t)
	setGrant(s, dina, apiv1.Grant_GRANT_UNSPECIFIED)
	NoError(t, setWords(s, elena, "six words"))
	intruder := OK(useWords(s, "six words", "", "intruder"))(t).Device
	Must(s, peoplecall.SetGrant, &peoplev1.SetGrantRequest{
		Account: elena.Account, Own: Facilitate,
		Change: &apiv1.SetGrantRequest{Workspace: "dsm", Initiative: "orari", Account: dina.Account, Grant: TakePart},
	})

	NoError(t, expel(s, elena, intruder))
	wantGrants(s, map[string]apiv1.Grant{"Dina": apiv1.Grant_GRANT_UNSPECIFIED})
}

func TestExpellingEndsHisOfferAndHisRenewal(t *testing.T) {
	t.Parallel()
	s, elena, _ := StartWithGroup(t)
	s.Invite("to evaluate", apiv1.Grant_GRANT_READ, "", 1)
	giulia, vera := s.Identify("Giulia"), s.Join("to evaluate", "Vera")
	renew := func(by string, days time.Duration) {
		Must(s, peoplecall.RenewRight, &peoplev1.RenewRightRequest{By: by, Renewal: &apiv1.RenewRightRequest{
			Workspace: "dsm", Account: vera.Account, EndsAt: timestamppb.New(s.Now().Add(days * Day)),
		}})
	}
	renew("", 10)
	lastDay := s.Identify("Vera").Memberships[0].EndsAt

	NoError(t, setWords(s, giulia, "six words"))
	OK(useWords(s, "six words", "", "intruder"))(t)
	intruder := s.Identify("intruder")
	renew(intruder.Account, 300)
	NoError(t, handOver(s, intruder, Pseudonym(elena)))

	NoError(t, expel(s, giulia, intruder.Device))
	WantCode(t, answerHandover(s, elena, giulia, true), "account/handover-unknown")
	WantEqual(t, "the evaluator's last day", s.Identify("Vera").Memberships[0].EndsAt, lastDay)
}

func TestExpellingEndsTheDevicesThatHeLetIn(t *testing.T) {
	s, elena, intruder, dina := startWithFacilitatorsIntruder(t)
	asDina := letIn(s, intruder, dina, "let in")
	s.AdvanceClock(2 * Day)
	NoError(t, setWords(s, asDina, "his words"))
	OK(useWords(s, "his words", "", "further"))(t)

	NoError(t, expel(s, elena, intruder.Device))
	wantOut(s, "let in", "further")
	wantEnded(s, "his words")
	WantEqual(t, "account on Dina's own phone", s.Identify("Dina").Account, dina.Account)
}

func TestFormerFacilitatorsPhoneCannotDeposeHerSuccessor(t *testing.T) {
	s, elena, laptop, dina := startWithFacilitatorsIntruder(t)
	Must(s, peoplecall.HandOver, &peoplev1.HandOverRequest{
		Here: laptop.Device, Own: Facilitate,
		Handover: &apiv1.HandOverRequest{Workspace: "dsm", Initiative: "orari", Giver: elena.Account, Successor: Pseudonym(dina)},
	})

	NoError(t, expel(s, elena, laptop.Device))
	wantGrants(s, map[string]apiv1.Grant{"Elena": TakePart, "Dina": Facilitate})
}

func TestHerYesSettlesTheRightsThatSheGave(t *testing.T) {
	s, elena, laptop, dina := startWithFacilitatorsIntruder(t)
	promote(s, laptop, dina)
	NoError(t, approve(s, elena, laptop.Device))
	WantEqual(t, "rights in question", selectText(s, `SELECT count(*) FROM questioned_right`), "0")

	s.AdvanceClock(time.Minute)
	NoError(t, expel(s, elena, OK(useWords(s, "six words", "", "later"))(t).Device))
	wantGrants(s, map[string]apiv1.Grant{"Dina": Facilitate})
}

func TestExpellingReopensAMergeThatHeProved(t *testing.T) {
	s, dina, intruder := startWithIntruder(t)
	his := Pseudonym(s.Join("link", "Ugo"))
	Must(s, peoplecall.SetMerged, &peoplev1.SetMergedRequest{
		Workspace: "dsm", Initiative: "orari", Merged: map[string]string{his: Pseudonym(dina)}, Proved: []string{his},
	})
	wantSeats(s, "Ugo", ownSeat)

	NoError(t, expel(s, dina, intruder.Device))
	wantSeats(s, "Ugo", admittedSeat)
	WantEqual(t, "whom she is asked about", WantLen(t, "merges", s.Me(dina.Device).MergedSeats, 1)[0].Name, "Ugo")
}

func TestMemberWithOnlyACardIsAskedToo(t *testing.T) {
	t.Parallel()
	for _, makesWords := range []bool{false, true} {
		s, elena, dina := StartWithGroup(t)
		OK(s.SignOut(dina, dina.Device))(t)
		printCard(s, elena, dina, "card")
		OK(useWords(s, "card", "", "her phone"))(t)
		intruder := OK(useWords(s, "card", "", "intruder"))(t).Device
		if makesWords { // that ends the card, and signs her out
			NoError(t, setWords(s, s.Identify("intruder"), "his words"))
		}

		wantAskedAbout(s, s.Identify("her phone"), intruder, apiv1.Returned_RETURNED_BY_CARD)
		NoError(t, expel(s, s.Identify("her phone"), intruder))
		wantOut(s, "intruder")
		wantEnded(s, "card", "his words")
		WantEqual(t, "she is signed in", s.Identify("her phone").Account != "", !makesWords)
	}
}

func TestQuestionsAndRequestsOfEarlierVersionsStayOpen(t *testing.T) {
	s, dina, intruder := startWithIntruder(t)
	OK(requestRecovery(s, "link", "Bruno", "new"))(t)
	id := selectText(s, `SELECT id FROM request`)

	// An earlier version encrypted the name under the id of the device.
	s.Stop()
	s.Exec("accounts.db", `INSERT INTO device VALUES (?, x'00', 'phone', 0, NULL, ?2, ?2)`, id, s.Now().Unix())
	s.Exec("accounts.db", `INSERT INTO asked_back SELECT id, workspace, initiative, name, refused, created FROM request;
		DROP TABLE request; DROP TABLE question; DELETE FROM converted WHERE name = 'questions'`)
	s.Restart()

	wantWaiting(s, "orari", map[string]string{id: "Bruno"})
	wantAskedAbout(s, dina, intruder.Device, apiv1.Returned_RETURNED_BY_WORDS)
	WantLen(t, "questions on the later device", s.Me(intruder.Device).NewDevices, 0)
}
