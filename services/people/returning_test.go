package people_test

import (
	"context"
	"database/sql"
	"errors"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/sqlite"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// facilitatorAndParticipant creates an initiative with a facilitator and a participant, each on a personal device.
func facilitatorAndParticipant(t *testing.T, dir string) (d *testService, giulia, dina *peoplev1.IdentifyResponse) {
	d = openDoor(t, dir)
	d.first()
	d.invite("lead", facilitate, "orari", 0)
	d.invite("link", takePart, "orari", 0)

	for _, e := range []entry{{secret: "lead", name: "Elena"}, {secret: "link", name: "Dina"}} {
		must[*peoplev1.EnterResponse](t)(d.enter(e))
	}

	return d, d.identify("token of Elena"), d.identify("token of Dina")
}

func (d *testService) keepWords(who *peoplev1.IdentifyResponse, words string) error {
	_, err := ask[peoplev1.KeepWayBackResponse](d, "keep_way_back", &peoplev1.KeepWayBackRequest{Account: who.Account, Here: who.Device, Secret: hash(words)})
	return err
}

func (d *testService) recoverAccount(words, token, newToken string, shared bool) (*peoplev1.ComeBackResponse, error) {
	q := &peoplev1.ComeBackRequest{Secret: hash(words), NewToken: hash(newToken), Kind: "phone", Shared: shared}
	if token != "" {
		q.Token = hash(token)
	}
	return ask[peoplev1.ComeBackResponse](d, "come_back", q)
}

func (d *testService) requestRecovery(invitation, name, newToken string) (*peoplev1.ComeBackResponse, error) {
	return ask[peoplev1.ComeBackResponse](d, "ask_back", &peoplev1.AskBackRequest{Invitation: &peoplev1.LookRequest{Secret: hash(invitation)}, Name: name, NewToken: hash(newToken), Kind: "phone"})
}

func (d *testService) waiting(initiative string) []*peoplev1.Return {
	d.t.Helper()
	answer := &peoplev1.ReturnsResponse{}
	if err := bus.Request(context.Background(), d.op, "people.returns", &peoplev1.ReturnsRequest{Workspace: "dsm", Initiative: initiative}, answer); err != nil {
		d.t.Fatal(err)
	}
	return answer.Returns
}

func (d *testService) confirm(
	by *peoplev1.IdentifyResponse, id, participant string, look bool,
) (*peoplev1.ConfirmResponse, error) {
	return ask[peoplev1.ConfirmResponse](d, "confirm", &peoplev1.ConfirmRequest{By: by.Account, OnlyLook: look,
		Said: &apiv1.ConfirmReturnRequest{Workspace: "dsm", Initiative: "orari", ReturnId: id, Participant: participant}})
}

func TestWhoHasTheirWordsIsThemselvesOnANewDevice(t *testing.T) {
	t.Parallel()

	d, _, dina := facilitatorAndParticipant(t, t.TempDir())
	if d.me(dina.Device).Me.HasWayBack {
		t.Error("she has words that nobody made")
	}
	if err := d.keepWords(dina, "six words"); err != nil {
		t.Fatal(err)
	}

	_, err := d.recoverAccount("six wards", "", "new", false)
	wantCode(t, err, "account/words-unknown")
	r := must[*peoplev1.ComeBackResponse](t)(d.recoverAccount("six words", "", "new", false))

	now := d.identify("new")
	if !r.TokenIsNew || now.Account != dina.Account || now.Device == dina.Device || now.Memberships[0].Participant != dina.Memberships[0].Participant || now.LetIn {
		t.Fatalf("%v came back as %v", dina, now)
	}

	// Her old phone asks whether it was her. The new one may sign the old one out at once.
	if news := d.me(dina.Device).Me.NewDevices; len(news) != 1 || news[0].Id != now.Device || news[0].Returned != apiv1.Returned_RETURNED_BY_WORDS {
		t.Errorf("her old phone is told %v", news)
	}
	if news := d.me(now.Device).Me.NewDevices; len(news) != 0 {
		t.Errorf("her new phone is asked about %v", news)
	}

	must[*peoplev1.KnowResponse](t)(ask[peoplev1.KnowResponse](d, "know", &peoplev1.KnowRequest{Account: dina.Account, Here: dina.Device, Device: now.Device}))
	if news := d.me(dina.Device).Me.NewDevices; len(news) != 0 {
		t.Errorf("she is asked again about %v", news)
	}

	must[*peoplev1.SignOutResponse](t)(ask[peoplev1.SignOutResponse](d, "sign_out", &peoplev1.SignOutRequest{Account: now.Account, Here: now.Device, Device: dina.Device}))
	if d.identify("token of Dina").Account != "" || d.identify("new").Account != dina.Account {
		t.Error("the old phone is still signed in, or the new one is not")
	}

	// New words replace the old ones.
	if err := d.keepWords(now, "others"); err != nil {
		t.Fatal(err)
	}

	_, err = d.recoverAccount("six words", "", "third", false)
	wantCode(t, err, "account/words-unknown")
}

func TestRecoveryReplacesASecondAccount(t *testing.T) {
	t.Parallel()

	d, _, dina := facilitatorAndParticipant(t, t.TempDir())
	if err := d.keepWords(dina, "six words"); err != nil {
		t.Fatal(err)
	}

	must[*peoplev1.EnterResponse](t)(d.enter(entry{secret: "link", name: "Dina", newToken: "new"}))
	second := d.identify("new")

	r := must[*peoplev1.ComeBackResponse](t)(d.recoverAccount("six words", "new", "unused", false))
	if now := d.identify("new"); r.TokenIsNew || now.Account != dina.Account || len(r.LeftBehind) != 1 ||
		r.LeftBehind[0].Participant != second.Memberships[0].Participant {
		t.Errorf("%v, and left behind %v of %v", now, r.LeftBehind, second)
	}

	// On a shared device both stay registered and take turns.
	must[*peoplev1.EnterResponse](t)(d.enter(entry{secret: "link", name: "Carla", newToken: "tablet", shared: true}))
	r = must[*peoplev1.ComeBackResponse](t)(d.recoverAccount("six words", "tablet", "unused", false))
	if me := d.me(r.Device).Me; me.Account != dina.Account || len(me.People) != 2 || len(r.LeftBehind) != 0 {
		t.Errorf("%v", me)
	}
}

func TestWithoutWordsWhoeverLeadsSaysWhoSomebodyIs(t *testing.T) {
	t.Parallel()

	d, elena, dina := facilitatorAndParticipant(t, t.TempDir())
	_, err := d.requestRecovery("nothing", "Dina", "new")
	wantCode(t, err, "account/invitation-unknown")

	r := must[*peoplev1.ComeBackResponse](t)(d.requestRecovery("link", "Dina", "new"))
	if now := d.identify("new"); now.Device != r.Device || now.Account != "" {
		t.Fatalf("before anybody said so she is %v", now)
	}
	if w := d.waiting("orari"); len(w) != 1 || w[0].Name != "Dina" || w[0].Id != r.Device || len(d.waiting("altro")) != 0 {
		t.Fatalf("%v waits", w)
	}

	must[*peoplev1.ConfirmResponse](t)(d.confirm(elena, r.Device, dina.Memberships[0].Participant, true))
	if d.identify("new").Account != "" {
		t.Fatal("looking let her in")
	}

	must[*peoplev1.ConfirmResponse](t)(d.confirm(elena, r.Device, dina.Memberships[0].Participant, false))
	now := d.identify("new")
	if now.Account != dina.Account || !now.LetIn || len(d.waiting("orari")) != 0 || d.me(r.Device).Me.AskedBack != nil {
		t.Fatalf("%v", now)
	}

	// While the device is new, it cannot lock out the other one, neither by signing it out nor with new words.
	wantCode(t, d.keepWords(now, "mine now"), "account/device-new")
	_, err = ask[peoplev1.SignOutResponse](d, "sign_out", &peoplev1.SignOutRequest{Account: now.Account, Here: now.Device, Device: dina.Device})
	wantCode(t, err, "account/device-new")
	_, err = ask[peoplev1.KnowResponse](d, "know", &peoplev1.KnowRequest{Account: now.Account, Here: now.Device, Device: now.Device})
	wantCode(t, err, "account/device-new")

	if news := d.me(dina.Device).Me.NewDevices; len(news) != 1 || news[0].Returned != apiv1.Returned_RETURNED_CONFIRMED {
		t.Errorf("her own phone is told %v", news)
	}

	// It was not her: she signs the device out from her own phone.
	must[*peoplev1.SignOutResponse](t)(ask[peoplev1.SignOutResponse](d, "sign_out", &peoplev1.SignOutRequest{Account: dina.Account, Here: dina.Device, Device: now.Device}))
	if d.identify("new").Account != "" {
		t.Error("it is still signed in")
	}
}

func TestADeviceThatWasLetInIsNewForADay(t *testing.T) {
	t.Parallel()
	d, elena, dina := facilitatorAndParticipant(t, t.TempDir())
	r := must[*peoplev1.ComeBackResponse](t)(d.requestRecovery("link", "Dina", "new"))
	must[*peoplev1.ConfirmResponse](t)(d.confirm(elena, r.Device, dina.Memberships[0].Participant, false))
	d.advanceClock(24*time.Hour + time.Second)

	now := d.identify("new")
	if now.LetIn || d.me(now.Device).Me.HasWayBack {
		t.Errorf("%v after a day", now)
	}
	if err := d.keepWords(now, "six words"); err != nil {
		t.Error(err)
	}
}

func TestConfirmationNeedsTheSamePermissions(t *testing.T) {
	t.Parallel()

	d, elena, dina := facilitatorAndParticipant(t, t.TempDir())
	r := must[*peoplev1.ComeBackResponse](t)(d.requestRecovery("link", "Elena", "new"))

	// Dina may lead a single meeting. She can then confirm participants, but not the facilitator of the initiative.
	_, err := d.confirm(dina, r.Device, elena.Memberships[0].Participant, false)
	wantCode(t, err, "account/back-beyond-own")

	// Dina now also belongs to a group that Elena does not lead.
	d.invite("other", takePart, "altro", 0)
	must[*peoplev1.EnterResponse](t)(d.enter(entry{secret: "other", token: "token of Dina"}))
	_, err = d.confirm(elena, r.Device, dina.Memberships[0].Participant, true)
	wantCode(t, err, "account/back-beyond-own")
	giulia := d.identify("token of Giulia") // she administers everything
	must[*peoplev1.ConfirmResponse](t)(d.confirm(giulia, r.Device, dina.Memberships[0].Participant, false))
	_, err = d.confirm(elena, r.Device, dina.Memberships[0].Participant, false)
	wantCode(t, err, "account/back-unknown")
}

func TestRefusedPersonCanAskAgain(t *testing.T) {
	t.Parallel()

	d, elena, _ := facilitatorAndParticipant(t, t.TempDir())
	r := must[*peoplev1.ComeBackResponse](t)(d.requestRecovery("link", "Dina", "new"))
	must[*peoplev1.ConfirmResponse](t)(d.confirm(elena, r.Device, "", false))

	if a := d.me(r.Device).Me.AskedBack; a == nil || !a.Refused || len(d.waiting("orari")) != 0 {
		t.Errorf("%v", a)
	}

	again := must[*peoplev1.ComeBackResponse](t)(ask[peoplev1.ComeBackResponse](d, "ask_back", &peoplev1.AskBackRequest{Invitation: &peoplev1.LookRequest{Secret: hash("link")}, Name: "Dina Neri", Token: hash("new"), NewToken: hash("x"), Kind: "phone"}))
	if w := d.waiting("orari"); again.Device != r.Device || len(w) != 1 || w[0].Name != "Dina Neri" {
		t.Errorf("%v", w)
	}

	d.advanceClock(12*time.Hour + time.Second)
	if len(d.waiting("orari")) != 0 || d.me(r.Device).Me.AskedBack != nil {
		t.Error("she waits for ever")
	}
}

func TestAtMostTwentyWaitToBeRecognised(t *testing.T) {
	t.Parallel()
	d, _, _ := facilitatorAndParticipant(t, t.TempDir())
	for i := range 20 {
		must[*peoplev1.ComeBackResponse](t)(d.requestRecovery("link", "Dina", "new"+strconv.Itoa(i)))
	}

	_, err := d.requestRecovery("link", "Dina", "one more")
	wantCode(t, err, "account/back-full")
	_, err = d.requestRecovery("lead", "", "nameless")
	wantCode(t, err, "account/name-missing")
}

// A participant whom others added, and who never had a device, gets the existing seat.
func TestConfirmedParticipantWithoutAccountGetsTheSeat(t *testing.T) {
	t.Parallel()
	d, elena, _ := facilitatorAndParticipant(t, t.TempDir())
	given := must[*peoplev1.EnrolResponse](t)(ask[peoplev1.EnrolResponse](d, "enrol", &peoplev1.EnrolRequest{Workspace: "dsm", Initiative: "orari", Refs: []string{"u9"}})).Participants[0]
	r := must[*peoplev1.ComeBackResponse](t)(d.requestRecovery("link", "Bruno", "new"))
	must[*peoplev1.ConfirmResponse](t)(d.confirm(elena, r.Device, given, false))

	if now := d.identify("new"); len(now.Memberships) != 1 || now.Memberships[0].Participant != given ||
		now.Memberships[0].Grant != takePart || d.me(r.Device).Me.Name != "Bruno" {
		t.Errorf("%v", now)
	}
}

// Files of earlier versions lack the tables for account recovery.
// They are created, and existing accounts stay as they are.
func TestRecoveryTablesAreAddedToOlderFiles(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	d, _, _ := facilitatorAndParticipant(t, dir)
	d.stop()

	db, err := sqlite.Open(filepath.Join(dir, "accounts.db"), sqlite.Options{Durable: true})
	if err != nil {
		t.Fatal(err)
	}

	if err := errors.Join(db.Write(t.Context(), func(tx *sql.Tx) error {
		_, err := tx.Exec("DROP TABLE way_back; DROP TABLE returned; DROP TABLE asked_back")
		return err
	}), db.Close()); err != nil {
		t.Fatal(err)
	}

	d = openDoor(t, dir)
	dina := d.identify("token of Dina")
	if dina.Account == "" || d.me(dina.Device).Me.HasWayBack {
		t.Fatalf("%v", dina)
	}
	if err := d.keepWords(dina, "six words"); err != nil {
		t.Fatal(err)
	}

	if must[*peoplev1.ComeBackResponse](t)(d.recoverAccount(
		"six words", "", "new", false,
	)); d.identify("new").Account != dina.Account {
		t.Error("somebody else came back")
	}
}
