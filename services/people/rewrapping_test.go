package people_test

import (
	"context"
	"database/sql"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"tavolo/pkg/sqlite"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people"
)

const day = 24 * time.Hour

// changeKEK does what a node does every hour.
func (d *testService) changeKEK() {
	d.t.Helper()
	if err := d.service.ChangeKEK(context.Background(), func(context.Context) error { return nil }); err != nil {
		d.t.Fatal(err)
	}
}

// reopen starts the service again, as many days later.
func (d *testService) reopen(dir string, days int) *testService {
	d.t.Helper()
	d.stop()
	next := openDoor(d.t, dir)
	next.advanceClock(d.now.Add(time.Duration(days) * day).Sub(next.now))
	return next
}

func (d *testService) sealText(text string) *eventv1.Sealed {
	d.t.Helper()
	return must[*peoplev1.SealResponse](d.t)(ask[peoplev1.SealResponse](d, "seal", &peoplev1.SealRequest{
		Workspace: workspace, Words: []*peoplev1.Words{words(anna, "text", text)},
	})).Sealed[0]
}

// wantReadable checks a text, the name of the first facilitator and a short id.
func (d *testService) wantReadable(text string, sealed *eventv1.Sealed, pseudonym string) {
	d.t.Helper()
	opened := must[*peoplev1.OpenResponse](d.t)(ask[peoplev1.OpenResponse](d, "open", &peoplev1.OpenRequest{
		Workspace: workspace, Words: []*peoplev1.SealedWords{sealedAt(words(anna, "text", text), sealed)},
	})).Words[0]

	name := d.me(d.identify("token of Giulia").Device).Me.Name
	if opened.Text != text || name != "Giulia" || d.pseudonymOf("u1") != pseudonym {
		d.t.Errorf("text %v, name %q, pseudonym %s instead of %s", opened, name, d.pseudonymOf("u1"), pseudonym)
	}
}

func (d *testService) pseudonymOf(ref string) string {
	d.t.Helper()
	return must[*peoplev1.EnrolResponse](d.t)(ask[peoplev1.EnrolResponse](d, "enrol", &peoplev1.EnrolRequest{
		Workspace: workspace, Initiative: "orari", Refs: []string{ref},
	})).Participants[0]
}

func TestKEKChangesMonthlyAndIsDestroyedAfter35Days(t *testing.T) {
	t.Parallel()

	dir := filepath.Join(t.TempDir(), "keys")
	d := openDoor(t, dir) // on 5 March
	if err := os.Chtimes(filepath.Join(dir, "kek"), d.now, d.now); err != nil {
		t.Fatal(err)
	}

	d.first()
	const text = "Vorrei orari più lunghi."
	sealed, pseudonym := d.sealText(text), d.pseudonymOf("u1")
	first := read(t, dir, "kek")
	d.changeKEK()

	if read(t, dir, "kek") != first {
		t.Error("the KEK changed in its first month")
	}

	d.stop()
	old := map[string]string{"keys.db": read(t, dir, "keys.db"), "accounts.db": read(t, dir, "accounts.db")}

	putBack := func(name string) {
		for _, end := range []string{"-wal", "-shm"} {
			_ = os.Remove(filepath.Join(dir, name+end))
		}
		write(t, dir, name, old[name])
	}

	d = d.reopen(dir, 27) // 1 April
	d.changeKEK()

	second := read(t, dir, "kek")
	if second == first || read(t, dir, "kek-2026-04-01") != first {
		t.Fatal("the KEK did not change on 1 April, or the first one was not kept")
	}

	d.wantReadable(text, sealed, pseudonym)

	d.stop()
	putBack("keys.db")
	putBack("accounts.db")
	d = d.reopen(dir, 29) // 30 April
	d.wantReadable(text, sealed, pseudonym)
	d.changeKEK()
	d.wantReadable(text, sealed, pseudonym)

	if read(t, dir, "kek-2026-04-01") != first {
		t.Error("the first KEK was not kept for 35 days")
	}

	d.advanceClock(7 * day) // 7 May
	d.changeKEK()
	d.wantReadable(text, sealed, pseudonym)
	d.stop()

	files, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}

	secret := strings.Fields(first)[2]
	for _, f := range files {
		if strings.Contains(read(t, dir, f.Name()), secret) {
			t.Errorf("%s contains the destroyed KEK", f.Name())
		}
	}

	for name := range old {
		now := read(t, dir, name)
		putBack(name)
		_, err := tryStart(t, dir)
		wantCode(t, err, "people/kek-expired")
		if read(t, dir, name) != old[name] {
			t.Errorf("the refused start changed %s", name)
		}
		write(t, dir, name, now)
	}

	d.reopen(dir, 0).wantReadable(text, sealed, pseudonym)
}

// childKEK and childStep are the store whose KEK a child process changes, and the step at which it is killed.
const childKEK, childStep = "TAVOLO_TEST_KEK_DIR", "TAVOLO_TEST_KEK_STEP"

func TestKeysSurviveAKillWhileTheKEKChanges(t *testing.T) {
	if dir := os.Getenv(childKEK); dir != "" {
		people.Steps(func(step string) {
			if step == os.Getenv(childStep) {
				_ = syscall.Kill(os.Getpid(), syscall.SIGKILL)
				select {}
			}
		})
		openDoor(t, dir).changeKEK()
		return
	}

	for _, step := range []string{"retired", "made", "half", "keys", "accounts"} {
		t.Run(step, func(t *testing.T) {
			t.Parallel()

			dir := filepath.Join(t.TempDir(), "keys")
			d := openDoor(t, dir)
			d.first()
			sealed, pseudonym := d.sealText("Sì"), d.pseudonymOf("u1")
			first := read(t, dir, "kek")
			d.stop()
			child := exec.Command(os.Args[0], "-test.run", "^TestKeysSurviveAKillWhileTheKEKChanges$")

			child.Env = append(os.Environ(), childKEK+"="+dir, childStep+"="+step)
			if out, err := child.CombinedOutput(); err == nil || !strings.Contains(err.Error(), "killed") {
				t.Fatalf("the child was not killed: %v\n%s", err, out)
			}

			d = d.reopen(dir, 0)
			d.wantReadable("Sì", sealed, pseudonym)
			d.changeKEK()
			d.wantReadable("Sì", sealed, pseudonym)

			if read(t, dir, "kek") == first {
				t.Error("the change was not finished")
			}

			// Nothing needs the first KEK any more.
			if err := os.Remove(filepath.Join(dir, "kek-2026-03-05")); err != nil {
				t.Fatal(err)
			}

			d.reopen(dir, 0).wantReadable("Sì", sealed, pseudonym)
		})
	}
}

// A column that is missing from the list would become unreadable 35 days after a change.
func TestEveryEncryptedColumnIsWrappedAgain(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	openDoor(t, dir).stop()

	db, err := sqlite.Open(filepath.Join(dir, "accounts.db"), sqlite.Options{Durable: true, SecureDelete: true})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()

	// Hashes and public keys are not encrypted.
	plain := []string{
		"invitation.secret", "invitation.code", "device.token", "entry.id", "icon.secret", "passkey.id", "passkey.credential",
		"passkey_challenge.session", "way_back.secret", "token.secret", "login.person", "login_attempt.browser",
	}

	var blobs []string
	if err := db.Write(t.Context(), func(tx *sql.Tx) error {
		rows, err := tx.Query(`SELECT m.name || '.' || c.name FROM sqlite_master m, pragma_table_info(m.name) c WHERE m.type = 'table' AND c.type = 'BLOB'`)
		if err != nil {
			return err
		}
		defer rows.Close()

		for rows.Next() {
			var column string
			if err := rows.Scan(&column); err != nil {
				return err
			}
			if !slices.Contains(plain, column) {
				blobs = append(blobs, column)
			}
		}

		return rows.Err()
	}); err != nil {
		t.Fatal(err)
	}

	want := people.EncryptedColumns()
	slices.Sort(want)
	slices.Sort(blobs)

	if !slices.Equal(blobs, want) {
		t.Errorf("encrypted columns:\n%s\nwrapped again:\n%s", blobs, want)
	}
}
