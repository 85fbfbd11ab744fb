// Package uuids adds what Tavolo needs beyond the standard package uuid: a strict parser for version 7, and version 5.
package uuids

import (
	"crypto/sha1"
	"uuid"
)

// The positions of the version and the variant in a UUID (RFC 9562, section 4).
const versionByte, variantByte = 6, 8

// ParseV7 accepts only a UUID of version 7 in its canonical spelling, in lower case and with hyphens, so that one id
// cannot be stored under two spellings.
func ParseV7(text string) (id uuid.UUID, ok bool) {
	id, err := uuid.Parse(text)
	return id, err == nil && id[versionByte]>>4 == 7 && id.String() == text
}

// NewV5 derives a UUID from a name (RFC 9562, section 5.5).
func NewV5(namespace uuid.UUID, name []byte) uuid.UUID {
	hash := sha1.Sum(append(namespace[:], name...))
	id := uuid.UUID(hash[:len(namespace)])
	id[versionByte] = id[versionByte]&0x0f | 0x50
	id[variantByte] = id[variantByte]&0x3f | 0x80
	return id
}
