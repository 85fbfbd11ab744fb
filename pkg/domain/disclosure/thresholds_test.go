package disclosure_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"tavolo/pkg/domain/disclosure"
)

// renderInTurn returns what readers see of a table that was published under each threshold in turn.
func renderInTurn(t *disclosure.Table, thresholds ...int) (rendered string, last *disclosure.Table) {
	var renderings []string
	for _, threshold := range thresholds {
		t = t.Protect(threshold)
		renderings = append(renderings, render(t))
	}
	return strings.Join(renderings, " | "), t
}

// A higher threshold hides further cells. Hidden for it alone, other cells would cover the small ones, and a reader of
// both tables would know everything.
func TestProtect_ContinuesWithAHigherThreshold(t *testing.T) {
	t.Parallel()
	counts := []int{5, 21, 2, 30}
	if got := render(oneWay(counts...).Protect(3)); got != "5 21 . . 58" {
		t.Fatalf("Protect(3) = %s, want 5 21 . . 58", got)
	}
	if got := render(oneWay(counts...).Protect(10)); got != ". . . 30 58" {
		t.Fatalf("Protect(10) = %s, want . . . 30 58, which shows the danger", got)
	}
	if got, _ := renderInTurn(oneWay(counts...), 3, 10); got != "5 21 . . 58 | . 21 . . 58" {
		t.Errorf("thresholds 3 and then 10 = %s, want 5 21 . . 58 | . 21 . . 58", got)
	}
}

// Readers who keep every table that was published while the threshold rose cannot compute a hidden cell, even if they
// know exactly how this package works.
func TestRisingThresholdsRevealNothing(t *testing.T) {
	t.Parallel()

	for _, thresholds := range [][]int{{3, 5}, {3, 10}, {5, 10}, {4, 6, 9}} {
		for categories, maxTotal := range map[int]int{2: 40, 3: 30, 4: 22} {
			valuesByRendering := map[string][]map[int]bool{}
			forEachRow(categories, maxTotal, func(counts []int) {
				rendered, last := renderInTurn(oneWay(counts...), thresholds...)
				if valuesByRendering[rendered] == nil {
					valuesByRendering[rendered] = make([]map[int]bool, len(last.Cells))
				}

				first := oneWay(counts...).Protect(thresholds[0])
				for i := range last.Cells {
					if !last.Cells[i].Hidden && first.Cells[i].Hidden {
						t.Fatalf("%v: cell %d appears under a higher threshold: %s", counts, i, rendered)
					}
					if first.Cells[i].Hidden {
						if valuesByRendering[rendered][i] == nil {
							valuesByRendering[rendered][i] = map[int]bool{}
						}
						valuesByRendering[rendered][i][cellCount(counts, i)] = true
					}
				}
			})

			for rendered, cells := range valuesByRendering {
				for i, possible := range cells {
					if len(possible) == 1 {
						t.Errorf("thresholds %v: of %q cell %d can only be %v", thresholds, rendered, i, possible)
					}
				}
			}
		}
	}
}

// cellCount returns a count, or the total for the last cell.
func cellCount(counts []int, i int) (n int) {
	if i < len(counts) {
		return counts[i]
	}
	for _, c := range counts {
		n += c
	}
	return n
}

// Of any vote, a group with a further, higher threshold publishes only a part of what it published without it.
func TestFiguresUnder_OnlyShrinkWithAHigherThreshold(t *testing.T) {
	t.Parallel()

	rapid.Check(t, func(t *rapid.T) {
		v := disclosure.Vote{Voters: map[string]int{}, Parts: map[string]disclosure.Tally{}}
		for _, code := range []string{"family", "professional", "user"} {
			draw := func(what string, maxTotal int) int { return rapid.IntRange(0, maxTotal).Draw(t, code+" "+what) }
			part := disclosure.Tally{For: draw("for", 12), Against: draw("against", 8), Abstain: draw("abstain", 2)}
			if n := part.For + part.Against + part.Abstain + draw("away", 4); n > 0 {
				v.Voters[code], v.Parts[code] = n, part
			}
			v.All = disclosure.Tally{
				For: v.All.For + part.For, Against: v.All.Against + part.Against, Abstain: v.All.Abstain + part.Abstain,
			}
		}

		thresholds := disclosure.Thresholds{
			rapid.IntRange(disclosure.ThresholdLeast, disclosure.ThresholdMost).Draw(t, "first"),
		}
		before := v.FiguresUnder(thresholds)

		for range 3 {
			thresholds = thresholds.AtLeast(rapid.IntRange(disclosure.ThresholdLeast, disclosure.ThresholdMost).Draw(t, "next"))
			now := v.FiguresUnder(thresholds)
			if now.Voters != nil && before.Voters == nil || now.Tally != nil && before.Tally == nil || now.Parts != nil &&
				before.Parts == nil {
				t.Fatalf("%+v under %v shows more than before: %+v", now, thresholds, before)
			}

			for code, n := range now.Sizes {
				if _, shown := before.Sizes[code]; !shown || n < thresholds.Current() {
					t.Fatalf("%s appears as %d under %v", code, n, thresholds)
				}
			}

			before = now
		}
	})
}

func TestThresholds(t *testing.T) {
	t.Parallel()

	none := disclosure.Thresholds{}
	if none.Current() != disclosure.People || none.Numbers() != nil ||
		disclosure.ThresholdsOf([]uint32{disclosure.People}).Numbers() != nil {
		t.Error("default thresholds are wrong: want People as the current one, and no numbers in messages")
	}
	if got := none.AtLeast(4).AtLeast(7).AtLeast(7).AtLeast(6); !slices.Equal(got, disclosure.Thresholds{disclosure.People, 7}) {
		t.Errorf("thresholds after 4, 7, 7 and 6 = %v, want 5 and 7", got)
	}

	v := disclosure.Vote{Voters: map[string]int{"family": 12, "professional": 7, "user": 3}}
	for _, c := range []struct {
		thresholds disclosure.Thresholds
		want       map[string]int
	}{{nil, map[string]int{"professional": 7}}, {disclosure.Thresholds{3}, v.Voters}, {
		disclosure.Thresholds{3, 10}, map[string]int{"family": 12},
	}} {
		if got := v.FiguresUnder(c.thresholds).Sizes; !maps.Equal(got, c.want) {
			t.Errorf("sizes under %v = %v, want %v", c.thresholds, got, c.want)
		}
	}
}

func TestThresholds_SurviveAMessage(t *testing.T) {
	t.Parallel()

	for _, numbers := range [][]uint32{{3}, {5, 7}} {
		if got := disclosure.ThresholdsOf(numbers).Numbers(); !slices.Equal(got, numbers) {
			t.Errorf("thresholds %v came back as %v", numbers, got)
		}
	}
}
