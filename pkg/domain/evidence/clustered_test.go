package evidence_test

import (
	"math"
	"slices"
	"testing"

	"tavolo/pkg/domain/evidence"
)

func checkInterval(t *testing.T, what string, got evidence.Interval, low, high float64) {
	t.Helper()
	if math.Abs(got.Low-low) > 0.0005 || math.Abs(got.High-high) > 0.0005 {
		t.Errorf("%s: %.4f to %.4f, want %.4f to %.4f", what, got.Low, got.High, low, high)
	}
}

func TestClustered_DepartmentIsTheUnit(t *testing.T) {
	t.Parallel()

	// Two kinds of departments, of 100 decisions each: half of them decide nearly everything with users, half nearly
	// nothing.
	var departments []evidence.Share
	for range 10 {
		departments = append(departments, evidence.Share{Part: 90, Whole: 100}, evidence.Share{Part: 10, Whole: 100})
	}

	sum, i, method := evidence.Clustered(departments)
	if sum != (evidence.Share{Part: 1000, Whole: 2000}) || method != evidence.MethodDepartments {
		t.Errorf("Clustered = %v by %s, want 1000 of 2000 by departments", sum, method)
	}

	// variance = 20/19 * 20*40^2 / 2000^2 = 0.0084211; effective = 0.25/0.0084211 = 29.6875; Wilson of a half with that
	checkInterval(t, "departments", i, 0.3307, 0.6693)
	checkInterval(t, "decisions", sum.Wilson(), 0.4781, 0.5219)
}

func TestPairs_SameDecisionsAreNoIndependentSamples(t *testing.T) {
	t.Parallel()

	// Newcombe (1998), paired shares, table II: 36 both, 12 and 2 apart, 0 neither: 0.2000, from 0.0569 to 0.3404 by
	// method 10.
	d, _ := evidence.Pairs{Both: 36, First: 12, Second: 2}.Difference()
	checkInterval(t, "36 12 2 0", d.Interval, 0.0569, 0.3404)
	p := evidence.Pairs{Both: 70, Second: 8, Neither: 122}
	first, second := p.Shares()
	independent, _ := first.Minus(second)

	paired, _ := p.Difference()
	if !independent.CanBeChance() || paired.CanBeChance() || paired.High >= 0 {
		t.Errorf("got independent %+v and paired %+v, want only the paired interval below 0", independent, paired)
	}
}

func TestPairs_ConstantAnswersAreUncorrelated(t *testing.T) {
	t.Parallel()

	// Wilson's interval for 10 of 10 begins at 0.7225.
	d, _ := evidence.Pairs{Both: 10}.Difference()
	if math.IsNaN(d.Low) || math.IsNaN(d.High) {
		t.Fatalf("interval = %+v, want numbers", d.Interval)
	}
	checkInterval(t, "10 0 0 0", d.Interval, -0.2775, 0.2775)
}

func TestClustered_EqualDepartmentsCountOnceEach(t *testing.T) {
	t.Parallel()

	for _, part := range []int{0, 1} {
		_, got, _ := evidence.Clustered(slices.Repeat([]evidence.Share{{Part: 50 * part, Whole: 50}}, 4))
		want := evidence.Share{Part: 4 * part, Whole: 4}.Wilson()
		checkInterval(t, "four departments", got, want.Low, want.High)
	}
}

func TestPairedApart_PoolsEveryDepartment(t *testing.T) {
	t.Parallel()

	_, first, second, _, ok := evidence.PairedApart([]evidence.Pairs{{Both: 2, Second: 3}, {First: 1}, {}})
	if !ok || first != (evidence.Share{Part: 3, Whole: 6}) || second != (evidence.Share{Part: 5, Whole: 6}) {
		t.Errorf("shares = %v and %v (%t), want 3 and 5 of 6", first, second, ok)
	}
}

func TestDifference_NamesTheMethodOfItsInterval(t *testing.T) {
	t.Parallel()

	one, several := []evidence.Share{{Part: 5, Whole: 10}}, []evidence.Share{{Part: 9, Whole: 10}, {Part: 1, Whole: 10}, {Part: 5, Whole: 10}}
	for _, test := range []struct {
		first, second []evidence.Share
		want          string
	}{{one, one, evidence.MethodIndependent}, {several, one, evidence.MethodDepartments}, {one, several, evidence.MethodDepartments}} {
		if _, got, _ := evidence.IndependentDifference(test.first, test.second); got != test.want {
			t.Errorf("%v minus %v: method %q, want %q", test.first, test.second, got, test.want)
		}
	}
}
