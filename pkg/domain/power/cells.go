package power

// This file implements sparse polynomials that count sets of people. A term's exponent, the key, holds the set's sum
// of weights in each open condition and its number of people. Its coefficient, the count, is the number of such sets.
//
// A key is packed into a few 64-bit words (one, for nearly every rule). Each condition has its own bit field with a
// spare top bit. So adding two keys takes one addition per word, and checking that no sum exceeds its bound (that the
// key is "inside the box") takes one more addition and a mask. A count has a fixed number of machine words, enough for
// 2^n, so that terms need no allocations of their own.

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

// polynomial is a sparse polynomial that counts sets of voters. Each term has a key (its exponent) and a count (its
// coefficient). The key encodes a total weight and a number of people. The count says how many sets have these totals.
type polynomial struct {
	// keys has the exponents of all terms, distinct and ascending. Each takes polynomialMath.wordsPerKey elements.
	keys []uint64
	// counts has the coefficients of all terms. Each is a big integer of polynomialMath.wordsPerCount elements.
	counts []big.Word
}

// polynomialMath does arithmetic on polynomials whose coefficients count sets of voters. It holds the memory layout of
// the terms, scratch buffers, and the work done so far. A term's exponent is called its key, and packs several sums.
type polynomialMath struct {
	wordsPerKey, wordsPerCount int        // machine words in a term's exponent (key) and coefficient (count)
	headcountMask              uint64     // selects the number of people from key[0], where key is an exponent
	overflowBits, overflowBias []uint64   // adding overflowBias to a key sets an overflow bit if a sum is too large
	scratch                    polynomial // memory that addPlayer reuses for its result
	shiftedKey                 []uint64   // output of the latest call to shiftKey
	budget                     Budget     // the limits
	tableWords                 int        // the limit of one polynomial, from budget
	wordsComputed              int        // machine words computed so far, a measure of time
	exceeded                   bool       // the memory limit or the work limit was hit, so all results are invalid
}

func (pm *polynomialMath) termCount(p polynomial) int { return len(p.keys) / pm.wordsPerKey }

// key returns the key of term i of p. The key is the term's exponent, packed into wordsPerKey machine words.
func (pm *polynomialMath) key(p polynomial, i int) []uint64 {
	return p.keys[i*pm.wordsPerKey : (i+1)*pm.wordsPerKey]
}

// count returns the number of voter sets that term i of p stands for. This is the term's coefficient.
func (pm *polynomialMath) count(p polynomial, i int) []big.Word {
	return p.counts[i*pm.wordsPerCount : (i+1)*pm.wordsPerCount]
}

func (c polynomial) words() int { return len(c.keys) + len(c.counts) }

// checkWorkLimit sets pm.exceeded if the work ahead would pass the budget. Work is measured in machine words computed.
// Callers pass a lower bound, so that a computation that cannot finish is given up early.
func (pm *polynomialMath) checkWorkLimit(wordsToCompute int) {
	pm.exceeded = pm.exceeded || pm.wordsComputed+wordsToCompute > pm.budget.Work || pm.budget.isStopped()
}

func (pm *polynomialMath) addWork(newWords int) {
	pm.checkWorkLimit(newWords)
	if !pm.exceeded {
		pm.wordsComputed += newWords
	}
}

// emptySetPolynomial returns the constant polynomial 1. It counts a single set of voters, the empty set.
func (pm *polynomialMath) emptySetPolynomial() polynomial {
	one := polynomial{keys: make([]uint64, pm.wordsPerKey), counts: make([]big.Word, pm.wordsPerCount)}
	one.counts[0] = 1
	return one
}

// shiftKey stores key + addedWeights in pm.shiftedKey. Both arguments pack several weight sums into bit fields. It
// reports whether every resulting sum is within its upper bound.
func (pm *polynomialMath) shiftKey(key, addedWeights []uint64) bool {
	overflow := uint64(0)
	for w := range pm.shiftedKey {
		sum := key[w] + addedWeights[w]
		pm.shiftedKey[w] = sum
		overflow |= (sum + pm.overflowBias[w]) & pm.overflowBits[w]
	}
	return overflow == 0
}

// merge returns the polynomial a + x^shift * b. It merges the sorted terms of both, like a merge sort. An exponent
// packs several weight sums, and a term is dropped if a sum exceeds its upper bound. merge reuses the memory of dst.
func (pm *polynomialMath) merge(dst, a, b polynomial, shift []uint64) polynomial {
	dst.keys, dst.counts = dst.keys[:0], dst.counts[:0]
	i, j := 0, 0
	lenA, lenB := pm.termCount(a), pm.termCount(b)
	hasShiftedB := false // true while pm.shiftedKey holds the exponent of b's term j, plus shift
	for !pm.exceeded {
		for !hasShiftedB && j < lenB {
			hasShiftedB = pm.shiftKey(pm.key(b, j), shift)
			if !hasShiftedB {
				j++
			}
		}

		order := -1 // below 0: a's term comes next; above 0: b's; 0: both have the same key
		switch {
		case i == lenA && !hasShiftedB:
			pm.addWork(dst.words())
			return dst
		case i == lenA:
			order = 1
		case hasShiftedB:
			order = slices.Compare(pm.key(a, i), pm.shiftedKey)
		}

		if order <= 0 {
			dst.keys = append(dst.keys, pm.key(a, i)...)
			dst.counts = append(dst.counts, pm.count(a, i)...)
			i++
		} else {
			dst.keys = append(dst.keys, pm.shiftedKey...)
			dst.counts = append(dst.counts, pm.count(b, j)...)
		}

		if order == 0 {
			lastCountWords := dst.counts[len(dst.counts)-pm.wordsPerCount:]
			add(lastCountWords, pm.count(b, j))
		}
		if order >= 0 {
			j++
			hasShiftedB = false
		}
		pm.exceeded = dst.words() > pm.tableWords
	}

	return dst
}

// addPlayer adds one more voter to p, which counts sets of voters. playerKey holds the voter's weights as an exponent.
// Each set either lacks or includes that voter, so the result is p + x^playerKey * p. It reuses the memory of p.
func (pm *polynomialMath) addPlayer(p polynomial, playerKey []uint64) polynomial {
	withPlayer := pm.merge(pm.scratch, p, p, playerKey)
	pm.scratch = p
	return withPlayer
}

// subsetsOfEqualPlayers counts the subsets of voters who all have the same weights. playerKey holds these weights as an
// exponent. The result is the polynomial (1 + x^playerKey)^players, whose coefficients are binomial coefficients.
func (pm *polynomialMath) subsetsOfEqualPlayers(playerKey []uint64, players int) polynomial {
	subsetCounts := pm.emptySetPolynomial()
	if slices.Equal(playerKey, subsetCounts.keys) { // no weight, so all 2^players sets have the key 0
		copy(subsetCounts.counts, powerOfTwo(players).Bits())
		return subsetCounts
	}

	binomial, factor := big.NewInt(1), new(big.Int)
	for size := 1; size <= players && !pm.exceeded; size++ {
		previousKey := subsetCounts.keys[len(subsetCounts.keys)-pm.wordsPerKey:]
		if withinBounds := pm.shiftKey(previousKey, playerKey); !withinBounds {
			break
		}
		binomial.Mul(binomial, factor.SetInt64(int64(players-size+1)))
		binomial.Quo(binomial, factor.SetInt64(int64(size)))
		subsetCounts.keys = append(subsetCounts.keys, pm.shiftedKey...)
		subsetCounts.counts = append(subsetCounts.counts, make([]big.Word, pm.wordsPerCount)...)
		copy(subsetCounts.counts[len(subsetCounts.counts)-pm.wordsPerCount:], binomial.Bits())
		pm.exceeded = subsetCounts.words() > pm.tableWords
	}

	return subsetCounts
}

// multiply returns the product of two polynomials. An exponent (key) packs several weight sums, and a term is dropped
// if a sum exceeds its upper bound.
func (pm *polynomialMath) multiply(a, b polynomial) polynomial {
	const initialSlots = 64
	var result polynomial
	termsByKey := termTable{polyMath: pm, slots: make([]int32, initialSlots)}
	multiplicationCount := pm.termCount(a) * pm.termCount(b)
	pm.addWork(multiplicationCount * pm.wordsPerCount * (1 + pm.wordsPerCount/8)) // long numbers are slower

	for i := range pm.termCount(a) {
		for j := range pm.termCount(b) {
			if pm.exceeded {
				return polynomial{}
			}
			if withinBounds := pm.shiftKey(pm.key(a, i), pm.key(b, j)); withinBounds {
				term := termsByKey.findOrAddTerm(&result)
				addProduct(pm.count(result, term), pm.count(a, i), pm.count(b, j))
			}
		}
	}

	return pm.maskKeys(result, pm.fullKeyMask()) // with a full mask, this only sorts the terms
}

func (pm *polynomialMath) fullKeyMask() []uint64 {
	return slices.Repeat([]uint64{^uint64(0)}, pm.wordsPerKey)
}

// termTable is a hash table from an exponent (key) to the position of its term in a polynomial. It uses open
// addressing, and is at most half full.
type termTable struct {
	polyMath *polynomialMath
	slots    []int32 // the position of a term plus 1, or 0 for a free slot
}

// slot returns the hash table slot for the term of p whose exponent is key. If p has no such term, it returns the free
// slot where the key belongs.
func (t *termTable) slot(p polynomial, key []uint64) int {
	hash := uint64(0)
	for _, w := range key {
		hash = (hash ^ w) * 0x9E3779B97F4A7C15 // 2^64 over the golden ratio: neighbouring keys spread over the top bits
	}

	slotBits := bits.Len(uint(len(t.slots))) - 1 // the number of slots is a power of two
	slot := int(hash >> (64 - slotBits))
	for t.slots[slot] != 0 {
		term := int(t.slots[slot] - 1)
		if slices.Equal(t.polyMath.key(p, term), key) {
			break
		}
		slot = (slot + 1) & (len(t.slots) - 1) // linear probing
	}

	return slot
}

// findOrAddTerm returns the position in p of the term whose exponent is polyMath.shiftedKey, which the caller sets by
// calling shiftKey. If p has no such term, it appends a term with the coefficient 0.
func (t *termTable) findOrAddTerm(p *polynomial) int {
	pm := t.polyMath
	slot := t.slot(*p, pm.shiftedKey)
	if t.slots[slot] != 0 {
		return int(t.slots[slot] - 1)
	}

	newPosition := pm.termCount(*p)
	p.keys = append(p.keys, pm.shiftedKey...)
	p.counts = append(p.counts, make([]big.Word, pm.wordsPerCount)...)
	t.slots[slot] = int32(newPosition + 1) // 0 marks a free slot
	pm.exceeded = pm.exceeded || p.words() > pm.tableWords

	if 2*(newPosition+1) > len(t.slots) { // more than half full: double the table and rehash
		t.slots = make([]int32, 2*len(t.slots))
		for i := range newPosition + 1 {
			t.slots[t.slot(*p, pm.key(*p, i))] = int32(i + 1)
		}
	}

	return newPosition
}

// removePlayer is the inverse of addPlayer: it takes one voter out of p, which counts sets of voters. playerKey holds
// the voter's weights as an exponent. The result is p / (1 + x^playerKey). Some of its coefficients may be 0.
func (pm *polynomialMath) removePlayer(p polynomial, playerKey []uint64) polynomial {
	pm.addWork(p.words())
	withoutPlayer := polynomial{keys: p.keys, counts: slices.Clone(p.counts)}
	// From each count, subtract the sets that include the voter. There are as many of these as there are sets without
	// the voter at the exponent key-playerKey. The exponents ascend, so the search for that term never has to go back.
	lower := 0 // index of the next term that may have the exponent key-playerKey
	for i := range pm.termCount(p) {
		for lower < i {
			pm.shiftKey(pm.key(withoutPlayer, lower), playerKey)
			order := slices.Compare(pm.shiftedKey, pm.key(withoutPlayer, i))
			if order > 0 {
				break
			}
			if order == 0 {
				subtract(pm.count(withoutPlayer, i), pm.count(withoutPlayer, lower))
			}
			lower++
		}
	}

	return withoutPlayer
}

// termsPushedOverBound selects the sets of voters that would become too heavy if one more voter joined. p counts the
// sets, and playerKey holds the voter's weights as an exponent. It returns the matching terms of p.
func (pm *polynomialMath) termsPushedOverBound(p polynomial, playerKey []uint64) polynomial {
	var result polynomial
	for i := range pm.termCount(p) {
		if !pm.shiftKey(pm.key(p, i), playerKey) {
			result.keys = append(result.keys, pm.key(p, i)...)
			result.counts = append(result.counts, pm.count(p, i)...)
		}
	}

	return result
}

// maskKeys drops sums that are no longer needed from the exponents (keys) of p: it clears all bits that are not in
// keep. It then sorts the terms, and adds up the terms whose exponents have become equal.
func (pm *polynomialMath) maskKeys(p polynomial, keep []uint64) polynomial {
	if pm.exceeded {
		return polynomial{}
	}

	termCount := pm.termCount(p)
	maskedTerms := polynomial{keys: make([]uint64, len(p.keys)), counts: p.counts}
	order := make([]int, termCount)
	isSorted := true
	for i := range termCount {
		order[i] = i
		for w := range keep {
			maskedTerms.keys[i*pm.wordsPerKey+w] = p.keys[i*pm.wordsPerKey+w] & keep[w]
		}
		if isSorted && i > 0 {
			isSorted = slices.Compare(pm.key(maskedTerms, i-1), pm.key(maskedTerms, i)) <= 0
		}
	}

	if !isSorted {
		slices.SortFunc(order, func(i, j int) int {
			return cmp.Or(slices.Compare(pm.key(maskedTerms, i), pm.key(maskedTerms, j)), cmp.Compare(i, j))
		})
	}

	var result polynomial
	for _, i := range order {
		if last := pm.termCount(result) - 1; last >= 0 && slices.Equal(pm.key(result, last), pm.key(maskedTerms, i)) {
			add(pm.count(result, last), pm.count(maskedTerms, i))
			continue
		}
		result.keys = append(result.keys, pm.key(maskedTerms, i)...)
		result.counts = append(result.counts, pm.count(maskedTerms, i)...)
	}

	return result
}

func (pm *polynomialMath) sum(p polynomial) *big.Int {
	total := make([]big.Word, pm.wordsPerCount)
	for i := range pm.termCount(p) {
		add(total, pm.count(p, i))
	}
	return new(big.Int).SetBits(total)
}

// add sets a += b. It cannot overflow, because a and b count subsets of n voters and have enough words to hold 2^n.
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
