package multichoice

import (
	"bytes"
	"crypto/sha256"
	"slices"
)

// This file breaks a tie between options by lot. Anyone who knows the seed can verify the draw:
//
//	printf 'f3Zk0 sat' | sha256sum
//
// The hash of the seed is published before the vote, so that the seed cannot be chosen later for a desired result.

// LotOrder breaks a tie by a verifiable random draw. It sorts the option ids by the SHA-256 of "<seed> <id>". The first
// id wins.
func LotOrder(seed string, ids []string) []string {
	hashes := map[string][]byte{}
	for _, id := range ids {
		hashes[id] = SeedHash(seed + " " + id)
	}

	return slices.SortedFunc(slices.Values(ids), func(a, b string) int { return bytes.Compare(hashes[a], hashes[b]) })
}

// SeedHash returns the SHA-256 of a seed, which is published before the seed itself.
func SeedHash(seed string) []byte {
	sum := sha256.Sum256([]byte(seed))
	return sum[:]
}
