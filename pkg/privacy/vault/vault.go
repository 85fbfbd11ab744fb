// Package vault encrypts and decrypts texts, and wraps their keys. It is pure cryptography, without storage or
// clock.
//
//	text ──Seal(key, place)──► Sealed ──► the log, permanently
//	key  ──Wrap(KEK, owner)──► wrapped key ──► the key store (services/people), until it is destroyed
//
// The log deletes nothing, so a text that may have to be erased is stored there only as ciphertext, under its own
// key. Destroying the key erases the text. Two guarantees follow: without the key, only a rough length of the text
// is known; with the key, the text can be decrypted only at its own position.
//
//   - Encryption is AES-256-GCM with a random nonce, from the standard library (NIST SP 800-38D).
//   - The position (workspace, commit, field) is authenticated as additional data, so a ciphertext that was
//     moved does not decrypt.
//   - GCM alone does not commit to its key: it is possible to construct a ciphertext that decrypts under two
//     keys. Therefore Open first checks the key id, an HKDF-SHA256 output of the key (RFC 5869).
//   - Texts are padded to multiples of 64 bytes, so "yes" is as long as "no, never".
//
// services/people stores the keys and authorizes access.
package vault

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/binary"
	"fmt"
	"strconv"
	"unicode/utf8"

	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	// Version is the version of the format that Seal writes. Later programs must still read it.
	Version = 1
	// paddingBlock is the block size in bytes for padding texts. Most names fit in one block, so the length of a
	// ciphertext does not reveal which name it holds.
	paddingBlock = 64
	// gcmOverhead is the length that encryption adds to the padded text: nonce (12 bytes) and tag (16 bytes).
	gcmOverhead = 12 + 16
	// paddingMarker is the first byte of the padding; the rest is zeros (ISO/IEC 7816-4).
	paddingMarker = 0x80
)

// Domain separation labels for derived values and additional data. Stored data depends on them, so they must never
// change.
const (
	keyIDDomainSeparator      = "tavolo/vault/1 key id"
	textDomainSeparator       = "tavolo/vault/1 text"
	keyWrapDomainSeparator    = "tavolo/vault/1 key"
	blindIndexDomainSeparator = "tavolo/vault/1 blind index"
)

// Key is a secret key of 32 random bytes. Printing or marshalling it does not reveal its value.
type Key [32]byte

// KeyID is the public, unique id of a key. It reveals nothing about the key.
type KeyID [16]byte

// NewKey generates a random key.
func NewKey() (k Key) {
	rand.Read(k[:]) // never fails: the program crashes if the system has no randomness
	return k
}

// ID returns the key's public id: the first 16 bytes of HKDF-SHA256 of the key, without salt.
func (k Key) ID() (id KeyID) {
	derived, err := hkdf.Key(sha256.New, k[:], nil, keyIDDomainSeparator, len(id))
	if err != nil {
		panic("vault: derive key id: " + err.Error()) // only for a length over 8,160 bytes
	}
	copy(id[:], derived)
	return id
}

// Format implements fmt.Formatter. It prints a placeholder for every verb, so that the key cannot leak into logs.
func (k Key) Format(f fmt.State, _ rune) { f.Write([]byte("vault.Key(hidden)")) }

// MarshalText hides the key in JSON and in logs.
func (k Key) MarshalText() ([]byte, error) { return []byte("vault.Key(hidden)"), nil }

// Place locates an encrypted text in the event log, by workspace, commit and field. The location is authenticated with
// the text, so a ciphertext that is copied elsewhere cannot be decrypted.
type Place struct {
	Workspace string
	// Commit is the id of the event log commit in which the encrypted text is stored.
	Commit string
	// Field is the name of the field that contains the text.
	Field string
}

// Seal encrypts a text for the given position in the event log. Encrypting the same text again gives a different
// ciphertext. It fails with the code vault/not-text if the text is not UTF-8.
func Seal(key Key, place Place, text string) (*eventv1.Sealed, error) {
	if !utf8.ValidString(text) {
		return nil, decider.Refuse("vault/not-text")
	}

	id := key.ID()
	ciphertext := newGCM(key).Seal(nil, nil, pad(text), place.additionalData(id))

	return &eventv1.Sealed{KeyId: id[:], Version: Version, Ciphertext: ciphertext}, nil
}

// Open decrypts the output of Seal, and is safe to call with any input. logPosition must be the workspace, commit and
// field that were passed to Seal. A wrong key, a wrong position and a modified ciphertext all fail with the same code,
// vault/does-not-open. An unknown format fails with vault/unknown-version.
func Open(key Key, logPosition Place, sealed *eventv1.Sealed) (string, error) {
	return open(key, key.ID(), logPosition, sealed)
}

func open(key Key, id KeyID, logPosition Place, sealed *eventv1.Sealed) (string, error) {
	if sealed.GetVersion() != Version {
		return "", decider.Refuse("vault/unknown-version", "version", strconv.FormatUint(uint64(sealed.GetVersion()), 10))
	}

	if subtle.ConstantTimeCompare(id[:], sealed.GetKeyId()) != 1 {
		return "", decryptionError()
	}

	padded, err := newGCM(key).Open(nil, nil, sealed.GetCiphertext(), logPosition.additionalData(id))
	if err != nil {
		return "", decryptionError()
	}

	text, ok := unpad(padded)
	if !ok || !utf8.ValidString(text) {
		return "", decryptionError()
	}

	return text, nil
}

func decryptionError() error { return decider.Refuse("vault/does-not-open") }

func paddedSize(textBytes int) int { return (textBytes/paddingBlock + 1) * paddingBlock }

// additionalData returns the additional authenticated data for AES-GCM, which binds an encrypted text to its key and to
// its position p in the event log.
func (p Place) additionalData(id KeyID) []byte {
	version := binary.BigEndian.AppendUint32(nil, Version)
	return joinLengthPrefixed(textDomainSeparator, p.Workspace, p.Commit, p.Field, string(id[:]), string(version))
}

// joinLengthPrefixed joins parts, each preceded by its length in four bytes (big endian), so that different lists
// never give the same bytes.
func joinLengthPrefixed(parts ...string) []byte {
	size := 0
	for _, part := range parts {
		size += 4 + len(part)
	}

	joined := make([]byte, 0, size)
	for _, part := range parts {
		joined = binary.BigEndian.AppendUint32(joined, uint32(len(part)))
		joined = append(joined, part...)
	}

	return joined
}

func newGCM(key Key) cipher.AEAD {
	block, err := aes.NewCipher(key[:])
	if err != nil {
		panic("vault: create AES cipher: " + err.Error()) // only for a wrong key length
	}

	gcm, err := cipher.NewGCMWithRandomNonce(block)
	if err != nil {
		panic("vault: create GCM: " + err.Error()) // only for a cipher other than AES
	}

	return gcm
}

// pad always adds the marker, so that unpad can find the end of the text.
func pad(text string) []byte {
	padded := make([]byte, paddedSize(len(text)))
	copy(padded, text)
	padded[len(text)] = paddingMarker
	return padded
}

func unpad(padded []byte) (string, bool) {
	padded = bytes.TrimRight(padded, "\x00")
	if len(padded) == 0 || padded[len(padded)-1] != paddingMarker {
		return "", false
	}
	return string(padded[:len(padded)-1]), true
}
