package people_test

import (
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

func TestPeopleTakeTurnsOnASharedDevice(t *testing.T) {
	t.Parallel()

	d := openDoor(t, t.TempDir())
	d.first()
	d.invite("link", takePart, "orari", 0)
	device := must[*peoplev1.EnterResponse](t)(d.enter(entry{secret: "link", name: "Anna", newToken: "t", shared: true})).Device
	anna := d.identify("t").Account

	if r := must[*peoplev1.EnterResponse](t)(d.enter(entry{secret: "link", name: "Bruno", token: "t"})); r.TokenIsNew || r.Device != device {
		t.Errorf("%v", r)
	}

	bruno := d.identify("t").Account
	me := d.me(device).Me
	if bruno == anna || me.Account != bruno || me.Name != "Bruno" || !me.Shared || len(me.People) != 2 || me.People[0].Name != "Anna" || me.People[1].Account != bruno {
		t.Fatalf("%v", me)
	}

	turn := func(account string) error {
		_, err := ask[peoplev1.SwitchResponse](d, "switch", &peoplev1.SwitchRequest{Device: device, Account: account})
		return err
	}

	if err := turn(anna); err != nil || d.identify("t").Account != anna ||
		d.me(device).Me.Memberships[0].Participant == me.Memberships[0].Participant {
		t.Errorf("after Anna took it: %v %v", err, d.identify("t"))
	}
	if err := turn(""); err != nil || d.identify("t").Account != "" || d.identify("t").Device != device ||
		len(d.identify("t").Memberships) != 0 {
		t.Errorf("with nobody at it: %v %v", err, d.identify("t"))
	}

	must[*peoplev1.EnterResponse](t)(d.enter(entry{secret: "link", name: "Mario", newToken: "m"}))
	wantCode(t, turn(d.identify("m").Account), "account/person-unknown")
	_, err := ask[peoplev1.SwitchResponse](d, "switch", &peoplev1.SwitchRequest{Device: d.identify("m").Device})
	wantCode(t, err, "account/person-unknown") // his device is not shared

	if err := turn(bruno); err != nil {
		t.Fatal(err)
	}

	out := func(account string) *peoplev1.SignOutResponse {
		return must[*peoplev1.SignOutResponse](t)(ask[peoplev1.SignOutResponse](d, "sign_out", &peoplev1.SignOutRequest{Account: account, Here: device, Device: device}))
	}

	if r := out(bruno); r.Gone || d.identify("t").Account != "" {
		t.Errorf("Bruno left: %v %v", r, d.identify("t"))
	}
	if people := d.me(device).Me.People; len(people) != 1 || people[0].Account != anna {
		t.Errorf("left on the device: %v", people)
	}
	if r := out(anna); !r.Gone || d.identify("t").Device != "" {
		t.Errorf("Anna left: %v %v", r, d.identify("t"))
	}
}

func TestOnlyTheOwnerCanSignOutADevice(t *testing.T) {
	t.Parallel()

	d := openDoor(t, t.TempDir())
	d.first()
	d.invite("link", takePart, "orari", 0)

	for _, name := range []string{"Anna", "Bruno"} {
		must[*peoplev1.EnterResponse](t)(d.enter(entry{secret: "link", name: name, newToken: name}))
	}

	anna, bruno := d.identify("Anna"), d.identify("Bruno")
	_, err := ask[peoplev1.SignOutResponse](d, "sign_out", &peoplev1.SignOutRequest{Account: bruno.Account, Here: bruno.Device, Device: anna.Device})
	wantCode(t, err, "account/device-unknown")

	if d.identify("Anna").Device == "" {
		t.Fatal("Bruno signed Anna out")
	}

	d.advanceClock(3 * time.Hour)
	d.identify("Anna")

	devices := must[*apiv1.ListDevicesResponse](t)(ask[apiv1.ListDevicesResponse](d, "devices", &peoplev1.DevicesRequest{Account: anna.Account, Here: anna.Device})).Devices
	if len(devices) != 1 || !devices[0].Here || devices[0].Kind != "phone" || devices[0].Shared || devices[0].SeenAt.AsTime().Format("15:04") != "12:00" || devices[0].Since.AsTime().Format("15:04") != "09:30" {
		t.Errorf("%v", devices)
	}

	discardAnnouncements(t, d)
	must[*peoplev1.SignOutResponse](t)(ask[peoplev1.SignOutResponse](d, "sign_out", &peoplev1.SignOutRequest{Account: anna.Account, Here: "elsewhere", Device: anna.Device}))

	if m, err := d.nextLeft(); err != nil || m.Subject != "left."+anna.Device || len(m.Data) > 0 {
		t.Errorf("announced %v, %v", m, err)
	}
}

// An unused personal device stays signed in over a summer and for a
// year at most, and a shared one from one monthly meeting to the next.
func TestUnusedDeviceIsSignedOut(t *testing.T) {
	t.Parallel()

	const day = 24 * time.Hour
	for name, c := range map[string]struct {
		shared bool
		every  time.Duration
		times  int
		holds  bool
	}{
		"own, after a summer": {false, 89 * day, 2, true}, "own, away for longer": {false, 91 * day, 1, false}, "own, used for a year": {false, 60 * day, 6, true},
		"own, used for longer": {false, 61 * day, 6, false}, "shared, a month later": {true, 35 * day, 2, true}, "shared, away for longer": {true, 37 * day, 1, false},
	} {
		d := openDoor(t, t.TempDir())
		d.first()
		d.invite("link", takePart, "orari", 0)
		must[*peoplev1.EnterResponse](t)(d.enter(entry{secret: "link", name: "Anna", newToken: "a", shared: c.shared}))
		var last *peoplev1.IdentifyResponse

		for range c.times {
			d.advanceClock(c.every)
			last = d.identifyActive("a")
		}

		if (last.Device != "") != c.holds {
			t.Errorf("%s: %v", name, last)
		}
	}
}

// A person who leaves a shared device without signing out is signed
// out after half an hour, even if an open page keeps polling.
func TestSharedDeviceSignsOutAfterInactivity(t *testing.T) {
	t.Parallel()

	d := openDoor(t, t.TempDir())
	d.first()
	d.invite("link", takePart, "orari", 0)
	must[*peoplev1.EnterResponse](t)(d.enter(entry{secret: "link", name: "Anna", newToken: "own"}))
	must[*peoplev1.EnterResponse](t)(d.enter(entry{secret: "link", name: "Bruno", newToken: "tablet", shared: true}))
	bruno := d.identify("tablet")
	d.advanceClock(29 * time.Minute)

	if d.identifyActive("tablet").Account != bruno.Account {
		t.Fatal("Bruno is gone although he did something")
	}

	for range 3 {
		d.advanceClock(10 * time.Minute)
		if d.identify("tablet").Account != bruno.Account {
			t.Fatal("Bruno is gone too soon")
		}
	}

	discardAnnouncements(t, d)
	d.advanceClock(2 * time.Minute)

	if now := d.identifyActive("tablet"); now.Account != "" || len(now.Memberships) > 0 || now.Device != bruno.Device {
		t.Errorf("at the tablet: %v", now)
	}
	if m, err := d.nextLeft(); err != nil || m.Subject != "left."+bruno.Device {
		t.Errorf("announced %v, %v", m, err)
	}
	if d.identify("own").Account == "" {
		t.Error("Anna is gone from her own phone")
	}

	must[*peoplev1.SwitchResponse](t)(ask[peoplev1.SwitchResponse](d, "switch", &peoplev1.SwitchRequest{Device: bruno.Device, Account: bruno.Account}))
	if d.identify("tablet").Account != bruno.Account {
		t.Error("Bruno is back and is not at the tablet")
	}
}

// discardAnnouncements discards earlier announcements. A response may arrive
// before an announcement, so both connections are flushed.
func discardAnnouncements(t testing.TB, d *testService) {
	t.Helper()

	for _, nc := range []*nats.Conn{d.serviceConn, d.nc} {
		if err := nc.Flush(); err != nil {
			t.Fatal(err)
		}
	}

	for {
		if n, _, err := d.left.Pending(); err != nil || n == 0 {
			return
		}
		if _, err := d.left.NextMsg(time.Second); err != nil {
			t.Fatal(err)
		}
	}
}
