package multichoice

import (
	"math"
	"math/big"
	"testing"
)

func TestAmount_AgreesWithBigIntegersAroundTheLimit(t *testing.T) {
	var numbers []*big.Int
	for _, n := range []int64{1, 6, 1 << 31, 1 << 32, math.MaxInt64 - 1, math.MaxInt64} {
		numbers = append(numbers, big.NewInt(n), new(big.Int).Lsh(big.NewInt(n), 1), new(big.Int).Lsh(big.NewInt(n), 64))
	}

	for _, x := range numbers {
		for _, y := range numbers {
			a, b := amountOf(x), amountOf(y)
			for name, c := range map[string]struct {
				got  amount
				want *big.Int
			}{
				"plus":        {a.plus(b), new(big.Int).Add(x, y)},
				"times":       {a.times(b), new(big.Int).Mul(x, y)},
				"gcd":         {a.gcd(b), new(big.Int).GCD(nil, nil, x, y)},
				"plus, minus": {a.plus(b).minus(b), x},
				"times, over": {a.times(b).dividedBy(b), x},
			} {
				if c.got.big().Cmp(c.want) != 0 || (c.got.large == nil) != c.want.IsInt64() {
					t.Errorf("%v %s %v = %+v, want %v", x, name, y, c.got, c.want)
				}
			}
		}
	}
}
