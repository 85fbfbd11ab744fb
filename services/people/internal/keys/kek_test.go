package keys_test

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"tavolo/pkg/storage/sqlq"
	"tavolo/services/people"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/keys"
	. "tavolo/services/people/internal/peopletest"
)

func changeKEK(s *Server) {
	s.T.Helper()
	NoError(s.T, s.Service.RotateKEK(context.Background(), func(context.Context) error { return nil }))
}

// storeSamples stores a text, a name and a short id. It returns a function that checks that all can still be read.
func storeSamples(s *Server) (wantReadable func(when string)) {
	const text = "Vorrei orari più lunghi."
	giulia, sealed, pseudonyms := s.JoinFirst(), seal(s, annaSays(text)), s.Enrol("orari", "u1")

	return func(when string) {
		s.T.Helper()
		wantOpened(s, "text "+when, sealed, readable(text))
		WantEqual(s.T, "name "+when, s.Me(giulia.Device).Name, "Giulia")
		WantEqual(s.T, "pseudonym "+when, s.Enrol("orari", "u1"), pseudonyms)
	}
}

func TestKEKChangesMonthlyAndIsDestroyedAfter35Days(t *testing.T) {
	t.Parallel()
	s := Start(t) // on 5 March
	NoError(t, os.Chtimes(filepath.Join(s.Dir, "kek"), s.Now(), s.Now()))
	wantReadable := storeSamples(s)
	firstKEK := s.Files()["kek"]

	changeKEK(s)
	WantEqual(t, "KEK in its first month", s.Files()["kek"], firstKEK)

	s.Stop()
	backup := s.Files()
	restore := func(name string) {
		_ = os.Remove(filepath.Join(s.Dir, name+"-wal"))
		_ = os.Remove(filepath.Join(s.Dir, name+"-shm"))
		s.WriteFile(name, backup[name])
	}

	s.Restart()
	s.AdvanceClock(27 * Day)
	changeKEK(s)
	WantDifferent(t, "KEK on 1 April", s.Files()["kek"], firstKEK)
	WantEqual(t, "retired KEK on 1 April", s.Files()["kek-2026-04-01"], firstKEK)
	wantReadable("on 1 April")

	s.Stop()
	restore("keys.db")
	restore("accounts.db")
	s.Restart()
	s.AdvanceClock(29 * Day)
	wantReadable("after a restore")
	changeKEK(s)
	wantReadable("on 30 April")
	WantEqual(t, "retired KEK on 30 April", s.Files()["kek-2026-04-01"], firstKEK)

	s.AdvanceClock(7 * Day)
	changeKEK(s)
	wantReadable("on 7 May")
	s.Stop()
	s.WantNowhere(strings.Fields(firstKEK)[2])

	for _, name := range []string{"keys.db", "accounts.db"} {
		current := s.Files()[name]
		restore(name)
		WantCode(t, s.Serve(people.Options{}), "people/kek-expired")
		WantEqual(t, "the refused start changed "+name, s.Files()[name] != backup[name], false)
		s.WriteFile(name, current)
	}

	s.Restart()
	wantReadable("after the refused starts")
}

// childStep is the environment variable with the step at which a child process is killed.
const childStep = "TAVOLO_TEST_KEK_STEP"

func TestKeysSurviveAKillWhileTheKEKChanges(t *testing.T) {
	if dir := os.Getenv(childDir); dir != "" {
		keys.CrashPoint = func(step string) {
			if step == os.Getenv(childStep) {
				_ = syscall.Kill(os.Getpid(), syscall.SIGKILL)
				select {}
			}
		}
		changeKEK(StartIn(t, dir))
		return
	}

	for _, step := range []string{"retired", "made", "half", "keys", "accounts"} {
		t.Run(step, func(t *testing.T) {
			t.Parallel()
			s := Start(t)
			wantReadable := storeSamples(s)
			firstKEK := s.Files()["kek"]
			s.Stop()

			child := exec.Command(os.Args[0], "-test.run", "^TestKeysSurviveAKillWhileTheKEKChanges$")
			child.Env = append(os.Environ(), childDir+"="+s.Dir, childStep+"="+step)
			if output, err := child.CombinedOutput(); err == nil || !strings.Contains(err.Error(), "killed") {
				t.Fatalf("the child ended with %v, want it killed:\n%s", err, output)
			}

			s.Restart()
			wantReadable("after the kill")
			changeKEK(s)
			wantReadable("after the next change")
			WantDifferent(t, "KEK after the next change", s.Files()["kek"], firstKEK)

			NoError(t, os.Remove(filepath.Join(s.Dir, "kek-2026-03-05")))
			s.Restart()
			wantReadable("without the first KEK")
		})
	}
}

// A column that is missing from the list would become unreadable 35 days after a change.
func TestEveryEncryptedColumnIsWrappedAgain(t *testing.T) {
	t.Parallel()
	db := Start(t).OpenDB("accounts.db")
	defer db.Close()

	// Hashes, public keys and cited tables, which hold no text or person, are not encrypted.
	want := []string{
		"invitation.secret", "invitation.code", "device.token", "entered_secret.secret", "entry.id", "icon.secret", "passkey.id",
		"passkey.credential", "passkey_challenge.session", "way_back.secret", "token.secret", "login.person",
		"login_attempt.browser", "card.secret", "signed_out.token", "request.entry", "citation.content",
	}
	for _, column := range accountdb.EncryptedColumns {
		want = append(want, column.Table+"."+column.Name)
	}
	slices.Sort(want)

	got := OK(sqlq.Read(t.Context(), db).Query(`SELECT m.name || '.' || c.name
		FROM sqlite_master m, pragma_table_info(m.name) c WHERE m.type = 'table' AND c.type = 'BLOB' ORDER BY 1`).Strings())(t)
	WantEqual(t, "BLOB columns", got, want)
}
