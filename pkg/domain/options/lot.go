package options

import (
	"bytes"
	"crypto/sha256"
	"slices"
)

// This file draws lots among options that are level. Every reader can repeat the draw with the seed: each option has
// the SHA-256 of "seed option", and the smallest hash wins.
//
//	printf 'f3Zk0 sat' | sha256sum
//
// The hash of the seed is published before the vote, so that the seed cannot be chosen later for a desired result.

// Drawn returns options in the order in which a seed draws them.
func Drawn(seed string, ids []string) []string {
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
