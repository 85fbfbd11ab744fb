package markedtext

import "testing"

func TestFills_AllowsOtherWordsOnlyInGaps(t *testing.T) {
	for _, test := range []struct {
		whole, withGaps string
		want            bool
	}{
		{"Ada chiama Ivo oggi", "[…] chiama […] oggi", true},
		{"Ada chiama Ivo", "Ada chiama Ivo", true},
		{"Oggi Ada chiama Ivo", "Ada chiama Ivo", false},
		{"Ada chiama Ivo", "[…]", false},
		{"[…]", "[…]", true},
		{"Ada saluta Ivo oggi", "[…] chiama […] oggi", false},
		{"Ada chiama Ivo domani", "[…] chiama […] oggi", false},
		{"Non viene Ada", "viene […]", false},
	} {
		if got := Fills(test.whole, test.withGaps); got != test.want {
			t.Errorf("Fills(%q, %q) = %v, want %v", test.whole, test.withGaps, got, test.want)
		}
	}
}
