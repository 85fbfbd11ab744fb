package people_test

import (
	"testing"
	"time"

	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/storage/sqlq"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people"
	. "tavolo/services/people/internal/peopletest"
)

// startWithQuickJobs returns a server without mail, and a person who has joined a group.
func startWithQuickJobs(t *testing.T) (s *Server, account, device string) {
	s, _, dina := StartWithGroup(t)
	s.Stop()
	NoError(t, s.Serve(people.Options{NewsInterval: 10 * time.Millisecond}))
	return s, dina.Account, dina.Device
}

func awaitRows(s *Server, table string, want int) {
	s.T.Helper()
	db := s.OpenDB("accounts.db")
	defer db.Close()

	for deadline := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		var got int
		NoError(s.T, sqlq.Read(s.T.Context(), db).Query(`SELECT count(*) FROM `+table).Scan(&got))
		if got == want {
			return
		}
		if time.Now().After(deadline) {
			s.T.Fatalf("the table %s has %d rows, want %d", table, got, want)
		}
	}
}

func TestAccessesExpireAlthoughNoReaderReturns(t *testing.T) {
	t.Parallel()
	s, account, _ := startWithQuickJobs(t)

	for range 2 {
		Must(s, peoplecall.RecordAccess, &peoplev1.OpenedRequest{Account: account, Opened: []*peoplev1.Opened{
			{Workspace: "dsm", Kind: "people"}, {Workspace: "dsm", Kind: "people", Administers: true},
		}})
		s.AdvanceClock(Day)
	}

	// The jump pauses the job for a week.
	awaitRows(s, "calendar", 1)
	s.SetClock(StartTime.AddDate(3, 0, 0))
	awaitRows(s, "calendar WHERE held > 0", 1)
	s.Stop()
	awaitRows(s, "opened", 2)

	s.Exec("accounts.db", `DELETE FROM calendar`)
	s.SetClock(StartTime.AddDate(2, 0, 1)) // the entries of the second day are exactly two years old
	NoError(t, s.Serve(people.Options{NewsInterval: 10 * time.Millisecond}))
	awaitRows(s, "opened", 1)
	awaitRows(s, "looked", 1)

	s.AdvanceClock(Day)
	awaitRows(s, "opened", 0)
	awaitRows(s, "looked", 0)
}

func TestSignInsAndAddressesExpireAlthoughNoOneReturns(t *testing.T) {
	t.Parallel()
	s, account, device := startWithQuickJobs(t)

	now := s.Now().Unix()
	s.Exec("accounts.db", `INSERT INTO login_attempt VALUES ('state', x'00', '', '', ?, ?)`, account, now)
	s.Exec("accounts.db", `INSERT INTO passkey_challenge VALUES ('challenge', 0, ?, x'00', ?)`, account, now)
	s.Exec("accounts.db", `INSERT INTO icon VALUES (x'00', ?, ?, 0, ?)`, account, device, now)
	s.Exec("accounts.db", `INSERT INTO way VALUES ('unconfirmed', ?, 0, x'00', 'it', 1, 0, 0, 0, 0, ?)`, account, now)

	s.AdvanceClock(6 * Week)
	for _, table := range []string{"login_attempt", "passkey_challenge", "icon", "way"} {
		awaitRows(s, table, 0)
	}

	s.SetClock(StartTime.AddDate(3, 0, 0))
	awaitRows(s, "device", 0)
}
