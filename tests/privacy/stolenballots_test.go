package privacy

import (
	"bytes"
	"crypto/hkdf"
	"crypto/hpke"
	"crypto/sha256"
	"database/sql"
	"encoding/hex"
	"path/filepath"
	"testing"

	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/bus"
	"tavolo/pkg/datadir"
	"tavolo/pkg/sqlite"
	"tavolo/pkg/vault"
	"tavolo/services/people"
	. "tavolo/tests/systemtest"
)

// An attacker copied every sealed ballot while votes were open, and later has every disk, every backup and every
// export (INV-15). Package ballots tests the same for its own store, at more moments; here it is the whole program.

// stolenVote is what an attacker can copy from an open vote.
type stolenVote struct {
	workspace, decision, box string
	key                      vault.Key
	wrapped                  []byte
	sealed                   [][]byte
}

// countOpened tries a key as the secret of votes, and returns how many of the first ballots of each vote it opens. It
// repeats the decryption in its own code, as an attacker would.
func countOpened(t *testing.T, key vault.Key, votes []*stolenVote, ballots int) (n int) {
	t.Helper()

	seed, err := hkdf.Key(sha256.New, key[:], nil, "tavolo/box/1 key pair", 64)
	if err != nil {
		t.Fatal(err)
	}

	private, err := hpke.MLKEM768X25519().DeriveKeyPair(seed)
	if err != nil {
		t.Fatal(err)
	}

	for _, v := range votes {
		for _, s := range v.sealed[:ballots] {
			if _, err := hpke.Open(private, hpke.HKDFSHA256(), hpke.AES256GCM(),
				[]byte("tavolo/ballot/1\x00"+v.workspace+"\x00"+v.decision+"\x00"+v.box), s); err == nil {
				n++
			}
		}
	}

	return n
}

// stealVote copies the ballots of an open vote, and its key. The key must open all of them: otherwise the later
// attempts would prove nothing.
func (srv *probedMeeting) stealVote(decision string) *stolenVote {
	srv.T.Helper()

	vote, id := &stolenVote{workspace: srv.Room.Workspace, decision: decision}, []byte(nil)
	srv.queryCopy(filepath.Join(srv.Options.Dir, datadir.BallotsFolder, "votes.db"),
		`SELECT box, key_id, wrapped FROM vote WHERE decision = '`+decision+`'`, func(scan func(...any) error) error {
			return scan(&vote.box, &id, &vote.wrapped)
		})

	kek, err := people.ReadKEK(filepath.Join(srv.Options.Dir, datadir.KeysFolder))
	if err == nil {
		vote.key, err = kek.Unwrap(vault.Owner{
			Workspace: vote.workspace, Record: "vote " + decision + " " + vote.box,
		}, vault.KeyID(id), vote.wrapped)
	}

	if err != nil {
		srv.T.Fatal(err)
	}

	nc, err := srv.Node.Dial(bus.Box)
	if err != nil {
		srv.T.Fatal(err)
	}

	js, err := jetstream.New(nc)
	if err != nil {
		srv.T.Fatal(err)
	}

	s, err := js.Stream(srv.T.Context(), "BOX")
	if err != nil {
		srv.T.Fatal(err)
	}

	info, err := s.Info(srv.T.Context(), jetstream.WithSubjectFilter("box."+vote.box+".b.*"))
	if err != nil {
		srv.T.Fatal(err)
	}

	for subject := range info.State.Subjects {
		m, err := s.GetLastMsgForSubject(srv.T.Context(), subject)
		if err != nil {
			srv.T.Fatal(err)
		}
		vote.sealed = append(vote.sealed, m.Data)
	}

	if n := countOpened(srv.T, vote.key, []*stolenVote{vote}, len(vote.sealed)); n != len(srv.Room.People) ||
		n != len(vote.sealed) {
		srv.T.Fatalf("%s: of %d ballots its key opens %d, want one for each voter", decision, len(vote.sealed), n)
	}

	return vote
}

func (srv *probedMeeting) queryCopy(path, query string, visit func(scan func(...any) error) error) {
	srv.T.Helper()

	copied := filepath.Join(srv.T.TempDir(), filepath.Base(path))
	if err := sqlite.Copy(srv.T.Context(), path, copied); err != nil {
		srv.T.Fatal(err)
	}

	db, err := sqlite.Open(copied, sqlite.Options{})
	if err != nil {
		srv.T.Fatal(err)
	}
	defer func() { _ = db.Close() }()

	var rows *sql.Rows
	if rows, err = db.Read().QueryContext(srv.T.Context(), query); err != nil {
		srv.T.Fatal(err)
	}
	defer func() { _ = rows.Close() }()

	for rows.Next() {
		if err := visit(rows.Scan); err != nil {
			srv.T.Fatal(err)
		}
	}

	if err := rows.Err(); err != nil {
		srv.T.Fatal(err)
	}
}

func (srv *probedMeeting) backupAndRestore() string {
	srv.T.Helper()
	_, record, keys, restored := BackupFolders(srv.T)
	ExpectCommand(srv.T, 0, "", "backup", "--data", srv.Options.Dir, "--to", record, "--keys-to", keys)
	ExpectCommand(srv.T, 0, "", "restore", "--from", record, "--keys-from", keys, "--data", restored)

	return restored
}

// maxKeyFileBytes is the size, in bytes, up to which every position of a file is tried as a key.
const maxKeyFileBytes = 256

// expectNoKeyLeft tries every key that is left on one ballot of each vote, because all ballots of a vote have the same
// key. It also searches every file for that key.
func (srv *probedMeeting) expectNoKeyLeft(votes []*stolenVote, copies ...string) {
	srv.T.Helper()

	remainingKeys := map[vault.Key]bool{}
	for _, dir := range append(copies, srv.Options.Dir) {
		kek, err := people.ReadKEK(filepath.Join(dir, datadir.KeysFolder))
		if err != nil {
			srv.T.Fatal(err)
		}

		srv.queryCopy(filepath.Join(dir, datadir.KeysFolder, "keys.db"),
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
				if bytes.Contains(content, v.key[:]) || bytes.Contains(content, v.wrapped) {
					srv.T.Errorf("the key of %s is still in %s", v.decision, path)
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
		if n := countOpened(srv.T, key, votes, 1); n > 0 {
			srv.T.Errorf("a key that is left opens ballots of %d votes", n)
		}
	}
}
