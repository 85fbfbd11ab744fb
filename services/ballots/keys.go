package ballots

import (
	"context"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/hpke"
	"crypto/rand"
	"crypto/sha256"
	"database/sql"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	"tavolo/pkg/sqlite"
	"tavolo/pkg/vault"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
)

// Each open vote has one secret. The service derives two keys from it: the key pair that encrypts ballots, and the
// key for the pseudonyms under which it stores them. The secret is stored encrypted in a database of its own,
// outside all backups, until the vote is over.

const schema = `
CREATE TABLE vote (
	box       TEXT PRIMARY KEY,
	workspace TEXT NOT NULL,
	decision  TEXT NOT NULL,
	key_id    BLOB NOT NULL,
	wrapped   BLOB NOT NULL,     -- the secret under the KEK
	created   INTEGER NOT NULL   -- Unix seconds
) STRICT;
`

// keysFile is the name of the database in the service's folder.
const keysFile = "votes.db"

type keyStore struct {
	db  *sqlite.DB
	kek *vault.KEK
}

// voteKey is a vote with its stored key.
type voteKey struct {
	box, workspace, decision string
	created                  time.Time
	secret                   *secret
}

func openKeys(dir string, kek *vault.KEK, mirror sqlite.Mirror) (*keyStore, error) {
	db, err := sqlite.Open(filepath.Join(dir, keysFile), sqlite.Options{
		Durable: true, SecureDelete: true, Schema: schema, Mirror: mirror,
	})
	if err != nil {
		return nil, err
	}

	k := &keyStore{db, kek}
	return k, k.db.Write(context.Background(), func(tx *sql.Tx) error {
		_, err := tx.Exec(codesSchema)
		return err
	})
}

func (k *keyStore) close() error { return k.db.Close() }

func keyOwner(v *voteKey) vault.Owner {
	return vault.Owner{Workspace: v.workspace, Record: "vote " + v.decision + " " + v.box}
}

// make creates the key of a vote. The key is on disk when make returns.
func (k *keyStore) make(ctx context.Context, workspace, decision string, now time.Time) (*voteKey, error) {
	v := &voteKey{box: rand.Text(), workspace: workspace, decision: decision, created: now}
	key := vault.NewKey()

	var err error
	if v.secret, err = newSecret(key, v); err != nil {
		return nil, err
	}

	id := key.ID()
	return v, k.db.Write(ctx, func(tx *sql.Tx) error {
		_, err := tx.Exec(
			`INSERT INTO vote (box, workspace, decision, key_id, wrapped, created) VALUES (?, ?, ?, ?, ?, ?)`, v.box, workspace,
			decision, id[:], k.kek.Wrap(keyOwner(v), id, key), now.Unix(),
		)
		return err
	})
}

// find returns the key of a box, or nil if it is missing.
func (k *keyStore) find(ctx context.Context, box string) (*voteKey, error) {
	all, err := k.read(ctx, `WHERE box = ?`, box)
	if err != nil || len(all) == 0 {
		return nil, err
	}
	return all[0], nil
}

func (k *keyStore) all(ctx context.Context) ([]*voteKey, error) {
	return k.read(ctx, `ORDER BY created, box`)
}

func (k *keyStore) read(ctx context.Context, which string, args ...any) (all []*voteKey, err error) {
	rows, err := k.db.Read().QueryContext(ctx, `SELECT box, workspace, decision, key_id, wrapped, created FROM vote `+which, args...)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, rows.Close()) }()

	for rows.Next() {
		v, id, wrapped, created := &voteKey{}, []byte(nil), []byte(nil), int64(0)
		if err := rows.Scan(&v.box, &v.workspace, &v.decision, &id, &wrapped, &created); err != nil {
			return nil, err
		}
		if len(id) != len(vault.KeyID{}) {
			return nil, decider.Refuse("vault/does-not-open")
		}

		key, err := k.kek.Unwrap(keyOwner(v), vault.KeyID(id), wrapped)
		if err != nil {
			return nil, err
		}

		if v.secret, err = newSecret(key, v); err != nil {
			return nil, err
		}

		v.created = time.Unix(created, 0)
		all = append(all, v)
	}

	return all, rows.Err()
}

// destroy deletes a key and overwrites its storage. It also rewrites the file of a few pages, because SQLite may
// have left copies when it moved rows between pages.
func (k *keyStore) destroy(ctx context.Context, box string) error {
	err := k.db.Write(ctx, func(tx *sql.Tx) error {
		_, err := tx.Exec(`DELETE FROM vote WHERE box = ?`, box)
		return err
	})
	if err != nil {
		return err
	}

	return k.db.Rewrite(ctx)
}

// secret holds the keys derived from the secret of one vote.
type secret struct {
	private      hpke.PrivateKey
	pseudonymKey []byte // MAC key for the participants' pseudonyms in the box
	info         []byte // binds a ballot to this vote
}

func newSecret(key vault.Key, v *voteKey) (*secret, error) {
	s := &secret{info: []byte("tavolo/ballot/1\x00" + v.workspace + "\x00" + v.decision + "\x00" + v.box)}
	seed, err := hkdf.Key(sha256.New, key[:], nil, "tavolo/box/1 key pair", 64)
	if err == nil {
		s.private, err = hpke.MLKEM768X25519().DeriveKeyPair(seed)
	}

	if err == nil {
		s.pseudonymKey, err = hkdf.Key(sha256.New, key[:], nil, "tavolo/box/1 places", sha256.Size)
	}

	return s, err
}

func (s *secret) public() []byte { return s.private.PublicKey().Bytes() }

// ballotKey returns the pseudonym under which a participant's ballot is stored. Without the key it reveals nothing.
func (s *secret) ballotKey(participant string) string {
	mac := hmac.New(sha256.New, s.pseudonymKey)
	mac.Write([]byte(participant))
	return hex.EncodeToString(mac.Sum(nil)[:16])
}

const (
	// receiptBytes is the length of a receipt, long enough to rule out collisions.
	receiptBytes = 16
	// replacedBytes is how much of a replaced ballot's receipt is kept; maxReplaced is how many are kept, and so
	// how often a participant can change a ballot.
	replacedBytes, maxReplaced = 8, 40
	// lengthBytes is the size of the length prefix; padding follows the ballot.
	lengthBytes = 4
)

// paddedSize returns the length in bytes to which all ballots of a vote are padded before encryption. It fits the
// longest possible choice with the maximum number of changes.
func paddedSize(options []string) int {
	size := 512 + maxReplaced*(replacedBytes+2)
	for _, id := range append(options, "none") {
		size += len(id) + 16
	}
	return (size + 255) &^ 255
}

func (s *secret) seal(p *ballotsv1.Paper, size int) ([]byte, error) {
	data, err := marshal(p)
	if err != nil || lengthBytes+len(data) > size {
		return nil, fmt.Errorf("ballots: a ballot does not fit: %w", errors.Join(err, decider.Refuse("command/malformed")))
	}

	padded := make([]byte, size)
	binary.BigEndian.PutUint32(padded, uint32(len(data)))
	copy(padded[lengthBytes:], data)

	return hpke.Seal(s.private.PublicKey(), hpke.HKDFSHA256(), hpke.AES256GCM(), s.info, padded)
}

func (s *secret) open(sealed []byte) (*ballotsv1.Paper, error) {
	padded, err := hpke.Open(s.private, hpke.HKDFSHA256(), hpke.AES256GCM(), s.info, sealed)
	if err != nil {
		return nil, err
	}

	if len(padded) < lengthBytes || int(binary.BigEndian.Uint32(padded)) > len(padded)-lengthBytes {
		return nil, decider.Refuse("vault/does-not-open")
	}

	p := &ballotsv1.Paper{}
	return p, proto.Unmarshal(padded[lengthBytes:][:binary.BigEndian.Uint32(padded)], p)
}
