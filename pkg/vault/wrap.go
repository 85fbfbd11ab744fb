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
)

// KEK is the current key encryption key, with the earlier ones that still exist. It is safe for concurrent use. Each
// may wrap at most 2^32 keys, the limit for random nonces under one key (NIST SP 800-38D section 8.3); a new epoch each
// month stays far below.
type KEK struct {
	epochs atomic.Pointer[[]epochKey] // the current one first
}

type epochKey struct {
	epoch uint32
	gcm   cipher.AEAD
}

// NewKEK returns the KEK of an epoch, given its secret. It can also unwrap keys that the earlier KEKs wrapped.
func NewKEK(epoch uint32, secret Key, earlier ...*KEK) *KEK {
	epochs := []epochKey{{epoch, newGCM(secret)}}
	for _, k := range earlier {
		epochs = append(epochs, *k.epochs.Load()...)
	}

	k := &KEK{}
	k.epochs.Store(&epochs)
	return k
}

// Become atomically replaces the keys of k with those of next.
func (k *KEK) Become(next *KEK) { k.epochs.Store(next.epochs.Load()) }

// Epoch returns the epoch of the current KEK, starting at 1.
func (k *KEK) Epoch() uint32 { return k.current().epoch }

// Has reports whether the KEK of an epoch still exists.
func (k *KEK) Has(epoch uint32) bool {
	return slices.ContainsFunc(*k.epochs.Load(), func(e epochKey) bool { return e.epoch == epoch })
}

func (k *KEK) current() epochKey { return (*k.epochs.Load())[0] }

// Owner identifies the text to which a key belongs.
type Owner struct {
	Workspace string
	// Subject is the pseudonym of the text's author, empty for texts of the whole workspace.
	Subject string
	// Record identifies the text among those of the subject.
	Record string
}

// Wrap encrypts a key for its owner, into 60 bytes. The caller passes the key's id, because computing it takes as
// long as wrapping.
func (k *KEK) Wrap(owner Owner, id KeyID, key Key) []byte { return k.current().wrap(owner, id, key) }

// Unwrap decrypts a key. It refuses a key that was wrapped for another owner or id, or whose KEK does not exist any
// more (vault/does-not-open).
func (k *KEK) Unwrap(owner Owner, id KeyID, wrapped []byte) (key Key, err error) {
	for _, e := range *k.epochs.Load() {
		if key, err = e.unwrap(owner, id, wrapped); err == nil {
			return key, nil
		}
	}
	return Key{}, err
}

// Rewrap wraps a key with the current KEK. It returns nil if the current KEK has wrapped it already.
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

func (e epochKey) additionalData(owner Owner, id KeyID) []byte {
	epoch := binary.BigEndian.AppendUint32(nil, e.epoch)
	return joinLengthPrefixed(labelKey, string(id[:]), owner.Workspace, owner.Subject, owner.Record, string(epoch))
}

// BlindIndex returns the 32 bytes under which the key store finds a participant's short id without storing it:
// HMAC-SHA256 under a secret key (RFC 2104). A plain hash would hide nothing, because short ids are few and easy
// to guess. The index differs between initiatives and workspaces. Short ids are case-sensitive: u1 and U1 differ.
func BlindIndex(key Key, workspace, initiative, ref string) []byte {
	mac := hmac.New(sha256.New, key[:])
	mac.Write(joinLengthPrefixed(labelIndex, workspace, initiative, ref))
	return mac.Sum(nil)
}
