package evidence

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// Published values: the output of SAS PROC FREQ that statsmodels uses for comparison, the diagnoses in Fleiss, Levin
// and Paik (Statistical Methods for Rates and Proportions, table 18.1), and kappa2 of the R package irr on its own
// data.
func TestAgree_MatchesPublishedValues(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		table [][]int
		want  string
	}{
		"SAS":    {[][]int{{0, 4, 1}, {0, 8, 0}, {0, 1, 5}}, "0.4842 0.2137 0.7547"},
		"Fleiss": {[][]int{{75, 1, 4}, {5, 4, 1}, {0, 0, 10}}, "0.6765 0.5046 0.8484"},
	} {
		a := Agree(c.table)
		if got := fmt.Sprintf("%.4f %.4f %.4f", a.Kappa, a.Low, a.High); got != c.want || !a.Defined {
			t.Errorf("%s: %s, published is %s", name, got, c.want)
		}
	}

	second, third := []int{3, 6, 4, 6, 2, 4, 2, 4, 3, 3, 2, 3, 3, 3, 2, 2, 1, 3, 3, 4}, []int{2, 1, 4, 4, 3, 2, 1, 6, 1, 1, 1, 2, 3, 3, 1, 1, 3, 3, 2, 2}
	anxiety := make([][]int, 7)
	for i := range anxiety {
		anxiety[i] = make([]int, 7)
	}

	for i := range second {
		anxiety[second[i]][third[i]]++
	}

	if a := Agree(anxiety); math.Abs(a.Kappa - -0.006289308) > 1e-9 {
		t.Errorf("irr: %.9f", a.Kappa)
	}
}

func TestAgree_UndefinedKappaAndFullAgreement(t *testing.T) {
	t.Parallel()
	if a := Agree([][]int{{0, 0}, {0, 0}}); a.Defined || a.Cases != 0 {
		t.Errorf("of nothing: %+v", a)
	}
	if a := Agree([][]int{{9, 0}, {0, 0}}); a.Defined || a.Same != 9 {
		t.Errorf("both said one thing only: %+v", a)
	}
	if a := Agree([][]int{{1, 1}, {0, 0}}); a.Defined || a.Same != 1 {
		t.Errorf("one of them said one thing only: %+v", a)
	}
	if a := Agree([][]int{{5, 0}, {0, 5}}); a.Kappa != 1 || a.High != 1 || a.Low > 0.5 || a.Low < 0.3 {
		t.Errorf("ten of ten: %+v", a)
	}
}

// Kappa does not depend on the order of the evaluators or of the judgements. The interval contains kappa and stays
// in its range.
func TestAgree_IsSymmetric(t *testing.T) {
	t.Parallel()

	r := rand.New(rand.NewPCG(15, 1))
	for range 2000 {
		table, turned, other := [][]int{make([]int, 4), make([]int, 4), make([]int, 4), make([]int, 4)}, [][]int{make([]int, 4), make([]int, 4), make([]int, 4), make([]int, 4)}, [][]int{make([]int, 4), make([]int, 4), make([]int, 4), make([]int, 4)}
		order := r.Perm(4)
		for i := range 4 {
			for j := range 4 {
				n := r.IntN(6) * r.IntN(2)
				table[i][j], turned[j][i], other[order[i]][order[j]] = n, n, n
			}
		}

		a, b, c := Agree(table), Agree(turned), Agree(other)
		if a.Defined != b.Defined || math.Abs(a.Kappa-b.Kappa) > 1e-9 || math.Abs(a.Low-b.Low) > 1e-9 || math.Abs(a.Kappa-c.Kappa) > 1e-9 || math.Abs(a.High-c.High) > 1e-9 {
			t.Fatalf("%v: %+v, %+v, %+v", table, a, b, c)
		}
		if a.Low < -1 || a.High > 1 || a.Kappa < a.Low-1e-9 || a.Kappa > a.High+1e-9 {
			t.Fatalf("%v: %+v", table, a)
		}
	}
}

func TestDraw_IsReproducibleAndProportionalByGroup(t *testing.T) {
	t.Parallel()

	var all []string
	for group, n := range map[string]int{"orari": 50, "cucina": 30, "casa": 20} {
		for i := range n {
			all = append(all, fmt.Sprintf("%s:s:%d", group, i))
		}
	}

	slices.Sort(all)
	one := Draw(all, "seed", 20)
	slices.Reverse(all)

	if again := Draw(all, "seed", 20); !slices.Equal(one, again) {
		t.Errorf("%v, then %v", one, again)
	}
	if other := Draw(all, "another", 20); slices.Equal(one, other) {
		t.Error("the seed changes nothing")
	}

	for seed := range 200 {
		got, parts := Draw(all, fmt.Sprint(seed), 20), map[string]int{}
		for _, id := range got {
			group, _, _ := strings.Cut(id, ":")
			parts[group]++
		}
		if d := slices.Clone(got); len(slices.Compact(slices.Sorted(slices.Values(d)))) != 20 || parts["orari"] != 10 || parts["cucina"] != 6 || parts["casa"] != 4 {
			t.Fatalf("seed %d: %v", seed, parts)
		}
	}

	if got := Draw(all[:3], "seed", 20); len(got) != 3 {
		t.Errorf("of three: %v", got)
	}
}

// All decisions are equally likely: over many seeds, each is drawn about equally often.
func TestDraw_SelectsDecisionsEquallyOften(t *testing.T) {
	t.Parallel()

	all, times := []string{}, map[string]int{}
	for i := range 37 {
		all = append(all, fmt.Sprintf("%d:s:%d", i%3, i))
	}

	const seeds = 4000
	for seed := range seeds {
		for _, id := range Draw(all, fmt.Sprint("s", seed), 10) {
			times[id]++
		}
	}

	want := seeds * 10.0 / 37
	for _, id := range all {
		if math.Abs(float64(times[id])-want) > 6*math.Sqrt(want) {
			t.Errorf("%s was drawn %d times, about %.0f were to be expected", id, times[id], want)
		}
	}
}
