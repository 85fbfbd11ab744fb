package evidence_test

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"tavolo/pkg/readmodel/evidence"
)

// Fifty texts with two themes in the table 20, 5, 10, 15 give kappa 2/5 (docs/rules/asking.md).
func TestCompareThemes_GivesCohensKappa(t *testing.T) {
	t.Parallel()

	var texts []string
	one, other := map[string]string{}, map[string]string{}
	for _, cell := range []struct {
		n          int
		one, other string
	}{{20, "Soli", "soli"}, {5, "Soli", "Bus"}, {10, "Bus", "Soli"}, {15, "Bus", "Bus"}} {
		for range cell.n {
			id := fmt.Sprint(len(texts))
			texts, one[id], other[id] = append(texts, id), cell.one, cell.other
		}
	}

	c := evidence.CompareThemes(texts, one, other, nil)
	if math.Abs(c.Kappa-0.4) > 1e-9 || c.Same != 35 || c.Cases != 50 || len(c.Themes) != 2 {
		t.Errorf("agreement = %+v, want kappa 0.4 with 35 of 50 equal, in two themes", c.Agreement)
	}
}

// Two people use another word for one theme, one leaves a text out, and they discuss two texts.
func TestCompareThemes_MergesAndCounts(t *testing.T) {
	t.Parallel()

	texts := []string{"1", "2", "3", "4", "5"}
	one := map[string]string{"1": "Solitudine", "2": "Solitudine", "3": "Trasporti", "4": "Orari"}

	other := map[string]string{"1": "Isolamento", "2": "Isolamento", "3": "Orari", "4": "Orari"}
	if c := evidence.CompareThemes(texts, one, other, nil); c.Same != 1 || c.Cases != 4 {
		t.Errorf("agreement before merging = %+v, want 1 of 4", c.Agreement)
	}

	c := evidence.CompareThemes(texts, one, other, [][2]int{{0, 1}, {7, 0}, {0, -1}})
	if c.Same != 3 || c.Cases != 4 || len(c.Texts) != 4 || !c.Texts[2].Differs() {
		t.Errorf("comparison after merging = %+v, want 3 of 4, with the third text differing", c)
	}
	if got := c.Count(nil); !slices.Equal(got, []evidence.ThemeCount{{"Solitudine", 2}, {"Orari", 1}}) {
		t.Errorf("Count before the discussion = %v, want Solitudine 2 and Orari 1", got)
	}

	if got := c.Count(map[string]int{"3": -1}); !slices.Equal(got, c.Count(nil)) {
		t.Errorf("Count after agreeing on no theme = %v, want that text in no count", got)
	}

	got := c.Count(map[string]int{"3": c.Texts[2].Other})
	if want := []evidence.ThemeCount{{"Solitudine", 2}, {"Orari", 2}}; !slices.Equal(got, want) {
		t.Errorf("Count after the discussion = %v, want %v", got, want)
	}
	if c := evidence.CompareThemes(texts, nil, nil, nil); len(c.Texts) != 0 || c.Defined {
		t.Errorf("comparison without themes = %+v, want no texts and no kappa", c)
	}
}

func TestCompareThemes_CountsOnlyWhatBothRead(t *testing.T) {
	t.Parallel()

	one, other := map[string]string{"both": "Bus", "one": "Bus"}, map[string]string{"both": "Bus", "other": "Bus"}
	c := evidence.CompareThemes([]string{"both", "one", "other", "neither"}, one, other, nil)
	want := []evidence.ThemedText{{ID: "both"}, {ID: "one", Other: -1}, {ID: "other", One: -1}}
	if !slices.Equal(c.Texts, want) || c.Cases != 1 {
		t.Errorf("%d cases of %+v, want one of %+v", c.Cases, c.Texts, want)
	}
}
