package evidence

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"math"
	"slices"
	"strings"
)

// SampleDecisions returns a reproducible random sample of n decision ids. The selection depends only on the seed and
// the ids, so other programs can repeat it.
//
// Each group (the part of an id before the first colon) is represented proportionally, give or take one. The result is
// sorted by hash, so that its order reveals nothing about the decisions.
func SampleDecisions(decisions []string, seed string, n int) []string {
	type hashedID struct {
		id, group string
		hash      [sha256.Size]byte
	}

	var candidates []hashedID
	for _, id := range decisions {
		hash := sha256.Sum256([]byte(seed + " " + id))
		candidates = append(candidates, hashedID{id: id, group: initiativeOf(id), hash: hash})
	}

	byHash := func(a, b hashedID) int { return bytes.Compare(a.hash[:], b.hash[:]) }
	slices.SortFunc(candidates, func(a, b hashedID) int {
		return cmp.Or(strings.Compare(a.group, b.group), byHash(a, b))
	})

	// Systematic sampling: pick at equal steps from the sorted list, starting at an offset that depends on the seed.
	if n < len(candidates) {
		seedHash := sha256.Sum256([]byte(seed))
		startFraction := float64(binary.BigEndian.Uint64(seedHash[:])) / math.MaxUint64 // from 0 to 1
		samplingInterval := float64(len(candidates)) / float64(n)
		sample := make([]hashedID, 0, n)
		for i := range n {
			position := int((float64(i) + startFraction) * samplingInterval)
			sample = append(sample, candidates[min(position, len(candidates)-1)])
		}
		candidates = sample
	}

	slices.SortFunc(candidates, byHash)
	sampledIDs := make([]string, 0, len(candidates))
	for _, t := range candidates {
		sampledIDs = append(sampledIDs, t.id)
	}

	return sampledIDs
}
