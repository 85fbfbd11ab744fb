package accounts_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"
	"pgregory.net/rapid"

	"tavolo/pkg/bus/call/peoplecall"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	. "tavolo/services/people/internal/peopletest"
)

func switchPerson(s *Server, device, account string) error {
	return Try(s, peoplecall.SwitchPerson, &peoplev1.SwitchRequest{Device: device, Account: account})
}

func identifyActive(s *Server, token string) Person {
	s.T.Helper()
	return Must(s, peoplecall.Identify, &peoplev1.IdentifyRequest{Token: Hash(token), Acts: true})
}

func TestPeopleTakeTurnsOnASharedDevice(t *testing.T) {
	t.Parallel()
	s := StartWithLink(t)
	tablet := s.Enter(EnterForm{Secret: "link", Name: "Anna", NewToken: "tablet", Shared: true}).Device
	anna := s.Identify("tablet")

	resp := s.Enter(EnterForm{Secret: "link", Name: "Bruno", Token: "tablet"})
	WantEqual(t, "entry of the second person", resp, &peoplev1.EnterResponse{Device: tablet})
	bruno := s.Identify("tablet")
	WantDifferent(t, "his account", bruno.Account, anna.Account)
	WantDifferent(t, "his pseudonym", Pseudonym(bruno), Pseudonym(anna))
	people := []*apiv1.DevicePerson{{Account: anna.Account, Name: "Anna"}, {Account: bruno.Account, Name: "Bruno"}}
	WantEqual(t, "his view", s.Me(tablet), &apiv1.MeView{
		Account: bruno.Account, Name: "Bruno", Shared: true, People: people, Memberships: bruno.Memberships,
	})

	NoError(t, switchPerson(s, tablet, anna.Account))
	WantEqual(t, "sign-in in Anna's turn", s.Identify("tablet"), anna)
	WantEqual(t, "memberships in her view", s.Me(tablet).Memberships, anna.Memberships)
	NoError(t, switchPerson(s, tablet, ""))
	WantEqual(t, "sign-in between turns", s.Identify("tablet"), &peoplev1.IdentifyResponse{Device: tablet})

	mario := s.Join("link", "Mario")
	WantCode(t, switchPerson(s, tablet, mario.Account), "account/person-unknown")
	WantCode(t, switchPerson(s, mario.Device, ""), "account/person-unknown") // his device is not shared

	NoError(t, switchPerson(s, tablet, bruno.Account))
	WantEqual(t, "tablet is gone after Bruno signed out", OK(s.SignOut(bruno, tablet))(t).Gone, false)
	WantEqual(t, "account on the tablet", s.Identify("tablet").Account, "")
	WantEqual(t, "people on the tablet", s.Me(tablet).People, people[:1])

	WantEqual(t, "tablet is gone after Anna signed out", OK(s.SignOut(anna, tablet))(t).Gone, true)
	WantEqual(t, "device of its token", s.Identify("tablet").Device, "")
}

func TestOnlyTheOwnerCanSignOutADevice(t *testing.T) {
	t.Parallel()
	s := StartWithLink(t)
	anna, bruno := s.Join("link", "Anna"), s.Join("link", "Bruno")

	WantCode(t, ErrorOf(s.SignOut(bruno, anna.Device)), "account/device-unknown")
	s.AdvanceClock(3 * time.Hour)
	WantEqual(t, "Anna's sign-in", s.Identify("Anna"), anna)

	devices := Must(s, peoplecall.ListDevices, &peoplev1.DevicesRequest{Account: anna.Account, Here: anna.Device}).Devices
	WantEqual(t, "her devices", devices, []*apiv1.Device{{
		Id: anna.Device, Here: true, Kind: "phone",
		Since: timestamppb.New(StartTime), SeenAt: timestamppb.New(s.Now().Truncate(time.Hour)),
	}})

	s.DiscardAnnouncements()
	OK(s.SignOut(&peoplev1.IdentifyResponse{Account: anna.Account, Device: "elsewhere"}, anna.Device))(t)
	s.WantAnnounced(anna.Device)
}

// An unused personal device stays signed in over a summer and for a year at most, and a shared one from one monthly
// meeting to the next.
func TestUnusedDeviceIsSignedOut(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		shared bool
		pause  time.Duration
		uses   int
		want   apiv1.SignedOut
	}{
		"own, used once a year":   {false, 364 * Day, 3, 0},
		"own, away for longer":    {false, 366 * Day, 1, apiv1.SignedOut_SIGNED_OUT_UNUSED},
		"shared, a month later":   {true, 35 * Day, 2, 0},
		"shared, away for longer": {true, 37 * Day, 1, apiv1.SignedOut_SIGNED_OUT_SHARED},
		"shared, used for a year": {true, 35 * Day, 11, apiv1.SignedOut_SIGNED_OUT_SHARED},
	} {
		s := StartWithLink(t)
		s.Enter(EnterForm{Secret: "link", Name: "Anna", Shared: c.shared})

		var anna Person
		for range c.uses {
			s.AdvanceClock(c.pause)
			anna = identifyActive(s, "Anna")
		}
		WantEqual(t, name+": signed in", anna.Device != "", c.want == 0)
		own := Must(s, peoplecall.Me, &peoplev1.MeRequest{Device: anna.Device, Token: Hash("Anna")})
		WantEqual(t, name+": reason", own.Me.SignedOut, c.want)
	}
}

// A person who leaves a shared device without signing out is signed out after half an hour, even if an open page keeps
// polling.
func TestSharedDeviceSignsOutAfterInactivity(t *testing.T) {
	t.Parallel()
	s := StartWithLink(t)
	anna := s.Join("link", "Anna")
	s.Enter(EnterForm{Secret: "link", Name: "Bruno", NewToken: "tablet", Shared: true})
	bruno := s.Identify("tablet")

	s.AdvanceClock(29 * time.Minute)
	WantEqual(t, "sign-in at Bruno's action", identifyActive(s, "tablet"), bruno)
	for range 3 {
		s.AdvanceClock(10 * time.Minute)
		WantEqual(t, "sign-in within 30 minutes of it", s.Identify("tablet"), bruno)
	}

	s.DiscardAnnouncements()
	s.AdvanceClock(2 * time.Minute)
	WantEqual(t, "sign-in after 32 minutes", identifyActive(s, "tablet"), &peoplev1.IdentifyResponse{Device: bruno.Device})
	s.WantAnnounced(bruno.Device)
	WantEqual(t, "sign-in on a personal device", s.Identify("Anna"), anna)

	NoError(t, switchPerson(s, bruno.Device, bruno.Account))
	WantEqual(t, "sign-in after Bruno returned", s.Identify("tablet"), bruno)
}

// After any sequence of entering, switching and signing out, a token identifies only the person who is signed in, or no
// one.
func TestTokenNeverIdentifiesAnotherPerson(t *testing.T) {
	t.Parallel()
	s := StartWithLink(t)
	type device struct {
		token, id, signedIn string
		accounts            []string
	}

	rapid.Check(t, func(rt *rapid.T) {
		var devices []*device
		for range rapid.IntRange(1, 12).Draw(rt, "steps") {
			name := NewID()
			step := rapid.SampledFrom([]string{"enter", "add", "switch", "sign out"}).Draw(rt, "step")
			if step == "enter" || len(devices) == 0 {
				id := s.Enter(EnterForm{Secret: "link", Name: name, Shared: true}).Device
				account := s.Identify(name).Account
				devices, step = append(devices, &device{name, id, account, []string{account}}), "enter"
			}

			switch d := rapid.SampledFrom(devices).Draw(rt, "device"); {
			case step == "add" && len(d.accounts) > 0:
				s.Enter(EnterForm{Secret: "link", Name: name, Token: d.token})
				d.signedIn = s.Identify(d.token).Account
				if slices.Contains(d.accounts, d.signedIn) {
					rt.Fatalf("a further person got account %s, want none of %v", d.signedIn, d.accounts)
				}
				d.accounts = append(d.accounts, d.signedIn)
			case step == "switch" && len(d.accounts) > 0:
				d.signedIn = rapid.SampledFrom(append(d.accounts, "")).Draw(rt, "person")
				NoError(t, switchPerson(s, d.id, d.signedIn))
			case step == "sign out" && d.signedIn != "":
				OK(s.SignOut(&peoplev1.IdentifyResponse{Account: d.signedIn, Device: d.id}, d.id))(t)
				d.accounts = slices.DeleteFunc(d.accounts, func(account string) bool { return account == d.signedIn })
				d.signedIn = ""
				if len(d.accounts) == 0 {
					d.id = ""
				}
			}

			for _, d := range devices {
				if got := s.Identify(d.token); got.Device != d.id || got.Account != d.signedIn {
					rt.Fatalf("token %s identifies %v, want account %q on device %q", d.token, got, d.signedIn, d.id)
				}
			}
		}
	})
}

// BenchmarkWhoIsAtADevice measures the first step of every gateway request: one request over the embedded bus and two
// queries.
func BenchmarkWhoIsAtADevice(b *testing.B) {
	s := Start(b)
	s.JoinFirst()
	for i := range 20 {
		group := fmt.Sprint("i", i)
		s.Invite(group, TakePart, group, 0)
		s.Enter(EnterForm{Secret: group, Name: "Anna", Token: "Anna"})
	}

	for b.Loop() {
		WantLen(b, "memberships", s.Identify("Anna").Memberships, 20)
	}
}
