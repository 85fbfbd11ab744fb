package people_test

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

const (
	week         = 7 * 24 * time.Hour
	returnPeriod = 30 * 24 * time.Hour
)

func (d *testService) askToForget(q *peoplev1.AskToForgetRequest) (time.Time, error) {
	r, err := ask[peoplev1.AskToForgetResponse](d, "ask_to_forget", q)
	return r.GetDueAt().AsTime(), err
}

func (d *testService) leaving() []*peoplev1.Leaving {
	d.t.Helper()
	return must[*peoplev1.LeavingResponse](d.t)(ask[peoplev1.LeavingResponse](d, "leaving", &peoplev1.LeavingRequest{})).People
}

// An erasure can be cancelled for a week. After that the person
// is signed out, and the erasure completes even after a crash.
func TestErasureCanBeCancelledForAWeek(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	d, _, dina := facilitatorAndParticipant(t, dir)
	self := &peoplev1.AskToForgetRequest{Account: dina.Account, Here: dina.Device}
	must[*peoplev1.RightUsedResponse](t)(ask[peoplev1.RightUsedResponse](d, "right_used", &peoplev1.RightUsedRequest{
		Account: dina.Account, Workspace: "dsm", Initiative: "orari",
	}))

	due := must[time.Time](t)(d.askToForget(self))
	if at := d.me(dina.Device).Me.ForgottenAt.AsTime(); !at.Equal(due) || !due.Equal(d.now.Add(week)) {
		t.Errorf("it is due at %v, and she is told %v", due, at)
	}

	d.advanceClock(week / 2)
	if again := must[time.Time](t)(d.askToForget(self)); !again.Equal(due) {
		t.Errorf("asked again it is due at %v, not %v", again, due)
	}

	must[*peoplev1.StayResponse](t)(ask[peoplev1.StayResponse](d, "stay", &peoplev1.StayRequest{Account: dina.Account}))
	if d.advanceClock(week); len(d.leaving()) > 0 || d.me(dina.Device).Me.ForgottenAt != nil {
		t.Error("she stays, and is forgotten")
	}

	must[time.Time](t)(d.askToForget(self))
	if len(d.leaving()) > 0 {
		t.Error("it begins before its time")
	}

	d.advanceClock(week)
	began := d.leaving()
	if len(began) != 1 || len(began[0].Seats) != 1 || began[0].Seats[0].Participant != dina.Memberships[0].Participant ||
		d.identify("token of Dina").Account != "" {
		t.Fatalf("at its time: %v, and at her device is %v", began, d.identify("token of Dina"))
	}

	_, err := ask[peoplev1.StayResponse](d, "stay", &peoplev1.StayRequest{Account: dina.Account})
	wantCode(t, err, "account/forgetting-begun")
	before := readFiles(t, dir)
	d.stop() // simulates a crash, after which the clock is behind

	d = openDoor(t, dir)
	if again := d.leaving(); len(again) != 1 || again[0].Id != began[0].Id {
		t.Fatalf("after a restart: %v", again)
	}

	for range 2 {
		must[*peoplev1.ForgetResponse](t)(ask[peoplev1.ForgetResponse](d, "forget", &peoplev1.ForgetRequest{Id: began[0].Id}))
	}

	wantErased(t, dir, dina.Account)
	if d.stop(); len(d.log.String()) > 0 && bytes.Contains(d.log.Bytes(), []byte("Dina")) {
		t.Error("her name is logged")
	}

	for name, content := range before { // restore an older copy, except for the list of erased people
		if name != "forgotten" {
			if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}

	d = openDoor(t, dir)
	wantErased(t, dir, dina.Account)

	if again := d.leaving(); len(again) != 1 || !again[0].Again {
		t.Errorf("the record is not looked at again: %v", again)
	}
}

func TestErasureByOthersShowsItsReason(t *testing.T) {
	t.Parallel()

	d, elena, dina := facilitatorAndParticipant(t, t.TempDir())
	seat := &peoplev1.AskToForgetRequest{Workspace: "dsm", Initiative: "orari", Participant: dina.Memberships[0].Participant, Actor: &eventv1.Actor{Participant: elena.Memberships[0].Participant}}
	_, err := d.askToForget(seat)
	wantCode(t, err, "account/reason-missing")
	seat.Reason = "Lettera del 3 marzo"
	must[time.Time](t)(d.askToForget(seat))

	if me := d.me(dina.Device).Me; me.ForgottenAt == nil || me.ForgottenBecause != seat.Reason {
		t.Errorf("she is told %v %q", me.ForgottenAt, me.ForgottenBecause)
	}

	must[*peoplev1.StayResponse](t)(ask[peoplev1.StayResponse](d, "stay", &peoplev1.StayRequest{Account: dina.Account}))
	if d.advanceClock(week); len(d.leaving()) > 0 {
		t.Error("she stays, and is forgotten")
	}

	first := d.identify("token of Giulia")
	_, err = d.askToForget(&peoplev1.AskToForgetRequest{Account: first.Account, Here: first.Device})
	wantCode(t, err, "account/runs-everything")

	// a participant without an account
	written := &peoplev1.AskToForgetRequest{
		Workspace: "dsm", Initiative: "orari", Participant: newID(), Reason: "Verbale di carta", AtOnce: true,
	}
	must[time.Time](t)(d.askToForget(written))

	if now := d.leaving(); len(now) != 1 || now[0].Seats[0].Participant != written.Participant || now[0].Reason != written.Reason {
		t.Errorf("at once: %v", now)
	}
}

// readFiles returns the contents of all files of the store.
func readFiles(t *testing.T, dir string) map[string][]byte {
	t.Helper()
	all := map[string][]byte{}

	names, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}

	for _, n := range names {
		if all[n.Name()], err = os.ReadFile(filepath.Join(dir, n.Name())); err != nil {
			t.Fatal(err)
		}
	}

	return all
}

// wantErased fails the test if any file except the list contains the account id.
func wantErased(t *testing.T, dir, account string) {
	t.Helper()
	for name, content := range readFiles(t, dir) {
		if name != "forgotten" && bytes.Contains(content, []byte(account)) {
			t.Errorf("%s still has the account", name)
		}
	}
}

// Inactive people get a notice when the department's retention period ends. They keep their account by opening
// Tavolo within a month. Administrators of the department are never inactive.
func TestInactivePersonHasAMonthToReturn(t *testing.T) {
	t.Parallel()

	d, elena, dina := facilitatorAndParticipant(t, t.TempDir())
	written := newID()
	seats := []*peoplev1.Seat{{Workspace: "dsm", Initiative: "orari", Participant: elena.Memberships[0].Participant}, {Workspace: "dsm", Initiative: "orari", Participant: dina.Memberships[0].Participant},
		{Workspace: "dsm", Initiative: "orari", Participant: written}}

	look := func(seats ...*peoplev1.Seat) uint32 {
		t.Helper()
		return must[*peoplev1.UnusedResponse](t)(ask[peoplev1.UnusedResponse](d, "unused", &peoplev1.UnusedRequest{Workspace: "dsm", Seats: seats, Since: timestamppb.New(d.now.AddDate(0, -12, 0)), Reason: "Registro, n. 7"})).Told
	}

	if n := look(seats...); n != 1 { // people with an account joined yesterday
		t.Errorf("%d people are told on the first day, not only the one that others wrote down", n)
	}

	for range 10 {
		d.advanceClock(40 * 24 * time.Hour)
		d.identify("token of Elena") // she opens Tavolo without contributing
		d.leaving()                  // the clerk polls all the time; the person without an account is erased
	}

	if n := look(seats...); n != 1 {
		t.Errorf("%d people are told after a year, not Dina alone", n)
	}
	if n := look(seats...); n != 0 {
		t.Errorf("they are told %d times", n+1)
	}
	if me := d.me(dina.Device).Me; me.Account != "" && (me.ForgottenAt == nil || !me.ForgottenUnused) {
		t.Errorf("Dina is told %v", me)
	}

	look(seats[0], seats[2]) // she spoke in a meeting
	d.advanceClock(returnPeriod)

	for _, p := range d.leaving() {
		if p.Seats[0].Participant == dina.Memberships[0].Participant {
			t.Error("she came back, and is forgotten")
		}
	}

	look(seats...)
	d.advanceClock(returnPeriod)
	found := false
	for _, p := range d.leaving() {
		found = found || p.Seats[0].Participant == dina.Memberships[0].Participant && p.Unused && p.Reason == "Registro, n. 7"
	}

	if !found {
		t.Error("she did not come back, and stays")
	}
}

// An administrator's accesses stay listed after the administrator's own erasure, without the name. Each group sees
// only the accesses to its own data.
func TestAccessLogSurvivesTheAdministratorsErasure(t *testing.T) {
	t.Parallel()

	d, _, dina := facilitatorAndParticipant(t, t.TempDir())

	of := func(initiative string) *peoplev1.Opened {
		return &peoplev1.Opened{Workspace: "dsm", Initiative: initiative, Kind: "people", Administers: true}
	}

	for range 2 {
		must[*peoplev1.OpenedResponse](t)(ask[peoplev1.OpenedResponse](d, "opened", &peoplev1.OpenedRequest{Account: dina.Account, Opened: []*peoplev1.Opened{of("orari"), of("mensa")}}))
	}

	looked := func(initiatives ...string) []*peoplev1.Looked {
		t.Helper()
		return must[*peoplev1.LookedResponse](t)(ask[peoplev1.LookedResponse](d, "looked", &peoplev1.LookedRequest{Workspace: "dsm", Initiatives: initiatives})).Looked
	}

	if all, own := looked(), looked("mensa"); len(all) != 2 || len(own) != 1 || own[0].Opened.Initiative != "mensa" || own[0].Name != "Dina" || !own[0].Opened.At.AsTime().Equal(d.now.UTC().Truncate(time.Second)) {
		t.Errorf("there is %v, and of one group %v", all, own)
	}

	must[time.Time](t)(d.askToForget(&peoplev1.AskToForgetRequest{Account: dina.Account, Here: dina.Device, AtOnce: true}))
	for _, p := range d.leaving() {
		must[*peoplev1.ForgetResponse](t)(ask[peoplev1.ForgetResponse](d, "forget", &peoplev1.ForgetRequest{Id: p.Id}))
	}

	if left := looked(); len(left) != 2 || left[0].Name != "" {
		t.Errorf("after she was forgotten there is %v", left)
	}
}
