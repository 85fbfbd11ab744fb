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
			t.Errorf("%s: kappa and interval = %s, want %s", name, got, c.want)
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
		t.Errorf("irr: kappa = %.9f, want -0.006289308", a.Kappa)
	}
}

func TestAgree_UndefinedKappaAndFullAgreement(t *testing.T) {
	t.Parallel()
	if a := Agree([][]int{{0, 0}, {0, 0}}); a.Defined || a.Cases != 0 {
		t.Errorf("no cases: got %+v, want an undefined kappa", a)
	}
	if a := Agree([][]int{{9, 0}, {0, 0}}); a.Defined || a.Same != 9 {
		t.Errorf("both evaluators constant: got %+v, want 9 equal and an undefined kappa", a)
	}
	if a := Agree([][]int{{1, 1}, {0, 0}}); a.Defined || a.Same != 1 {
		t.Errorf("one evaluator constant: got %+v, want 1 equal and an undefined kappa", a)
	}
	if a := Agree([][]int{{5, 0}, {0, 5}}); a.Kappa != 1 || a.High != 1 || a.Low > 0.5 || a.Low < 0.3 {
		t.Errorf("ten of ten: got %+v, want kappa 1 with a lower end from 0.3 to 0.5", a)
	}
}

// Kappa does not depend on the order of the evaluators or of the judgements. The interval contains kappa and stays
// in its range.
func TestAgree_IsSymmetric(t *testing.T) {
	t.Parallel()

	r := rand.New(rand.NewPCG(15, 1))
	for range 2000 {
		square := func() [][]int { return [][]int{make([]int, 4), make([]int, 4), make([]int, 4), make([]int, 4)} }
		table, transposed, permuted := square(), square(), square()
		order := r.Perm(4)
		for i := range 4 {
			for j := range 4 {
				n := r.IntN(6) * r.IntN(2)
				table[i][j], transposed[j][i], permuted[order[i]][order[j]] = n, n, n
			}
		}

		a, b, c := Agree(table), Agree(transposed), Agree(permuted)
		if a.Defined != b.Defined || math.Abs(a.Kappa-b.Kappa) > 1e-9 || math.Abs(a.Low-b.Low) > 1e-9 || math.Abs(a.Kappa-c.Kappa) > 1e-9 || math.Abs(a.High-c.High) > 1e-9 {
			t.Fatalf("Agree(%v) = %+v, transposed %+v, permuted %+v; want all equal", table, a, b, c)
		}
		if a.Low < -1 || a.High > 1 || a.Kappa < a.Low-1e-9 || a.Kappa > a.High+1e-9 {
			t.Fatalf("Agree(%v) = %+v, want an interval within [-1,1] that contains kappa", table, a)
		}
	}
}

func TestDraw_IsReproducibleAndProportionalByGroup(t *testing.T) {
	t.Parallel()

	var decisions []string
	for group, n := range map[string]int{"orari": 50, "cucina": 30, "casa": 20} {
		for i := range n {
			decisions = append(decisions, fmt.Sprintf("%s:s:%d", group, i))
		}
	}

	slices.Sort(decisions)
	sample := SampleDecisions(decisions, "seed", 20)
	slices.Reverse(decisions)

	if again := SampleDecisions(decisions, "seed", 20); !slices.Equal(sample, again) {
		t.Errorf("Draw of the reversed list = %v, want %v", again, sample)
	}
	if slices.Equal(sample, SampleDecisions(decisions, "another", 20)) {
		t.Errorf("Draw with another seed = %v, want another sample", sample)
	}

	for seed := range 200 {
		got, byGroup := SampleDecisions(decisions, fmt.Sprint(seed), 20), map[string]int{}
		for _, id := range got {
			group, _, _ := strings.Cut(id, ":")
			byGroup[group]++
		}
		distinct := len(slices.Compact(slices.Sorted(slices.Values(got))))
		if distinct != 20 || byGroup["orari"] != 10 || byGroup["cucina"] != 6 || byGroup["casa"] != 4 {
			t.Fatalf("seed %d: drew %d decisions as %v, want 20 as 10, 6 and 4", seed, distinct, byGroup)
		}
	}

	if got := SampleDecisions(decisions[:3], "seed", 20); len(got) != 3 {
		t.Errorf("Draw of three decisions = %v, want all three", got)
	}
}

// All decisions are equally likely: over many seeds, each is drawn about equally often.
func TestDraw_SelectsDecisionsEquallyOften(t *testing.T) {
	t.Parallel()

	decisions, draws := []string{}, map[string]int{}
	for i := range 37 {
		decisions = append(decisions, fmt.Sprintf("%d:s:%d", i%3, i))
	}

	const seeds = 4000
	for seed := range seeds {
		for _, id := range SampleDecisions(decisions, fmt.Sprint("s", seed), 10) {
			draws[id]++
		}
	}

	want := seeds * 10.0 / 37
	for _, id := range decisions {
		if math.Abs(float64(draws[id])-want) > 6*math.Sqrt(want) {
			t.Errorf("%s was drawn %d times, want about %.0f", id, draws[id], want)
		}
	}
}
