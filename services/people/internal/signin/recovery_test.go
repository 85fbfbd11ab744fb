package signin_test

import (
	"database/sql"
	"strconv"
	"testing"
	"time"

	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	. "tavolo/services/people/internal/peopletest"
)

func setWords(s *Server, person Person, words string) error {
	return Try(s, peoplecall.SetRecoveryWords,
		&peoplev1.KeepWayBackRequest{Account: person.Account, Here: person.Device, Secret: Hash(words)})
}

func useWords(s *Server, words, token, newToken string) (*peoplev1.ComeBackResponse, error) {
	return Call(s, peoplecall.Recover,
		&peoplev1.ComeBackRequest{Secret: Hash(words), Token: Hash(token), NewToken: Hash(newToken), Kind: "phone"})
}

// requestRecovery asks to be recognized, from the device with a token, which is created if it is missing.
func requestRecovery(s *Server, invitation, name, token string) (device string, err error) {
	resp, err := Call(s, peoplecall.RequestRecovery, &peoplev1.AskBackRequest{
		Invitation: &peoplev1.LookRequest{Secret: Hash(invitation)},
		Name:       name, Token: Hash(token), NewToken: Hash(token), Kind: "phone",
	})
	return resp.Device, err
}

func wantWaiting(s *Server, initiative string, want map[string]string) {
	s.T.Helper()
	got := map[string]string{}
	req := &peoplev1.ReturnsRequest{Workspace: "dsm", Initiative: initiative}
	for _, request := range Must(s, peoplecall.ListRecoveries, req).Returns {
		got[deviceOfRequest(s, request.Id)] = request.Name
	}
	WantEqual(s.T, "requests in "+initiative, got, want)
}

func deviceOfRequest(s *Server, id string) string {
	return selectText(s, `SELECT max(device) FROM request WHERE id = ?`, id)
}

func selectText(s *Server, query string, args ...any) string {
	s.T.Helper()
	db := s.OpenDB("accounts.db")
	defer db.Close()

	var text sql.NullString
	NoError(s.T, sqlq.Read(s.T.Context(), db).Query(query, args...).Scan(&text))
	return text.String
}

// confirm answers the oldest request of a device.
func confirm(s *Server, facilitator Person, device, participant string, onlyCheck bool) error {
	id := selectText(s, `SELECT min(id) FROM request WHERE device = ?`, device)
	return Try(s, peoplecall.ConfirmRecovery, &peoplev1.ConfirmRequest{
		By: facilitator.Account, OnlyLook: onlyCheck,
		Said: &apiv1.ConfirmReturnRequest{Workspace: "dsm", Initiative: "orari", ReturnId: id, Participant: participant},
	})
}

func approve(s *Server, person Person, device string) error {
	return Try(s, peoplecall.ApproveDevice,
		&peoplev1.KnowRequest{Account: person.Account, Here: person.Device, Device: device})
}

func wantSecondDevice(s *Server, token string, person Person) Person {
	s.T.Helper()
	second := s.Identify(token)
	WantEqual(s.T, "account on the second device", second.Account, person.Account)
	WantEqual(s.T, "memberships on the second device", second.Memberships, person.Memberships)
	WantDifferent(s.T, "second device", second.Device, person.Device)
	return second
}

// wantAskedAbout checks that a person's device asks about one new device, and how that one signed in.
func wantAskedAbout(s *Server, person Person, device string, how apiv1.Returned) {
	s.T.Helper()
	got := WantLen(s.T, "new devices", s.Me(person.Device).NewDevices, 1)[0]
	WantEqual(s.T, "new device", got.Id, device)
	WantEqual(s.T, "how it signed in", got.Returned, how)
}

func TestWhoHasTheirWordsIsThemselvesOnANewDevice(t *testing.T) {
	t.Parallel()
	s, _, dina := StartWithGroup(t)
	WantEqual(t, "a new account has words", s.Me(dina.Device).HasWayBack, false)
	NoError(t, setWords(s, dina, "six words"))

	WantCode(t, ErrorOf(useWords(s, "six wards", "", "new")), "account/words-unknown")
	WantEqual(t, "token is new", OK(useWords(s, "six words", "", "new"))(t).TokenIsNew, true)
	newPhone := wantSecondDevice(s, "new", dina)
	WantEqual(t, "the new phone has limited rights", newPhone.LetIn, false)

	// Her old phone asks whether it was her. The new one may sign the old one out at once.
	wantAskedAbout(s, dina, newPhone.Device, apiv1.Returned_RETURNED_BY_WORDS)
	WantLen(t, "new devices on the new phone", s.Me(newPhone.Device).NewDevices, 0)
	NoError(t, approve(s, dina, newPhone.Device))
	WantLen(t, "new devices after the approval", s.Me(dina.Device).NewDevices, 0)

	OK(s.SignOut(newPhone, dina.Device))(t)
	WantEqual(t, "account on the old phone", s.Identify("Dina").Account, "")
	WantEqual(t, "account on the new phone", s.Identify("new").Account, dina.Account)

	// New words replace the old ones.
	NoError(t, setWords(s, newPhone, "others"))
	WantCode(t, ErrorOf(useWords(s, "six words", "", "third")), "account/words-unknown")
}

func TestRecoveryReplacesASecondAccount(t *testing.T) {
	t.Parallel()
	s, _, dina := StartWithGroup(t)
	NoError(t, setWords(s, dina, "six words"))
	second := s.Join("link", "Dina again")

	WantEqual(t, "recovery on a personal device", OK(useWords(s, "six words", "Dina again", "unused"))(t),
		&peoplev1.ComeBackResponse{Device: second.Device, LeftBehind: second.Memberships})
	wantSecondDevice(s, "Dina again", dina)

	// On a shared device both stay registered and take turns.
	tablet := s.Enter(EnterForm{Secret: "link", Name: "Carla", Shared: true}).Device
	WantEqual(t, "recovery on a shared device", OK(useWords(s, "six words", "Carla", "unused"))(t),
		&peoplev1.ComeBackResponse{Device: tablet})
	WantEqual(t, "account on the tablet", s.Me(tablet).Account, dina.Account)
	WantLen(t, "people on the tablet", s.Me(tablet).People, 2)
}

func TestWithoutWordsWhoeverLeadsSaysWhoSomebodyIs(t *testing.T) {
	t.Parallel()
	s, elena, dina := StartWithGroup(t)
	WantCode(t, ErrorOf(requestRecovery(s, "nothing", "Dina", "new")), "account/invitation-unknown")

	device := OK(requestRecovery(s, "link", "Dina", "new"))(t)
	WantEqual(t, "sign-in while she waits", s.Identify("new"), &peoplev1.IdentifyResponse{Device: device, Personal: true})
	wantWaiting(s, "orari", map[string]string{device: "Dina"})
	wantWaiting(s, "altro", nil)

	NoError(t, confirm(s, elena, device, Pseudonym(dina), true))
	WantEqual(t, "account after a mere check", s.Identify("new").Account, "")

	NoError(t, confirm(s, elena, device, Pseudonym(dina), false))
	confirmed := s.Identify("new")
	WantEqual(t, "account on the confirmed device", confirmed.Account, dina.Account)
	WantEqual(t, "the confirmed device has limited rights", confirmed.LetIn, true)
	WantEqual(t, "its request", s.Me(device).AskedBack, nil)
	wantWaiting(s, "orari", nil)

	// While the device is new, it cannot lock out the other one, neither by signing it out nor with new words.
	WantCode(t, setWords(s, confirmed, "mine now"), "account/device-new")
	WantCode(t, ErrorOf(s.SignOut(confirmed, dina.Device)), "account/device-new")
	WantCode(t, approve(s, confirmed, device), "account/device-new")

	// It was not her: she signs the device out from her own phone.
	wantAskedAbout(s, dina, device, apiv1.Returned_RETURNED_CONFIRMED)
	OK(s.SignOut(dina, device))(t)
	WantEqual(t, "account after the sign-out", s.Identify("new").Account, "")
}

func TestADeviceThatWasLetInIsNewForADay(t *testing.T) {
	t.Parallel()
	s, elena, dina := StartWithGroup(t)
	device := OK(requestRecovery(s, "link", "Dina", "new"))(t)
	NoError(t, confirm(s, elena, device, Pseudonym(dina), false))

	s.AdvanceClock(Day + time.Second)
	WantEqual(t, "limited rights after a day", s.Identify("new").LetIn, false)
	WantEqual(t, "the view says that she has words", s.Me(device).HasWayBack, false)
	NoError(t, setWords(s, s.Identify("new"), "six words"))
}

func TestConfirmationNeedsTheSamePermissions(t *testing.T) {
	t.Parallel()
	s, elena, dina := StartWithGroup(t)
	device := OK(requestRecovery(s, "link", "Elena", "new"))(t)

	WantCode(t, confirm(s, dina, device, Pseudonym(elena), false), "account/back-beyond-own")

	// Dina now also belongs to a group that Elena does not lead. Giulia administers everything.
	s.Invite("other", TakePart, "altro", 0)
	s.Enter(EnterForm{Secret: "other", Token: "Dina"})
	WantCode(t, confirm(s, elena, device, Pseudonym(dina), true), "account/back-beyond-own")
	NoError(t, confirm(s, s.Identify("Giulia"), device, Pseudonym(dina), false))
	WantCode(t, confirm(s, elena, device, Pseudonym(dina), false), "account/back-unknown")
}

func TestRefusedPersonCanAskAgain(t *testing.T) {
	t.Parallel()
	s, elena, _ := StartWithGroup(t)
	device := OK(requestRecovery(s, "link", "Dina", "new"))(t)

	NoError(t, confirm(s, elena, device, "", false))
	WantEqual(t, "request is refused", s.Me(device).AskedBack.GetRefused(), true)
	wantWaiting(s, "orari", nil)

	WantEqual(t, "device of the second request", OK(requestRecovery(s, "link", "Dina Neri", "new"))(t), device)
	wantWaiting(s, "orari", map[string]string{device: "Dina Neri"})

	s.AdvanceClock(100 * Day)
	wantWaiting(s, "orari", map[string]string{device: "Dina Neri"})

	Must(s, peoplecall.RequestRecovery, &peoplev1.AskBackRequest{Token: Hash("new"), Withdraw: true})
	WantEqual(t, "withdrawn request", s.Me(device).AskedBack, nil)
	wantWaiting(s, "orari", nil)
}

func TestAtMostAHundredWaitToBeRecognised(t *testing.T) {
	t.Parallel()
	s, _, _ := StartWithGroup(t)
	for i := range 100 {
		OK(requestRecovery(s, "link", "Dina", "new"+strconv.Itoa(i)))(t)
	}

	WantCode(t, ErrorOf(requestRecovery(s, "link", "Dina", "one more")), "account/back-full")
	WantCode(t, ErrorOf(requestRecovery(s, "lead", "", "nameless")), "account/name-missing")
}

// A participant whom others added, and who never had a device, gets the existing seat.
func TestConfirmedParticipantWithoutAccountGetsTheSeat(t *testing.T) {
	t.Parallel()
	s, elena, _ := StartWithGroup(t)
	seat := s.Enrol("orari", "u9")[0]
	device := OK(requestRecovery(s, "link", "Bruno", "new"))(t)

	NoError(t, confirm(s, elena, device, seat, false))
	WantEqual(t, "memberships", s.Identify("new").Memberships,
		[]*apiv1.Membership{{Workspace: "dsm", Initiative: "orari", Participant: seat, Grant: TakePart, SecretsWithheld: true}})
	WantEqual(t, "name", s.Me(device).Name, "Bruno")
}

// Files of earlier versions lack the tables for account recovery. They are created, and existing accounts stay.
func TestRecoveryTablesAreAddedToOlderFiles(t *testing.T) {
	t.Parallel()
	s, _, dina := StartWithGroup(t)
	s.Stop()
	s.Exec("accounts.db", `DROP TABLE way_back; DROP TABLE returned; DROP TABLE asked_back; DROP TABLE request`)

	s.Restart()
	WantEqual(t, "sign-in", s.Identify("Dina"), dina)
	WantEqual(t, "she has words", s.Me(dina.Device).HasWayBack, false)

	NoError(t, setWords(s, dina, "six words"))
	OK(useWords(s, "six words", "", "new"))(t)
	wantSecondDevice(s, "new", dina)
}

func TestOwnWordsEndTheWait(t *testing.T) {
	t.Parallel()
	s, _, dina := StartWithGroup(t)
	NoError(t, setWords(s, dina, "words"))
	OK(requestRecovery(s, "link", "Dina", "new"))(t)

	OK(useWords(s, "words", "new", "unused"))(t)
	wantWaiting(s, "orari", nil)
}

func TestConfirmationKeepsTheSeatInAnotherGroup(t *testing.T) {
	t.Parallel()
	s, elena, _ := StartWithGroup(t)
	device := OK(requestRecovery(s, "link", "Bruno", "new"))(t)
	s.Invite("other", TakePart, "gite", 0)
	s.Enter(EnterForm{Secret: "other", Name: "Bruno", Token: "new"})

	NoError(t, confirm(s, elena, device, s.Enrol("orari", "u9")[0], false))
	WantLen(t, "people of the device", s.Me(device).People, 2)
}

func TestConfirmationLeavesASharedDeviceToItsUser(t *testing.T) {
	t.Parallel()
	s, elena, _ := StartWithGroup(t)
	device := OK(requestRecovery(s, "link", "Bruno", "tablet"))(t)
	s.AdvanceClock(time.Minute)
	s.Enter(EnterForm{Secret: "link", Name: "Ugo", Token: "tablet", Shared: true})

	NoError(t, confirm(s, elena, device, s.Enrol("orari", "u9")[0], false))
	WantEqual(t, "person at the device", s.Me(device).Name, "Ugo")
	WantLen(t, "people of the device", s.Me(device).People, 2)
}

func TestSharedDeviceHoldsARequestForEachMember(t *testing.T) {
	t.Parallel()
	s, elena, dina := StartWithGroup(t)
	var tablet string
	for _, name := range []string{"Dina", "Bruno", "bruno"} {
		tablet = Must(s, peoplecall.RequestRecovery, &peoplev1.AskBackRequest{
			Invitation: &peoplev1.LookRequest{Secret: Hash("link")},
			Name:       name, Token: Hash("tablet"), NewToken: Hash("tablet"), Shared: true,
		}).Device
	}

	NoError(t, confirm(s, elena, tablet, Pseudonym(dina), false))
	WantEqual(t, "account while Bruno still waits at the tablet", s.Me(tablet).Account, "")
	wantWaiting(s, "orari", map[string]string{tablet: "bruno"})

	NoError(t, confirm(s, elena, tablet, s.Enrol("orari", "u9")[0], false))
	WantEqual(t, "person at the tablet", s.Me(tablet).Name, "bruno")
	WantLen(t, "people of the tablet", s.Me(tablet).People, 2)
}
