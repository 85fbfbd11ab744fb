package multichoice

import (
	"cmp"
	"math"
	"math/big"
	"math/bits"
)

// amount is an immutable non-negative integer of any size. It needs no allocation as long as it fits into 63 bits,
// which is the case in nearly all counts.
type amount struct {
	small uint64   // the value, if large is nil
	large *big.Int // nil unless the number exceeds math.MaxInt64
}

// amountOf may keep n, so the caller must not change it afterwards.
func amountOf(n *big.Int) amount {
	if n.IsInt64() {
		return amount{small: n.Uint64()}
	}
	return amount{large: n}
}

// big returns the amount as a big.Int, which the caller must not change.
func (a amount) big() *big.Int {
	if a.large != nil {
		return a.large
	}
	return new(big.Int).SetUint64(a.small)
}

func (a amount) isZero() bool { return a == amount{} }

func (a amount) compare(b amount) int {
	if a.large == nil && b.large == nil {
		return cmp.Compare(a.small, b.small)
	}
	return a.big().Cmp(b.big())
}

func (a amount) plus(b amount) amount {
	if sum := a.small + b.small; a.large == nil && b.large == nil && sum <= math.MaxInt64 {
		return amount{small: sum}
	}
	return amountOf(new(big.Int).Add(a.big(), b.big()))
}

// minus returns a - b. b must not be greater than a.
func (a amount) minus(b amount) amount {
	if a.large == nil {
		return amount{small: a.small - b.small}
	}
	return amountOf(new(big.Int).Sub(a.large, b.big()))
}

func (a amount) times(b amount) amount {
	high, low := bits.Mul64(a.small, b.small)
	productIsSmall := high == 0 && low <= math.MaxInt64
	if a.large == nil && b.large == nil && productIsSmall {
		return amount{small: low}
	}
	return amountOf(new(big.Int).Mul(a.big(), b.big()))
}

// dividedBy returns a / b. b must divide a without a remainder.
func (a amount) dividedBy(b amount) amount {
	if a.large == nil && b.large == nil {
		return amount{small: a.small / b.small}
	}
	return amountOf(new(big.Int).Quo(a.big(), b.big()))
}

func (a amount) gcd(b amount) amount {
	if a.large != nil || b.large != nil {
		return amountOf(new(big.Int).GCD(nil, nil, a.big(), b.big()))
	}

	for b.small != 0 {
		a.small, b.small = b.small, a.small%b.small
	}
	return a
}
