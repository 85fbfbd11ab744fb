package vault

import "crypto/subtle"

// Files are too large for the event log, so they are stored outside it. Like texts, they are encrypted with AES-256-GCM
// under their own key, and they are bound to their workspace and name. An encrypted file has this layout:
//
//	1 byte version | 16 bytes key id | 12 bytes nonce | ciphertext | 16 bytes tag
//
// The length is not hidden, because the event log contains it anyway.

// fileDomainSeparator is the domain separation label for encrypted files. It must never change.
const fileDomainSeparator = "tavolo/vault/1 file"

// fileHeaderBytes is the length of an encrypted file's header: one version byte and the key id.
const fileHeaderBytes = 1 + len(KeyID{})

// SealFile encrypts the content of a file. The result can be decrypted only with the same workspace and name.
func SealFile(key Key, workspace, name string, content []byte) []byte {
	id := key.ID()
	sealed := make([]byte, 0, fileHeaderBytes+len(content)+gcmOverhead)
	sealed = append(sealed, Version)
	sealed = append(sealed, id[:]...)
	return newGCM(key).Seal(sealed, nil, content, fileAdditionalData(id, workspace, name))
}

// OpenFile decrypts the output of SealFile. It fails with the code vault/does-not-open if the key, workspace or name
// differs, or if the file was modified.
func OpenFile(key Key, workspace, name string, sealed []byte) ([]byte, error) {
	id := key.ID()
	if len(sealed) < fileHeaderBytes {
		return nil, decryptionError()
	}
	version, storedKeyID, ciphertext := sealed[0], sealed[1:fileHeaderBytes], sealed[fileHeaderBytes:]
	if version != Version || subtle.ConstantTimeCompare(id[:], storedKeyID) != 1 {
		return nil, decryptionError()
	}

	content, err := newGCM(key).Open(nil, nil, ciphertext, fileAdditionalData(id, workspace, name))
	if err != nil {
		return nil, decryptionError()
	}

	return content, nil
}

// fileAdditionalData returns the additional authenticated data for AES-GCM, which binds an encrypted file to its
// workspace, name and key. The fixed prefix distinguishes files from other encrypted data.
func fileAdditionalData(id KeyID, workspace, name string) []byte {
	return joinLengthPrefixed(fileDomainSeparator, workspace, name, string(id[:]), string([]byte{Version}))
}
