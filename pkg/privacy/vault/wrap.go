package vault

// The key store contains the keys of texts only in wrapped form: encrypted under the key encryption key (KEK),
// which is in a separate file. A copy of the store alone is useless. Each KEK belongs to a numbered epoch, which
// is part of the authenticated data.

import (
	"crypto/cipher"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"slices"
	"sync/atomic"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// KEK holds the current key-encryption key, and the earlier ones that have not been destroyed. It is safe for
// concurrent use.
//
// One key-encryption key may wrap at most 2^32 keys, which is the limit for random nonces (NIST SP 800-38D section
// 8.3). Rotating it every month stays far below that.
type KEK struct {
	epochs atomic.Pointer[[]epochKey] // the current one first
}

// epochKey is one generation of the key-encryption key, numbered by its epoch.
type epochKey struct {
	epoch uint32
	gcm   cipher.AEAD
}

// NewKEK returns a key-encryption key with the given secret and epoch (generation number). The result can also unwrap
// the keys that the earlier KEKs wrapped.
func NewKEK(epoch uint32, secret Key, earlier ...*KEK) *KEK {
	epochs := []epochKey{{epoch: epoch, gcm: newGCM(secret)}}
	for _, earlierKEK := range earlier {
		epochs = append(epochs, *earlierKEK.epochs.Load()...)
	}

	k := &KEK{}
	k.epochs.Store(&epochs)
	return k
}

// Become atomically replaces the key-encryption keys in k with those in next, so that all users of k see a key
// rotation.
func (k *KEK) Become(next *KEK) { k.epochs.Store(next.epochs.Load()) }

// Epoch returns the generation number of the current key-encryption key, starting at 1.
func (k *KEK) Epoch() uint32 { return k.current().epoch }

// Has reports whether k still holds the key-encryption key with the given generation number.
func (k *KEK) Has(epoch uint32) bool {
	return slices.ContainsFunc(*k.epochs.Load(), func(e epochKey) bool { return e.epoch == epoch })
}

// current returns the newest generation (epoch) of the key-encryption key. The generations are stored newest first.
func (k *KEK) current() epochKey { return (*k.epochs.Load())[0] }

// Owner identifies the encrypted text that "owns" an encryption key. Each text in the event log has a separate key.
type Owner struct {
	Workspace string
	// Subject is the data subject (GDPR): the pseudonym of the text's author. It is empty for a workspace's own texts.
	Subject string
	// Record is an id that distinguishes this encrypted text from the other texts of the same author.
	Record string
}

// Wrap encrypts key with the current key-encryption key. The result has 60 bytes, and can be unwrapped only with the
// same owner and id. id must be key.ID(); the caller passes it because computing it takes as long as wrapping.
func (k *KEK) Wrap(owner Owner, id KeyID, key Key) []byte { return k.current().wrap(owner, id, key) }

// Unwrap decrypts the output of Wrap. It fails with the code vault/does-not-open if the owner or id differs, or if the
// key-encryption key that wrapped it has been destroyed.
func (k *KEK) Unwrap(owner Owner, id KeyID, wrapped []byte) (key Key, err error) {
	for _, generation := range *k.epochs.Load() {
		if key, err = generation.unwrap(owner, id, wrapped); err == nil {
			return key, nil
		}
	}
	return Key{}, err
}

// Open decrypts a text whose key is wrapped, and fails like Unwrap or Open. It is faster than calling both: the
// wrapping authenticates the key's id, so the id need not be derived from the key.
func (k *KEK) Open(owner Owner, wrapped []byte, logPosition Place, sealed *eventv1.Sealed) (string, error) {
	if len(sealed.GetKeyId()) != len(KeyID{}) {
		return "", decryptionError()
	}

	id := KeyID(sealed.GetKeyId())
	key, err := k.Unwrap(owner, id, wrapped)
	if err != nil {
		return "", err
	}
	return open(key, id, logPosition, sealed)
}

// Rewrap re-encrypts a wrapped key with the current key-encryption key. It returns nil if the key is already wrapped
// with that key.
func (k *KEK) Rewrap(owner Owner, id KeyID, wrapped []byte) ([]byte, error) {
	current := k.current()
	if _, err := current.unwrap(owner, id, wrapped); err == nil {
		return nil, nil
	}

	key, err := k.Unwrap(owner, id, wrapped)
	if err != nil {
		return nil, err
	}

	return current.wrap(owner, id, key), nil
}

// wrap encrypts key with e, one generation of the key-encryption key. The nonce argument is nil because this GCM
// generates a random nonce itself.
func (e epochKey) wrap(owner Owner, id KeyID, key Key) []byte {
	return e.gcm.Seal(nil, nil, key[:], e.additionalData(owner, id))
}

func (e epochKey) unwrap(owner Owner, id KeyID, wrapped []byte) (key Key, err error) {
	secret, err := e.gcm.Open(nil, nil, wrapped, e.additionalData(owner, id))
	if err != nil || len(secret) != len(key) {
		return Key{}, decryptionError()
	}
	return Key(secret), nil
}

// additionalData returns the additional authenticated data for AES-GCM. It binds a wrapped key to its id, to the text
// that the key encrypts (owner: workspace, author and text id), and to the generation of the key-encryption key.
func (e epochKey) additionalData(owner Owner, id KeyID) []byte {
	epoch := binary.BigEndian.AppendUint32(nil, e.epoch)
	return joinLengthPrefixed(keyWrapDomainSeparator,
		string(id[:]), owner.Workspace, owner.Subject, owner.Record, string(epoch))
}

// BlindIndex returns a 32-byte lookup key for ref, a participant's short id such as "u1". With it, the key store can
// look up ref without storing ref itself. It is an HMAC-SHA256 (RFC 2104), because a plain hash of a short id is easy
// to guess. The result depends on the workspace and the initiative, and is case-sensitive.
func BlindIndex(key Key, workspace, initiative, ref string) []byte {
	mac := hmac.New(sha256.New, key[:])
	mac.Write(joinLengthPrefixed(blindIndexDomainSeparator, workspace, initiative, ref))
	return mac.Sum(nil)
}
