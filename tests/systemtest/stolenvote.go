package systemtest

import (
	"crypto/hkdf"
	"crypto/hpke"
	"crypto/sha256"
	"path/filepath"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/pkg/privacy/vault"
	"tavolo/pkg/storage/sqlite"
	"tavolo/services/people"
)

// StolenVote is what an attacker can copy from an open vote.
type StolenVote struct {
	Decision string
	Key      vault.Key
	Wrapped  []byte

	workspace, box string
	sealed         [][]byte
}

// CountOpened tries a key as the secret of votes, and returns how many of the first ballots of each vote it opens. It
// repeats the decryption in its own code, as an attacker would.
func CountOpened(t *testing.T, key vault.Key, votes []*StolenVote, ballots int) (n int) {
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
				[]byte("tavolo/ballot/1\x00"+v.workspace+"\x00"+v.Decision+"\x00"+v.box), s); err == nil {
				n++
			}
		}
	}

	return n
}

// StealVote copies the ballots of an open vote, and its key. The key must open one for each voter: otherwise later
// attempts would prove nothing. nc must be connected as bus.Box.
func StealVote(t *testing.T, dataDir string, nc *nats.Conn, workspace, decision string, voters int) *StolenVote {
	t.Helper()

	vote, id := &StolenVote{workspace: workspace, Decision: decision}, []byte(nil)
	QueryCopy(t, filepath.Join(dataDir, datadir.BallotsFolder, "votes.db"),
		`SELECT box, key_id, wrapped FROM vote WHERE decision = '`+decision+`'`, func(scan func(...any) error) error {
			return scan(&vote.box, &id, &vote.Wrapped)
		})
	vote.Key = UnwrapKey(t, dataDir, vault.Owner{Workspace: workspace, Record: "vote " + decision + " " + vote.box}, id, vote.Wrapped)

	js, err := jetstream.New(nc)
	if err != nil {
		t.Fatal(err)
	}

	s, err := js.Stream(t.Context(), "BOX")
	if err != nil {
		t.Fatal(err)
	}

	info, err := s.Info(t.Context(), jetstream.WithSubjectFilter("box."+vote.box+".b.*"))
	if err != nil {
		t.Fatal(err)
	}

	for subject := range info.State.Subjects {
		m, err := s.GetLastMsgForSubject(t.Context(), subject)
		if err != nil {
			t.Fatal(err)
		}
		vote.sealed = append(vote.sealed, m.Data)
	}

	if n := CountOpened(t, vote.Key, []*StolenVote{vote}, len(vote.sealed)); n != voters || n != len(vote.sealed) {
		t.Fatalf("%s: of %d ballots its key opens %d, want one for each voter", decision, len(vote.sealed), n)
	}

	return vote
}

// UnwrapKey decrypts a stored key with the file kek of a data folder.
func UnwrapKey(t *testing.T, dataDir string, owner vault.Owner, id, wrapped []byte) vault.Key {
	t.Helper()

	kek, err := people.ReadKEK(filepath.Join(dataDir, datadir.KeysFolder))
	if err != nil {
		t.Fatal(err)
	}

	key, err := kek.Unwrap(owner, vault.KeyID(id), wrapped)
	if err != nil {
		t.Fatal(err)
	}
	return key
}

// QueryCopy runs a query on a copy of a database, which a server may be using.
func QueryCopy(t *testing.T, path, query string, visit func(scan func(...any) error) error) {
	t.Helper()

	copied := filepath.Join(t.TempDir(), filepath.Base(path))
	if err := sqlite.Copy(t.Context(), path, copied); err != nil {
		t.Fatal(err)
	}

	db, err := sqlite.Open(copied, sqlite.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = db.Close() }()

	rows, err := db.Read().QueryContext(t.Context(), query)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = rows.Close() }()

	for rows.Next() {
		if err := visit(rows.Scan); err != nil {
			t.Fatal(err)
		}
	}

	if err := rows.Err(); err != nil {
		t.Fatal(err)
	}
}
