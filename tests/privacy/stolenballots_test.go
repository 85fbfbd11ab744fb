package privacy

import (
	"bytes"
	"encoding/hex"
	"path/filepath"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/pkg/bus"
	"tavolo/pkg/privacy/vault"
	"tavolo/services/people"
	. "tavolo/tests/systemtest"
)

// An attacker copied every sealed ballot while votes were open, and later has every disk, every backup and every
// export (INV-15). Package ballots tests the same for its own store, at more moments; here it is the whole program.

func (srv *probedMeeting) stealVote(decision string) *StolenVote {
	srv.T.Helper()

	nc, err := srv.Node.Dial(bus.Box)
	if err != nil {
		srv.T.Fatal(err)
	}
	return StealVote(srv.T, srv.Options.Dir, nc, srv.Room.Workspace, decision, len(srv.Room.People))
}

func (srv *probedMeeting) backupAndRestore() string {
	srv.T.Helper()
	_, record, keys, restored := BackupFolders(srv.T)
	ExpectCommand(srv.T, 0, "", "backup", "--data", srv.Options.Dir, "--to", record, "--keys-to", keys)
	ExpectCommand(srv.T, 0, "", "restore", "--from", record, "--keys-from", keys, "--data", restored, "--replacement")

	return restored
}

// maxKeyFileBytes is the size, in bytes, up to which every position of a file is tried as a key.
const maxKeyFileBytes = 256

// expectNoKeyLeft tries every key that is left on one ballot of each vote, because all ballots of a vote have the same
// key. It also searches every file for that key.
func (srv *probedMeeting) expectNoKeyLeft(votes []*StolenVote, copies ...string) {
	srv.T.Helper()

	remainingKeys := map[vault.Key]bool{}
	for _, dir := range append(copies, srv.Options.Dir) {
		kek, err := people.ReadKEK(filepath.Join(dir, datadir.KeysFolder))
		if err != nil {
			srv.T.Fatal(err)
		}

		QueryCopy(srv.T, filepath.Join(dir, datadir.KeysFolder, "keys.db"),
			`SELECT key_id, workspace, subject, record, wrapped_dek FROM key WHERE wrapped_dek IS NOT NULL`,
			func(scan func(...any) error) error {
				var id, wrapped []byte
				var owner vault.Owner
				if err := scan(&id, &owner.Workspace, &owner.Subject, &owner.Record, &wrapped); err != nil {
					return err
				}
				key, err := kek.Unwrap(owner, vault.KeyID(id), wrapped)
				remainingKeys[key] = true
				return err
			})

		files := 0
		ForEachFile(srv.T, dir, func(path string, content []byte) {
			files++
			for _, v := range votes {
				if bytes.Contains(content, v.Key[:]) || bytes.Contains(content, v.Wrapped) {
					srv.T.Errorf("the key of %s is still in %s", v.Decision, path)
				}
			}

			for i := 0; len(content) <= maxKeyFileBytes && i+len(vault.Key{}) <= len(content); i++ {
				remainingKeys[vault.Key(content[i:])] = true
				if digits := content[i:]; len(digits) >= 2*len(vault.Key{}) {
					if key, err := hex.DecodeString(string(digits[:2*len(vault.Key{})])); err == nil {
						remainingKeys[vault.Key(key)] = true
					}
				}
			}
		})
		if files < 10 {
			srv.T.Fatalf("searched %d files in %s, want at least 10", files, dir)
		}
	}

	srv.T.Logf("%d keys were tried", len(remainingKeys))
	if len(remainingKeys) < 20 {
		srv.T.Errorf("only %d keys were tried, want at least 20", len(remainingKeys))
	}

	for key := range remainingKeys {
		if n := CountOpened(srv.T, key, votes, 1); n > 0 {
			srv.T.Errorf("a key that is left opens ballots of %d votes", n)
		}
	}
}
