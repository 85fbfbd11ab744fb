package ballots_test

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/pkg/privacy/vault"
	"tavolo/pkg/storage/sqlite"
	"tavolo/pkg/testkit/diskfaults"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/ballots"
)

// An attacker copied every encrypted ballot during the vote, and later gets all disks and backups. None of the keys
// there may decrypt a ballot (INV-15).
func TestNoRemainingKeyDecryptsABallot(t *testing.T) {
	t.Parallel()
	s := startMeeting(t)
	folders := map[string]string{"now": s.dir, "before the vote": backUpAndRestore(t, s, true)}
	noError(t, s.openVote(vote))
	for i, voter := range participants {
		must(s.cast(newID(), voter, []eventv1.Choice{yes, no, abstain}[i%3]))(t)
	}

	stolen, lengths := s.sealedBallots(t), map[int]bool{}
	for _, sealed := range stolen {
		lengths[len(sealed)] = true
	}
	wantEqual(t, "different lengths of ballots (INV-17)", len(lengths), 1)

	keys, wrapped := storedKeys(t, s.dir)
	wantEqual(t, "keys while the vote is open", len(keys), 1)
	wantEqual(t, "ballots that its key opens", countOpened(keys, stolen), len(participants))

	// Like the backup command, leave out the folder of the vote keys; tests/privacy proves that it does.
	folders["during the vote"] = backUpAndRestore(t, s, false)
	noError(t, s.closeVote(vote, newID()))
	waitUntil(t, "the key is gone", func() bool { return s.keyIsGone(vote) })
	noError(t, s.openVote("csm:s1:d2")) // the next vote has its own key
	folders["after the vote"] = backUpAndRestore(t, s, true)

	remaining := []vault.Key{{1}} // the KEK
	for _, dir := range folders {
		found, _ := storedKeys(t, dir)
		remaining = append(remaining, found...)
		wantInNoFile(t, dir, wrapped[0], keys[0][:])
	}
	wantEqual(t, "remaining keys: the KEK, and twice that of the next vote", len(remaining), 3)
	wantEqual(t, "ballots that they open", countOpened(remaining, stolen), 0)
}

// A raw image of the disk, including free blocks, must not contain the key of a closed vote. It does contain the
// key of the next vote.
func TestClosedVotesKeyIsErasedFromDisk(t *testing.T) {
	t.Parallel()
	disk := diskfaults.Mounted(t, 64)
	s := must(newServer(disk.Dir, serverOptions{}))(t)
	defer s.close()
	noError(t, s.openMeeting())

	// openVote opens a vote and returns its wrapped key, which the search must find.
	openVote := func(id string) []byte {
		noError(t, s.openVote(id))
		must(s.castIn(id, newID(), "u1", yes))(t)
		_, wrapped := storedKeys(t, s.dir)
		if len(wrapped) != 1 || !bytes.Contains(disk.Raw(t), wrapped[0]) {
			t.Fatalf("%s: the store has %d keys, want one that is found on the disk", id, len(wrapped))
		}
		return wrapped[0]
	}

	closedKeys := map[string][]byte{}
	for i := range 4 {
		id := fmt.Sprint("csm:s1:d", i)
		closedKeys[id] = openVote(id)
		noError(t, s.closeVote(id, newID()))
		waitUntil(t, "the store has no key", func() bool {
			_, wrapped, err := ballots.KeysIn(s.keysDir(), kek)
			return err == nil && len(wrapped) == 0
		})
	}
	openVote("csm:s1:next")
	s.close()

	raw := disk.Raw(t)
	for id, key := range closedKeys {
		wantEqual(t, "the key of "+id+" is on the disk", bytes.Contains(raw, key), false)
	}
}

// storedKeys returns the vote keys in a data folder, decrypted and as stored.
func storedKeys(t *testing.T, dir string) (keys []vault.Key, wrapped [][]byte) {
	t.Helper()
	store := filepath.Join(dir, "ballots")
	if _, err := os.Stat(store); err == nil {
		keys, wrapped, err = ballots.KeysIn(store, kek)
		noError(t, err)
	}
	return keys, wrapped
}

// countOpened returns how often one of the keys decrypts one of the ballots, which are given by subject.
func countOpened(keys []vault.Key, sealedBallots map[string][]byte) (count int) {
	for subject, sealed := range sealedBallots {
		box := ballots.Vote{Workspace: "dsm", Decision: vote, Box: strings.Split(subject, ".")[1]}
		for _, key := range keys {
			if ballots.OpensWith(key, box, sealed) {
				count++
			}
		}
	}
	return count
}

func backUpAndRestore(t *testing.T, s *testServer, withVoteKeys bool) string {
	t.Helper()
	store := must(backupstore.Make(filepath.Join(t.TempDir(), "backup")))(t)
	defer store.Close()

	list := backupstore.List{Name: backupstore.Name(time.Now())}
	noError(t, filepath.WalkDir(s.dir, func(path string, entry fs.DirEntry, err error) error {
		if path == s.keysDir() && !withVoteKeys {
			return fs.SkipDir
		}
		if err != nil || !entry.Type().IsRegular() || strings.HasSuffix(path, "-wal") || strings.HasSuffix(path, "-shm") {
			return err
		}

		file, err := store.Add(must(filepath.Rel(s.dir, path))(t), func(target string) error {
			if filepath.Ext(path) == ".db" {
				return sqlite.Copy(t.Context(), path, target)
			}
			return os.WriteFile(target, must(os.ReadFile(path))(t), 0o600)
		})
		list.Files = append(list.Files, file)
		return err
	}))

	restored := t.TempDir()
	noError(t, store.Finish(list))
	noError(t, store.Restore(list, restored))

	return restored
}
