package ballots_test

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/backup"
	"tavolo/pkg/bus"
	"tavolo/pkg/faults"
	"tavolo/pkg/sqlite"
	"tavolo/pkg/vault"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/ballots"
)

// An attacker copied every encrypted ballot during the vote, and later gets all disks and backups. None of the keys
// there may decrypt a ballot (INV-15).
func TestNoRemainingKeyDecryptsABallot(t *testing.T) {
	t.Parallel()

	w := open(t, 1)
	copies := map[string]string{} // from the moment of the backup to the folder with the restored copy
	ok(t, w.openMeeting())
	copies["before"] = backUpAndRestore(t, w, "before", true)
	ok(t, w.openVote(vote, majority))

	for i, who := range people() {
		_, err := w.cast(newID(), who, []eventv1.Choice{yes, no, abstain}[i%3])
		ok(t, err)
	}

	of, stolen := readSealedBallots(t, w)
	if len(stolen) != len(people()) {
		t.Fatalf("%d ballots were taken", len(stolen))
	}

	for _, b := range stolen {
		if len(b) != len(stolen[0]) {
			t.Errorf("ballots of %d and of %d bytes: the length tells something (INV-17)", len(b), len(stolen[0]))
		}
	}

	mine, wrapped, err := ballots.KeysIn(filepath.Join(w.dir, "ballots"), kek)
	ok(t, err)

	if countOpened(mine, of, stolen) != len(stolen) || len(wrapped) != 1 {
		t.Fatal("while the vote is open its key opens every ballot: else what follows proves nothing")
	}

	// Like the backup command, leave out the folder of the vote keys; services/tavolo tests that it does.
	copies["during"] = backUpAndRestore(t, w, "during", false)
	ok(t, w.closeVote(newID()))
	eventually(t, func() bool { return noKeyLeft(w) })
	ok(t, w.openVote("csm:s1:d2", majority)) // the next vote has its own key
	copies["after"] = backUpAndRestore(t, w, "after", true)
	copies["now"] = w.dir

	tried := 0
	for moment, dir := range copies {
		keys := []vault.Key{{1}} // the KEK
		if store := filepath.Join(dir, "ballots"); exists(store) {
			more, _, err := ballots.KeysIn(store, kek)
			ok(t, err)
			keys = append(keys, more...)
		}

		tried += len(keys)
		if n := countOpened(keys, of, stolen); n > 0 {
			t.Errorf("%s: %d ballots open", moment, n)
		}

		ok(t, filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
			if err != nil || !d.Type().IsRegular() {
				return err
			}
			content, err := os.ReadFile(path)
			if bytes.Contains(content, wrapped[0]) || bytes.Contains(content, mine[0][:]) {
				t.Errorf("%s: the key is still in %s", moment, path)
			}
			return err
		}))
	}

	if tried != len(copies)+2 { // the key of the next vote exists now and in the last copy
		t.Errorf("%d keys were tried", tried)
	}
}

// A raw image of the disk, including free blocks, must not contain the key of a closed vote. It does contain the
// key of the next vote.
func TestClosedVotesKeyIsErasedFromDisk(t *testing.T) {
	t.Parallel()

	disk := faults.Mounted(t, 64)
	w, err := openWorld(disk.Dir, 1)
	ok(t, err)
	closed := sync.OnceFunc(w.close)
	defer closed()

	ok(t, w.openMeeting())

	keyOf := func() []byte {
		t.Helper()
		_, wrapped, err := ballots.KeysIn(filepath.Join(w.dir, "ballots"), kek)
		ok(t, err)
		if len(wrapped) != 1 || !bytes.Contains(disk.Raw(t), wrapped[0]) {
			t.Fatal("the key of an open vote is not found: the test sees nothing")
		}
		return wrapped[0]
	}

	var over [][]byte
	for i := range 4 {
		id := fmt.Sprint("csm:s1:d", i)
		ok(t, w.openVote(id, majority))
		_, err := w.castIn(id, newID(), "u1", yes)
		ok(t, err)
		over = append(over, keyOf())
		ok(t, w.closeVoteOn(id, newID()))
		eventually(t, func() bool {
			_, wrapped, err := ballots.KeysIn(filepath.Join(w.dir, "ballots"), kek)
			return err == nil && len(wrapped) == 0
		})
	}

	ok(t, w.openVote("csm:s1:next", majority))
	keyOf()
	closed()
	raw := disk.Raw(t)

	for i, key := range over {
		if bytes.Contains(raw, key) {
			t.Errorf("the key of vote %d is still on the disk", i)
		}
	}
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

func countOpened(keys []vault.Key, of ballots.Vote, sealed [][]byte) (n int) {
	for _, s := range sealed {
		for _, k := range keys {
			if ballots.OpensWith(k, of, s) {
				n++
			}
		}
	}

	return n
}

// readSealedBallots reads the encrypted ballots from the stream, as an attacker with access to the disk could.
func readSealedBallots(t *testing.T, w *world) (of ballots.Vote, sealed [][]byte) {
	t.Helper()

	nc, err := w.server.Connect(bus.Box)
	ok(t, err)
	defer nc.Close()

	js, err := jetstream.New(nc)
	ok(t, err)
	s, err := js.Stream(t.Context(), "BOX")
	ok(t, err)
	info, err := s.Info(t.Context(), jetstream.WithSubjectFilter("box.*.b.*"))
	ok(t, err)

	for subject := range info.State.Subjects {
		m, err := s.GetLastMsgForSubject(t.Context(), subject)
		ok(t, err)
		of = ballots.Vote{Workspace: "dsm", Decision: vote, Box: strings.Split(subject, ".")[1]}
		sealed = append(sealed, m.Data)
	}

	return of, sealed
}

// backUpAndRestore backs up the folder, with or without the vote keys, and restores it into a new folder.
func backUpAndRestore(t *testing.T, w *world, name string, whole bool) string {
	t.Helper()

	store, err := backup.Make(filepath.Join(t.TempDir(), name))
	ok(t, err)
	defer store.Close()

	l := backup.List{Name: backup.Name(time.Now())}
	ok(t, filepath.WalkDir(w.dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || !whole && d.Name() == "ballots" {
			if err == nil {
				err = fs.SkipDir
			}
			return err
		}

		if !d.Type().IsRegular() || strings.HasSuffix(path, "-wal") || strings.HasSuffix(path, "-shm") {
			return nil
		}

		below, err := filepath.Rel(w.dir, path)
		ok(t, err)

		f, err := store.Add(below, func(to string) error {
			if filepath.Ext(path) == ".db" {
				return sqlite.Copy(t.Context(), path, to)
			}
			content, err := os.ReadFile(path)
			if err != nil {
				return err
			}
			return os.WriteFile(to, content, 0o600)
		})

		l.Files = append(l.Files, f)
		return err
	}))

	ok(t, store.Finish(l))
	to := t.TempDir()
	ok(t, store.Restore(l, to))

	return to
}
