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

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/vault"
	"tavolo/pkg/storage/sqlite"
	"tavolo/pkg/storage/sqlq"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Each open ballot box has one random secret. The service derives two keys from it: the key pair that encrypts the
// ballots, and a MAC key that turns participant ids into pseudonyms. The secret is stored, encrypted with the KEK
// (key-encryption key), in a separate database that no backup includes. It is destroyed when the vote is over.

// schema creates the table with the encrypted secret of each open ballot box.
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

// keysFile is the name of the SQLite database that holds the encryption keys of open secret votes.
const keysFile = "votes.db"

// errDamaged is returned for stored data that is malformed or cannot be decrypted.
var errDamaged = decider.Refuse("vault/does-not-open")

// keyStore is the SQLite database with the secrets of the open ballot boxes and the hashes of printed codes.
type keyStore struct {
	db  *sqlite.DB
	kek *vault.KEK
}

// ballotBoxKey holds the decrypted keys of one ballot box, and identifies the box and the vote that it belongs to.
type ballotBoxKey struct {
	boxID, workspace string
	ownerID          string // id of the decision, questionnaire or workspace that uses the ballot box
	created          time.Time
	secrets          *ballotBoxSecrets // the keys that encrypt ballots and compute pseudonyms
}

// owner returns the identity to which the encrypted secret is bound, so that it cannot be moved to another vote.
func (k *ballotBoxKey) owner() vault.Owner {
	return vault.Owner{Workspace: k.workspace, Record: "vote " + k.ownerID + " " + k.boxID}
}

func (k *ballotBoxKey) idAndPublicKey() *eventv1.Box {
	return &eventv1.Box{Id: k.boxID, Key: k.secrets.private.PublicKey().Bytes()}
}

// isPendingTooLong reports whether the key is older than pendingKeyTTL. If the log still has no vote for such a key,
// the command to open the vote has failed.
func (k *ballotBoxKey) isPendingTooLong(now time.Time) bool {
	return now.Sub(k.created) > pendingKeyTTL
}

// openKeys opens or creates the key store in dir.
func openKeys(dir string, kek *vault.KEK) (*keyStore, error) {
	db, err := sqlite.Open(filepath.Join(dir, keysFile), sqlite.Options{
		Durable: true, SecureDelete: true, Schema: schema,
	})
	if err != nil {
		return nil, err
	}

	return &keyStore{db, kek}, sqlq.Write(context.Background(), db, func(tx sqlq.Conn) error {
		return tx.Exec(codesSchema)
	})
}

// create generates the id and the random root key of a new ballot box. The box's other keys are derived from the root
// key, which is synced to disk before create returns. ownerID identifies the vote, questionnaire or workspace that uses
// the box; its column is always called "decision".
func (k *keyStore) create(ctx context.Context, workspace, ownerID string, now time.Time) (_ *ballotBoxKey, err error) {
	key := &ballotBoxKey{boxID: rand.Text(), workspace: workspace, ownerID: ownerID, created: now}
	rootKey := vault.NewKey()
	if key.secrets, err = deriveBoxSecrets(rootKey, key); err != nil {
		return nil, err
	}

	rootKeyID := rootKey.ID()
	return key, sqlq.Write(ctx, k.db, func(tx sqlq.Conn) error {
		encryptedRootKey := k.kek.Wrap(key.owner(), rootKeyID, rootKey)
		return tx.Exec(`INSERT INTO vote (box, workspace, decision, key_id, wrapped, created) VALUES (?, ?, ?, ?, ?, ?)`,
			key.boxID, workspace, ownerID, rootKeyID[:], encryptedRootKey, now.Unix())
	})
}

func (k *keyStore) find(ctx context.Context, boxID string) (*ballotBoxKey, error) {
	keys, err := k.read(ctx, `WHERE box = ?`, boxID)
	if err != nil || len(keys) == 0 {
		return nil, err
	}
	return keys[0], nil
}

func (k *keyStore) list(ctx context.Context) ([]*ballotBoxKey, error) {
	return k.read(ctx, `ORDER BY created, box`)
}

// The table "vote" has one row per ballot box. Its column "decision" may also hold the id of a questionnaire or a
// workspace.
func (k *keyStore) read(ctx context.Context, clause string, args ...any) ([]*ballotBoxKey, error) {
	query := sqlq.Read(ctx, k.db).Query(
		`SELECT box, workspace, decision, key_id, wrapped, created FROM vote `+clause, args...)

	return query.Messages(func(row *sql.Rows, key *ballotBoxKey) error {
		var secretID, encryptedSecret []byte
		var created int64
		if err := row.Scan(&key.boxID, &key.workspace, &key.ownerID, &secretID, &encryptedSecret, &created); err != nil {
			return err
		}
		key.created = time.Unix(created, 0)

		secret, err := k.unwrap(key.owner(), secretID, encryptedSecret)
		if err == nil {
			key.secrets, err = deriveBoxSecrets(secret, key)
		}

		return err
	})
}

func (k *keyStore) unwrap(owner vault.Owner, id, wrapped []byte) (vault.Key, error) {
	if len(id) != len(vault.KeyID{}) {
		return vault.Key{}, errDamaged
	}
	return k.kek.Unwrap(owner, vault.KeyID(id), wrapped)
}

// After the deletion it rewrites the whole database file, which is small, because SQLite may have left copies of the
// row when it reorganized its pages.
func (k *keyStore) destroy(ctx context.Context, boxID string) error {
	err := sqlq.Write(ctx, k.db, func(tx sqlq.Conn) error { return tx.Exec(`DELETE FROM vote WHERE box = ?`, boxID) })
	if err != nil {
		return err
	}
	return k.db.Rewrite(ctx)
}

// DestroyKeys destroys the keys of a workspace's ballot boxes, and its printed codes, in a folder on which no service
// runs. The service then treats those boxes as after any restore.
func DestroyKeys(ctx context.Context, dir, workspace string) (err error) {
	keys, err := openKeys(dir, nil)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, keys.db.Close()) }()

	err = sqlq.Write(ctx, keys.db, func(tx sqlq.Conn) error {
		return errors.Join(tx.Exec(`DELETE FROM vote WHERE workspace = ?`, workspace),
			tx.Exec(`DELETE FROM code WHERE workspace = ?`, workspace))
	})
	if err != nil {
		return fmt.Errorf("ballots: destroy the keys of a workspace: %w", err)
	}
	return keys.db.Rewrite(ctx)
}

// ballotBoxSecrets holds the cryptographic keys of one ballot box, all derived from one stored secret.
type ballotBoxSecrets struct {
	private      hpke.PrivateKey
	pseudonymKey []byte // MAC key for the participants' pseudonyms in the box
	info         []byte // HPKE info string, so that a ballot decrypts only in its own vote
}

func deriveBoxSecrets(secret vault.Key, key *ballotBoxKey) (*ballotBoxSecrets, error) {
	info := "tavolo/ballot/1\x00" + key.workspace + "\x00" + key.ownerID + "\x00" + key.boxID
	secrets := &ballotBoxSecrets{info: []byte(info)}

	const seedBytes = 64
	seed, err := hkdf.Key(sha256.New, secret[:], nil, "tavolo/box/1 key pair", seedBytes)
	if err == nil {
		secrets.private, err = hpke.MLKEM768X25519().DeriveKeyPair(seed)
	}
	if err == nil {
		secrets.pseudonymKey, err = hkdf.Key(sha256.New, secret[:], nil, "tavolo/box/1 places", sha256.Size)
	}

	return secrets, err
}

// pseudonym returns the MAC of a participant id, under which their ballot is stored. Without the box's key, it cannot
// be linked to the participant.
func (s *ballotBoxSecrets) pseudonym(participant string) string {
	mac := hmac.New(sha256.New, s.pseudonymKey)
	mac.Write([]byte(participant))
	return hex.EncodeToString(mac.Sum(nil)[:16])
}

const (
	// receiptBytes is the length of a receipt, long enough to rule out collisions.
	receiptBytes = 16
	// receiptPrefixBytes is how many bytes of a ballot's receipt are kept after the voter has replaced that ballot.
	// They serve to recognize a delayed retry of the old ballot.
	receiptPrefixBytes = 8
	// maxBallotChanges is the maximum number of times that a participant can change their ballot.
	maxBallotChanges = 40
	// lengthBytes is the size of the length prefix of a padded message; see marshalPadded.
	lengthBytes = 4
)

// paddedSize returns the length in bytes to which all ballots of a vote with these option ids are padded, so that a
// ballot's length reveals nothing. It is enough for a ballot that marks every option and was changed maxBallotChanges
// times.
func paddedSize(options []string) int {
	const fixedFieldBytes, bytesPerOption, blockBytes = 512, 16, 256
	const bytesPerChange = receiptPrefixBytes + 2 // the start of the old receipt, plus its protobuf tag and length

	maxBallotBytes := fixedFieldBytes + maxBallotChanges*bytesPerChange
	for _, id := range append(options, "none") {
		maxBallotBytes += len(id) + bytesPerOption
	}
	return (maxBallotBytes + blockBytes - 1) / blockBytes * blockBytes
}

// marshal encodes m deterministically, so that a repeated message has the same bytes.
func marshal(m proto.Message) ([]byte, error) {
	return proto.MarshalOptions{Deterministic: true}.Marshal(m)
}

// marshalPadded encodes m in exactly size bytes: the length of the message, the message, and zeros. It returns an error
// if m does not fit.
func marshalPadded(m proto.Message, size int) ([]byte, error) {
	data, err := marshal(m)
	if err != nil || lengthBytes+len(data) > size {
		err = errors.Join(err, decider.Refuse("command/malformed"))
		return nil, fmt.Errorf("ballots: pad message to %d bytes: %w", size, err)
	}

	padded := make([]byte, size)
	binary.BigEndian.PutUint32(padded, uint32(len(data)))
	copy(padded[lengthBytes:], data)

	return padded, nil
}

func unmarshalPadded(padded []byte, m proto.Message) error {
	if len(padded) < lengthBytes {
		return errDamaged
	}
	length, body := binary.BigEndian.Uint32(padded), padded[lengthBytes:]
	if int(length) > len(body) {
		return errDamaged
	}
	return proto.Unmarshal(body[:length], m)
}

func (s *ballotBoxSecrets) seal(ballot *storedBallot, size int) ([]byte, error) {
	padded, err := marshalPadded(ballot, size)
	if err != nil {
		return nil, err
	}
	return hpke.Seal(s.private.PublicKey(), hpke.HKDFSHA256(), hpke.AES256GCM(), s.info, padded)
}

func (s *ballotBoxSecrets) open(sealed []byte) (*storedBallot, error) {
	padded, err := hpke.Open(s.private, hpke.HKDFSHA256(), hpke.AES256GCM(), s.info, sealed)
	if err != nil {
		return nil, err
	}

	ballot := &storedBallot{}
	return ballot, unmarshalPadded(padded, ballot)
}
