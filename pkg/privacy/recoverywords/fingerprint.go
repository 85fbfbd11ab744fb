package recoverywords

import (
	"crypto/sha256"
	"math/big"
	"slices"
)

// FingerprintLength gives a fingerprint 58 bits. It differs from Length, so that a person who is asked for a
// fingerprint does not mistake it for her recovery words.
const FingerprintLength = 7

// Fingerprint returns words by which two people can compare a public text, such as a key, on the telephone.
func Fingerprint(text string) []Word {
	digest := sha256.Sum256([]byte(text))
	rest, index := new(big.Int).SetBytes(digest[:]), new(big.Int)

	words := make([]Word, FingerprintLength)
	for i := range words {
		rest.DivMod(rest, big.NewInt(int64(len(wordList))), index)
		words[i] = wordList[index.Int64()]
	}
	return words
}

// IsFingerprint reports whether typed is the fingerprint of text. It forgives the same slips as Read.
func IsFingerprint(typed, text string) bool {
	words, err := read(typed, FingerprintLength)
	return err == nil && slices.Equal(words, Fingerprint(text))
}
