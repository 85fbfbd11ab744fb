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

// Draw selects n decisions by a seed. The same seed and list give the same selection in any language (SHA-256 of
// "seed decision", as for lots). Each group, the part of an id before the first colon, is represented
// proportionally, give or take one: Draw sorts the decisions by group and hash and takes one at equal steps,
// starting at an offset that the seed determines (systematic sampling). The result is sorted by hash, so that the
// order reveals nothing about the decisions.
func Draw(decisions []string, seed string, n int) []string {
	type ticket struct {
		id, group string
		hash      [sha256.Size]byte
	}

	var tickets []ticket
	for _, id := range decisions {
		group, _, _ := strings.Cut(id, ":")
		tickets = append(tickets, ticket{id, group, sha256.Sum256([]byte(seed + " " + id))})
	}

	byHash := func(a, b ticket) int { return bytes.Compare(a.hash[:], b.hash[:]) }
	slices.SortFunc(tickets, func(a, b ticket) int { return cmp.Or(strings.Compare(a.group, b.group), byHash(a, b)) })

	if n < len(tickets) {
		seedHash := sha256.Sum256([]byte(seed))
		offset := float64(binary.BigEndian.Uint64(seedHash[:])) / math.MaxUint64
		step := float64(len(tickets)) / float64(n)
		sample := make([]ticket, 0, n)
		for i := range n {
			sample = append(sample, tickets[min(int((float64(i)+offset)*step), len(tickets)-1)])
		}
		tickets = sample
	}

	slices.SortFunc(tickets, byHash)
	drawn := make([]string, 0, len(tickets))
	for _, t := range tickets {
		drawn = append(drawn, t.id)
	}

	return drawn
}
