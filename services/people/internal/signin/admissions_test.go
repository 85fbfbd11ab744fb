package signin_test

import (
	"testing"
	"time"

	"tavolo/pkg/bus/call/peoplecall"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	. "tavolo/services/people/internal/peopletest"
)

func printCard(s *Server, facilitator, member Person, words string) {
	s.T.Helper()
	Must(s, peoplecall.KeepCard, &peoplev1.KeepCardRequest{
		By: facilitator.Account, Secret: Hash(words),
		Card: &apiv1.MakeCardRequest{Workspace: "dsm", Initiative: "orari", Participant: Pseudonym(member)},
	})
}

func letIn(s *Server, facilitator, member Person, token string) Person {
	s.T.Helper()
	device := OK(requestRecovery(s, "link", "Dina", token))(s.T)
	NoError(s.T, confirm(s, facilitator, device, Pseudonym(member), false))
	return s.Identify(token)
}

func joinOtherGroup(s *Server, token string) {
	s.T.Helper()
	s.Invite("other "+token, TakePart, "altro", 0)
	s.Enter(EnterForm{Secret: "other " + token, Token: token})
}

func setGrant(s *Server, person Person, grant apiv1.Grant) {
	s.T.Helper()
	Must(s, peoplecall.SetGrant, &peoplev1.SetGrantRequest{
		Own:    apiv1.Grant_GRANT_ADMINISTER,
		Change: &apiv1.SetGrantRequest{Workspace: "dsm", Initiative: "orari", Account: person.Account, Grant: grant},
	})
}

// wantSeats compares a device's groups, each with its grant and "withheld" if it reads no secrets there.
func wantSeats(s *Server, token string, want ...string) {
	s.T.Helper()
	device := s.Identify(token)
	var got []string
	for _, m := range device.Memberships {
		seat := m.Initiative + " " + m.Grant.String()
		if m.SecretsWithheld {
			seat += " withheld"
		}
		got = append(got, seat)
	}

	WantEqual(s.T, "seats of "+token, got, want)
	WantEqual(s.T, "seats on the page of "+token, s.Me(device.Device).Memberships, device.Memberships)
}

const (
	admittedSeat       = "orari GRANT_TAKE_PART withheld"
	ownSeat, otherSeat = "orari GRANT_TAKE_PART", "altro GRANT_TAKE_PART"
)

func TestAdmission_LimitsEverythingThatDescendsFromIt(t *testing.T) {
	t.Parallel()
	s, elena, dina := StartWithGroup(t)
	printCard(s, elena, dina, "card")
	confirmed := letIn(s, elena, dina, "confirmed")
	joinOtherGroup(s, "Dina")
	setGrant(s, dina, Facilitate)

	OK(useWords(s, "card", "", "by card"))(t)
	wantSeats(s, "by card", admittedSeat)

	s.AdvanceClock(Day + time.Second)
	NoError(t, setWords(s, s.Identify("by card"), "new words"))
	OK(useWords(s, "new words", "", "by words"))(t)
	createIcon(s, confirmed, "icon")
	OK(openIcon(s, "icon", "", "by icon"))(t)
	NoError(t, approve(s, confirmed, s.Identify("by words").Device))

	for _, token := range []string{"confirmed", "by card", "by words", "by icon"} {
		wantSeats(s, token, admittedSeat)
	}
	wantSeats(s, "Dina", otherSeat, "orari GRANT_FACILITATE")
}

func TestAdmission_EndsOnlyOnTheMembersProof(t *testing.T) {
	t.Parallel()
	s, elena, dina := StartWithGroup(t)
	NoError(t, setWords(s, dina, "her words"))
	approved := letIn(s, elena, dina, "approved")
	letIn(s, elena, dina, "with words")
	printCard(s, elena, dina, "card")
	joinOtherGroup(s, "Dina")

	NoError(t, approve(s, dina, approved.Device))
	OK(useWords(s, "her words", "with words", "unused"))(t)
	OK(useWords(s, "card", "Dina", "unused"))(t)

	s.Stop()
	s.Restart()
	for _, token := range []string{"approved", "with words", "Dina"} {
		wantSeats(s, token, otherSeat, ownSeat)
	}
}

func TestAdmittedDevice_JoinsOnlyGroupsThatAreNewToHer(t *testing.T) {
	t.Parallel()
	s, elena, dina := StartWithGroup(t)
	letIn(s, elena, dina, "new")
	printCard(s, elena, dina, "card")
	OK(useWords(s, "card", "", "by card"))(t)
	s.Invite("third", TakePart, "terzo", 0)
	enter := func(id, invitation, token string) error {
		return Try(s, peoplecall.Enter, &peoplev1.EnterRequest{
			Invitation: &peoplev1.LookRequest{Secret: Hash(invitation)}, Entry: &apiv1.EnterRequest{Id: id},
			Token: Hash(token), NewToken: Hash("fresh"),
		})
	}

	WantCode(t, enter(dina.Device, "third", "by card"), "account/card-words")
	NoError(t, enter(dina.Device, "third", "new"))
	joinOtherGroup(s, "Dina")
	WantCode(t, enter(elena.Device, "other Dina", "new"), "account/admitted-elsewhere")
	wantSeats(s, "new", admittedSeat, "terzo GRANT_TAKE_PART withheld")
	wantSeats(s, "by card", admittedSeat)

	// Repeating the request after signing out creates no device without the limit.
	OK(s.SignOut(s.Identify("new"), s.Identify("new").Device))(t)
	WantCode(t, enter(dina.Device, "third", ""), "account/name-missing")
}

func TestAdmittedDevice_GetsAPromotionWithoutAnOwnDevice(t *testing.T) {
	t.Parallel()
	s, elena, dina := StartWithGroup(t)
	letIn(s, elena, dina, "new")
	OK(s.SignOut(dina, dina.Device))(t)

	setGrant(s, dina, Facilitate)
	wantSeats(s, "new", "orari GRANT_FACILITATE withheld")
}

func TestOperatorsConfirmation_RestoresSecretsAfterAWeek(t *testing.T) {
	t.Parallel()
	s, _, dina := StartWithGroup(t)
	joinOtherGroup(s, "Dina")

	letIn(s, &peoplev1.IdentifyResponse{}, dina, "new")
	wantSeats(s, "new", otherSeat+" withheld", admittedSeat)
	s.AdvanceClock(7*Day + time.Second)
	wantSeats(s, "new", otherSeat, ownSeat)
}

func TestAdmissionNotice_StaysUntilTheMemberDismissesIt(t *testing.T) {
	t.Parallel()
	s, elena, dina := StartWithGroup(t)
	first, second := letIn(s, elena, dina, "first"), letIn(s, elena, dina, "second")
	notices := WantLen(t, "notices", s.Me(dina.Device).Admissions, 2)
	WantEqual(t, "who let it in", notices[0].By, "Elena")
	dismiss := func(on Person, notice *apiv1.Admission) {
		Must(s, peoplecall.DismissAdmission, &peoplev1.DismissRequest{Account: on.Account, Here: on.Device, Admission: notice.Id})
	}

	s.AdvanceClock(2 * Day)
	for _, device := range []Person{first, second} {
		dismiss(device, notices[0])
		dismiss(device, notices[1])
		WantLen(t, "notices on the device that dismissed them", s.Me(device.Device).Admissions, 0)
		OK(s.SignOut(device, device.Device))(t)
	}
	WantEqual(t, "notices on her own phone", s.Me(dina.Device).Admissions, notices)

	dismiss(dina, notices[0])
	WantEqual(t, "notices after she dismissed one", s.Me(dina.Device).Admissions, notices[1:])
}

func TestAdmittedDevice_ProvesNoMerge(t *testing.T) {
	t.Parallel()
	s, elena, dina := StartWithGroup(t)
	admitted, second := letIn(s, elena, dina, "new"), s.Join("link", "second")
	Must(s, peoplecall.SetMerged, &peoplev1.SetMergedRequest{
		Workspace: "dsm", Initiative: "orari", Merged: map[string]string{Pseudonym(second): Pseudonym(dina)},
	})
	s.AdvanceClock(2 * Day)
	agree := func(on Person) {
		Must(s, peoplecall.ConfirmSeat, &peoplev1.KnowSeatRequest{
			Account: on.Account, Here: on.Device,
			Seat: &apiv1.KnowSeatRequest{Workspace: "dsm", Initiative: "orari", Participant: Pseudonym(second)},
		})
	}

	agree(admitted)
	wantSeats(s, "second", admittedSeat)
	WantLen(t, "notices on her own phone", s.Me(dina.Device).MergedSeats, 1)
	agree(dina)
	wantSeats(s, "second", ownSeat)

	NoError(t, setWords(s, elena, "Elena's words"))
	WantLen(t, "seats to merge into Elena's", OK(useWords(s, "Elena's words", "new", "unused"))(t).LeftBehind, 0)
}

func TestEarlierCardsAndConfirmationsGetTheLimit(t *testing.T) {
	t.Parallel()
	s, elena, dina := StartWithGroup(t)
	carla := s.Join("link", "Carla")
	printCard(s, elena, carla, "card")
	OK(useWords(s, "card", "", "by card"))(t)
	confirmed := letIn(s, elena, dina, "confirmed")
	OK(s.SignOut(dina, dina.Device))(t)

	s.AdvanceClock(2 * Day)
	NoError(t, setWords(s, confirmed, "words"))
	createIcon(s, confirmed, "icon")
	OK(openIcon(s, "icon", "", "by icon"))(t)
	joinOtherGroup(s, "Carla")
	joinOtherGroup(s, "confirmed")

	s.Stop()
	s.Exec("accounts.db", `DROP TABLE admitted; DROP TABLE admission_place; DROP TABLE admission; DROP TABLE dismissed;
		DROP TABLE merge_notice; DROP TABLE entered_secret; DROP TABLE converted`)
	s.Restart()

	OK(useWords(s, "card", "", "by card later"))(t)
	OK(useWords(s, "words", "", "by words"))(t)
	for _, token := range []string{"by card", "by card later"} {
		wantSeats(s, token, admittedSeat)
	}
	for _, token := range []string{"confirmed", "by icon", "by words"} { // Dina has no other way into her later group
		wantSeats(s, token, otherSeat+" withheld", admittedSeat)
	}
	wantSeats(s, "Carla", otherSeat, ownSeat)
	WantEqual(t, "who printed the card", WantLen(t, "notices", s.Me(carla.Device).Admissions, 1)[0].By, "Elena")
}
