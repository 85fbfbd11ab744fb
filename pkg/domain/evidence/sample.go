package evidence

import (
	"bytes"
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
	var all []ticket

	for _, id := range decisions {
		group, _, _ := strings.Cut(id, ":")
		all = append(all, ticket{id, group, sha256.Sum256([]byte(seed + " " + id))})
	}

	byHash := func(a, b ticket) int { return bytes.Compare(a.hash[:], b.hash[:]) }
	slices.SortFunc(all, func(a, b ticket) int {
		if c := strings.Compare(a.group, b.group); c != 0 {
			return c
		}
		return byHash(a, b)
	})

	if n < len(all) {
		first := sha256.Sum256([]byte(seed))
		from := float64(binary.BigEndian.Uint64(first[:])) / math.MaxUint64
		step := float64(len(all)) / float64(n)
		taken := make([]ticket, 0, n)
		for i := range n {
			taken = append(taken, all[min(int((float64(i)+from)*step), len(all)-1)])
		}
		all = taken
	}

	slices.SortFunc(all, byHash)
	drawn := make([]string, 0, len(all))
	for _, t := range all {
		drawn = append(drawn, t.id)
	}

	return drawn
}
