package evidence_test

import (
	"math"
	"testing"

	"tavolo/pkg/readmodel/evidence"
)

// The examples of Newcombe, Interval estimation for the difference between independent proportions, Statistics in
// Medicine 17 (1998), table II, method 10.
func TestLess_MatchesPublishedValues(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		a, b      evidence.Share
		low, high float64
	}{
		{evidence.Share{Part: 56, Whole: 70}, evidence.Share{Part: 48, Whole: 80}, 0.0524, 0.3339},
		{evidence.Share{Part: 9, Whole: 10}, evidence.Share{Part: 3, Whole: 10}, 0.1705, 0.8090},
		{evidence.Share{Part: 6, Whole: 7}, evidence.Share{Part: 2, Whole: 7}, 0.0582, 0.8062},
		{evidence.Share{Part: 5, Whole: 56}, evidence.Share{Part: 0, Whole: 29}, -0.0381, 0.1926},
		{evidence.Share{Part: 0, Whole: 10}, evidence.Share{Part: 0, Whole: 20}, -0.1611, 0.2775},
		{evidence.Share{Part: 0, Whole: 10}, evidence.Share{Part: 0, Whole: 10}, -0.2775, 0.2775},
		{evidence.Share{Part: 10, Whole: 10}, evidence.Share{Part: 0, Whole: 20}, 0.6791, 1},
		{evidence.Share{Part: 10, Whole: 10}, evidence.Share{Part: 0, Whole: 10}, 0.6075, 1},
	} {
		d, ok := c.a.Minus(c.b)
		if !ok || math.Abs(d.Low-c.low) > 0.00006 || math.Abs(d.High-c.high) > 0.00006 {
			t.Errorf("%v less %v is in [%.4f, %.4f], want [%.4f, %.4f]", c.a, c.b, d.Low, d.High, c.low, c.high)
		}
		reverse, _ := c.b.Minus(c.a)
		if math.Abs(reverse.Low+d.High) > 1e-12 || math.Abs(reverse.High+d.Low) > 1e-12 || reverse.CanBeChance() != d.CanBeChance() {
			t.Errorf("%v less %v = %+v, want the mirror image of %+v", c.b, c.a, reverse, d)
		}
	}

	if _, ok := (evidence.Share{Part: 1, Whole: 2}).Minus(evidence.Share{}); ok {
		t.Error("Less of an empty share is ok, want not ok")
	}

	for difference, want := range map[float64]string{0.15: "15.0", -0.0325: "-3.3", -0.0001: "0.0", 1: "100.0"} {
		if got := evidence.InPoints(difference); got != want {
			t.Errorf("InPoints(%v) = %s, want %s", difference, got, want)
		}
	}
}
