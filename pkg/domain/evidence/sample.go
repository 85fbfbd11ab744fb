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
	type ticket struct {
		id, group string
		hash      [sha256.Size]byte
	}

	var tickets []ticket
	for _, id := range decisions {
		hash := sha256.Sum256([]byte(seed + " " + id))
		tickets = append(tickets, ticket{id: id, group: initiativeOf(id), hash: hash})
	}

	byHash := func(a, b ticket) int { return bytes.Compare(a.hash[:], b.hash[:]) }
	slices.SortFunc(tickets, func(a, b ticket) int { return cmp.Or(strings.Compare(a.group, b.group), byHash(a, b)) })

	// Systematic sampling: pick at equal steps from the sorted list, starting at an offset that depends on the seed.
	if n < len(tickets) {
		seedHash := sha256.Sum256([]byte(seed))
		offset := float64(binary.BigEndian.Uint64(seedHash[:])) / math.MaxUint64 // a fraction of one step
		step := float64(len(tickets)) / float64(n)
		sample := make([]ticket, 0, n)
		for i := range n {
			position := int((float64(i) + offset) * step)
			sample = append(sample, tickets[min(position, len(tickets)-1)])
		}
		tickets = sample
	}

	slices.SortFunc(tickets, byHash)
	sampledIDs := make([]string, 0, len(tickets))
	for _, t := range tickets {
		sampledIDs = append(sampledIDs, t.id)
	}

	return sampledIDs
}
