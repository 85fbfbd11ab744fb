package disclosure_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/disclosure"
)

// render returns what a reader sees: the counts, and a dot for each hidden one.
func render(t *disclosure.Table) string {
	var words []string
	for _, c := range t.Cells {
		if c.Hidden {
			words = append(words, ".")
		} else {
			words = append(words, fmt.Sprint(c.Count))
		}
	}

	return strings.Join(words, " ")
}

var letters = []string{"a", "b", "c", "d", "e"}

func oneWay(counts ...int) *disclosure.Table { return disclosure.OneWay(letters[:len(counts)], counts) }

func TestProtect_ExamplesOfTheRules(t *testing.T) {
	t.Parallel()

	roles := disclosure.OneWay([]string{"none", "consultative", "decisive", "other"}, []int{21, 35, 4, 1}).Protect(disclosure.People)
	if got := render(roles); got != "21 35 . . 61" {
		t.Errorf("roles = %s, want 21 35 . . 61", got)
	}
	if _, ok := roles.Shown("decisive"); ok {
		t.Error("decisive is shown, want it hidden")
	}
	if _, ok := roles.Shown("unknown"); ok {
		t.Error("a cell that does not exist is shown, want no count")
	}
	if n, ok := roles.Shown(disclosure.Total); !ok || n != 61 {
		t.Errorf("Shown(total) = %d, %v; want 61, true", n, ok)
	}

	var decisive, other []int
	for _, counts := range matchingTables(roles) {
		if render(disclosure.OneWay(roles.Names[:4], counts).Protect(disclosure.People)) == render(roles) {
			decisive, other = append(decisive, counts[2]), append(other, counts[3])
		}
	}

	// Their sum is 5, and nothing more precise follows.
	if !slices.Equal(decisive, []int{0, 1, 2, 3, 4}) || !slices.Equal(other, []int{5, 4, 3, 2, 1}) {
		t.Errorf("possible values = %v and %v, want 0 to 4 and 5 to 1", decisive, other)
	}
	if got := render(disclosure.OneWay([]string{"yes", "no"}, []int{58, 3}).Protect(disclosure.People)); got != ". . 61" {
		t.Errorf("yes and no: got %s, want . . 61", got)
	}
}

func TestSmallCellsAreHiddenAndCovered(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		name   string
		counts []int
		want   string
	}{
		{"nothing is small", []int{5, 6, 7}, "5 6 7 18"},
		{"one small cell is covered by its neighbour", []int{30, 3, 40}, "30 . . 73"},
		{"at the end by the first", []int{30, 40, 3}, ". 40 . 73"},
		{"a zero is small", []int{30, 0, 40}, "30 . . 70"},
		{"two that make a small number together", []int{1, 2, 40, 50}, ". . . 50 93"},
		{"two that make nothing", []int{0, 0, 40, 50}, ". . . 50 90"},
		{"two that can only be 4 and 4", []int{5, 4, 5, 4}, "5 . . . 18"},
		{"a small total hides everything", []int{1, 0, 2}, ". . . ."},
		{"one category", []int{9}, "9 9"},
	} {
		if got := render(oneWay(c.counts...).Protect(disclosure.People)); got != c.want {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}

	if got := render(disclosure.OneWay(letters[:3], []int{30, 0, 40}, "b", "c").Protect(disclosure.People)); got != "30 0 40 70" {
		t.Errorf("a structural zero: got %s, want 30 0 40 70", got)
	}
	if got := render(disclosure.TwoWay(letters[:2], letters[:2], [][]int{{9, 8}, {0, 0}}, "b/a", "b/b").Protect(disclosure.People)); got != "9 8 17 0 0 0 9 8 17" {
		t.Errorf("a structural row: got %s, want no hidden cell", got)
	}
	if got := render(oneWay(1, 2, 3).Protect(0)); got != "1 2 3 6" {
		t.Errorf("without a threshold: got %s, want 1 2 3 6", got)
	}
	if got := render(oneWay(2, 3, 9).Protect(disclosure.RegionalDepartments)); got != ". . 9 14" {
		t.Errorf("departments of a region: got %s, want . . 9 14", got)
	}

	if got := render(disclosure.TwoWay(letters[:2], letters[:3], [][]int{{20, 3, 30}, {21, 22, 23}}).Protect(disclosure.People)); got != "20 . . 53 21 . . 66 41 25 53 119" {
		t.Errorf("two ways: got %s, want 20 . . 53 21 . . 66 41 25 53 119", got)
	}
}

func TestProtect_HidesWhatIsNeededAndNoMore(t *testing.T) {
	t.Parallel()

	// The hidden cells of the first two rows, less those of the first two columns, give the 1.
	twoBlocks := [][]int{{2, 3, 9, 9}, {3, 2, 1, 9}, {9, 9, 2, 3}, {9, 9, 3, 2}}

	for name, c := range map[string]struct {
		table     *disclosure.Table
		threshold int
		want      string
	}{
		"a structural zero covers nothing":  {disclosure.OneWay(letters[:3], []int{3, 0, 40}, "b"), 5, ". 0 . 43"},
		"a total that can only be zero":     {disclosure.OneWay(letters[:2], []int{0, 0}, "a", "b"), 5, "0 0 0"},
		"people in an impossible category":  {disclosure.OneWay(letters[:3], []int{30, 2, 40}, "b"), 5, "30 . . 72"},
		"the same, in a table with margins": {disclosure.TwoWay(letters[:2], letters[:2], [][]int{{2, 9}, {9, 9}}, "a/a"), 5, ". . 11 . . 18 11 18 29"},
		"a hidden total covers one cell":    {published("[6] 30 [36]"), 5, ". 30 ."},
		"one cell covers a hidden total":    {published("6 30 [36]"), 5, ". 30 ."},
		"no threshold hides nothing more":   {published("[6] 30 36"), 0, ". 30 36"},
		"several lines together give a cell away": {
			disclosure.TwoWay(letters[:4], letters[:4], twoBlocks), 5, ". . 9 9 23 . . . . 15 9 9 . . 23 9 9 . . 23 23 23 15 23 84",
		},
	} {
		if got := render(c.table.Protect(c.threshold)); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestCheckThreshold(t *testing.T) {
	t.Parallel()
	for n, ok := range map[int]bool{2: false, 3: true, 5: true, 10: true, 11: false} {
		err := disclosure.CheckThreshold(n)
		if ok != (err == nil) {
			t.Errorf("CheckThreshold(%d) = %v, want accepted: %v", n, err, ok)
		}
		if !ok {
			decidertest.Answer{T: t, Err: err}.Refused("disclosure/threshold")
		}
	}
}

// A reader who knows the total, and exactly how this package works, cannot compute a hidden cell. The test groups all
// tables up to a total by what they show. In each group every hidden cell must have several values.
func TestHiddenCellsCannotBeComputedFromTotal(t *testing.T) {
	t.Parallel()

	for _, threshold := range []int{disclosure.ThresholdLeast, disclosure.People} {
		for categories, maxTotal := range map[int]int{1: 40, 2: 40, 3: 36, 4: 32, 5: 22} {
			valuesByRendering := map[string][]map[int]bool{}
			forEachRow(categories, maxTotal, func(counts []int) {
				p := oneWay(counts...).Protect(threshold)
				rendered := render(p)
				if valuesByRendering[rendered] == nil {
					valuesByRendering[rendered] = make([]map[int]bool, len(p.Cells))
				}

				for i, c := range p.Cells {
					switch {
					case !c.Hidden && c.Count < threshold:
						t.Fatalf("%v: cell %d is shown, want it hidden", counts, i)
					case !c.Hidden && p.Cells[categories].Hidden:
						t.Fatalf("%v: got %s, want all cells hidden with the total", counts, rendered)
					case c.Hidden && valuesByRendering[rendered][i] == nil:
						valuesByRendering[rendered][i] = map[int]bool{c.Count: true}
					case c.Hidden:
						valuesByRendering[rendered][i][c.Count] = true
					}
				}
			})

			for rendered, cells := range valuesByRendering {
				for i, possible := range cells {
					if len(possible) == 1 {
						t.Errorf("threshold %d: of %q cell %d can only be %v", threshold, rendered, i, possible)
					}
				}
			}
		}
	}
}

// forEachRow calls visit for every row of counts whose total is at most maxTotal.
func forEachRow(categories, maxTotal int, visit func(counts []int)) {
	counts := make([]int, categories)
	var try func(i, left int)
	try = func(i, left int) {
		if i == categories {
			visit(counts)
			return
		}
		for counts[i] = 0; counts[i] <= left; counts[i]++ {
			try(i+1, left-counts[i])
		}
	}

	try(0, maxTotal)
}

// The same for two-way tables and a reader who knows all totals that are shown: every hidden cell has another
// possible value.
func TestHiddenCellsCannotBeComputedFromMargins(t *testing.T) {
	t.Parallel()

	rapid.Check(t, func(t *rapid.T) {
		rows, columns := rapid.IntRange(1, 3).Draw(t, "rows"), rapid.IntRange(1, 3).Draw(t, "columns")
		counts := make([][]int, rows)
		for i := range counts {
			counts[i] = rapid.SliceOfN(rapid.SampledFrom([]int{0, 0, 1, 2, 4, 5, 6, 9, 30}), columns, columns).Draw(t, "row")
		}
		expectProtected(t, counts)
	})

	// Draws rarely give a table in which a cell can be computed although its whole row and column are hidden.
	expectProtected(t, [][]int{{0, 6, 0}, {3, 9, 3}, {0, 3, 0}})
	expectProtected(t, [][]int{{1, 0, 0}, {9, 0, 0}, {6, 0, 6}})

	// Here one further hidden cell is not enough.
	expectProtected(t, [][]int{{0, 0, 9}, {0, 6, 9}, {0, 0, 9}})
}

func expectProtected(t rapid.TB, counts [][]int) {
	t.Helper()

	rows, columns := len(counts), len(counts[0])
	p := disclosure.TwoWay(letters[:rows], letters[:columns], counts).Protect(disclosure.People)
	possible := possibleValues(p, rows, columns)
	for i, c := range p.Cells {
		if !c.Hidden && c.Count < disclosure.People {
			t.Fatalf("%v: %s is shown as %d", counts, p.Names[i], c.Count)
		}
		if c.Hidden && len(possible[i]) < 2 {
			t.Fatalf("%v is shown as %q, and %s can only be %v", counts, render(p), p.Names[i], possible[i])
		}
	}
}

// possibleValues tries the two-way tables that differ from p by at most one in each hidden cell, and returns the values that
// each cell can have.
func possibleValues(p *disclosure.Table, rows, columns int) []map[int]bool {
	possible := make([]map[int]bool, len(p.Cells))
	for i := range possible {
		possible[i] = map[int]bool{}
	}

	var inner []int
	for i := range rows {
		for j := range columns {
			inner = append(inner, i*(columns+1)+j)
		}
	}

	counts := make([]int, len(p.Cells))
	var try func(n int)
	try = func(n int) {
		if n < len(inner) {
			c := p.Cells[inner[n]]
			for delta := -1; delta <= 1; delta++ {
				if c.Hidden && c.Count+delta >= 0 || delta == 0 {
					counts[inner[n]] = c.Count + delta
					try(n + 1)
				}
			}
			return
		}

		for i := range rows {
			counts[i*(columns+1)+columns] = 0
		}

		for j := range columns + 1 {
			counts[rows*(columns+1)+j] = 0
		}

		for i := range rows {
			for j := range columns {
				c := counts[i*(columns+1)+j]
				counts[i*(columns+1)+columns] += c
				counts[rows*(columns+1)+j] += c
				counts[rows*(columns+1)+columns] += c
			}
		}

		for i, c := range p.Cells {
			if !c.Hidden && counts[i] != c.Count {
				return
			}
		}

		for i, c := range counts {
			possible[i][c] = true
		}
	}

	try(0)
	return possible
}

func TestNext_RefusesReleasesThatIsolatePeople(t *testing.T) {
	t.Parallel()

	first := oneWay(20, 30, 40).Protect(disclosure.People)
	for _, c := range []struct {
		name   string
		counts []int
		ok     bool
	}{
		{"the same again", []int{20, 30, 40}, true},
		{"one person more", []int{21, 30, 40}, false},
		{"four people more, two and two", []int{22, 32, 40}, false},
		{"five people more, in one cell", []int{25, 30, 40}, true},
		{"five here and four there", []int{25, 34, 40}, false},
		{"somebody moved from one cell to another", []int{19, 31, 40}, false},
		{"five moved", []int{15, 35, 40}, true},
		{"three left", []int{17, 30, 40}, false},
	} {
		got, err := disclosure.Next(oneWay(c.counts...), []*disclosure.Table{first}, disclosure.People)
		if c.ok != (err == nil) {
			t.Errorf("%s: Next = %v, want accepted: %v", c.name, err, c.ok)
		}
		if !c.ok {
			decidertest.Answer{T: t, Err: err}.Refused("disclosure/difference")
		} else if render(got) != render(oneWay(c.counts...).Protect(disclosure.People)) {
			t.Errorf("%s: Next = %s, want the result of Protect", c.name, render(got))
		}
	}

	_, err := disclosure.Next(oneWay(20, 30), []*disclosure.Table{first}, disclosure.People)
	decidertest.Answer{T: t, Err: err}.Refused("disclosure/other-table")

	if _, err := disclosure.Next(oneWay(1, 2), []*disclosure.Table{oneWay(1, 1), oneWay(1)}, 0); err != nil {
		t.Errorf("Next without a threshold = %v, want no refusal", err)
	}

	old := oneWay(2, 30, 40).Protect(disclosure.People) // . . 40 72
	if _, err := disclosure.Next(oneWay(6, 31, 40), []*disclosure.Table{old}, disclosure.People); err != nil {
		t.Errorf("five came to cells that were hidden: got %v, want no refusal", err)
	}
	if _, err := disclosure.Next(oneWay(3, 30, 40), []*disclosure.Table{old}, disclosure.People); err == nil {
		t.Error("Next accepted one more person in hidden cells, want a refusal because the total reveals it")
	}
	if _, err := disclosure.Next(oneWay(4, 30, 45), []*disclosure.Table{old, oneWay(4, 30, 44).Protect(disclosure.People)}, disclosure.People); err == nil {
		t.Error("Next accepted a table that differs by one person from the second release, want a refusal")
	}
}

// Whatever was released before, no difference that a reader can compute is about a few people, and no hidden value is
// revealed.
func TestReleasingTwiceDoesNotAllowDifferencing(t *testing.T) {
	t.Parallel()

	accepted := 0
	rapid.Check(t, func(t *rapid.T) {
		n := rapid.IntRange(2, 3).Draw(t, "cells")
		before := rapid.SliceOfN(rapid.IntRange(0, 9), n, n).Draw(t, "before")
		more := rapid.SliceOfN(rapid.SampledFrom([]int{0, 0, 0, 1, 4, 5, 6, 8}), n, n).Draw(t, "more")
		after := make([]int, n)

		for i := range after {
			after[i] = before[i] + more[i]
		}

		old := oneWay(before...).Protect(disclosure.People)
		now, err := disclosure.Next(oneWay(after...), []*disclosure.Table{old}, disclosure.People)
		if err != nil {
			return
		}

		accepted++
		if old.Cells[n].Hidden || now.Cells[n].Hidden {
			return // one of the two shows nothing
		}

		// Every pair of tables that looks like these two, if people only joined.
		valuesBefore, valuesAfter, arrivals := make([]map[int]bool, n), make([]map[int]bool, n), make([]map[int]bool, n)
		for i := range n {
			valuesBefore[i], valuesAfter[i], arrivals[i] = map[int]bool{}, map[int]bool{}, map[int]bool{}
		}

		for _, x := range matchingTables(old) {
			for _, y := range matchingTables(now) {
				if slices.ContainsFunc(positions(n), func(i int) bool { return y[i] < x[i] }) {
					continue
				}
				for i := range n {
					valuesBefore[i][x[i]], valuesAfter[i][y[i]], arrivals[i][y[i]-x[i]] = true, true, true
				}
			}
		}

		for i := range n {
			if old.Cells[i].Hidden && len(valuesBefore[i]) < 2 || now.Cells[i].Hidden && len(valuesAfter[i]) < 2 {
				t.Fatalf("%v then %v: %q then %q tell cell %d", before, after, render(old), render(now), i)
			}
			if d := more[i]; len(arrivals[i]) < 2 && d != 0 && d < disclosure.People {
				t.Fatalf("%v then %v: %q then %q tell that %d came to cell %d", before, after, render(old), render(now), d, i)
			}
		}
	})

	if accepted == 0 {
		t.Error("no generated release was accepted, want some")
	}
}

func positions(n int) []int {
	var result []int
	for i := range n {
		result = append(result, i)
	}
	return result
}

// matchingTables returns the tables with the same total that agree with what is shown.
func matchingTables(p *disclosure.Table) [][]int {
	n := len(p.Cells) - 1
	var tables [][]int
	counts := make([]int, n)
	var try func(i, left int)
	try = func(i, left int) {
		if i == n {
			if left == 0 {
				tables = append(tables, slices.Clone(counts))
			}
			return
		}

		low, high := 0, left
		if c := p.Cells[i]; !c.Hidden {
			low, high = c.Count, min(c.Count, left)
		}

		for c := low; c <= high; c++ {
			counts[i] = c
			try(i+1, left-c)
		}
	}

	try(0, p.Cells[n].Count)
	return tables
}

func TestTallies_ShowsAllConstituenciesOrNone(t *testing.T) {
	t.Parallel()

	fine := disclosure.Tally{For: 3, Against: 2}
	for _, c := range []struct {
		name string
		by   map[string]disclosure.Tally
		want bool
	}{
		{"two large ones, divided", map[string]disclosure.Tally{"user": fine, "professional": {For: 3, Against: 4}}, true},
		{"one of four", map[string]disclosure.Tally{"user": {For: 3, Against: 1}, "professional": {For: 3, Against: 4}}, false},
		{"one unanimous", map[string]disclosure.Tally{"user": {For: 5}, "professional": {For: 3, Against: 4}}, false},
		{"one abstained as one", map[string]disclosure.Tally{"user": {Abstain: 5}, "professional": {For: 3, Against: 4}}, false},
		{"one almost unanimous", map[string]disclosure.Tally{"user": {For: 4, Against: 1}, "professional": fine}, false},
		{"only one side voted", map[string]disclosure.Tally{"user": fine}, true},
		{"none", nil, false},
	} {
		if got := disclosure.CanShowTallies(c.by, disclosure.People); got != c.want {
			t.Errorf("%s: Tallies = %v, want %v", c.name, got, c.want)
		}
	}
}
