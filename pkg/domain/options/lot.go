package options

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
)

// This file draws lots among options that are level. Every reader can repeat the draw with the seed: each option has
// the SHA-256 of "seed option", and the smallest hash wins.
//
//	printf 'f3Zk0 sat' | sha256sum
//
// The hash of the seed is published before the vote, so that the seed cannot be chosen afterwards for a desired
// result.

// Drawn returns options in the order in which a seed draws them.
func Drawn(seed string, among []string) []string {
	lots := map[string]string{}
	for _, id := range among {
		sum := sha256.Sum256([]byte(seed + " " + id))
		lots[id] = hex.EncodeToString(sum[:])
	}

	return slices.SortedFunc(slices.Values(among), func(a, b string) int {
		if lots[a] < lots[b] {
			return -1
		}
		return 1
	})
}

// SeedHash returns the SHA-256 of a seed, which is published before the seed itself.
func SeedHash(seed string) []byte {
	sum := sha256.Sum256([]byte(seed))
	return sum[:]
}
