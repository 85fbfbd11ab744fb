package people_test

// The tests send requests over a real bus, as the gateway does, and use real files.

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"
	"google.golang.org/protobuf/proto"
	"pgregory.net/rapid"

	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

func TestFirstLinkWorksOnceAndForADay(t *testing.T) {
	t.Parallel()

	d := openDoor(t, t.TempDir())
	if !d.me("").Me.Empty {
		t.Error("nobody has ever been here, and that is not said")
	}

	offer := func(secret string) bool {
		return must[*peoplev1.FirstResponse](t)(ask[peoplev1.FirstResponse](d, "first", &peoplev1.FirstRequest{Secret: hash(secret)})).Needed
	}

	if !offer("one") || !offer("two") {
		t.Fatal("the link is not needed, and nobody is here")
	}

	_, err := d.enter(entry{secret: "one", name: "Giulia"})
	wantCode(t, err, "account/invitation-unknown")
	d.advanceClock(24 * time.Hour)
	_, err = d.enter(entry{secret: "two", name: "Giulia"})
	wantCode(t, err, "account/invitation-ended")

	if !offer("three") {
		t.Fatal("a new link is not needed")
	}

	must[*peoplev1.EnterResponse](t)(d.enter(entry{secret: "three", name: " Giulia "}))
	_, err = d.enter(entry{secret: "three", name: "Another"})
	wantCode(t, err, "account/invitation-ended")

	who := d.identify("token of  Giulia ")
	if !who.Administers || who.Account == "" || offer("four") {
		t.Errorf("who entered is %v, and a link is offered: %v", who, offer("four"))
	}
	if me := d.me(who.Device).Me; me.Name != "Giulia" || !me.Administers || me.Empty {
		t.Errorf("%v", me)
	}
}

func TestEnteringCreatesAccountDeviceAndSeat(t *testing.T) {
	t.Parallel()

	d := openDoor(t, t.TempDir())
	d.first()
	must[*peoplev1.EnrolResponse](t)(ask[peoplev1.EnrolResponse](d, "enrol", &peoplev1.EnrolRequest{Workspace: "dsm", Initiative: "orari", Refs: []string{"u1", "u2", "t4"}}))
	d.invite("link", takePart, "orari", 0)

	// the same letter for every constituency
	want := map[string]string{"user": "t1", "professional": "t2", "": "t3", "local-police": "t5"}
	for _, constituency := range []string{"user", "professional", "", "local-police"} {
		e := entry{secret: "link", name: "Anna " + constituency, constituency: constituency}
		r := must[*peoplev1.EnterResponse](t)(d.enter(e))
		who, me := d.identify("token of "+e.name), d.me(r.Device)
		if !r.TokenIsNew || who.Device != r.Device || len(who.Memberships) != 1 || len(me.Owed) != 1 {
			t.Fatalf("%q: %v, %v, %v", constituency, r, who, me)
		}

		m, o := who.Memberships[0], me.Owed[0]
		if m.Workspace != "dsm" || m.Initiative != "orari" || m.Grant != takePart || uuid.Validate(m.Participant) != nil || who.Administers {
			t.Errorf("%q: %v", constituency, m)
		}
		if o.Ref != want[constituency] || o.Name != strings.TrimSpace(e.name) || o.Participant != m.Participant || o.Constituency != constituency || uuid.Validate(o.Id) != nil {
			t.Errorf("%q is owed %v, want the short id %s", constituency, o, want[constituency])
		}

		given := must[*peoplev1.EnrolResponse](t)(ask[peoplev1.EnrolResponse](d, "enrol", &peoplev1.EnrolRequest{Workspace: "dsm", Initiative: "orari", Refs: []string{o.Ref}}))
		if given.Participants[0] != m.Participant {
			t.Errorf("%s is %s in the register, and %s for its account", o.Ref, given.Participants[0], m.Participant)
		}

		must[*peoplev1.PaidResponse](t)(ask[peoplev1.PaidResponse](d, "paid", &peoplev1.PaidRequest{Owed: o}))
		if me := d.me(r.Device); len(me.Owed) != 0 || me.Me.Memberships[0].Participant != m.Participant {
			t.Errorf("after paying: %v", me)
		}
	}
}

// A client that missed the response repeats the request with the same id. This must create one account and one
// seat, count as one use, and make the newest token valid.
func TestRepeatedEntryCreatesOneAccount(t *testing.T) {
	t.Parallel()

	d := openDoor(t, t.TempDir())
	d.first()
	d.invite("link", takePart, "orari", 1)
	e := entry{secret: "link", name: "Anna", id: newID(), newToken: "a", constituency: "user"}
	one := must[*peoplev1.EnterResponse](t)(d.enter(e))
	first := d.identify("a")
	e.newToken, e.constituency = "b", "family" // for example because the ledger refused the first one
	two := must[*peoplev1.EnterResponse](t)(d.enter(e))

	again := d.identify("b")
	if one.Device != two.Device || first.Account != again.Account || !two.TokenIsNew || d.identify("a").Device != "" {
		t.Errorf("%v then %v; %v then %v, the first token gives %v", one, two, first, again, d.identify("a"))
	}
	if owed := d.me(two.Device).Owed; len(owed) != 1 || owed[0].Constituency != "family" || owed[0].Ref != "t1" {
		t.Errorf("owed %v", owed)
	}

	e.token, e.newToken = "b", "c"
	if three := must[*peoplev1.EnterResponse](t)(d.enter(e)); three.TokenIsNew ||
		d.identify("b").Account != again.Account {
		t.Errorf("with its own token the device got another: %v", three)
	}

	grants := must[*apiv1.ListGrantsResponse](t)(ask[apiv1.ListGrantsResponse](d, "grants", &apiv1.ListGrantsRequest{Workspace: "dsm", Initiative: "orari"})).Grants
	if len(grants) != 2 {
		t.Errorf("%d people, want the first facilitator and Anna", len(grants))
	}

	e.token, e.id = "", newID()
	_, err := d.enter(e)
	wantCode(t, err, "account/invitation-ended") // its only use is taken
	d.invite("other", takePart, "orari", 0)
	e.id, e.secret = newID(), "other"
	must[*peoplev1.EnterResponse](t)(d.enter(e))
	e.secret = "link"
	_, err = d.enter(e)
	wantCode(t, err, "account/invitation-ended") // the id belongs to another invitation
	d.advanceClock(time.Hour + time.Second)
	e.secret = "other"
	_, err = d.enter(e)
	wantCode(t, err, "account/invitation-ended") // the id expires after an hour
}

func TestSignedInPersonJoinsAnotherInitiative(t *testing.T) {
	t.Parallel()

	d := openDoor(t, t.TempDir())
	d.first()
	d.invite("one", takePart, "orari", 0)
	d.invite("two", facilitate, "altro", 0)
	d.invite("up", facilitate, "orari", 0)
	must[*peoplev1.EnterResponse](t)(d.enter(entry{secret: "one", name: "Anna", newToken: "a"}))
	before := d.identify("a")

	for _, secret := range []string{"two", "up", "one"} {
		r := must[*peoplev1.EnterResponse](t)(d.enter(entry{secret: secret, token: "a", newToken: "unused"}))
		if r.TokenIsNew || r.Device != before.Device {
			t.Errorf("%s: %v", secret, r)
		}
	}

	after := d.identify("a")
	if after.Account != before.Account || len(after.Memberships) != 2 || after.Memberships[0].Grant != facilitate || after.Memberships[1].Grant != facilitate ||
		after.Memberships[1].Participant != before.Memberships[0].Participant || after.Memberships[0].Participant == after.Memberships[1].Participant {
		t.Errorf("%v, before %v", after, before)
	}

	_, err := d.enter(entry{secret: "one"})
	wantCode(t, err, "account/name-missing")
}

// When a whole group enters its code at once, each request must use only one of the few database connections. With
// two, all requests would wait for each other.
func TestGroupEntersItsCodeConcurrently(t *testing.T) {
	t.Parallel()
	d := openDoor(t, t.TempDir())
	d.first()
	d.invite("a", takePart, "orari", 0)
	var all sync.WaitGroup

	for range 40 {
		all.Go(func() {
			if _, err := ask[peoplev1.LookResponse](d, "look_at_invitation", &peoplev1.LookRequest{Secret: hash("code a"), Code: true}); err != nil {
				t.Error(err)
			}
		})
	}

	all.Wait()
}

func TestInvitationsExpireAndAreRevoked(t *testing.T) {
	t.Parallel()

	d := openDoor(t, t.TempDir())
	d.first()

	list := func() []*apiv1.Invitation {
		return must[*apiv1.ListInvitationsResponse](t)(ask[apiv1.ListInvitationsResponse](d, "invitations", &apiv1.ListInvitationsRequest{Workspace: "dsm", Initiative: "orari"})).Invitations
	}

	look := func(secret string, code bool) error {
		_, err := ask[peoplev1.LookResponse](d, "look_at_invitation", &peoplev1.LookRequest{Secret: hash(secret), Code: code})
		return err
	}

	a, b := d.invite("a", takePart, "orari", 2), d.invite("b", facilitate, "orari", 0)
	if l := list(); len(l) != 2 || l[0].Id != b.Id || l[1].Id != a.Id || l[1].Uses != 2 || l[0].Grant != facilitate {
		t.Fatalf("%v", l)
	}

	wantCode(t, look("c", false), "account/invitation-unknown")
	wantCode(t, look("a", true), "account/invitation-unknown") // the secret of a link is not valid as a code

	if look("a", false) != nil || look("code a", true) != nil {
		t.Error("an invitation that holds cannot be looked at")
	}

	must[*peoplev1.EnterResponse](t)(d.enter(entry{secret: "code a", code: true, name: "Anna"}))
	must[*peoplev1.EnterResponse](t)(d.enter(entry{secret: "a", name: "Bruno"}))
	_, err := d.enter(entry{secret: "a", name: "Carla"})
	wantCode(t, err, "account/invitation-ended")

	if l := list(); len(l) != 1 || l[0].Id != b.Id {
		t.Errorf("after two entered: %v", l)
	}

	d.advanceClock(24 * time.Hour)
	wantCode(t, look("code b", true), "account/invitation-unknown") // a code is valid for a day

	if look("b", false) != nil {
		t.Error("a link holds for its week")
	}

	_, err = ask[apiv1.ListInvitationsResponse](d, "revoke", &apiv1.RevokeInvitationRequest{Workspace: "dsm", Initiative: "altro", Id: b.Id})
	wantCode(t, err, "account/invitation-unknown") // the invitation belongs to another initiative

	for range 2 {
		if r := must[*apiv1.ListInvitationsResponse](t)(ask[apiv1.ListInvitationsResponse](d, "revoke", &apiv1.RevokeInvitationRequest{Workspace: "dsm", Initiative: "orari", Id: b.Id})); len(r.Invitations) != 0 {
			t.Errorf("%v", r)
		}
	}

	wantCode(t, look("b", false), "account/invitation-ended")
	d.invite("c", takePart, "orari", 0)
	d.advanceClock(168 * time.Hour)
	wantCode(t, look("c", false), "account/invitation-ended")

	for _, hours := range []uint32{0, 1441} {
		_, err = ask[peoplev1.InviteResponse](d, "invite", &peoplev1.InviteRequest{Secret: hash("x"), Code: hash("y"), Invitation: &apiv1.InviteRequest{Workspace: "dsm", Grant: takePart, Hours: hours}})
		wantCode(t, err, "account/hours-out-of-range")
	}

	d.invite("e", takePart, "orari", 0)
	same := &peoplev1.InviteRequest{Secret: hash("f"), Code: hash("code e"), Invitation: &apiv1.InviteRequest{Workspace: "dsm", Grant: takePart, Hours: 1}}
	_, err = ask[peoplev1.InviteResponse](d, "invite", same)
	wantCode(t, err, "account/code-taken")
	d.advanceClock(24 * time.Hour)

	// the code of the other invitation has expired
	must[*peoplev1.InviteResponse](t)(ask[peoplev1.InviteResponse](d, "invite", same))
}

func TestSetGrantLimitsAndLastAdministrator(t *testing.T) {
	t.Parallel()

	d := openDoor(t, t.TempDir())
	giulia := d.first()
	d.invite("part", takePart, "orari", 0)
	d.invite("run", facilitate, "orari", 0)
	d.invite("whole", administer, "", 0)
	ids := map[string]string{"Giulia": giulia}

	for name, secret := range map[string]string{"Anna": "part", "Bruno": "run", "Carla": "whole"} {
		must[*peoplev1.EnterResponse](t)(d.enter(entry{secret: secret, name: name, newToken: name}))
		ids[name] = d.identify(name).Account
	}

	set := func(own apiv1.Grant, name string, grant apiv1.Grant) (map[string]apiv1.Grant, error) {
		r, err := ask[apiv1.ListGrantsResponse](d, "set_grant", &peoplev1.SetGrantRequest{Own: own, OwnInWorkspace: own, Change: &apiv1.SetGrantRequest{Workspace: "dsm", Initiative: "orari", Account: ids[name], Grant: grant}})
		got := map[string]apiv1.Grant{}
		for _, l := range r.Grants {
			got[l.Name] = l.Grant
		}
		return got, err
	}

	for _, c := range []struct {
		own  apiv1.Grant
		name string
		to   apiv1.Grant
		code string
	}{
		{facilitate, "Anna", facilitate, ""}, {facilitate, "Anna", administer, "account/grant-beyond-own"}, {facilitate, "Carla", takePart, "account/grant-beyond-own"},
		{facilitate, "nobody", takePart, "account/person-unknown"}, {administer, "Giulia", takePart, "account/last-administrator"}, {administer, "Anna", takePart, ""},
		{administer, "Carla", facilitate, ""}, {facilitate, "Bruno", 0, ""},
	} {
		_, err := set(c.own, c.name, c.to)
		wantCode(t, err, c.code)
	}

	got, err := set(administer, "Anna", takePart)
	if want := fmt.Sprint(map[string]apiv1.Grant{"Anna": takePart, "Bruno": 0, "Carla": facilitate, "Giulia": administer}); err != nil || fmt.Sprint(got) != want {
		t.Errorf("%v %v, want %s", got, err, want)
	}
	if who := d.identify("Bruno"); len(who.Memberships) != 0 || who.Account == "" {
		t.Errorf("who is shut out belongs to %v", who.Memberships)
	}

	_, err = d.enter(entry{secret: "run", token: "Bruno"})
	wantCode(t, err, "account/shut-out")

	if m := d.identify("Carla").Memberships; len(m) != 2 || m[0].Grant != facilitate || m[1].Grant != facilitate {
		t.Errorf("Carla belongs to %v: the whole workspace has to come down too", m)
	}

	discardAnnouncements(t, d)
	if _, err := set(administer, "Bruno", takePart); err != nil || len(d.identify("Bruno").Memberships) != 1 {
		t.Errorf("let in again: %v", err)
	}
	if m, err := d.nextLeft(); err != nil || m.Subject != "left."+d.identify("Bruno").Device {
		t.Errorf("announced %v, %v", m, err)
	}

	must[*peoplev1.BelongResponse](t)(ask[peoplev1.BelongResponse](d, "belong", &peoplev1.BelongRequest{Account: ids["Anna"], Workspace: "nuovo"}))
	if m := d.identify("Anna").Memberships; len(m) != 2 || m[1].Workspace != "nuovo" || m[1].Initiative != "" ||
		m[1].Grant != administer {
		t.Errorf("%v", m)
	}
}

// An earlier invitation to one initiative must not let a person in who is blocked in the whole workspace. Only an
// explicit new grant does.
func TestBlockedPersonCannotUseOlderInvitations(t *testing.T) {
	t.Parallel()

	d := openDoor(t, t.TempDir())
	d.first()
	d.invite("whole", facilitate, "", 0)
	d.invite("part", takePart, "orari", 0)
	d.invite("run", facilitate, "orari", 0)
	must[*peoplev1.EnterResponse](t)(d.enter(entry{secret: "whole", name: "Anna"}))
	anna := d.identify("token of Anna").Account

	set := func(initiative string, grant apiv1.Grant) {
		t.Helper()
		must[*apiv1.ListGrantsResponse](t)(ask[apiv1.ListGrantsResponse](d, "set_grant", &peoplev1.SetGrantRequest{Own: administer, OwnInWorkspace: administer,
			Change: &apiv1.SetGrantRequest{Workspace: "dsm", Initiative: initiative, Account: anna, Grant: grant}}))
	}

	set("", 0)
	_, err := d.enter(entry{secret: "part", token: "token of Anna"})
	wantCode(t, err, "account/shut-out")
	_, err = ask[peoplev1.BecomeResponse](d, "become", &peoplev1.BecomeRequest{Account: anna, Seat: &apiv1.BecomeParticipantRequest{Workspace: "dsm", Initiative: "orari"}})
	wantCode(t, err, "account/shut-out")

	if m := d.identify("token of Anna").Memberships; len(m) != 0 {
		t.Errorf("belongs to %v", m)
	}

	set("orari", takePart) // an administrator gives her access there
	must[*peoplev1.EnterResponse](t)(d.enter(entry{secret: "part", token: "token of Anna"}))
	_, err = d.enter(entry{secret: "run", token: "token of Anna"})
	wantCode(t, err, "account/shut-out")

	if m := d.identify("token of Anna").Memberships; len(m) != 1 || m[0].Grant != takePart {
		t.Errorf("let in to take part, belongs to %v", m)
	}
}

func TestNewNameIsPendingForEverySeat(t *testing.T) {
	t.Parallel()

	d := openDoor(t, t.TempDir())
	giulia := d.first()
	for _, initiative := range []string{"orari", "altro"} {
		must[*peoplev1.BecomeResponse](t)(ask[peoplev1.BecomeResponse](d, "become", &peoplev1.BecomeRequest{Account: giulia, Seat: &apiv1.BecomeParticipantRequest{Workspace: "dsm", Initiative: initiative, Constituency: "director"}}))
	}

	device := d.identify("token of Giulia").Device
	owed := d.me(device).Owed
	if len(owed) != 2 || owed[0].Ref != "t1" || owed[1].Ref != "t1" || owed[0].Participant == owed[1].Participant {
		t.Fatalf("%v", owed)
	}

	must[*peoplev1.PaidResponse](t)(ask[peoplev1.PaidResponse](d, "paid", &peoplev1.PaidRequest{Owed: owed[0]}))
	must[*peoplev1.BecomeResponse](t)(ask[peoplev1.BecomeResponse](d, "become", &peoplev1.BecomeRequest{Account: giulia, Seat: &apiv1.BecomeParticipantRequest{Workspace: "dsm", Initiative: "altro"}}))

	if again := d.me(device).Owed; len(again) != 1 {
		t.Errorf("a seat that is in the record is owed again: %v", again)
	}

	for name, code := range map[string]string{"": "account/name-missing", " \t ": "account/name-missing", "\x1b\x00": "account/name-missing", "a\nb": "", strings.Repeat("è", 81): "account/name-too-long", strings.Repeat("è", 80): "", "Giulia B.": ""} {
		_, err := ask[peoplev1.RenameResponse](d, "rename", &peoplev1.RenameRequest{Account: giulia, Name: name})
		wantCode(t, err, code)
	}

	must[*peoplev1.RenameResponse](t)(ask[peoplev1.RenameResponse](d, "rename", &peoplev1.RenameRequest{Account: giulia, Name: "Giulia B."}))
	me := d.me(device)
	if me.Me.Name != "Giulia B." || len(me.Owed) != 2 || me.Owed[0].Ref != "" || me.Owed[1].Ref != "t1" || me.Owed[0].Name != "Giulia B." || me.Owed[1].Name != "Giulia B." {
		t.Errorf("%v", me)
	}

	old := proto.Clone(me.Owed[0]).(*peoplev1.Owed)
	old.Id = newID()
	must[*peoplev1.PaidResponse](t)(ask[peoplev1.PaidResponse](d, "paid", &peoplev1.PaidRequest{Owed: old}))

	if len(d.me(device).Owed) != 2 {
		t.Error("paying an older name took the newer one away")
	}
}

func TestSignInsSurviveARestart(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	d := openDoor(t, dir)
	d.first()
	d.invite("link", takePart, "orari", 0)
	must[*peoplev1.EnterResponse](t)(d.enter(entry{secret: "link", name: "Anna", newToken: "a", constituency: "user"}))
	before, owed := d.identify("a"), d.me(d.identify("a").Device)
	d.stop()

	d = openDoor(t, dir)
	if after := d.identify("a"); !proto.Equal(before, after) || !proto.Equal(owed, d.me(after.Device)) {
		t.Errorf("%v became %v; %v became %v", before, after, owed, d.me(after.Device))
	}

	must[*peoplev1.EnterResponse](t)(d.enter(entry{secret: "code link", code: true, name: "Bruno"}))
}

// After any sequence of entering, switching and signing out, a
// token identifies only the person who is signed in, or no one.
func TestTokenNeverIdentifiesAnotherPerson(t *testing.T) {
	t.Parallel()

	d := openDoor(t, t.TempDir())
	d.first()
	d.invite("link", takePart, "orari", 0)
	n := 0

	rapid.Check(t, func(rt *rapid.T) {
		type device struct {
			token, id, at string
			people        []string
		}
		var devices []*device

		for range rapid.IntRange(1, 12).Draw(rt, "steps") {
			n++
			name := fmt.Sprint("P", n)
			switch step := rapid.SampledFrom([]string{"enter", "add", "switch", "out"}).Draw(rt, "step"); {
			case step == "enter" || len(devices) == 0:
				r := must[*peoplev1.EnterResponse](t)(d.enter(entry{secret: "link", name: name, newToken: name, shared: true}))
				account := d.identify(name).Account
				devices = append(devices, &device{name, r.Device, account, []string{account}})
			default:
				v := rapid.SampledFrom(devices).Draw(rt, "device")
				switch {
				case step == "add" && len(v.people) > 0:
					must[*peoplev1.EnterResponse](t)(d.enter(entry{secret: "link", name: name, token: v.token}))
					v.at = d.identify(v.token).Account
					if slices.Contains(v.people, v.at) {
						rt.Fatalf("%s entered as somebody who was there", name)
					}
					v.people = append(v.people, v.at)
				case step == "switch" && len(v.people) > 0:
					v.at = rapid.SampledFrom(append(v.people, "")).Draw(rt, "person")
					must[*peoplev1.SwitchResponse](t)(ask[peoplev1.SwitchResponse](d, "switch", &peoplev1.SwitchRequest{Device: v.id, Account: v.at}))
				case step == "out" && v.at != "":
					must[*peoplev1.SignOutResponse](t)(ask[peoplev1.SignOutResponse](d, "sign_out", &peoplev1.SignOutRequest{Account: v.at, Here: v.id, Device: v.id}))
					v.people = slices.DeleteFunc(v.people, func(p string) bool { return p == v.at })
					v.at = ""
				}
			}

			for _, v := range devices {
				who, want := d.identify(v.token), v.id
				if len(v.people) == 0 {
					want = ""
				}
				if who.Device != want || who.Account != v.at {
					rt.Fatalf("the token of %s gives %v, want %s at %s", v.token, who, v.at, want)
				}
			}
		}
	})
}

// No file, log line or error may contain a name, secret, code, token or short id.
func TestAccountsAreStoredEncrypted(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	d := openDoor(t, dir)
	d.first()
	canaries := []string{"zzcanaryname", "zzcanarysecret", "zzcanarytoken", "ZZCANARYCODE", "zzcanaryother"}
	d.invite("zzcanarysecret", takePart, "orari", 0)
	must[*peoplev1.EnterResponse](t)(d.enter(entry{secret: "zzcanarysecret", name: "zzcanaryname", newToken: "zzcanarytoken", constituency: "user"}))
	who := d.identify("zzcanarytoken")
	must[*peoplev1.RenameResponse](t)(ask[peoplev1.RenameResponse](d, "rename", &peoplev1.RenameRequest{Account: who.Account, Name: "zzcanaryother"}))

	if me := d.me(who.Device); me.Me.Name != "zzcanaryother" || me.Owed[0].Name != "zzcanaryother" {
		t.Fatal("what was planted is not there: the search below would prove nothing")
	}

	var errs []string
	for _, bad := range []entry{{secret: "zzcanarysecret", name: strings.Repeat("zzcanaryname", 8)}, {secret: "ZZCANARYCODE", code: true, name: "zzcanaryname"}, {secret: "zzcanarysecret", name: "zzcanaryname\n"}} {
		_, err := d.enter(bad)
		if err != nil {
			errs = append(errs, err.Error())
		}
	}

	if len(errs) != 2 {
		t.Errorf("refused: %v", errs)
	}

	said := strings.Join(errs, "\n") + d.log.String()
	searched := 0

	err := filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}

		content, err := os.ReadFile(path)
		searched += len(content)

		for _, c := range canaries {
			if bytes.Contains(content, []byte(c)) {
				t.Errorf("%s is in %s", c, path)
			}
		}

		return err
	})
	if err != nil || searched < 50_000 {
		t.Errorf("searched %d bytes, %v", searched, err)
	}

	for _, c := range canaries {
		if strings.Contains(said, c) {
			t.Errorf("%s was said: %s", c, said)
		}
	}
}

// BenchmarkWhoIsAtADevice measures the first step of every gateway
// request: one request over the embedded bus and three queries.
func BenchmarkWhoIsAtADevice(b *testing.B) {
	d := openDoor(b, b.TempDir())
	d.first()

	for i := range 20 {
		d.invite(fmt.Sprint("link ", i), takePart, fmt.Sprint("i", i), 0)
		must[*peoplev1.EnterResponse](b)(d.enter(entry{secret: fmt.Sprint("link ", i), name: "Anna", newToken: "a", token: "a"}))
	}

	b.ResetTimer()
	for b.Loop() {
		if len(d.identify("a").Memberships) != 20 {
			b.Fatal("not all memberships")
		}
	}
}
