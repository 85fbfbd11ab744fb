package accounts_test

import (
	"fmt"
	"strings"
	"testing"
	"time"
	"uuid"

	"tavolo/pkg/bus/call/peoplecall"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	. "tavolo/services/people/internal/peopletest"
)

// pending returns the data that the log does not have yet, for the person on a device.
func pending(s *Server, device string) []*peoplev1.Owed {
	s.T.Helper()
	return Must(s, peoplecall.Me, &peoplev1.MeRequest{Device: device}).Owed
}

func TestEnteringCreatesAccountDeviceAndSeat(t *testing.T) {
	t.Parallel()
	s := StartWithLink(t)
	s.Enrol("orari", "u1", "u2", "t4")

	// The letter is the same for every constituency.
	for _, c := range []struct{ constituency, ref string }{
		{"user", "t1"}, {"professional", "t2"}, {"", "t3"}, {"local-police", "t5"},
	} {
		name := "Anna " + c.constituency
		resp := s.Enter(EnterForm{Secret: "link", Name: name, Constituency: c.constituency})
		anna, seat := s.Identify(name), s.Enrol("orari", c.ref)[0]

		WantEqual(t, name+": response", resp, &peoplev1.EnterResponse{Device: anna.Device, TokenIsNew: true})
		WantEqual(t, name+" administers", anna.Administers, false)
		memberships := []*apiv1.Membership{{Workspace: "dsm", Initiative: "orari", Grant: TakePart, Participant: seat}}
		WantEqual(t, name+": memberships", anna.Memberships, memberships)

		owed := WantLen(t, name+": pending data", pending(s, anna.Device), 1)[0]
		OK(uuid.Parse(seat))(t)
		OK(uuid.Parse(owed.Id))(t)
		WantEqual(t, name+": pending data", owed, &peoplev1.Owed{
			Id: owed.Id, Account: anna.Account, Workspace: "dsm", Initiative: "orari", Participant: seat,
			Ref: c.ref, Name: strings.TrimSpace(name), Constituency: c.constituency,
		})

		Must(s, peoplecall.ConfirmRecorded, &peoplev1.PaidRequest{Owed: owed})
		WantLen(t, name+": pending data once recorded", pending(s, anna.Device), 0)
		WantEqual(t, name+": memberships once recorded", s.Me(anna.Device).Memberships, memberships)
	}
}

// A client that missed the response repeats the request with the same id. This must create one account and one
// seat, count as one use, and make the newest token valid.
func TestRepeatedEntryCreatesOneAccount(t *testing.T) {
	t.Parallel()
	s := Start(t)
	s.JoinFirst()
	s.Invite("link", TakePart, "orari", 1)
	entry := EnterForm{Secret: "link", Name: "Anna", ID: NewID(), NewToken: "a", Constituency: "user"}
	device := s.Enter(entry).Device
	account := s.Identify("a").Account

	entry.NewToken, entry.Constituency = "b", "family" // for example because the ledger refused the first one
	WantEqual(t, "repeated entry", s.Enter(entry), &peoplev1.EnterResponse{Device: device, TokenIsNew: true})
	WantEqual(t, "account of the second token", s.Identify("b").Account, account)
	WantEqual(t, "device of the first token", s.Identify("a").Device, "")
	owed := WantLen(t, "pending data", pending(s, device), 1)[0]
	WantEqual(t, "pending constituency and short id", owed.Constituency+" "+owed.Ref, "family t1")

	entry.Token, entry.NewToken = "b", "c"
	WantEqual(t, "a device with a token gets another", s.Enter(entry).TokenIsNew, false)
	WantEqual(t, "account of its token", s.Identify("b").Account, account)
	grants := Must(s, peoplecall.ListGrants, &apiv1.ListGrantsRequest{Workspace: "dsm", Initiative: "orari"}).Grants
	WantLen(t, "grants of Giulia and Anna", grants, 2)

	entry.Token, entry.ID = "", NewID()
	wantEntryRefused(s, entry, "account/invitation-ended") // its only use is taken

	s.Invite("other", TakePart, "orari", 0)
	entry.ID, entry.Secret = NewID(), "other"
	s.Enter(entry)
	entry.Secret = "link"
	wantEntryRefused(s, entry, "account/invitation-ended") // the id belongs to another invitation

	s.AdvanceClock(time.Hour + time.Second)
	entry.Secret = "other"
	wantEntryRefused(s, entry, "account/invitation-ended") // the id expires after an hour
}

func TestSignedInPersonJoinsAnotherInitiative(t *testing.T) {
	t.Parallel()
	s := StartWithLink(t)
	s.Invite("other group", Facilitate, "altro", 0)
	s.Invite("lead", Facilitate, "orari", 0)
	before := s.Join("link", "Anna")

	for _, secret := range []string{"other group", "lead", "link"} {
		resp := s.Enter(EnterForm{Secret: secret, Token: "Anna"})
		WantEqual(t, "entry with "+secret, resp, &peoplev1.EnterResponse{Device: before.Device})
	}

	after := s.Identify("Anna")
	WantEqual(t, "account", after.Account, before.Account)
	WantEqual(t, "memberships", after.Memberships, []*apiv1.Membership{
		{Workspace: "dsm", Initiative: "altro", Grant: Facilitate, Participant: Pseudonym(after)},
		{Workspace: "dsm", Initiative: "orari", Grant: Facilitate, Participant: Pseudonym(before)},
	})
	WantDifferent(t, "pseudonym in the other initiative", Pseudonym(after), Pseudonym(before))

	wantEntryRefused(s, EnterForm{Secret: "link"}, "account/name-missing")
}

func TestNewNameIsPendingForEverySeat(t *testing.T) {
	t.Parallel()
	s := Start(t)
	giulia := s.JoinFirst()
	takeSeat := func(initiative, constituency string) {
		form := &apiv1.BecomeParticipantRequest{Workspace: "dsm", Initiative: initiative, Constituency: constituency}
		Must(s, peoplecall.JoinAsParticipant, &peoplev1.BecomeRequest{Account: giulia.Account, Seat: form})
	}
	rename := func(name string) error {
		return Try(s, peoplecall.Rename, &peoplev1.RenameRequest{Account: giulia.Account, Name: name})
	}

	takeSeat("orari", "director")
	takeSeat("altro", "director")
	owed := WantLen(t, "pending seats", pending(s, giulia.Device), 2)
	WantEqual(t, "short ids", []string{owed[0].Ref, owed[1].Ref}, []string{"t1", "t1"})
	WantDifferent(t, "pseudonym of the second seat", owed[1].Participant, owed[0].Participant)

	Must(s, peoplecall.ConfirmRecorded, &peoplev1.PaidRequest{Owed: owed[0]})
	takeSeat("altro", "")
	WantLen(t, "pending seats after taking a recorded one again", pending(s, giulia.Device), 1)

	for name, code := range map[string]string{
		"": "account/name-missing", " \t ": "account/name-missing", "\x1b\x00": "account/name-missing",
		strings.Repeat("è", 81): "account/name-too-long", strings.Repeat("è", 80): "", "a\nb": "", "Giulia B.": "",
	} {
		WantCode(t, rename(name), code)
	}

	NoError(t, rename("Giulia B."))
	WantEqual(t, "name", s.Me(giulia.Device).Name, "Giulia B.")
	owed = WantLen(t, "pending names", pending(s, giulia.Device), 2)
	WantEqual(t, "pending short ids and names",
		[]string{owed[0].Ref, owed[0].Name, owed[1].Ref, owed[1].Name}, []string{"", "Giulia B.", "t1", "Giulia B."})

	owed[0].Id = NewID()
	Must(s, peoplecall.ConfirmRecorded, &peoplev1.PaidRequest{Owed: owed[0]})
	WantLen(t, "pending names after an older one was recorded", pending(s, giulia.Device), 2)
}

func TestSignInsSurviveARestart(t *testing.T) {
	t.Parallel()
	s := StartWithLink(t)
	s.Enter(EnterForm{Secret: "link", Name: "Anna", Constituency: "user"})
	anna := s.Identify("Anna")
	view, owed := s.Me(anna.Device), pending(s, anna.Device)

	s.Restart()
	WantEqual(t, "sign-in", s.Identify("Anna"), anna)
	WantEqual(t, "view", s.Me(anna.Device), view)
	WantEqual(t, "pending data", pending(s, anna.Device), owed)
	s.Enter(EnterForm{Secret: "code link", IsCode: true, Name: "Bruno"})
}

// No file, log line or error may contain a name, secret, code, token or short id.
func TestAccountsAreStoredEncrypted(t *testing.T) {
	t.Parallel()
	const name, newName, secret, token, code = "zzname", "zzother", "zzsecret", "zztoken", "ZZCODE"
	s := Start(t)
	s.JoinFirst()
	s.Invite(secret, TakePart, "orari", 0)

	s.Enter(EnterForm{Secret: secret, Name: name, NewToken: token, Constituency: "user"})
	person := s.Identify(token)
	Must(s, peoplecall.Rename, &peoplev1.RenameRequest{Account: person.Account, Name: newName})
	WantEqual(t, "name", s.Me(person.Device).Name, newName)
	WantEqual(t, "pending name", pending(s, person.Device)[0].Name, newName)

	s.Enter(EnterForm{Secret: secret, Name: name + "\n"})
	for _, bad := range []EnterForm{
		{Secret: secret, Name: strings.Repeat(name, 16)}, {Secret: code, IsCode: true, Name: name},
	} {
		_, err := s.TryEnter(bad)
		WantDifferent(t, "error of an invalid entry", err, nil)
		WantLacks(t, "error", fmt.Sprint(err), name, newName, secret, token, code)
	}

	s.WantNowhere(name, newName, secret, token, code)
	WantEqual(t, "the search finds the account's id", strings.Contains(fmt.Sprint(s.Files()), person.Account), true)
}
