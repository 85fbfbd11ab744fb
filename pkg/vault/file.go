package vault

import "crypto/subtle"

// Files are too large for the log and are stored beside it. They are encrypted like texts, with AES-256-GCM under
// a key of their own, and bound to their workspace and name. An encrypted file starts with the version of the
// format and the id of its key:
//
//	1 byte version | 16 bytes key id | 12 bytes nonce | ciphertext | 16 bytes tag
//
// The length is not hidden, since the log contains it anyway.

const labelFile = "tavolo/vault/1 file"

// fileHeaderBytes is the length of the part before the nonce.
const fileHeaderBytes = 1 + len(KeyID{})

// SealFile encrypts the content of a file, given its workspace and name.
func SealFile(key Key, workspace, name string, content []byte) []byte {
	id := key.ID()
	sealed := make([]byte, 0, fileHeaderBytes+len(content)+overhead)
	sealed = append(sealed, Version)
	sealed = append(sealed, id[:]...)
	return newGCM(key).Seal(sealed, nil, content, fileAdditionalData(id, workspace, name))
}

// OpenFile decrypts the content of a file. It refuses a file that was encrypted under another key or name, or was
// changed since (vault/does-not-open).
func OpenFile(key Key, workspace, name string, sealed []byte) ([]byte, error) {
	id := key.ID()
	if len(sealed) < fileHeaderBytes || sealed[0] != Version ||
		subtle.ConstantTimeCompare(id[:], sealed[1:fileHeaderBytes]) != 1 {
		return nil, decryptionError()
	}

	content, err := newGCM(key).Open(nil, nil, sealed[fileHeaderBytes:], fileAdditionalData(id, workspace, name))
	if err != nil {
		return nil, decryptionError()
	}

	return content, nil
}

func fileAdditionalData(id KeyID, workspace, name string) []byte {
	return joinLengthPrefixed(labelFile, workspace, name, string(id[:]), string([]byte{Version}))
}
