package disclosure_test

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"tavolo/pkg/domain/disclosure"
)

// published reads a row and its total, such as "[2] [30] 40 72". The counts in brackets are hidden.
func published(row string) *disclosure.Table {
	cells := strings.Fields(row)
	counts := make([]int, len(cells)-1)
	for i := range counts {
		counts[i], _ = strconv.Atoi(strings.Trim(cells[i], "[]"))
	}

	table := oneWay(counts...)
	for i, cell := range cells {
		table.Cells[i].Hidden = cell[0] == '['
	}
	return table
}

func TestCompare_RefusesWhatTheDifferenceReveals(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		old, now  string
		isRefused bool
	}{
		"two came to hidden cells, ten to another": {"[2] [30] 40 72", "[3] [31] 50 84", true},
		"two left hidden cells":                    {"[3] [31] 50 84", "[2] [30] 40 72", true},
		"the same, without a total":                {"[2] [30] 40 [72]", "[3] [31] 50 [84]", false},
		"no one came to the hidden cells":          {"[2] [30] 40 72", "[2] [30] 45 77", false},
		"hidden cells appear unchanged":            {"[6] [30] 40 76", "6 30 45 81", true},
		"shown cells are hidden unchanged":         {"6 30 40 76", "[6] [30] 45 81", true},
		"ten came to cells that are now hidden":    {"6 30 40 76", "[7] [39] 40 86", false},
		"ten came to cells that are now shown":     {"[6] [30] 40 76", "7 39 40 86", false},
		"people also leave, so any may have moved": {"40 [6] [30] 20 96", "35 6 30 30 101", false},
	} {
		err := disclosure.Compare(published(c.now), []*disclosure.Table{published(c.old)}, disclosure.People)
		if (err != nil) != c.isRefused {
			t.Errorf("%s: Compare = %v, want a refusal: %v", name, err, c.isRefused)
		}
	}
}

// A table may hide cells that an earlier one showed, unless a reader can compute how many came to one of them. The test tries
// every way to hide cells of a table with margins, and finds what a reader can compute by trying all neighbouring tables.
func TestCompare_FindsEveryCellThatMarginsReveal(t *testing.T) {
	t.Parallel()

	const nothingIsSmall = 1
	empty := []*disclosure.Table{disclosure.TwoWay(letters[:2], letters[:2], [][]int{{0, 0}, {0, 0}})}
	for _, arrivals := range [][][]int{{{1, 1}, {1, 1}}, {{0, 1}, {1, 1}}, {{1, 0}, {0, 1}}, {{0, 0}, {1, 1}}, {{0, 1}, {0, 0}}} {
		table := disclosure.TwoWay(letters[:2], letters[:2], arrivals)
		for pattern := range 1 << len(table.Cells) {
			for i := range table.Cells {
				table.Cells[i].Hidden = pattern>>i&1 == 1
			}

			possible := possibleValues(table, 2, 2)
			isComputable := func(i int) bool { return table.Cells[i].Hidden && len(possible[i]) == 1 }
			want := slices.ContainsFunc(positions(len(table.Cells)), isComputable)
			if err := disclosure.Compare(table, empty, nothingIsSmall); (err != nil) != want {
				t.Fatalf("%v shown as %q: Compare = %v, want a refusal: %v", arrivals, render(table), err, want)
			}
		}
	}
}

// No cell changes by a small count, but the two that are now hidden have together lost one person.
func TestNext_RefusesSmallChangeOfNewlyHiddenCells(t *testing.T) {
	t.Parallel()

	old := published("5 11 8 13 37")
	if got, err := disclosure.Next(oneWay(15, 11, 19, 2), []*disclosure.Table{old}, disclosure.People); err == nil {
		t.Errorf("Next released %q after %q, want a refusal", render(got), render(old))
	}
}
