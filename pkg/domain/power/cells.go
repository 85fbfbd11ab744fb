package power

// This file implements sparse polynomials that count sets of people. A term is called a cell. Its exponent, the key,
// holds the set's sum of weights in each open condition and its number of people. Its coefficient, the count, is the
// number of such sets.
//
// A key is packed into a few 64-bit words (one, for nearly every rule). Each condition has its own bit field with a
// spare top bit. So adding two keys takes one addition per word, and checking that no sum exceeds its bound (that the
// key is "inside the box") takes one more addition and a mask. A count has a fixed number of machine words, enough for
// 2^n, so that cells need no allocations of their own.

import (
	"cmp"
	"math/big"
	"math/bits"
	"slices"
)

// maxWords limits the size of one polynomial, in 64-bit words: 64 MiB. Two or three polynomials exist at a time.
const maxWords = 1 << 23

// MaxWork limits the work of one call, measured as the number of machine words computed. It corresponds to about ten
// seconds. A call that needs more returns power/too-large.
const MaxWork = 1 << 31

// polynomial is a sparse polynomial that counts sets of players. Each term (a "cell") has a key, which packs the set's
// weights and size, and a count, which is the number of such sets.
type polynomial struct {
	// keys has ring.keyWords words for each cell. The keys are distinct and in ascending order.
	keys []uint64
	// counts has ring.countWords words for each cell.
	counts []big.Word
}

// ring adds and multiplies the polynomials that count the coalitions of one game. It holds their memory layout, scratch
// buffers, and the work done so far.
type ring struct {
	keyWords, countWords       int        // machine words in the key and in the count of one cell
	sizeMask                   uint64     // the bits in a key's first word that hold the number of people
	overflowBits, overflowBias []uint64   // (key+overflowBias)&overflowBits is nonzero if a sum exceeds its bound
	spare                      polynomial // scratch buffer for the next result of addPlayer
	shiftedKey                 []uint64   // output of the latest call to shiftKey
	work, maxWork              int        // words computed so far, and their limit
	exceeded                   bool       // maxWords or maxWork was exceeded, so all results are invalid
}

// len returns the number of terms (cells) of the polynomial c.
func (r *ring) len(c polynomial) int { return len(c.keys) / r.keyWords }

// key returns the exponent of term i of the polynomial c. Each exponent is packed into keyWords machine words.
func (r *ring) key(c polynomial, i int) []uint64 { return c.keys[i*r.keyWords : (i+1)*r.keyWords] }

// count returns the coefficient of term i of the polynomial c. Each coefficient takes countWords machine words.
func (r *ring) count(c polynomial, i int) []big.Word {
	return c.counts[i*r.countWords : (i+1)*r.countWords]
}

// words returns the size of the polynomial in machine words.
func (c polynomial) words() int { return len(c.keys) + len(c.counts) }

// expectWork sets r.exceeded if computing this many more words would pass r.maxWork. Callers pass a lower bound of the
// work ahead, so that a count that cannot finish is given up early.
func (r *ring) expectWork(words int) {
	r.exceeded = r.exceeded || r.work+words > r.maxWork
}

// addWork adds words to r.work, or sets r.exceeded if the sum would pass r.maxWork.
func (r *ring) addWork(words int) {
	r.expectWork(words)
	if !r.exceeded {
		r.work += words
	}
}

// emptySet returns the polynomial 1: without players, there is only the empty set.
func (r *ring) emptySet() polynomial {
	c := polynomial{keys: make([]uint64, r.keyWords), counts: make([]big.Word, r.countWords)}
	c.counts[0] = 1
	return c
}

// shiftKey adds a player's packed weights (shift) to key, and stores the result in r.shiftedKey. It reports whether
// every weight sum in the result is within its bound.
func (r *ring) shiftKey(key, shift []uint64) bool {
	overflow := uint64(0)
	for w := range r.shiftedKey {
		sum := key[w] + shift[w]
		r.shiftedKey[w] = sum
		overflow |= (sum + r.overflowBias[w]) & r.overflowBits[w]
	}
	return overflow == 0
}

// merge returns the polynomial a + x^shift * b. It merges the sorted cells (terms) of both, like a merge sort, and
// drops the cells whose weight sums exceed their bounds. It reuses the memory of dst.
func (r *ring) merge(dst, a, b polynomial, shift []uint64) polynomial {
	dst.keys, dst.counts = dst.keys[:0], dst.counts[:0]
	i, j := 0, 0 // the next cells of a and b
	lenA, lenB := r.len(a), r.len(b)
	hasCellB := false // true while r.shiftedKey holds the shifted key of b's cell j
	for !r.exceeded {
		// Advance to the next cell of b that stays within the bounds.
		for !hasCellB && j < lenB {
			hasCellB = r.shiftKey(r.key(b, j), shift)
			if !hasCellB {
				j++
			}
		}

		order := -1 // below 0: a's cell comes next; above 0: b's; 0: both have the same key
		switch {
		case i == lenA && !hasCellB: // both inputs are used up
			r.addWork(dst.words())
			return dst
		case i == lenA:
			order = 1
		case hasCellB:
			order = slices.Compare(r.key(a, i), r.shiftedKey)
		}

		if order <= 0 {
			dst.keys = append(dst.keys, r.key(a, i)...)
			dst.counts = append(dst.counts, r.count(a, i)...)
			i++
		} else {
			dst.keys = append(dst.keys, r.shiftedKey...)
			dst.counts = append(dst.counts, r.count(b, j)...)
		}

		if order == 0 {
			lastCount := dst.counts[len(dst.counts)-r.countWords:]
			add(lastCount, r.count(b, j))
		}
		if order >= 0 {
			j++
			hasCellB = false
		}
		r.exceeded = dst.words() > maxWords
	}

	return dst
}

// addPlayer extends p, which counts sets of players, by one more player whose packed weights are shift. Each set either
// lacks or includes that player, so the result is p * (1 + x^shift). It reuses the memory of p.
func (r *ring) addPlayer(p polynomial, shift []uint64) polynomial {
	next := r.merge(r.spare, p, p, shift)
	r.spare = p
	return next
}

// equalPlayers returns the polynomial (1 + x^shift)^players. It counts the subsets of players who all have the same
// packed weights, shift. The number of subsets of each size is a binomial coefficient.
func (r *ring) equalPlayers(shift []uint64, players int) polynomial {
	p := r.emptySet()
	if slices.Equal(shift, p.keys) { // the shift is zero, so all 2^players sets have the key of the empty set
		copy(p.counts, powerOfTwo(players).Bits())
		return p
	}

	binomial, factor := big.NewInt(1), new(big.Int)
	for size := 1; size <= players && !r.exceeded; size++ {
		lastKey := p.keys[len(p.keys)-r.keyWords:]
		if withinBounds := r.shiftKey(lastKey, shift); !withinBounds {
			break
		}
		binomial.Mul(binomial, factor.SetInt64(int64(players-size+1)))
		binomial.Quo(binomial, factor.SetInt64(int64(size)))
		p.keys = append(p.keys, r.shiftedKey...)
		p.counts = append(p.counts, make([]big.Word, r.countWords)...)
		copy(p.counts[len(p.counts)-r.countWords:], binomial.Bits())
		r.exceeded = p.words() > maxWords
	}

	return p
}

// multiply returns the product of two polynomials, without the cells (terms) whose weight sums exceed their bounds.
func (r *ring) multiply(a, b polynomial) polynomial {
	const initialSlots = 64
	var result polynomial
	index := cellIndex{ring: r, slots: make([]int32, initialSlots)}
	products := r.len(a) * r.len(b)
	r.addWork(products * r.countWords * (1 + r.countWords/8)) // multiplying long numbers is slower

	for i := range r.len(a) {
		for j := range r.len(b) {
			if r.exceeded {
				return polynomial{}
			}
			if withinBounds := r.shiftKey(r.key(a, i), r.key(b, j)); withinBounds {
				cell := index.cellFor(&result) // the cell whose key is the sum of the two keys
				addProduct(r.count(result, cell), r.count(a, i), r.count(b, j))
			}
		}
	}

	return r.project(result, r.allBits()) // with a full mask, this only sorts the cells
}

// allBits returns a mask for project with every bit of a key set.
func (r *ring) allBits() []uint64 { return slices.Repeat([]uint64{^uint64(0)}, r.keyWords) }

// cellIndex is a hash table from a key to the position of its cell (term) in a polynomial. It uses open addressing, and
// is at most half full.
type cellIndex struct {
	ring  *ring
	slots []int32 // the position of a cell plus 1, or 0 for a free slot
}

// slot returns the hash table slot that refers to the cell of p with this key. If p has no such cell, it returns the
// free slot where the key belongs.
func (t *cellIndex) slot(p polynomial, key []uint64) int {
	hash := uint64(0)
	for _, w := range key {
		hash = (hash ^ w) * 0x9E3779B97F4A7C15 // 2^64 over the golden ratio: neighbouring keys spread over the top bits
	}

	slotBits := bits.Len(uint(len(t.slots))) - 1 // the number of slots is a power of two
	slot := int(hash >> (64 - slotBits))
	for t.slots[slot] != 0 {
		cell := int(t.slots[slot] - 1)
		if slices.Equal(t.ring.key(p, cell), key) {
			break
		}
		slot = (slot + 1) & (len(t.slots) - 1) // linear probing
	}

	return slot
}

// cellFor returns the position in p of the cell whose key is ring.shiftedKey. If p has no such cell, cellFor appends
// one with count 0.
func (t *cellIndex) cellFor(p *polynomial) int {
	r := t.ring
	slot := t.slot(*p, r.shiftedKey)
	if t.slots[slot] != 0 {
		return int(t.slots[slot] - 1)
	}

	newCell := r.len(*p)
	p.keys = append(p.keys, r.shiftedKey...)
	p.counts = append(p.counts, make([]big.Word, r.countWords)...)
	t.slots[slot] = int32(newCell + 1) // 0 marks a free slot
	r.exceeded = r.exceeded || p.words() > maxWords

	if 2*(newCell+1) > len(t.slots) { // more than half full: double the table and rehash
		t.slots = make([]int32, 2*len(t.slots))
		for i := range newCell + 1 {
			t.slots[t.slot(*p, r.key(*p, i))] = int32(i + 1)
		}
	}

	return newCell
}

// removePlayer is the inverse of addPlayer. It returns p / (1 + x^shift), which counts the sets without one player
// whose packed weights are shift. Some cells (terms) of the result may have count 0.
func (r *ring) removePlayer(p polynomial, shift []uint64) polynomial {
	r.addWork(p.words())
	rest := polynomial{keys: p.keys, counts: slices.Clone(p.counts)}
	// Each set in p lacks or includes the player, so rest[key] = p[key] - rest[key-shift]. The keys ascend, so j can
	// trail i to find the cell at key-shift.
	j := 0
	for i := range r.len(p) {
		for j < i {
			r.shiftKey(r.key(rest, j), shift)
			order := slices.Compare(r.shiftedKey, r.key(rest, i))
			if order > 0 {
				break
			}
			if order == 0 {
				subtract(r.count(rest, i), r.count(rest, j))
			}
			j++
		}
	}

	return rest
}

// overflowingCells returns the cells (terms) of p that would exceed a weight bound if shift, the packed weights of one
// player, were added to their keys.
func (r *ring) overflowingCells(p polynomial, shift []uint64) polynomial {
	var result polynomial
	for i := range r.len(p) {
		if !r.shiftKey(r.key(p, i), shift) {
			result.keys = append(result.keys, r.key(p, i)...)
			result.counts = append(result.counts, r.count(p, i)...)
		}
	}

	return result
}

// project returns the polynomial p with every key masked by keep. It sorts the cells (terms) by their new keys, and
// adds up the cells whose keys have become equal.
func (r *ring) project(p polynomial, keep []uint64) polynomial {
	if r.exceeded {
		return polynomial{}
	}

	n := r.len(p)
	masked := polynomial{keys: make([]uint64, len(p.keys)), counts: p.counts}
	order := make([]int, n)
	isSorted := true
	for i := range n {
		order[i] = i
		for w := range keep {
			masked.keys[i*r.keyWords+w] = p.keys[i*r.keyWords+w] & keep[w]
		}
		if isSorted && i > 0 {
			isSorted = slices.Compare(r.key(masked, i-1), r.key(masked, i)) <= 0
		}
	}

	if !isSorted {
		slices.SortFunc(order, func(i, j int) int {
			return cmp.Or(slices.Compare(r.key(masked, i), r.key(masked, j)), cmp.Compare(i, j))
		})
	}

	var result polynomial
	for _, i := range order {
		if last := r.len(result) - 1; last >= 0 && slices.Equal(r.key(result, last), r.key(masked, i)) {
			add(r.count(result, last), r.count(masked, i))
			continue
		}
		result.keys = append(result.keys, r.key(masked, i)...)
		result.counts = append(result.counts, r.count(masked, i)...)
	}

	return result
}

// sum returns the sum of all counts in p.
func (r *ring) sum(p polynomial) *big.Int {
	total := make([]big.Word, r.countWords)
	for i := range r.len(p) {
		add(total, r.count(p, i))
	}
	return new(big.Int).SetBits(total)
}

// add sets a += b. It cannot overflow, because counts never exceed 2^n and have enough words for that.
func add(a, b []big.Word) {
	carry := uint(0)
	for w := range a {
		var sum uint
		sum, carry = bits.Add(uint(a[w]), uint(b[w]), carry)
		a[w] = big.Word(sum)
	}
}

// subtract sets a -= b, for b <= a.
func subtract(a, b []big.Word) {
	borrow := uint(0)
	for w := range a {
		var difference uint
		difference, borrow = bits.Sub(uint(a[w]), uint(b[w]), borrow)
		a[w] = big.Word(difference)
	}
}

// addProduct sets dst += a*b by long multiplication. The numbers have their least significant word first. The result
// must fit into dst.
func addProduct(dst, a, b []big.Word) {
	for i, x := range b {
		if x == 0 {
			continue
		}
		carry := uint(0)
		for j := 0; i+j < len(dst); j++ {
			hi, lo := bits.Mul(uint(x), uint(a[j]))
			sum, carry1 := bits.Add(lo, carry, 0)
			sum, carry2 := bits.Add(sum, uint(dst[i+j]), 0)
			dst[i+j], carry = big.Word(sum), hi+carry1+carry2
		}
	}
}
